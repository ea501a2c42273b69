/** Records the checksums of a replica that falls asleep, and verifies them while it sleeps. */
import { dirname, join, relative } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import { hasOwnWal } from '../internals/delta-wal.js'
import { currentTerm, raftLogFile } from '../internals/raft-log.js'
import { bytesOf, replicaFiles } from '../internals/replica-files.js'
import { snapshotMetaFile, storedSnapshot } from '../internals/snapshot-store.js'
import { readDataLevel } from '../process/marked-files.js'
import { hasWritesAfterSnapshot, levelHasChecksums, levelHasDeltas } from '../upgrader.js'
import { checksumOf } from './checksum.js'
import { readStopFile, type StopFile, writeStopFile } from './stop-file.js'
import { checksumsOfTwins, mendTwin, twinsOf } from './twins.js'
import { type Damage, TWINS_DIFFER, type Verified } from './verified.js'

/** What a verification needs besides the replica. */
export interface SleeperTools {
  /** Resolves when nobody reads the SQLite file. */
  readonly releaseFile: (path: string) => Promise<unknown>
  readonly signal?: AbortSignal | undefined
}

/** Whether the replicas of a data directory get checksums. */
export const hasChecksums = (dataDir: string): boolean => levelHasChecksums(readDataLevel(dataDir))

/**
 * Adds checksums to the record of a replica whose process is gone. It gets none if its twins differ, or cannot be compared.
 * @throws as `checksumOf`
 */
export const withChecksums = async (
  directory: string,
  { checksum: _, ...record }: StopRecord,
  signal?: AbortSignal,
): Promise<StopFile & { readonly damage?: Damage }> => {
  const snapshot = hasChecksums(dirname(directory)) ? await storedSnapshot(directory) : undefined
  if (snapshot === undefined || bytesOf(replicaFiles(directory).wal) > 0) return { record }
  const { database: checksum, snapshot: other } = await checksumsOfTwins(twinsOf(directory, snapshot.id), signal, true)
  if (checksum !== undefined && checksum === other)
    return { record: { ...record, checksum }, snapshot: snapshot.id, ...(await stateOf(directory, snapshot.id)) }
  const indexes = { snapshotIndex: snapshot.index, lastIndex: record.lastIndex }
  return (await hasWritesAfterSnapshot(directory, indexes)) ? { record } : { record, damage: TWINS_DIFFER }
}

/**
 * Verifies all files of a sleeping replica, and mends a twin from the other one. A replica without checksums gets them.
 * @throws as `checksumOf`; why a file could not be written
 */
export const verifySleeper = async (directory: string, stop: StopFile, tools: SleeperTools): Promise<Verified> => {
  const { record, snapshot } = stop
  const { checksum } = record
  assertNotFolding(directory, stop)
  if (checksum === undefined || snapshot === undefined) return addChecksums(directory, record, tools.signal)
  const paths = twinsOf(directory, snapshot)
  const sums = await checksumsOfTwins(paths, tools.signal)
  // A WAL with deltas stays. Any other one is damage.
  const hasDeltas = hasOwnWal(directory)
  const isDatabaseSound = sums.database === checksum && (hasDeltas || bytesOf(replicaFiles(directory).wal) === 0)
  const isSnapshotSound = sums.snapshot === checksum
  if (!isDatabaseSound && !isSnapshotSound)
    return { damage: { kind: 'rows', finding: 'its SQLite file and its snapshot do not match their checksum' } }
  const finding = await findDamagedState(directory, stop, tools.signal)
  // It may be the last copy, so a twin is mended in any case.
  const state = finding === undefined ? { checksum } : { checksum, damage: { kind: 'state', finding } as const }
  if (!isDatabaseSound) {
    await tools.releaseFile(paths.database)
    await mendTwin(paths.database, paths.snapshot, hasDeltas)
    return { ...state, mended: 'its SQLite file did not match its checksum' }
  }
  if (isSnapshotSound) return state
  await mendTwin(paths.snapshot, paths.database)
  return { ...state, mended: 'its snapshot did not match its checksum' }
}

/**
 * Changes the Raft state of a replica that may sleep. Its checksums are void meanwhile, so an interruption does not look like damage.
 * @throws Error if that state is damaged: the change would hide it
 */
export const whileChanging = async (directory: string, change: () => Promise<void>): Promise<void> => {
  const stop = await readStopFile(directory)
  if (stop?.snapshot === undefined) return change()
  assertNotFolding(directory, stop)
  const finding = await findDamagedState(directory, stop)
  if (finding !== undefined) throw new Error(`the replica in ${directory} is damaged: ${finding}`)
  await writeStopFile(directory, { ...stop, files: undefined, currentTerm: undefined })
  await change()
  await writeStopFile(directory, { ...stop, ...(await stateOf(directory, stop.snapshot)) })
}

/** Verifies the Raft log and the small files of a sleeping replica. @returns the first finding */
export const findDamagedState = async (
  directory: string,
  { files = {} }: StopFile,
  signal?: AbortSignal,
): Promise<string | undefined> => {
  for (const [name, sum] of Object.entries(files))
    if ((await checksumOf(join(directory, name), { signal })) !== sum) return `${name} does not match its checksum`
  return undefined
}

/** The files of a half-done fold match no checksum. */
const assertNotFolding = (directory: string, { folding }: StopFile): void => {
  if (folding !== undefined) throw new Error(`the fold in ${directory} must be finished first`)
}

const addChecksums = async (directory: string, before: StopRecord, signal?: AbortSignal): Promise<Verified> => {
  const { damage, ...stop } = await withChecksums(directory, before, signal)
  const { checksum } = stop.record
  if (checksum === undefined) return damage === undefined ? {} : { damage }
  // Reads need the checksum also while the disk is full. The next verification stores it.
  await writeStopFile(directory, stop).catch(() => undefined)
  return { checksum }
}

/** The checksums of the files that a start relies on, besides the twins, and the term in the log. An empty log has none, because the first start fills it. */
export const stateOf = async (
  directory: string,
  snapshot: string,
): Promise<Pick<StopFile, 'files' | 'currentTerm'>> => {
  const { member, launch, history } = replicaFiles(directory)
  const sums: Record<string, number> = {}
  for (const path of [raftLogFile(directory), snapshotMetaFile(directory, snapshot), member, launch, history]) {
    const sum = bytesOf(path) > 0 ? await checksumOf(path) : undefined
    if (sum !== undefined) sums[relative(directory, path)] = sum
  }
  const hasTerm = bytesOf(raftLogFile(directory)) > 0 && levelHasDeltas(readDataLevel(dirname(directory)))
  return { files: sums, currentTerm: hasTerm ? await currentTerm(directory).catch(() => undefined) : undefined }
}
