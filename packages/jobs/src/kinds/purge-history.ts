import { randomBytes } from 'node:crypto'
import {
  backupsOf,
  checkedOwnPastOf,
  checkHasExisted,
  firstGenerationOf,
  notOwnPast,
  type StoreComponents,
} from '@dbcluster/admin'
import { settingValuesOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  internalName,
  OPERATIONS,
  type TransferStatus,
  toDbClusterError,
} from '@dbcluster/protocol'
import { checkUnprotected, checkWritable, type RequestContext } from '@dbcluster/replica'
import { checkAllUp, type PurgeComponents, purgeNodes, unlessOnlyVersionsStay } from '../erasure/purge-nodes.js'
import { unfinished } from '../erasure/unfinished.js'
import { Install, type InstallComponents } from '../install/install.js'
import type { InstallRequest } from '../install/plan.js'
import { cleanInPlace } from '../install/sources/clean-template.js'
import { fromPresent, type PresentComponents } from '../install/sources/present.js'
import type { Source } from '../install/sources/source.js'
import { whereverSourceIs } from '../source-replica.js'
import type { JobContext, JobOrder, Stage } from '../work.js'

type Components = InstallComponents & PresentComponents & PurgeComponents

/**
 * Starts a job that deletes all earlier states of a database, in the store and on the nodes. If the database still exists, the job first
 * replaces it with a copy that has no deleted values, and backs that up.
 * @throws DbClusterError `BACKUPS_OFF`, `FORBIDDEN`, `DATABASE_NOT_FOUND`, `DATABASE_PROTECTED`, `DATABASE_READ_ONLY`, `DATABASE_UNAVAILABLE`,
 * `INSUFFICIENT_NODES`, `UPGRADE_REQUIRED`
 */
export const purgeHistory = async (
  node: Components,
  context: RequestContext,
  { database, start }: JobOrder<'purgeHistory'>,
): Promise<TransferStatus> => {
  const name = internalName(context.principal.app, database)
  const backups = backupsOf(node)
  checkHasExisted(node, name, database)
  if (firstGenerationOf(context.principal, database) !== undefined) {
    const stored = await backups.listOf(backups.catalog().network, name, context.deadline.signal)
    if (!stored.every(await checkedOwnPastOf(node, context, database)))
      throw notOwnPast(database, 'purge the backups of an earlier database of this name')
  }
  node.coordinator.requireLevel(OPERATIONS.finishPurge.level ?? 0, 'a purge')
  checkAllUp(node, database)
  const purge = async (generation: number, job: JobContext): Promise<Stage> => {
    const onProgress = (progress: number): void => job.report({ phase: 'storing', bytes: null, progress })
    const purging = backups.purge(name, { signal: job.signal, onProgress, through: generation })
    await purging.catch(unlessOnlyVersionsStay)
    await purgeNodes(node, context, { database, generation, signal: job.signal })
    return { phase: 'done', bytes: null, purged: await purging }
  }
  /** These steps cannot be undone, so no error of theirs may say that nothing has changed. */
  const irreversible = (job: JobContext, steps: () => Promise<Stage>): Promise<Stage> =>
    steps().catch((thrown: unknown) => {
      const cause = toDbClusterError(job.signal.aborted ? job.signal.reason : thrown)
      if (cause.code === 'INTERNAL')
        node.logger.error('A job failed unexpectedly', { job: job.id, error: cause.message, stack: cause.stack })
      throw unfinished('purge', database, cause)
    })
  const record = node.coordinator.database(name)
  if (record === undefined) {
    const last = node.coordinator.record(name)
    // A database that is being created has no past yet.
    const generation = (last?.decree.generation ?? 0) - (last?.deleted === false ? 1 : 0)
    return start((job) => irreversible(job, () => purge(generation, job)))
  }
  checkUnprotected(record)
  checkWritable(record)
  const install = new Install(node, context, replacementOf(node, record, database))
  return fromPresent(node, context, { database }, (source) =>
    install.start(cleaned(node, source), (replace) =>
      start(async (job) => {
        // With the job's own id, a retry would take the new database for proof that the whole purge has succeeded.
        await replace({ ...job, id: randomBytes(16).toString('hex'), intend: async () => undefined })
        return irreversible(job, async () => {
          await endLogOfPages(node, name)
          const { signal } = job
          await whereverSourceIs(node, context, { record, job, operation: { op: 'backup', database } }, async () => {
            job.report({ phase: 'storing', bytes: null })
            await backups.backUpNow(name, { signal })
            return { phase: 'done', bytes: null }
          })
          return purge(record.decree.generation, job)
        })
      }),
    ),
  )
}

/** A new cluster has neither the Raft log nor the snapshots of the old one. It keeps what a restore would drop. */
const replacementOf = (node: Components, record: DatabaseRecord, database: string): InstallRequest => {
  const expiry = settingValuesOf(record)?.expires_at
  return {
    kind: 'purge',
    source: database,
    target: database,
    replace: true,
    wake: node.databases.running(record.name) !== undefined,
    expiresAtMs: expiry === undefined ? undefined : Number(expiry),
    ...(record.decree.signUp && { signUp: record.decree.signUp }),
  }
}

/** Removes the deleted values from the free space and the full-text indexes of the copy. */
const cleaned =
  (node: Components, source: Source): Source =>
  async (to, job) => {
    const fetched = await source(to, job)
    await cleanInPlace(node, to, job.signal)
    return fetched
  }

/**
 * The log of pages for embedded replicas has earlier states too. A claim for a log that does not exist supersedes it, so its node deletes it,
 * even if that node is away now. The next sync begins a new log.
 */
export const endLogOfPages = async (
  { coordinator }: Pick<StoreComponents, 'coordinator'>,
  name: string,
): Promise<void> => {
  if (coordinator.database(name) === undefined) return
  const { record } = await coordinator.ask({ kind: 'confirmSync', name })
  if (record.sync === undefined) return
  await coordinator.ask({ kind: 'confirmSync', name, claim: { log: randomBytes(8).toString('hex'), seed: 0 } })
}
