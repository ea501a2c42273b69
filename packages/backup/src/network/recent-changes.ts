import { setTimeout as pause } from 'node:timers/promises'
import { createChecker, finalName, isSharedLog, type MetadataRecord } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'
import type { BackupStore } from '../store/backup-store.js'
import { readJson, writeJson } from '../store/small-entries.js'
import { unlessDamaged } from '../store/store-errors.js'
import { NetworkContentSchema, storedKeyOf } from './network-record.js'

/** What one node has last seen change. Each change has the time at which the node saw it. */
const RecentSchema = Type.Object({
  /** Its own key, so that it cannot pass for the entry of another network. */
  key: Type.String(),
  keys: Type.Array(Type.Object({ record: NetworkContentSchema.properties.keys.items, at_ms: Type.Number() })),
  deleted: Type.Array(Type.Object({ name: Type.String(), generation: Type.Integer(), at_ms: Type.Number() })),
})
/** The changes of keys, and the deletions, that the record of a network may lack. */
export type Recent = Omit<Static<typeof RecentSchema>, 'key'>

/** A change stays until the record of the network has it. A deletion also needs the database's last copy, which can wait behind others. */
const KEPT_MAX = { keysMs: 15 * 60_000, deletedMs: 86_400_000, count: 10_000 } as const
/** Two members write, because the first one may be dead without anybody knowing yet. */
const WRITERS = 2
const PAUSE_MS = { afterWrite: 500, afterFailure: 10_000 } as const

interface Components {
  own(): { readonly id: string; readonly rank: number } | undefined
  nowMs(): number
  readonly signal?: AbortSignal | undefined
}

const folderOf = (network: string): string => `networks/${network}/recent`

/** Stores changes of keys and deletions at once. The record of a network lists all databases, so it is too large for that. */
export class RecentChanges {
  readonly #store: BackupStore
  readonly #components: Components
  readonly #checker = createChecker(RecentSchema)
  readonly #keys = new Map<string, Recent['keys'][number]>()
  readonly #deleted = new Map<string, Recent['deleted'][number]>()
  #hasReadOwn = false
  #isDue = false
  #isWriting = false

  constructor(store: BackupStore, components: Components) {
    this.#store = store
    this.#components = components
  }

  /** Notes a changed record, and stores the change soon. @param peerId that of this node */
  onChange(record: MetadataRecord, peerId: string): void {
    if (!this.#note(record)) return
    this.#isDue = true
    if (!this.#isWriting) void this.#keepWriting(peerId).catch(() => undefined)
  }

  /** The changes that any node of a network has stored, the oldest first. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async read(network: string, signal: AbortSignal, peerId?: string): Promise<Recent> {
    const found: Recent[] = []
    for (const { key } of await this.#store.list(folderOf(network), signal)) {
      if (peerId !== undefined && !key.endsWith(`/${peerId}.json`)) continue
      const entry = await unlessDamaged(readJson(this.#store, key, signal))
      if (this.#checker.is(entry) && entry.key === key) found.push(entry)
    }
    const inOrder = <T extends Dated>(all: T[]): T[] => all.sort((a, b) => a.at_ms - b.at_ms)
    return { keys: inOrder(found.flatMap(({ keys }) => keys)), deleted: inOrder(found.flatMap((one) => one.deleted)) }
  }

  /** @returns whether the entry may have to change */
  #note(record: MetadataRecord): boolean {
    if (record.kind === 'key')
      return keep(this.#keys, record.id, { record: storedKeyOf(record), at_ms: this.#components.nowMs() })
    if (record.kind !== 'database' || !record.established || record.name !== finalName(record.name)) return false
    const [{ name }, { generation }] = [record, record.decree]
    if (!record.deleted || isSharedLog(name) || this.#deleted.get(name)?.generation === generation) return false
    return keep(this.#deleted, name, { name, generation, at_ms: this.#components.nowMs() })
  }

  async #keepWriting(peerId: string): Promise<void> {
    const { signal = new AbortController().signal } = this.#components
    this.#isWriting = true
    while (this.#isDue && !signal.aborted) {
      this.#isDue = false
      // The backups log a store that fails.
      const hasFailed = await this.#write(peerId, signal).then(
        () => false,
        () => true,
      )
      this.#isDue ||= hasFailed
      await pause(hasFailed ? PAUSE_MS.afterFailure : PAUSE_MS.afterWrite, undefined, { signal, ref: false })
    }
    this.#isWriting = false
  }

  async #write(peerId: string, signal: AbortSignal): Promise<void> {
    const own = this.#components.own()
    if (own === undefined || own.rank >= WRITERS) return
    if (!this.#hasReadOwn) {
      const { keys, deleted } = await this.read(own.id, signal, peerId)
      for (const one of keys) if (!this.#keys.has(one.record.id)) this.#keys.set(one.record.id, one)
      for (const one of deleted) if (!this.#deleted.has(one.name)) this.#deleted.set(one.name, one)
      this.#hasReadOwn = true
    }
    const nowMs = this.#components.nowMs()
    const key = `${folderOf(own.id)}/${peerId}.json`
    const keys = since(this.#keys, nowMs - KEPT_MAX.keysMs)
    const value = { key, keys, deleted: since(this.#deleted, nowMs - KEPT_MAX.deletedMs) }
    await writeJson(this.#store, { key, value }, signal)
  }
}

type Dated = { readonly at_ms: number }

/** Adds a change as the newest. At the limit, the oldest one goes. */
const keep = <T>(changes: Map<string, T>, id: string, change: T): true => {
  changes.delete(id)
  changes.set(id, change)
  for (const oldest of changes.keys()) {
    if (changes.size <= KEPT_MAX.count) break
    changes.delete(oldest)
  }
  return true
}

/** Forgets the changes from before a time. @returns the others */
const since = <T extends Dated>(changes: Map<string, T>, timeMs: number): T[] => {
  for (const [id, { at_ms }] of changes) if (at_ms < timeMs) changes.delete(id)
  return [...changes.values()]
}
