import type { EnsuredDatabase } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  DbClusterError,
  internalName,
  type JobInfo,
  splitInternalName,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import type { AuditTrail } from '../audit-trail.js'
import type { AdminComponents } from '../components.js'
import { notFound } from '../find-database.js'
import { checkStillListed, endEarlierKeys } from '../keys/ended-keys.js'
import type { KeyListComponents } from '../keys/keys.js'
import type { JobListComponents } from '../list-jobs.js'
import type { CreationQueue } from './creation-queue.js'

type QuotaComponents = Pick<AdminComponents, 'admission' | 'coordinator'>

/** Returns a database. Creates a missing one, if the credential allows that and it was not erased. @throws DbClusterError `DATABASE_NOT_FOUND`, `QUOTA_EXCEEDED` */
export const ensureDatabase = async (
  node: QuotaComponents &
    Pick<AdminComponents, 'authenticator'> &
    JobListComponents &
    KeyListComponents & { readonly trail: AuditTrail; readonly creations: CreationQueue },
  context: RequestContext,
  database: string,
): Promise<EnsuredDatabase> => {
  const { coordinator, trail } = node
  const name = internalName(context.principal.app, database)
  const record = coordinator.database(name)
  if (record !== undefined) return { record, created: false }
  checkMayCreate(context, database)
  checkNotErased(coordinator.record(name), database)
  let made: EnsuredDatabase
  try {
    const ensuring = node.creations.run(context, database, async () => {
      if (coordinator.database(name) === undefined) {
        checkQuota(context.principal.app, quotaOf(node, name, node.jobs.running()))
        if (coordinator.record(name) !== undefined) await endEarlierKeys(node, context.principal, { database })
      }
      return coordinator.ask({ kind: 'ensure', name })
    })
    made = await context.deadline.wait(ensuring)
  } catch (error) {
    trail.creation(context, toDbClusterError(error).code)
    throw error
  }
  if (made.created) trail.creation(context)
  await checkStillListed(node, context, database)
  return made
}

/** A late request of an erased customer would store new rows under the name, and block its next sign-up. */
const checkNotErased = (record: DatabaseRecord | undefined, database: string): void => {
  if (record?.erasure === undefined) return
  // A creation that has not succeeded is no later life.
  const last = record.established ? record.decree.generation : (record.lifeEnd?.generation ?? 0)
  if (record.erasure.generation < last) return
  throw notFound(
    database,
    'it was erased. To use the name again: client.databases.create, POST /v1/database/create or `dbcluster db create`',
  )
}

/** Checks that the credential may create databases. @throws DbClusterError `DATABASE_NOT_FOUND` if it may not */
export const checkMayCreate = ({ principal }: Pick<RequestContext, 'principal'>, database: string): void => {
  if (principal.mayCreate !== false) return
  throw notFound(database, 'the credential may not create it: use one that may, once')
}

/** An app's quota of databases. A `limit` of 0 means unlimited. `used` includes the databases that jobs are still creating. */
export type Quota = Readonly<Record<'limit' | 'used', number>>

/**
 * Returns the database quota of the app that owns `name`. `used` also counts the databases that running jobs are creating, except `name`.
 * A database created by its first query has no job, and counts only once it exists. So concurrent first queries can exceed the limit.
 */
export const quotaOf = ({ coordinator, admission }: QuotaComponents, name: string, jobs: readonly JobInfo[]): Quota => {
  const { app } = splitInternalName(name)
  const pending = jobs
    .filter(
      (job) =>
        job.state === 'running' &&
        job.app === app &&
        (job.kind === 'import' || job.kind === 'create' || job.source !== undefined),
    )
    .map(({ database }) => internalName(app, database))
    .filter((other) => other !== name && coordinator.database(other) === undefined)
  const count = coordinator.countDatabases(app)
  return { limit: admission.databasesPerApp, used: count + new Set(pending).size }
}

/** Checks that the app may have one more database. @throws DbClusterError `QUOTA_EXCEEDED` */
export const checkQuota = (app: string, { limit, used }: Quota): void => {
  if (limit === 0 || used < limit) return
  throw new DbClusterError('QUOTA_EXCEEDED', `the app ${app} has ${limit} databases, which is its limit`, {
    hint: 'delete a database that you do not need, or raise limits.databases_per_app on the nodes',
    details: { limit },
  })
}
