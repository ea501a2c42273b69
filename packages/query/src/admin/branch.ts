import { authorize, scopeCovers } from '@dbcluster/auth'
import { LABEL_PREFIX, settingsOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  DbClusterError,
  HISTORY_LEVEL,
  internalName,
  OPERATIONS,
  type Operation,
  type SettingValues,
  type TransferStatus,
} from '@dbcluster/protocol'
import { checkFreeSpace, sizeOf } from '../database/disk.js'
import { checkUnprotected, checkWritable, sizeLimitOf } from '../database/restrictions.js'
import type { RequestContext } from '../routing/request-context.js'
import { atCompleteReplica, copyPresent } from './branch-copy.js'
import type { AdminNode } from './components.js'
import { checkQuota, notFound } from './create-database.js'
import { checkExpiry } from './read-change.js'
import { fromPast } from './restore.js'
import type { FetchSeed } from './transfers/begin-database.js'
import { checkEmpty, seedDatabase, seedIfEmpty } from './transfers/empty-target.js'
import {
  audited,
  checkSeedSize,
  predecessorOf,
  type SeedFile,
  seedRequest,
  withFirstImage,
  withSeedFile,
} from './transfers/seed-database.js'
import type { Stage, TransferWork } from './transfers/transfer.js'

type BranchOperation = Extract<Operation, { readonly op: 'branch' }>

/** A branch whose source is chosen. */
interface Branch extends BranchOperation {
  readonly fetchSeed: FetchSeed
  /** Of the source's file; 0 if that is not known yet. */
  readonly bytes: number
}

/** The seed, which also becomes rqlited's snapshot, and the database that rqlited makes of that. */
const COPIES = 2

/**
 * Begins to make a database from what another one holds now, or held at a moment. For the present, the node of a replica that has
 * everything does the work.
 * @throws DbClusterError `DATABASE_NOT_FOUND`, `FORBIDDEN`, `CONFLICT`, `QUOTA_EXCEEDED`, `CONCURRENCY_LIMITED`, `INVALID_VALUE`,
 * `UPGRADE_REQUIRED`; why it failed, if it did so within a second
 */
export const branch = async (
  node: AdminNode,
  context: RequestContext,
  operation: BranchOperation,
): Promise<TransferStatus> => {
  const { database, as } = operation
  const isPast = operation.atMs !== undefined || operation.before !== undefined
  // The past has rows that were deleted since.
  if (isPast) authorize(context.principal, OPERATIONS.restore.scope, database)
  const target = checkTarget(node, context, operation)
  if (context.hops === 0) {
    node.coordinator.requireLevel?.(HISTORY_LEVEL, 'a branch')
    checkRequest(operation, node.nowMs())
    // Saves the copy. The check that counts comes when the file is ready.
    if (target !== undefined) await checkEmpty(node, context, { database: as, record: target })
  }
  if (isPast)
    return fromPast(node, context, operation, (fetchSeed) =>
      begin(node, context, { ...operation, fetchSeed, bytes: 0 }),
    )
  const source = node.coordinator.database(internalName(context.principal.app, database))
  if (source === undefined) throw notFound(database, 'list shows the databases; a branch of a deleted one needs a time')
  return atCompleteReplica(node, context, source, async () => {
    const bytes = await sizeOf(node.replicas.file(source.name))
    return begin(node, context, { ...operation, fetchSeed: copyPresent(node, source, bytes), bytes })
  })
}

const begin = (node: AdminNode, context: RequestContext, wanted: Branch): Promise<TransferStatus> => {
  const { app } = context.principal
  // Branches that begin together would all pass the quota otherwise.
  const pending = node.transfers.branches().filter((subject) => subject.app === app).length
  if (node.coordinator.database(internalName(app, wanted.as)) === undefined) checkQuota(node, app, pending)
  const make = audited(node, context, 'branchDatabase', (work) =>
    withSeedFile(node, (seed) => makeBranch(node, context, { ...wanted, ...seed, work })),
  )
  return node.transfers.begin({ app, database: wanted.as, branch: { bytes: wanted.bytes } }, make)
}

const makeBranch = async (
  node: AdminNode,
  context: RequestContext,
  { work, seed, file, ...wanted }: Branch & SeedFile & { readonly work: TransferWork },
): Promise<Stage> => {
  const { database, as, expiresAtMs } = wanted
  const [name, sourceName] = [as, database].map((one) => internalName(context.principal.app, one)) as [string, string]
  const allBytes = node.transfers.branches().reduce((sum, { branch }) => sum + (branch?.bytes ?? 0), wanted.bytes)
  await checkFreeSpace(work.directory, COPIES * allBytes)
  const { computedIndexes: _, settings: past, ...found } = await wanted.fetchSeed(file, work)
  checkTarget(node, context, wanted)
  const source = node.coordinator.database(sourceName)
  // Without the limit of its source, a branch would be a way around it.
  const sourceMaxBytes = source === undefined ? past?.max_size : settingsOf(source).maxSizeBytes
  const maxBytes = settingsOf(predecessorOf(node, name)).maxSizeBytes ?? sourceMaxBytes
  await checkSeedSize(file, name, Number(maxBytes ?? sizeLimitOf(node, undefined)))
  const settings: SettingValues = {
    [`${LABEL_PREFIX}branch_of`]: database,
    ...(maxBytes !== undefined && { max_size: maxBytes }),
    ...(expiresAtMs !== undefined && { expires_at: expiresAtMs }),
  }
  // A deleted source has its decree too.
  const foreignKeys = node.coordinator.record(sourceName)?.decree.foreignKeys
  const request = {
    ...(await seedRequest(node, work, { name, seed, bytes: found.bytes })),
    ...(foreignKeys !== undefined && { foreignKeys }),
    settings,
  }
  const { signal } = work
  await withFirstImage(node, { database: name, seed, file }, async (onBegun) => {
    if (mayReplaceEmpty(context, wanted)) await seedIfEmpty(node, context, { database: as, request, signal })
    else await seedDatabase(node, { ...request, replacesUpTo: 0 }, signal)
    onBegun()
  })
  return { phase: 'done', ...found }
}

/** @throws DbClusterError `INVALID_VALUE` */
const checkRequest = ({ database, as, expiresAtMs }: BranchOperation, nowMs: number): void => {
  if (as === database)
    throw new DbClusterError('INVALID_VALUE', `a branch of ${database} cannot have the name of its source`, {
      hint: 'choose a new name. A restore with replace takes a database back to an earlier state',
    })
  if (expiresAtMs !== undefined) checkExpiry(expiresAtMs, nowMs, new Date(expiresAtMs).toJSON() ?? String(expiresAtMs))
}

/**
 * Checks that the caller may give the branch its name.
 * @returns the database that has the name, if there is one
 * @throws DbClusterError `FORBIDDEN`, `DATABASE_NOT_FOUND`, `QUOTA_EXCEEDED`, `CONFLICT`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`
 */
const checkTarget = (node: AdminNode, context: RequestContext, wanted: BranchOperation): DatabaseRecord | undefined => {
  const { principal } = context
  const record = node.coordinator.database(internalName(principal.app, wanted.as))
  authorize(principal, OPERATIONS.branch.scope, wanted.as)
  if (principal.mayCreate === false)
    throw new DbClusterError('FORBIDDEN', `this credential may not create databases, so it cannot make ${wanted.as}`, {
      hint: 'use a credential with may_create. One of the scope read has that only if it was asked for',
    })
  if (record === undefined) return void checkQuota(node, principal.app)
  if (!mayReplaceEmpty(context, wanted))
    throw new DbClusterError('CONFLICT', `there is a database ${JSON.stringify(wanted.as)} already`, {
      hint: 'choose a new name. A branch replaces a database without tables only with the scope write, or admin if it expires',
    })
  checkUnprotected(record)
  checkWritable(record)
  return record
}

/** Programs create a database when they open its name. Filling it is a write, and an expiry deletes it. */
const mayReplaceEmpty = ({ principal }: RequestContext, { expiresAtMs }: BranchOperation): boolean =>
  scopeCovers(principal.scope, expiresAtMs === undefined ? 'write' : 'admin')
