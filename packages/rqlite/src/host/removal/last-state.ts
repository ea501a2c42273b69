import type { SettingValues } from '@dbcluster/protocol'
import type { RaftView } from '../../internals/raft-view.js'
import { replicaFiles } from '../../internals/replica-files.js'
import { readMarkedFile, writeMarkedFile } from '../../process/marked-files.js'
import { readMember } from '../../process/raft-state.js'
import type { Hosted } from '../hosted.js'
import type { RemovalReason } from '../replica-host.js'
import { readStopRecord } from '../stop-record.js'
import { viewOf } from '../view-of.js'

/** How a replica stood when its database ended. */
export interface LastState {
  /** The generation of the database that ended. */
  readonly generation: number
  /**
   * Which of the cluster's replicas to copy first: 0 is that of the leader, which has everything that was acknowledged. Followers may
   * lack the last moment.
   */
  readonly rank: number
  /** It had applied the Raft log at least up to here. Absent: no process could say, or version 0.1.0 removed the replica. */
  readonly appliedIndex?: number
  /** The settings of the database. Its record forgets them when the next one of its name gets some. */
  readonly settings?: SettingValues | undefined
}

/** A majority of its cluster holds all that it held. */
export interface Replaced {
  readonly replaced: true
}

/** Of a replica that does not say how it stands. */
const LAST_RANK = 15

/** Asks a replica that is about to be removed. Undefined unless its database has ended. */
export const lastStateOf = async (
  directory: string,
  hosted: Hosted | undefined,
  { ended: generation, settings }: Pick<RemovalReason, 'ended' | 'settings'>,
): Promise<LastState | undefined> => {
  if (generation === undefined) return undefined
  const view = hosted && (await viewOf(hosted.process.client))
  if (hosted !== undefined && view !== undefined && !(await hosted.prove()))
    return { generation, rank: LAST_RANK, ...(settings && { settings }) }
  const order = hosted === undefined ? await orderAsleep(directory) : orderAwake(view)
  const own = hosted?.raftId ?? (await readMember(directory))?.raftId
  const at = own === undefined ? -1 : order.indexOf(own)
  // Not the end of its log: an rqlited that has just started has only its snapshot in the file.
  const applied = view && { appliedIndex: Math.max(view.fsmIndex, view.snapshotIndex) }
  return { generation, rank: at < 0 ? LAST_RANK : at, ...applied, ...(settings && { settings }) }
}

const orderAwake = (view: RaftView | undefined): readonly string[] => {
  const { leaderId = '', voters = [] } = view ?? {}
  const others = voters.map(({ id }) => id).filter((id) => id !== leaderId)
  return [leaderId, ...others.sort()]
}

/** All have the same. */
const orderAsleep = async (directory: string): Promise<readonly string[]> =>
  (await readStopRecord(directory))?.voters.map(({ id }) => id) ?? []

/** Notes it beside the replica's files, as well as that works: a full disk must not keep a replica from being removed. */
export const leaveLastState = async (directory: string, state: LastState | Replaced): Promise<void> => {
  await writeMarkedFile(replicaFiles(directory).removed, state).catch(() => undefined)
}

/** Undefined when there is none, or what is there isn't one. */
export const readLastState = async (directory: string): Promise<LastState | undefined> => {
  const value = (await readMarkedFile(replicaFiles(directory).removed)) as Partial<LastState> | undefined
  const { generation, rank, appliedIndex, settings } = value ?? {}
  if (generation === undefined || rank === undefined) return undefined
  return { generation, rank, ...(appliedIndex === undefined ? {} : { appliedIndex }), ...(settings && { settings }) }
}

/** Whether a directory that was set aside is of a replica whose cluster holds all that it held. */
export const wasReplaced = async (directory: string): Promise<boolean> =>
  ((await readMarkedFile(replicaFiles(directory).removed)) as Partial<Replaced> | undefined)?.replaced === true
