import { dirname } from 'node:path'
import { Deadline } from '@dbcluster/base'
import { type CopyPosition, toDbClusterError } from '@dbcluster/protocol'
import {
  type CopyTarget,
  checkFreeSpace,
  copyFile,
  type HeldLease,
  hasLineage,
  type LocalDatabases,
  lineageOf,
  mayCopy,
  sizeOf,
} from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { copySmallFile } from './copy-small-file.js'

/** What a node needs to copy a replica. */
export interface CopyComponents
  extends Pick<AdminComponents, 'coordinator' | 'copies' | 'gates' | 'logs' | 'replicas'> {
  readonly databases: LocalDatabases
}

/** The state of a database at the time when it was copied. */
export interface CopiedState {
  /** The number of the database's last run (awake period) before it fell asleep. Absent if the database was copied while awake. */
  readonly asleepSinceRun?: number
  /** The copy has all writes up to this Raft log position, and possibly later ones. The position may be absent if the option `isComplete` was set. */
  readonly position?: CopyPosition
  /** Set if the copy is exactly the state at `position`, without any later writes. */
  readonly isImage?: true
}

/** The options of `copyWhole`. */
export interface CopyOptions extends CopyTarget {
  /** Whether to assume that the replica has all acknowledged writes. @default only if it leads, and has applied its log */
  readonly isComplete?: boolean
  /** Whether the copy must be exactly the state at one Raft log index. If so, a running replica takes a snapshot. @default false */
  readonly asImage?: boolean | undefined
}

const LEADER_LIMIT_MS = 5_000

/**
 * Copies the local replica to a new file, without waking the database or keeping it awake.
 * The copy must have all acknowledged writes. That requires one of three things: this replica leads, the database sleeps, or `isComplete` is set.
 * @returns undefined if another node must make the copy, because this replica is damaged or may lack a write; or if the database fell asleep or woke meanwhile
 * @throws DbClusterError `DISK_FULL`, or the error that made the copy fail
 */
export const copyWhole = async (
  node: CopyComponents,
  name: string,
  options: CopyOptions,
): Promise<CopiedState | undefined> => {
  const { coordinator, replicas } = node
  const record = coordinator.record(name)
  if (record === undefined) return undefined
  const before = lineageOf(record)
  if (!(await mayCopy(node, name))) return undefined
  const copyRunning = options.asImage === true ? takeImage : copyAwake
  const copied = await (replicas.get(name) === undefined ? copyAsleep : copyRunning)(node, name, options)
  // Discard the copy if the database was replaced or recovered meanwhile.
  if (copied === undefined || !hasLineage(coordinator.record(name), before)) return undefined
  const { index, ...state } = copied
  if (index === undefined) return state
  return {
    ...state,
    position: { recovery: before.recovery, index },
    ...(options.asImage === true && { isImage: true }),
  }
}

/** Describes a finished copy. `index` is the last Raft log index that the replica was known to have applied. */
type Copied = Pick<CopiedState, 'asleepSinceRun'> & { readonly index: number | undefined }

const copyAsleep = async (
  { copies, coordinator, databases }: CopyComponents,
  name: string,
  options: CopyOptions,
): Promise<Copied | undefined> => {
  if (coordinator.ownReplica(name).stopped === undefined) return undefined
  // While a sleeper takes writes, only their writer gets a proof.
  const consistency = options.isComplete === true && databases.writerOf(name) !== undefined ? 'none' : 'strong'
  return databases.get(name).whileAsleep(consistency, async ({ file, stopped }, ending) => {
    // No rqlited has written the file before the first run, and deltas keep its checksum. So a sound one needs no copy process.
    const isCopied = stopped.run === 0 && !databases.files.isDamaged(file) && (await copyInProcess(file, options))
    if (!isCopied) await copyFile(copies, { ...file, ending }, options)
    return { asleepSinceRun: stopped.run, index: stopped.lastIndex }
  })
}

const copyInProcess = async (file: HeldLease['file'], options: CopyOptions): Promise<boolean> => {
  await checkFreeSpace(dirname(options.to), (options.files ?? 1) * (await sizeOf(file.path)))
  return copySmallFile(file, options)
}

const takeImage = async (node: CopyComponents, name: string, options: CopyOptions): Promise<Copied | undefined> => {
  const { replicas, logs } = node
  const { to, signal, files = 1 } = options
  const applied = options.isComplete === true ? 0 : await appliedByLeader(node, name)
  if (applied === undefined) return undefined
  const incarnation = replicas.get(name)?.incarnation
  await checkFreeSpace(dirname(to), files * (await sizeOf(replicas.file(name))))
  const image = await logs?.takeImage(name, { to, signal })
  // Discard the image if rqlited has restarted meanwhile. The new process may still be replaying its log, so the image could lack writes.
  return image && replicas.get(name)?.incarnation === incarnation ? { index: image.index } : undefined
}

const copyAwake = async (node: CopyComponents, name: string, options: CopyOptions): Promise<Copied | undefined> => {
  const { copies, replicas } = node
  const incarnation = replicas.get(name)?.incarnation
  const index = options.isComplete === true ? undefined : await appliedByLeader(node, name)
  if (options.isComplete !== true && index === undefined) return undefined
  try {
    await replicas.readFile(name, (path, ending) => copyFile(copies, { path, ending, betweenRequests: true }, options))
    // Discard the copy if rqlited has restarted meanwhile. The new process may still be replaying its log, so the copy could lack writes.
    return replicas.get(name)?.incarnation === incarnation ? { index } : undefined
  } catch (error) {
    if (['DATABASE_UNAVAILABLE', 'NOT_REPLICA'].includes(toDbClusterError(error).code)) return undefined
    throw error
  }
}

/**
 * If the local replica is the leader, waits until it has applied all acknowledged writes. A newly elected leader may still be replaying its log.
 * @returns the applied index, or undefined if the replica is not the leader or is falling asleep
 */
export const appliedByLeader = async (
  { gates, databases }: CopyComponents,
  name: string,
): Promise<number | undefined> => {
  const replica = databases.running(name)
  if (replica === undefined) return undefined
  const deadline = new Deadline(LEADER_LIMIT_MS)
  const view = await replica.viewNow(deadline).finally(() => deadline.end())
  // A closed gate means that the database is falling asleep. Its Raft log must not grow then, and `appliedIndex` would add an entry.
  if (view?.raft.isLeader !== true || gates.isClosed(name)) return undefined
  return replica.appliedIndex().catch((error: unknown) => {
    if (['NOT_LEADER', 'NOT_REPLICA'].includes(toDbClusterError(error).code)) return undefined
    throw error
  })
}
