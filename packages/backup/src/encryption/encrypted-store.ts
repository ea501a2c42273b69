import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import { type BackupStore, foldersIn, type KeptVersions } from '../store/backup-store.js'
import { CheckedStore } from '../store/checked-store.js'
import { readJson, writeJson } from '../store/small-entries.js'
import { unlessDamaged } from '../store/store-errors.js'
import { DecryptionError, decrypt, encrypt, peek } from './age.js'
import type { BackupKey, BackupKeys } from './backup-keys.js'

/** Has a folder for each key that has encrypted an entry. */
export const KEY_MARKS = 'encryption'
/** While this entry exists, unencrypted ones are accepted. It is encrypted and holds its key, so only a node can make it. */
export const ALLOWANCE = `${KEY_MARKS}/earlier/allowed.json`
const TRUST_MS = 60_000

/** The settings of an {@link EncryptedStore}. */
export interface EncryptionInit {
  /** Absent: it encrypts nothing, and refuses a store that others encrypt. */
  readonly keys?: BackupKeys | undefined
  /**
   * Whether an entry that is not encrypted counts as damaged. Anybody who can write to the store could have made it.
   * @default true with keys, unless the nodes have used the store before the key, and `encryptAll` has not run since
   */
  readonly isStrict?: boolean | undefined
  /** This node has used the store before the key, so it allows unencrypted entries for all nodes. */
  readonly earlier?: { onAllowed(): Promise<void> } | undefined
  /** The marks are listed again after this time, and when an entry cannot be decrypted. @default 60_000 */
  readonly trustMs?: number
}

/**
 * Encrypts and authenticates the content of each entry as an age file. Its key stays readable. Every call fails with `BACKUP_STORE_FAILED`
 * if the store is marked with a key that this one lacks, so such a store looks neither empty nor damaged.
 */
export class EncryptedStore extends CheckedStore implements BackupStore {
  readonly #init: EncryptionInit
  #marks: readonly string[] = []
  #trustedUntilMs = 0
  /** Until this node has written the allowance. */
  #earlier: EncryptionInit['earlier']
  #allowedUntilMs = 0

  constructor(store: BackupStore, init: EncryptionInit) {
    super(store)
    this.#init = init
    this.#earlier = init.isStrict === true ? undefined : init.earlier
  }

  async put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.checkKeys(signal)
    const [first] = this.#init.keys ?? []
    if (first === undefined) return this.store.put(key, content, signal)
    await this.#mark(first, signal)
    await this.store.put(key, encrypt(content, first), signal)
  }

  /** @throws DbClusterError `BACKUP_DAMAGED` if a byte was changed */
  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    await this.checkKeys(signal)
    let peeked = await peek(this.store.get(key, signal))
    if (!peeked.isEncrypted && !this.#isAllowed()) {
      // A store may serve only one call at a time.
      await peeked.close()
      if (!(await this.#readAllowance(signal))) throw notEncrypted(key)
      peeked = await peek(this.store.get(key, signal))
    }
    const [{ keys }, { isEncrypted, content, close }] = [this.#init, peeked]
    try {
      yield* isEncrypted ? decrypt(content, keys ?? []) : content
    } catch (error) {
      if (!(error instanceof DecryptionError)) throw error
      // Another node may have begun with a new key.
      this.#trustedUntilMs = 0
      await this.checkKeys(signal)
      throw keys === undefined ? lacksKey(this.place, undefined, []) : changed(key, error)
    } finally {
      await close()
    }
  }

  async eraseDeleted(folder: string, beforeMs: number, signal: AbortSignal): Promise<KeptVersions> {
    return (await this.store.eraseDeleted?.(folder, beforeMs, signal)) ?? { count: 0 }
  }

  /** Whether any key has marked the store, as of the last call. */
  get isMarked(): boolean {
    return this.#marks.length > 0
  }

  /** Each other call does this first. @throws DbClusterError `BACKUP_STORE_FAILED` if the store needs a key that this one lacks */
  async checkKeys(signal: AbortSignal): Promise<void> {
    if (monotonicMs() < this.#trustedUntilMs) return
    const { keys, trustMs = TRUST_MS } = this.#init
    // Calls that begin during the listing of a trusted store do not repeat it.
    if (this.#trustedUntilMs > 0) this.#trustedUntilMs = monotonicMs() + trustMs
    try {
      this.#marks = (await foldersIn(this.store, KEY_MARKS, signal)).filter((id) => /^[0-9a-f]{16}$/.test(id))
      const missing = this.#marks.filter((mark) => keys?.some(({ id }) => id === mark) !== true)
      if (missing.length > 0) throw lacksKey(this.place, keys, missing)
      this.#trustedUntilMs = monotonicMs() + trustMs
    } catch (error) {
      this.#trustedUntilMs = 0
      throw error
    }
  }

  protected check(_use: 'read' | 'write', signal: AbortSignal): Promise<void> {
    return this.checkKeys(signal)
  }

  /** Whether an unencrypted entry is accepted without a request to the store. */
  #isAllowed(): boolean {
    const { keys, isStrict } = this.#init
    if (isStrict !== undefined) return !isStrict
    return keys === undefined || this.#earlier !== undefined || monotonicMs() < this.#allowedUntilMs
  }

  async #readAllowance(signal: AbortSignal): Promise<boolean> {
    const { keys, isStrict, trustMs = TRUST_MS } = this.#init
    if (isStrict === true) return false
    const strict = new EncryptedStore(this.store, { keys, isStrict: true })
    const value = (await unlessDamaged(readJson(strict, ALLOWANCE, signal))) as { key?: unknown } | null | undefined
    if (value?.key === ALLOWANCE) this.#allowedUntilMs = monotonicMs() + trustMs
    return value?.key === ALLOWANCE
  }

  async #mark(first: BackupKey, signal: AbortSignal): Promise<void> {
    await this.#markKey(first, signal)
    const earlier = this.#earlier
    if (earlier === undefined) return
    const strict = new EncryptedStore(this.store, { keys: this.#init.keys, isStrict: true })
    await writeJson(strict, { key: ALLOWANCE, value: { key: ALLOWANCE } }, signal)
    if (this.#earlier === undefined) return
    this.#earlier = undefined
    // After a failure, the next start writes the allowance again.
    await earlier.onAllowed().catch(() => undefined)
  }

  async #markKey({ id }: BackupKey, signal: AbortSignal): Promise<void> {
    if (this.#marks.includes(id)) return
    const value = { note: 'Entries of this store are encrypted with the key that has this id. Do not delete it.' }
    await writeJson(this.store, { key: keyMarkOf(id), value }, signal)
    this.#marks = [...this.#marks, id]
  }
}

/** The entry that says that a key is in use. */
export const keyMarkOf = (id: string): string => `${KEY_MARKS}/${id}/key.json`

const refusal = (place: string, message: string, hint: string): DbClusterError =>
  new DbClusterError('BACKUP_STORE_FAILED', `the backup store ${place} ${message}`, { hint, details: { place } })

const lacksKey = (place: string, keys: BackupKeys | undefined, missing: readonly string[]): DbClusterError => {
  const wanted = missing.length === 0 ? '' : ` with the key ${missing.join(' and ')}`
  if (keys === undefined)
    return refusal(
      place,
      `is encrypted${wanted}, and this node has no key`,
      'set backup.encryption_key_file to a copy of the key file, and restart the node',
    )
  return refusal(
    place,
    `is encrypted${wanted}, and backup.encryption_key_file has only ${keys.map(({ id }) => id).join(' and ')}`,
    `add that key to the file, and restart the node. If it is lost, delete its folder in ${KEY_MARKS}/ of the store: what it encrypted then counts as damaged`,
  )
}

const notEncrypted = (key: string): DbClusterError =>
  new DbClusterError('BACKUP_DAMAGED', `${key} is not encrypted, although this node has a key`, {
    hint: 'somebody may have changed the store. If the file is from before the key, set backup.encrypted_only: false until `dbcluster backup encrypt` has run',
    details: { key },
  })

const changed = (key: string, { message }: DecryptionError): DbClusterError =>
  new DbClusterError('BACKUP_DAMAGED', `${key} is damaged: it has changed since it was encrypted (${message})`, {
    hint: 'restore another moment: `dbcluster backup list` shows the times. `dbcluster backup now` makes a new backup',
    details: { key },
  })
