import type { SettingValues } from '@dbcluster/protocol'
import { checksumOf } from '../../integrity/checksum.js'
import type { RaftView } from '../../internals/raft-view.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile, writeMarkedFile } from '../../process/marked-files.js'
import { readMember } from '../../process/raft-state.js'
import type { Hosted } from '../hosted.js'
import type { RemovalReason } from '../replica-host.js'
import { readStopRecord } from '../stop-record.js'
import { viewOf } from '../view-of.js'

/** The state of a replica when its database was deleted or replaced. */
export interface LastState {
  /** The generation of the database that was deleted or replaced. */
  readonly generation: number
  /** This replica's priority as the source of a backup. The leader comes first (0), because followers may lack the last acknowledged writes. */
  readonly rank: number
  /** A lower bound for the last log index that the replica applied. Absent if rqlited did not respond. */
  readonly appliedIndex?: number
  /** The settings of the database. They are kept here because the next database of this name overwrites them in the metadata. */
  readonly settings?: SettingValues | undefined
  /** As {@link checksumsOfRows} gave them at the removal. Absent if they are unknown. */
  readonly checksums?: string | undefined
}

/** Marks a removed replica as redundant: a majority of its cluster still has the data. */
export interface Replaced {
  readonly replaced: true
}

/** The `rank` with the lowest priority. A replica gets this rank if its state or its settings are unknown, or if its file may have missed a write. */
const LAST_RANK = 15

interface Ending extends Pick<RemovalReason, 'ended' | 'settings' | 'lostSettings' | 'voters'> {
  readonly hasSoundRows: () => Promise<boolean>
  /** Folds a stopped replica. @returns the index of its last delta, if its stop record lacks that. @throws Error if it may lack rows */
  readonly foldRows: () => Promise<number | undefined>
}

/**
 * Reads a replica's state just before the replica is removed.
 * @returns undefined unless the last backup of a deleted or replaced database may come from this replica
 */
export const lastStateOf = async (
  directory: string,
  hosted: Hosted | undefined,
  { ended: generation, settings, lostSettings, voters, hasSoundRows, foldRows }: Ending,
): Promise<LastState | undefined> => {
  if (generation === undefined || !(await hasSoundRows())) return undefined
  const deltaIndex = hosted === undefined ? await foldRows().catch(() => null) : undefined
  if (deltaIndex === null) return undefined
  const view = hosted && (await viewOf(hosted.process.client))
  if (hosted !== undefined && view !== undefined && !(await hosted.prove()))
    return { generation, rank: LAST_RANK, ...(settings && { settings }) }
  const order = hosted === undefined ? await orderAsleep(directory, voters) : orderAwake(view)
  const own = hosted?.raftId ?? (await readMember(directory))?.raftId
  const at = own === undefined || lostSettings ? -1 : order.indexOf(own)
  // Record the applied index, not the log's last index. The SQLite file can lag behind the log, because a restart resets the file to a snapshot.
  const appliedIndex = view === undefined ? deltaIndex : Math.max(view.fsmIndex, view.snapshotIndex)
  const applied = appliedIndex === undefined ? {} : { appliedIndex }
  return { generation, rank: at < 0 ? LAST_RANK : at, ...applied, ...(settings && { settings }) }
}

const orderAwake = (view: RaftView | undefined): readonly string[] => {
  const { leaderId = '', voters = [] } = view ?? {}
  const others = voters.map(({ id }) => id).filter((id) => id !== leaderId)
  return [leaderId, ...others.sort()]
}

/** Returns the Raft ids of a sleeping database's voters. A voter's index becomes its `rank`. Any order works, since all have the same data. */
const orderAsleep = async (directory: string, copied: RemovalReason['voters']): Promise<readonly string[]> => {
  const stopped = await readStopRecord(directory)
  return stopped === undefined ? [] : (copied ?? stopped.voters).map(({ id }) => id)
}

/**
 * The checksums of the SQLite file and its write-ahead log, once the process has ended.
 * @returns undefined if the file cannot be read
 * @throws as `checksumOf`
 */
export const checksumsOfRows = async (directory: string, signal?: AbortSignal): Promise<string | undefined> => {
  const { database, wal } = replicaFiles(directory)
  const sum = await checksumOf(database, { signal })
  // A reader may create an empty log.
  return sum === undefined ? undefined : `${sum} ${(await checksumOf(wal, { signal })) ?? 0}`
}

/** Writes the state into the replica's directory. Errors are ignored, because a full disk must not prevent the removal. */
export const leaveLastState = async (directory: string, state: LastState | Replaced): Promise<void> => {
  const checksums = 'replaced' in state ? undefined : await checksumsOfRows(directory).catch(() => undefined)
  await writeMarkedFile(replicaFiles(directory).removed, { ...state, checksums }).catch(() => undefined)
}

/** Reads the state that was saved when a replica was removed. Undefined if the file is missing, or does not contain a `LastState`. */
export const readLastState = async (directory: string): Promise<LastState | undefined> => {
  const value = (await readMarkedFile(replicaFiles(directory).removed)) as Partial<LastState> | undefined
  const { generation, rank, appliedIndex, settings, checksums } = value ?? {}
  if (generation === undefined || rank === undefined) return undefined
  const known = { ...(appliedIndex !== undefined && { appliedIndex }), ...(checksums && { checksums }) }
  return { generation, rank, ...known, ...(settings && { settings }) }
}

/** Whether a quarantined replica is marked as {@link Replaced}. */
export const wasReplaced = async (directory: string): Promise<boolean> =>
  ((await readMarkedFile(replicaFiles(directory).removed)) as Partial<Replaced> | undefined)?.replaced === true
