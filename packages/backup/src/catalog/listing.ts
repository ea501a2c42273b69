import type { CopyPosition } from '@dbcluster/protocol'
import type { BackupStore, StoredEntry } from '../store/backup-store.js'
import { fetchAhead } from '../store/fetch-ahead.js'
import { type BackupName, contentKeyOf, folderOf, parseContentKey, parseRecordKey, stemOf } from './backup-name.js'
import { type PurgeMark, parsePurgeKey } from './purge-mark.js'
import { parseSetBackKey, type SetBackMark, type SetBackMarks } from './set-back-marks.js'
import { formatStamp, parseStamp } from './stamp.js'

/**
 * The note of a backup is a third entry beside its record and its file. Its key has the facts that order backups, so that one listing
 * is enough for that.
 */
export interface Note {
  /** When the node began to write the backup. For the last copy of a deleted database, that may be days after its time. */
  readonly beganAtMs: number
  readonly position?: CopyPosition | undefined
  /** Whether its generation had never had a table. */
  readonly isEmpty: boolean
  /** Whether it holds exactly the state after the entry at `position`, so that the history can be replayed on it. */
  readonly isImage?: boolean | undefined
}

/** A backup that is complete. */
export interface Backup extends BackupName {
  /** What it takes in the store; 0 if its file is missing. */
  readonly storedBytes: number
  /** Absent: the store has none. */
  readonly note?: Note | undefined
}

/** Says that a generation had ended by this time. Only generations without a last copy need it. */
export interface EndMark extends Pick<BackupName, 'network' | 'database' | 'generation'> {
  readonly endedAtMs: number
}

/** A file or a note without a record: its backup is being written, has failed, or was deleted in part. */
export interface Half {
  readonly key: string
  readonly name: BackupName
  readonly note: Note | undefined
}

/** What a folder of the store holds. */
export interface Listing {
  /** By their times. */
  readonly backups: readonly Backup[]
  readonly ends: readonly EndMark[]
  readonly halves: readonly Half[]
  readonly purges: readonly PurgeMark[]
  readonly setBacks: readonly SetBackMark[]
}

/** `STEM.20261217T163837123Z-r0-i1234-image.note` */
const NOTE = /^(.+)\.(\d{8}T\d{9}Z)(?:-r(\d+)-i(\d+)(-estimated|-image)?)?(-empty)?\.note$/
/** `databases/NETWORK/myapp_users/20261217T163837123Z-g1.ended` */
const END = /^databases\/([^/]+)\/([^/]+)\/([^/-]+)-g([1-9]\d*)\.ended$/

/** The key of a backup's note. */
export const noteKeyOf = (name: BackupName, note: Note): string => {
  const parts = [formatStamp(note.beganAtMs), positionTextOf(note) ?? [], note.isEmpty ? 'empty' : []]
  return `${stemOf(name)}.${parts.flat().join('-')}.note`
}

/** `r0-i1234-image`; undefined for a note without a position. */
export const positionTextOf = ({ position, isImage }: Note): string | undefined =>
  position && `r${position.recovery}-i${position.index}${position.estimated ? '-estimated' : isImage ? '-image' : ''}`

/** The key of the mark of a generation's end. */
export const endKeyOf = (mark: EndMark): string =>
  `${folderOf(mark)}/${formatStamp(mark.endedAtMs)}-g${mark.generation}.ended`

/** One database, several, or (undefined) all. */
export type Databases = string | readonly string[] | undefined

/** Lists the folders of a network's databases, and learns their marks of set-backs. @throws DbClusterError `BACKUP_STORE_FAILED` */
export const listDatabases = async (
  {
    store,
    network,
    setBackMarks,
  }: { readonly store: BackupStore; readonly network: string; readonly setBackMarks: SetBackMarks },
  databases: Databases,
  signal: AbortSignal,
): Promise<Listing> => {
  const folders = [databases].flat().map((database) => folderOf({ network, ...(database && { database }) }))
  const entries: (readonly StoredEntry[])[] = []
  for await (const listed of fetchAhead(folders, (folder) => store.list(folder, signal))) entries.push(listed)
  const listing = readListing(entries.flat())
  await setBackMarks.learn(listing.setBacks, signal)
  return listing
}

/** Sorts the entries of a folder by their kind. Entries with other keys are not ours, and are left out. */
export const readListing = (entries: readonly StoredEntry[]): Listing => {
  const sizes = new Map(entries.map(({ key, bytes }) => [key, bytes]))
  const keys = [...sizes.keys()]
  const noted = keys.flatMap((key) => parseNoteKey(key) ?? [])
  const notes = new Map(noted.map(({ name, note }) => [stemOf(name), note]))
  const backups = keys
    .flatMap((key) => parseRecordKey(key) ?? [])
    .map((name) => ({ ...name, storedBytes: sizes.get(contentKeyOf(name)) ?? 0, note: notes.get(stemOf(name)) }))
    .sort((a, b) => a.takenAtMs - b.takenAtMs)
  const files = keys
    .flatMap((key) => parseContentKey(key) ?? [])
    .map((name) => ({ key: contentKeyOf(name), name, note: notes.get(stemOf(name)) }))
  const complete = new Set(backups.map(stemOf))
  const halves = [...files, ...noted].filter(({ name }) => !complete.has(stemOf(name)))
  const purges = keys.flatMap((key) => parsePurgeKey(key) ?? [])
  const setBacks = keys.flatMap((key) => parseSetBackKey(key) ?? [])
  return { backups, halves, purges, setBacks, ends: keys.flatMap((key) => parseEndKey(key) ?? []) }
}

const parseNoteKey = (key: string): Half | undefined => {
  const [, stem, stamp, recovery, index, kind, empty] = NOTE.exec(key) ?? []
  if (stamp === undefined) return undefined
  const [name, beganAtMs] = [parseRecordKey(`${stem}.json`), parseStamp(stamp)]
  if (name === undefined || beganAtMs === undefined) return undefined
  const position: CopyPosition | undefined =
    index === undefined
      ? undefined
      : { recovery: Number(recovery), index: Number(index), ...(kind === '-estimated' && { estimated: true }) }
  return {
    key,
    name,
    note: { beganAtMs, position, isEmpty: empty !== undefined, ...(kind === '-image' && { isImage: true }) },
  }
}

const parseEndKey = (key: string): EndMark | undefined => {
  const [, network, database, stamp, generation] = END.exec(key) ?? []
  if (network === undefined || database === undefined) return undefined
  const endedAtMs = parseStamp(stamp ?? '')
  return endedAtMs === undefined ? undefined : { network, database, generation: Number(generation), endedAtMs }
}
