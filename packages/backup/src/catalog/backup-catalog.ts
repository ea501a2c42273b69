import { createReadStream, createWriteStream, openSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { constants, createGunzip, createGzip } from 'node:zlib'
import { isInternalName } from '@dbcluster/protocol'
import { encryptedSize } from '../encryption/age.js'
import { type BackupStore, foldersIn } from '../store/backup-store.js'
import { runAhead } from '../store/fetch-ahead.js'
import { Marks } from '../store/marks.js'
import { writeJson } from '../store/small-entries.js'
import { unlessDamaged } from '../store/store-errors.js'
import { unnotedBeganAtMs } from '../upgrader.js'
import { type BackupName, contentKeyOf, DATABASES, folderOf, newBackupName, recordKeyOf } from './backup-name.js'
import { ANY_POSITION, BACKUP_FORMAT, type BackupRecord } from './backup-record.js'
import { type Copy, holdsSame, type Last } from './copy.js'
import { backupsInOrder } from './copy-order.js'
import { Digest, digestOf } from './digest.js'
import {
  type Backup,
  type Databases,
  type EndMark,
  endKeyOf,
  type Listing,
  listDatabases,
  type Note,
  noteKeyOf,
  positionTextOf,
  readListing,
} from './listing.js'
import { purgeKeyOf } from './purge-mark.js'
import { damagedBackup, isMisplaced, type NotedName, notKept, readRecord } from './read-record.js'
import { SetBackMarks } from './set-back-marks.js'
import { schemaVersionOf } from './sqlite-header.js'

/** Each chunk costs the node's main thread a write and a timer. With zlib's 16 KiB, that limits the speed. */
const CHUNK_BYTES = 256 * 1024

type Generation = Pick<BackupName, 'database' | 'generation'>

/** A backup that holds a copy. */
export interface SavedBackup {
  readonly backup: Backup
  /** False when the last backup held the very same already. */
  readonly isNew: boolean
}

/** The backups of one network's databases. All methods throw `BACKUP_STORE_FAILED` when the store does. */
export class BackupCatalog {
  readonly store: BackupStore
  readonly network: string
  readonly setBackMarks: SetBackMarks
  readonly #marks: Marks

  constructor(store: BackupStore, network: string) {
    this.store = store
    this.network = network
    this.#marks = new Marks(store)
    this.setBackMarks = new SetBackMarks(this.#marks)
  }

  /**
   * Stores a copy, unless the last backup of the generation is intact and holds the same. A damaged last backup of the same state is
   * replaced. The last copy of a generation is always stored: it is the record of the generation's end.
   */
  async save(copy: Copy, signal: AbortSignal): Promise<SavedBackup> {
    const { file, about, position, isFinal = false, nowMs = copy.takenAtMs } = copy
    const [digest, schema_version, last] = await Promise.all([
      digestOf(file),
      schemaVersionOf(file),
      this.#last(about, signal, copy.listed),
    ])
    let note: Note = {
      beganAtMs: nowMs,
      position,
      isEmpty: schema_version === 0,
      ...(copy.isImage && { isImage: true }),
    }
    const same = last?.backup.isFinal === isFinal && holdsSame(last, copy, digest.sha256) ? last.backup : undefined
    // A new note might contradict the position in the record.
    const hasLostNote = same?.note === undefined && last?.record?.position !== ANY_POSITION
    if (same !== undefined && !hasLostNote && (await this.isIntact(same, signal))) {
      if (same.note === undefined) await this.#writeNote(same, note, signal)
      return { backup: { ...same, note: same.note ?? note }, isNew: false }
    }
    // The replacement gets the time of the damaged backup, so that the moments since then can be restored again.
    const takenAtMs = same?.takenAtMs ?? copy.takenAtMs
    const { database, generation } = about
    const name = newBackupName({ network: this.network, database, generation, takenAtMs, isFinal })
    // An image of that time must not have a later position.
    if (copy.isImage === true && same?.note !== undefined) note = { ...note, position: same.note.position }
    await this.#writeNote(name, note, signal)
    const storedBytes = await this.#writeContent(name, copy, signal)
    const taken_at = new Date(takenAtMs).toISOString()
    const facts = { schema_version, ...digest, stored_bytes: storedBytes }
    const key = recordKeyOf(name)
    const value = { format: BACKUP_FORMAT, key, position: positionTextOf(note), taken_at, ...about, ...facts }
    await writeJson(this.store, { key, value }, signal)
    const backup = { ...name, storedBytes, note }
    if (!(await this.isPresent(backup, signal))) {
      await this.remove(backup, signal)
      throw notKept(this.store, name)
    }
    if (same !== undefined) await this.remove(same, signal)
    return { backup, isNew: true }
  }

  #writeNote(name: BackupName, note: Note, signal: AbortSignal): Promise<void> {
    return writeJson(this.store, { key: noteKeyOf(name, note), value: {} }, signal)
  }

  /** @returns the size of the compressed file */
  async #writeContent(name: BackupName, { file, onStored }: Copy, signal: AbortSignal): Promise<number> {
    let storedBytes = 0
    const compressed = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: CHUNK_BYTES })
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const chunk of compressed) {
        yield chunk
        storedBytes += chunk.length
        onStored?.(storedBytes)
      }
    }
    // If the file cannot be read, the store fails with the reason; if the store fails, nothing more is read.
    pipeline(createReadStream(file, { highWaterMark: CHUNK_BYTES }), compressed, { signal }).catch(() => undefined)
    await this.store.put(contentKeyOf(name), counted(), signal).finally(() => compressed.destroy())
    return storedBytes
  }

  /** Records that a generation had ended by a time. */
  markEnd(mark: EndMark, signal: AbortSignal): Promise<void> {
    return this.#marks.write(endKeyOf(mark), signal)
  }

  /** Everything that the store has of these databases, without marks that belong elsewhere. */
  async listing(database: Databases, signal: AbortSignal): Promise<Listing> {
    const listing = await listDatabases(this, database, signal)
    const ends = await this.#marks.genuine(listing.ends, endKeyOf, signal)
    return { ...listing, ends, purges: await this.#marks.genuine(listing.purges, purgeKeyOf, signal) }
  }

  /** All complete backups of these databases, by their times. */
  async list(database: Databases, signal: AbortSignal): Promise<readonly Backup[]> {
    return (await listDatabases(this, database, signal)).backups
  }

  /** The same of every network that uses the store: a rebuilt network begins with the backups of the old one. */
  async listAll(signal: AbortSignal, database?: string): Promise<readonly Backup[]> {
    const folders =
      database === undefined
        ? [DATABASES]
        : (await foldersIn(this.store, DATABASES, signal)).map((network) => folderOf({ network, database }))
    return readListing((await Promise.all(folders.map((folder) => this.store.list(folder, signal)))).flat()).backups
  }

  /** The databases that have a folder, of every network. It reads no entries, so a folder may hold no backup. */
  async databases(signal: AbortSignal): Promise<readonly string[]> {
    const networks = await foldersIn(this.store, DATABASES, signal)
    const names = await Promise.all(networks.map((network) => foldersIn(this.store, folderOf({ network }), signal)))
    return names.flat().filter(isInternalName)
  }

  /** The backup with the newest state of a generation. Undefined if there is none, or if its record or the size of its file is wrong. */
  async latest(
    generation: Generation,
    signal: AbortSignal,
    listed?: readonly Backup[],
  ): Promise<{ readonly backup: Backup; readonly record: BackupRecord } | undefined> {
    const { backup, record } = (await this.#last(generation, signal, listed)) ?? {}
    return backup && record && hasItsSize(backup, record) ? { backup, record } : undefined
  }

  async #last(of: Generation, signal: AbortSignal, listed?: readonly Backup[]): Promise<Last | undefined> {
    const backups = backupsInOrder(listed ?? (await this.list(of.database, signal)))
    return this.lastOwn(
      backups.filter((one) => one.generation === of.generation),
      signal,
    )
  }

  /** The last of these backups that was not written under another name. */
  async lastOwn(backups: readonly Backup[], signal: AbortSignal): Promise<Last | undefined> {
    for (const backup of backups.toReversed()) {
      const reading = this.read(backup, signal)
      if (!(await reading.then(() => false, isMisplaced))) return { backup, record: await unlessDamaged(reading) }
    }
    return undefined
  }

  /** Those backups whose record cannot be read, or belongs elsewhere. It reads no files. */
  async damagedAmong(backups: readonly Backup[], signal: AbortSignal): Promise<ReadonlySet<Backup>> {
    const damaged = new Set<Backup>()
    await runAhead(backups, async (backup) => {
      if ((await unlessDamaged(this.read(backup, signal))) === undefined) damaged.add(backup)
    })
    return damaged
  }

  /** Whether a backup has a valid record, and a file of the right size. It does not read the file. */
  async isPresent(name: BackupName, signal: AbortSignal): Promise<boolean> {
    return (await this.presence(name.database, signal))(name)
  }

  /** The same for many backups of these databases, with one listing. */
  async presence(database: Databases, signal: AbortSignal): Promise<(name: BackupName) => Promise<boolean>> {
    const listed = new Map((await this.list(database, signal)).map((backup) => [recordKeyOf(backup), backup]))
    return async (name) => {
      const backup = listed.get(recordKeyOf(name))
      const record = backup && (await unlessDamaged(this.read(backup, signal)))
      return backup !== undefined && record !== undefined && hasItsSize(backup, record)
    }
  }

  /** Whether a backup matches its checksum. It reads the whole file. */
  async isIntact(name: BackupName, signal: AbortSignal): Promise<boolean> {
    return (await unlessDamaged(this.verify(name, signal))) !== undefined
  }

  /** See {@link readRecord}. */
  read(name: NotedName, signal: AbortSignal): Promise<BackupRecord> {
    return readRecord(this.store, name, signal)
  }

  /**
   * Writes what a backup holds to a new file, and compares it with the checksum of its record.
   * @throws DbClusterError `BACKUP_DAMAGED`, and what the file system throws; there is no file then
   */
  async fetch(name: BackupName, file: string, signal: AbortSignal): Promise<BackupRecord> {
    try {
      // A stream would create its file later, maybe after a failure has removed it.
      return await this.#unpack(name, () => createWriteStream(file, { fd: openSync(file, 'wx', 0o600) }), signal)
    } catch (error) {
      await rm(file, { force: true })
      throw error
    }
  }

  /** Reads what a backup holds, and compares it with the checksum of its record. @throws DbClusterError `BACKUP_DAMAGED` */
  verify(name: BackupName, signal: AbortSignal): Promise<BackupRecord> {
    return this.#unpack(name, () => new Writable({ write: (_chunk, _encoding, done) => done() }), signal)
  }

  async #unpack(name: BackupName, open: () => Writable, signal: AbortSignal): Promise<BackupRecord> {
    const record = await this.read(name, signal)
    const digest = new Digest()
    const hashed = (unpacked: AsyncIterable<Uint8Array>) => digest.of(unpacked)
    try {
      await pipeline(
        this.store.get(contentKeyOf(name), signal),
        createGunzip({ chunkSize: CHUNK_BYTES }),
        hashed,
        open(),
        { signal },
      )
    } catch (error) {
      throw isZlibError(error) ? damagedBackup(name, 'it cannot be decompressed') : error
    }
    if (digest.finish().sha256 === record.sha256) return record
    throw damagedBackup(name, 'its content does not match its checksum')
  }

  /** Whether a backup is still there: another node may have deleted it as too old. */
  async has(name: BackupName, signal: AbortSignal): Promise<boolean> {
    const entries = await this.store.list(folderOf(name), signal)
    return entries.some(({ key }) => key === recordKeyOf(name))
  }

  /** Deletes the files and notes of backups that were begun before this time, and have no record. */
  async removeHalves(beforeMs: number, signal: AbortSignal, databases?: Databases): Promise<void> {
    for (const { key, name, note } of (await listDatabases(this, databases, signal)).halves) {
      if ((note?.beganAtMs ?? unnotedBeganAtMs(name)) < beforeMs) await this.store.delete(key, signal)
    }
  }

  /** Deletes a backup. Its record goes first, so that no half of it is ever listed. */
  async remove(name: NotedName, signal: AbortSignal): Promise<void> {
    await this.store.delete(recordKeyOf(name), signal)
    await this.store.delete(contentKeyOf(name), signal)
    if (name.note !== undefined) await this.store.delete(noteKeyOf(name, name.note), signal)
  }
}

/** Whether the file of a backup has the size that its record says, or that size after encryption. */
export const hasItsSize = ({ storedBytes }: Backup, { stored_bytes }: BackupRecord): boolean =>
  storedBytes > 0 && (storedBytes === stored_bytes || storedBytes === encryptedSize(stored_bytes))

const isZlibError = (error: unknown): boolean =>
  String((error as NodeJS.ErrnoException | undefined)?.code).startsWith('Z_')
