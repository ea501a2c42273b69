import { dirname, join } from 'node:path'
import { type CopyPosition, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { Deadline } from '../../database/deadline.js'
import { checkFreeSpace, sizeOf } from '../../database/disk.js'
import { historyOf } from '../../routing/locate.js'
import type { QueryNode } from '../../server/components.js'
import type { TransferWork } from './transfer.js'

/** How a database was when it was copied. */
export interface CopiedState {
  /** The awake period after which it slept; absent: it was awake. */
  readonly asleepSinceRun?: number
  /** The copy holds at least this much. Absent where the caller knew that the replica is complete. */
  readonly position?: CopyPosition
}

/** How a copy is made. */
export interface CopyOptions {
  /** The new file. */
  readonly to: string
  readonly signal: AbortSignal
  /** Files of this size that must fit on the disk. @default 1 */
  readonly files?: number
  /** Whether the running replica is known to have everything. @default only if it leads, and has applied its log */
  readonly isComplete?: boolean
}

const LEADER_LIMIT_MS = 5_000

/**
 * Copies a database to a new file if the replica on this node has everything: because it leads, or because the database sleeps. It
 * wakes no database, and keeps none awake.
 * @returns undefined if another node has to do it, or if the database fell asleep or woke meanwhile
 * @throws DbClusterError `DISK_FULL`, and why the copy failed
 */
export const copyWhole = async (
  node: Omit<QueryNode, 'router'>,
  name: string,
  options: CopyOptions,
): Promise<CopiedState | undefined> => {
  const { coordinator, replicas } = node
  const history = (): ReturnType<typeof historyOf> | undefined => {
    const record = coordinator.record(name)
    return record && historyOf(record)
  }
  const before = history()
  const copied = await (replicas.get(name) === undefined ? copyAsleep : copyAwake)(node, name, options)
  const after = history()
  if (copied === undefined || before === undefined) return undefined
  // The copy may be of the database that has replaced this one, or of another history of it.
  if (after?.clusterId !== before.clusterId || after.recovery !== before.recovery) return undefined
  const { index, ...state } = copied
  return index === undefined ? state : { ...state, position: { recovery: before.recovery, index } }
}

/** A copy, and up to where its replica had applied the Raft log. */
type Copied = Pick<CopiedState, 'asleepSinceRun'> & { readonly index: number | undefined }

const copyAsleep = async (
  { copies, coordinator, sleepingFiles }: Omit<QueryNode, 'router'>,
  name: string,
  options: CopyOptions,
): Promise<Copied | undefined> => {
  const { stopped } = coordinator.ownReplica(name)
  if (stopped === undefined) return undefined
  return sleepingFiles.use(name, 'proven', async ({ path }, ending) => {
    await copyFile(copies, { path, ending }, options)
    return { asleepSinceRun: stopped.run, index: stopped.lastIndex }
  })
}

const copyAwake = async (
  node: Omit<QueryNode, 'router'>,
  name: string,
  options: CopyOptions,
): Promise<Copied | undefined> => {
  const { copies, replicas } = node
  const incarnation = replicas.get(name)?.incarnation
  const index = options.isComplete === true ? undefined : await appliedByLeader(node, name)
  if (options.isComplete !== true && index === undefined) return undefined
  try {
    await replicas.readFile(name, (path, ending) => copyFile(copies, { path, ending, betweenRequests: true }, options))
    // An rqlited that has just started has not applied its whole log yet.
    return replicas.get(name)?.incarnation === incarnation ? { index } : undefined
  } catch (error) {
    if (['DATABASE_UNAVAILABLE', 'NOT_REPLICA'].includes(toDbClusterError(error).code)) return undefined
    throw error
  }
}

/**
 * Waits until the replica here has applied all that was acknowledged. To lead is not enough: a new leader may still replay its log.
 * @returns the applied index; undefined if the replica does not lead, or is falling asleep
 */
const appliedByLeader = async (
  { gates, replicas, sessions }: Omit<QueryNode, 'router'>,
  name: string,
): Promise<number | undefined> => {
  const deadline = new Deadline(LEADER_LIMIT_MS)
  const leader = await sessions.leaderNow(name, deadline).finally(() => deadline.end())
  // The read through Raft adds an entry to the log, which must not grow while the replicas stop.
  if (leader === undefined || leader !== replicas.get(name)?.raftId || gates.isClosed(name)) return undefined
  return sessions.appliedIndex(name).catch((error: unknown) => {
    if (['NOT_LEADER', 'NOT_REPLICA'].includes(toDbClusterError(error).code)) return undefined
    throw error
  })
}

/**
 * Copies what the replica on this node holds at one moment, into a directory where a second file of this size fits.
 * @returns the path of the copy
 * @throws DbClusterError `DISK_FULL`, `NOT_REPLICA`, `DATABASE_UNAVAILABLE`, and why the copy failed
 */
export const copyReplica = async (
  { copies, replicas }: Pick<QueryNode, 'copies' | 'replicas'>,
  name: string,
  { directory, signal }: Pick<TransferWork, 'directory' | 'signal'>,
): Promise<string> => {
  const to = join(directory, 'copy.sqlite')
  await replicas.readFile(name, (path, ending) => copyFile(copies, { path, ending }, { to, signal, files: 2 }))
  return to
}

/** Copies a file. @throws DbClusterError `DATABASE_UNAVAILABLE` when its rqlited is about to start or stop */
const copyFile = async (
  copies: QueryNode['copies'],
  {
    path,
    ending,
    betweenRequests = false,
  }: { readonly path: string; readonly ending: AbortSignal; readonly betweenRequests?: boolean },
  { to, signal, files = 1 }: CopyOptions,
): Promise<void> => {
  await checkFreeSpace(dirname(to), files * (await sizeOf(path)))
  try {
    await copies.copyDatabase(path, to, { signal: AbortSignal.any([signal, ending]), betweenRequests })
  } catch (cause) {
    if (!ending.aborted || signal.aborted) throw cause
    throw new DbClusterError('DATABASE_UNAVAILABLE', 'the replica on this node is starting or stopping', {
      hint: 'send the request again',
      cause,
    })
  }
}
