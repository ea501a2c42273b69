import { constants, copyFile, rm, stat } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { type DatabaseRecord, DbClusterError, formatPosition, toDbClusterError } from '@dbcluster/protocol'
import type { CopyTarget } from '../database/copy-file.js'
import { sizeOf } from '../database/disk.js'
import { hasHistory, historyOf } from '../database/placement.js'
import { atOneHolder } from '../routing/forwarder.js'
import type { RequestContext } from '../routing/request-context.js'
import type { AdminNode } from './components.js'
import type { FetchSeed } from './transfers/begin-database.js'
import { copyWhole } from './transfers/copy-whole.js'

/** A database that falls asleep, wakes or elects a leader has no complete replica for a moment. A branch waits about 5 s for one. */
const ATTEMPTS_MAX = 50
const PAUSE_MS = 100
/** The node copies a sleeping file up to this size itself. That is faster than the start of a copy process, but a wake waits for it. */
const SMALL_BYTES = 16 * 1024 * 1024

/**
 * Runs work on a node whose replica has all that was acknowledged: that of the leader, or any if the database sleeps. It wakes nothing.
 * @throws DbClusterError `DATABASE_UNAVAILABLE`; the error of the work
 */
export const atCompleteReplica = async <T>(
  node: AdminNode,
  context: RequestContext,
  { name, ...first }: DatabaseRecord,
  work: () => Promise<T>,
): Promise<T> => {
  const here = async (): Promise<T> => {
    if (await isComplete(node, context, name)) return work()
    throw new DbClusterError('NOT_REPLICA', `the replica of ${name} on this node neither leads nor sleeps`)
  }
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await atOneHolder(node.network, context, node.coordinator.database(name) ?? { name, ...first }, here)
    } catch (error) {
      const hasNoReplica = toDbClusterError(error).details?.replicas !== undefined
      if (!hasNoReplica || context.hops > 0 || attempt === ATTEMPTS_MAX || context.deadline.leftMs() < 2 * PAUSE_MS)
        throw error
      await context.deadline.pause(PAUSE_MS)
    }
  }
}

/** This only chooses the node. The copy has its own proof. */
const isComplete = async (node: AdminNode, { deadline }: RequestContext, name: string): Promise<boolean> => {
  const running = node.databases.running(name)
  if (running !== undefined) return (await running.viewNow(deadline))?.raft.isLeader === true
  if (node.coordinator.ownReplica(name).stopped === undefined) return false
  return (await node.databases.get(name).whileAsleep('strong', async () => true)) === true
}

/**
 * Copies the replica on this node, exactly as it was after one entry of its log.
 * @param bytes its size, for the progress
 */
export const copyPresent =
  (node: AdminNode, source: DatabaseRecord, bytes: number): FetchSeed =>
  async (to, { signal, report }) => {
    const { name } = source
    const isSame = (): boolean => hasHistory(node.coordinator.database(name), historyOf(source))
    report({ phase: 'copying', bytes })
    for (let attempt = 1; attempt <= ATTEMPTS_MAX && isSame(); attempt += 1) {
      const index = await copyOnce(node, name, { to, signal })
      if (index !== undefined && isSame()) {
        const { generation } = source.decree
        const reached = {
          position: formatPosition({ generation, ...historyOf(source), index }),
          time: new Date(node.nowMs()).toISOString(),
        }
        return { bytes: (await stat(to)).size, reached }
      }
      await rm(to, { force: true })
      await pause(PAUSE_MS, undefined, { signal })
    }
    throw new DbClusterError('DATABASE_UNAVAILABLE', `${name} was replaced or got another leader while it was copied`, {
      hint: 'no branch was made: try again',
    })
  }

/** @returns the last index in the copy; undefined if the replica starts, stops or no longer leads */
const copyOnce = async (node: AdminNode, name: string, target: CopyTarget): Promise<number | undefined> => {
  const index = await copySmallSleeper(node, name, target.to)
  if (index !== undefined) return index
  await rm(target.to, { force: true })
  return (await copyWhole(node, name, { ...target, asImage: true }))?.position?.index
}

/** @returns the last index in the copy; undefined unless the database sleeps, is small, and has nothing in its write-ahead log */
const copySmallSleeper = async (
  { coordinator, databases }: AdminNode,
  name: string,
  to: string,
): Promise<number | undefined> => {
  if (coordinator.ownReplica(name).stopped === undefined) return undefined
  return databases.get(name).whileAsleep('strong', async ({ file: { path }, stopped }) => {
    const { size } = await stat(path)
    if (size > SMALL_BYTES || (await sizeOf(path)) > size) return undefined
    await copyFile(path, to, constants.COPYFILE_FICLONE)
    return stopped.lastIndex
  })
}
