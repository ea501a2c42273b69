import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type AdminComponents, type CopyComponents, copyWhole, existing, notKnownYet } from '@dbcluster/admin'
import {
  type DatabaseRecord,
  DbClusterError,
  internalName,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  checkStatements,
  hasCaughtUp,
  hasLineage,
  type LocalWork,
  lineageOf,
  mayCopy,
  type RequestContext,
  type Routing,
} from '@dbcluster/replica'
import { ATTEMPTS_MAX, asOwnRequest, PAUSE_MS, requireVerified } from '../source-replica.js'
import type { JobOrder } from '../work.js'

/** The errors after which a follower's failed export is not retried on the leader's node, because it would fail there too. */
const CERTAIN: ReadonlySet<string> = new Set(['CANCELLED', 'CONCURRENCY_LIMITED', 'TABLE_NOT_FOUND'])

interface Components extends CopyComponents, Pick<AdminComponents, 'limits' | 'network' | 'planner'> {
  readonly router: Pick<Routing, 'route'>
}

/**
 * Starts a job that exports a database to a file. The job runs on a node whose replica has every acknowledged write.
 * @throws DbClusterError `DATABASE_NOT_FOUND`, `INVALID_REQUEST`, or the job's error if the job fails within its first second
 */
export const exportDatabase = async (
  node: Components,
  context: RequestContext,
  order: JobOrder<'export'>,
): Promise<TransferStatus> => {
  const { principal, deadline, hops } = context
  const { start: _, ...operation } = order
  checkSpreadsheet(order)
  const { statements, readOnly } = checkStatements(node, operation)
  const name = internalName(principal.app, order.database)
  if (hops > 0 && node.coordinator.database(name) === undefined) throw notKnownYet(name)
  const record = existing(node, context, order.database)
  const local = exportWork(node, context, order)
  const { result } = await node.router.route({
    record,
    operation,
    statements,
    readOnly,
    principal,
    deadline,
    context,
    local,
  })
  return result as TransferStatus
}

const checkSpreadsheet = (operation: JobOrder<'export'>): void => {
  if (operation.spreadsheet === true && operation.format !== 'csv') {
    throw new DbClusterError('INVALID_REQUEST', `an export as ${operation.format} has no form for spreadsheets`, {
      hint: 'leave spreadsheet out, or set the format to csv and name a table',
    })
  }
}

/** Returns the functions that begin an export from the local replica. The replica must be the leader, be asleep, or be an up-to-date follower. */
const exportWork = (node: Components, context: RequestContext, operation: JobOrder<'export'>): LocalWork => ({
  async readFile({ record }) {
    const { name } = record
    if (!node.gates.isClosed(name)) return exportAtFollower(node, context, { record, operation })
    const lease = await node.databases.get(name).lease('strong', context.deadline)
    return lease && beginExport(node, context, record, operation)
  },
  async run({ record }) {
    await node.databases.get(record.name).leaseForWrite('strong', context.deadline)
    return beginExport(node, context, record, operation)
  },
})

/**
 * Begins an export from the local replica, without waking it. The replica must contain all writes that were acknowledged before the request.
 * @throws DbClusterError `CONCURRENCY_LIMITED`, or the job's error if the job fails within its first second
 */
const beginExport = async (
  node: Components,
  context: RequestContext,
  record: DatabaseRecord,
  { format, table, spreadsheet = false, start }: JobOrder<'export'>,
): Promise<TransferStatus> => {
  const { copies, gates } = node
  const { name } = record
  await requireVerified(node, context, name)
  return start(async ({ directory, signal, report }) => {
    const [copy, to] = [join(directory, 'copy.sqlite'), join(directory, `export.${format}`)]
    // Keep the database from falling asleep while it is copied. If it is already asleep, `enterAsleep` does not wake it.
    const leave = gates.enterAsleep(name, 'export')
    const copied = await copyInTime(node, context, record, { to: copy, signal }).finally(leave)
    if (!copied) throw changedMeanwhile(name)
    report({ phase: 'writing', bytes: null })
    // Convert the copy to the requested format. This also restores the schema as the user wrote it, without the node's rewrites.
    await copies.writeOut({ copy, to, format, spreadsheet, ...(table === undefined ? {} : { table }) }, { signal })
    await rm(copy)
    return to
  })
}

/** Copies the replica, and begins again if it falls asleep, wakes or restarts meanwhile. @returns whether there is a copy */
const copyInTime = async (
  node: Components,
  context: RequestContext,
  record: DatabaseRecord,
  { to, signal }: { readonly to: string; readonly signal: AbortSignal },
): Promise<boolean> => {
  const { name } = record
  const isCurrentFollower = (): Promise<boolean> =>
    asOwnRequest(context, context.request.operation, (own) => hasCaughtUp(node, own, record)).catch(() => false)
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const isComplete = attempt === 1 || (await isCurrentFollower())
    if (attempt > 1 && !hasLineage(node.coordinator.database(name), lineageOf(record))) return false
    if ((await copyWhole(node, name, { to, signal, files: 2, isComplete })) !== undefined) return true
    await rm(to, { force: true })
    if (!(await mayCopy(node, name))) return false
    await pause(PAUSE_MS, undefined, { signal })
  }
  return false
}

const changedMeanwhile = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} started or stopped while it was copied`, {
    hint: 'export it again',
  })

/**
 * Begins an export from a follower on this node, so that the file need not be sent from node to node.
 * @returns undefined if the leader's node must export instead, because the local follower is missing, lags behind or cannot be copied
 * @throws DbClusterError `CONCURRENCY_LIMITED`, `TABLE_NOT_FOUND`
 */
const exportAtFollower = async (
  node: Components,
  context: RequestContext,
  { record, operation }: { readonly record: DatabaseRecord; readonly operation: JobOrder<'export'> },
): Promise<TransferStatus | undefined> => {
  try {
    if (context.hops > 0 || !(await hasCaughtUp(node, context, record))) return undefined
    return await beginExport(node, context, record, operation)
  } catch (error) {
    if (CERTAIN.has(toDbClusterError(error).code)) throw error
    // The export failed on this follower. Let the leader's node try, unless the request's deadline has expired.
    context.deadline.check()
    return undefined
  }
}
