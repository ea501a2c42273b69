import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { effectiveReplicas } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  type OperationResults,
  splitInternalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { forward } from '../../routing/forwarder.js'
import { historyOf } from '../../routing/locate.js'
import type { QueryNode, RequestContext } from '../../server/components.js'
import { copyWhole } from './copy-replica.js'

/** A replica that is further behind leaves the work to the leader's. */
const CATCH_UP_MAX_MS = 1_000
const POLL_MS = 20
/** The leader's node would say the same. */
const CERTAIN: ReadonlySet<string> = new Set(['CANCELLED', 'CONCURRENCY_LIMITED', 'TABLE_NOT_FOUND', 'TIMEOUT'])

type ExportOperation = Extract<DataOperation, { readonly op: 'export' }>

/**
 * Begins an export from the replica on this node, which has everything that was acknowledged before the request arrived. It may
 * sleep, and sleeps on.
 * @throws DbClusterError `CONCURRENCY_LIMITED`; why it failed, if it did so within a second
 */
export const beginExport = (
  node: Omit<QueryNode, 'router'>,
  { principal }: RequestContext,
  { name, operation }: { readonly name: string; readonly operation: ExportOperation },
): Promise<TransferStatus> => {
  const { copies, gates, transfers } = node
  const { database, format, table } = operation
  return transfers.begin({ app: principal.app, database }, async ({ directory, signal, report }) => {
    const [copy, to] = [join(directory, 'copy.sqlite'), join(directory, `export.${format}`)]
    // The database does not fall asleep before it is copied.
    const leave = gates.enterAsleep(name, 'export')
    const copied = await copyWhole(node, name, { to: copy, signal, files: 2, isComplete: true }).finally(leave)
    if (copied === undefined) throw changedMeanwhile(name)
    report({ phase: 'writing', bytes: null })
    // With the schema as its owner wrote it.
    await copies.writeOut({ copy, to, format, ...(table === undefined ? {} : { table }) }, { signal })
    await rm(copy)
    return to
  })
}

const changedMeanwhile = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} started or stopped while it was copied`, {
    hint: 'export it again',
  })

/**
 * Begins an export from a replica on this node that does not lead, so that the file need not pass from node to node.
 * @returns undefined if the leader's node has to do it: there is no such replica here, or it is behind, or it cannot be copied
 * @throws DbClusterError `CONCURRENCY_LIMITED`, `TABLE_NOT_FOUND`
 */
export const exportFollowing = async (
  node: QueryNode,
  context: RequestContext,
  { record, operation }: { readonly record: DatabaseRecord; readonly operation: ExportOperation },
): Promise<TransferStatus | undefined> => {
  const { name } = record
  if (context.hops > 0 || node.replicas.get(name) === undefined) return undefined
  // The database does not sleep meanwhile.
  const leave = node.gates.enter(name, 'export')
  try {
    if (leave === undefined || !(await hasCaughtUp(node, context, record))) return undefined
    return await beginExport(node, context, { name, operation })
  } catch (error) {
    if (CERTAIN.has(toDbClusterError(error).code)) throw error
    return undefined
  } finally {
    leave?.()
  }
}

/** Whether our replica follows, and has applied everything that was acknowledged before this call. */
const hasCaughtUp = async (
  { network, replicas, sessions }: QueryNode,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<boolean> => {
  const client = replicas.get(record.name)?.client
  const leader = await sessions.leaderOf(record.name, context.deadline)
  const placed = effectiveReplicas(record).find(({ raftId }) => raftId === leader)
  if (client === undefined || placed === undefined || placed.peerId === network.peerId) return false
  const untilMs = performance.now() + CATCH_UP_MAX_MS
  const { database } = splitInternalName(record.name)
  const { result } = await forward(network, placed.peerId, context, {
    readOnly: true,
    operation: { op: 'locate', database },
    timeoutMs: CATCH_UP_MAX_MS,
  })
  const { applied } = result as OperationResults['locate']
  const { clusterId, recovery } = historyOf(record)
  // Its node may know of another database of this name already.
  if (applied?.clusterId !== clusterId || applied.recovery !== recovery) return false
  while (performance.now() < untilMs) {
    context.deadline.check()
    if ((await client.status({ timeoutMs: CATCH_UP_MAX_MS })).fsmIndex >= applied.index) return true
    await pause(POLL_MS)
  }
  return false
}
