import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import {
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  FILES_LEVEL,
  type OperationResults,
  splitInternalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { hasHistory, nodeOf } from '../../database/placement.js'
import { forward } from '../../routing/forwarder.js'
import type { RequestContext } from '../../routing/request-context.js'
import type { LocalWork } from '../../routing/router.js'
import type { AdminNode } from '../components.js'
import { copyWhole } from './copy-whole.js'

/** A replica that is further behind leaves the work to the leader's. */
const CATCH_UP_MAX_MS = 1_000
const POLL_MS = 20
/** Errors that the leader's node would return too. */
const CERTAIN: ReadonlySet<string> = new Set(['CANCELLED', 'CONCURRENCY_LIMITED', 'TABLE_NOT_FOUND'])

type ExportOperation = Extract<DataOperation, { readonly op: 'export' }>

/**
 * Checks the form for spreadsheets. A node of an earlier release refuses its field, so the first node checks the level for all others.
 * @throws DbClusterError `INVALID_REQUEST`, `UPGRADE_REQUIRED`
 */
export const checkSpreadsheet = (
  { coordinator }: AdminNode,
  { hops }: RequestContext,
  operation: ExportOperation,
): void => {
  if (operation.spreadsheet === true && operation.format !== 'csv') {
    throw new DbClusterError('INVALID_REQUEST', `an export as ${operation.format} has no form for spreadsheets`, {
      hint: 'leave spreadsheet out, or set the format to csv and name a table',
    })
  }
  if ('spreadsheet' in operation && hops === 0) coordinator.requireLevel?.(FILES_LEVEL, 'CSV for spreadsheets')
}

/** Begins an export on this node: from the leader, from a sleeping replica, or from a follower that has caught up. */
export const exportWork = (node: AdminNode, context: RequestContext, operation: ExportOperation): LocalWork => ({
  async readFile({ record }) {
    const { name } = record
    if (!node.gates.isClosed(name)) return exportAtFollower(node, context, { record, operation })
    const lease = await node.databases.get(name).lease('strong', context.deadline)
    return lease && beginExport(node, context, { name, operation })
  },
  async run({ record: { name } }, viaFollower) {
    if (viaFollower)
      throw new DbClusterError(
        'NO_LEADER',
        `the node of the leader of ${name} cannot be reached, and only it can export`,
      )
    await node.databases.get(name).leaseForWrite('strong', context.deadline)
    return beginExport(node, context, { name, operation })
  },
})

/**
 * Begins an export from the replica on this node, which has everything that was acknowledged before the request arrived. It may
 * sleep, and sleeps on.
 * @throws DbClusterError `CONCURRENCY_LIMITED`; why it failed, if it did so within a second
 */
const beginExport = (
  node: AdminNode,
  { principal }: RequestContext,
  { name, operation }: { readonly name: string; readonly operation: ExportOperation },
): Promise<TransferStatus> => {
  const { copies, gates, transfers } = node
  const { database, format, table, spreadsheet = false } = operation
  return transfers.begin({ app: principal.app, database }, async ({ directory, signal, report }) => {
    const [copy, to] = [join(directory, 'copy.sqlite'), join(directory, `export.${format}`)]
    // The database does not fall asleep before it is copied.
    const leave = gates.enterAsleep(name, 'export')
    const copied = await copyWhole(node, name, { to: copy, signal, files: 2, isComplete: true }).finally(leave)
    if (copied === undefined) throw changedMeanwhile(name)
    report({ phase: 'writing', bytes: null })
    // With the schema as its owner wrote it.
    await copies.writeOut({ copy, to, format, spreadsheet, ...(table === undefined ? {} : { table }) }, { signal })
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
const exportAtFollower = async (
  node: AdminNode,
  context: RequestContext,
  { record, operation }: { readonly record: DatabaseRecord; readonly operation: ExportOperation },
): Promise<TransferStatus | undefined> => {
  const { name } = record
  try {
    if (context.hops > 0 || !(await hasCaughtUp(node, context, record))) return undefined
    return await beginExport(node, context, { name, operation })
  } catch (error) {
    if (CERTAIN.has(toDbClusterError(error).code)) throw error
    // A timeout may be that of the catch-up only.
    context.deadline.check()
    return undefined
  }
}

/** Whether our replica follows, and has applied everything that was acknowledged before this call. */
const hasCaughtUp = async (
  { network, databases }: AdminNode,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<boolean> => {
  const replica = databases.running(record.name)
  const leader = nodeOf(record, await replica?.leaderId(context.deadline))
  if (replica === undefined || leader === undefined || leader === network.peerId) return false
  const untilMs = performance.now() + CATCH_UP_MAX_MS
  const { database } = splitInternalName(record.name)
  const { result } = await forward(network, leader, context, {
    readOnly: true,
    operation: { op: 'locate', database },
    timeoutMs: CATCH_UP_MAX_MS,
  })
  const { applied } = result as OperationResults['locate']
  // Its node may know of another database of this name already.
  if (applied === undefined || !hasHistory(record, applied)) return false
  while (performance.now() < untilMs) {
    context.deadline.check()
    if ((await replica.client.status({ timeoutMs: CATCH_UP_MAX_MS })).fsmIndex >= applied.index) return true
    await pause(POLL_MS)
  }
  return false
}
