import type { EnsuredDatabase } from '@dbcluster/coordinator'
import { DbClusterError, internalName, toDbClusterError } from '@dbcluster/protocol'
import type { RequestContext } from '../routing/request-context.js'
import type { AdminComponents, AdminNode } from './components.js'

const CREATED_BY =
  'exec, query, transaction, schema and create-table create it on first access; list shows what is there'

/** The database of this name. A missing one is created, if the principal may. @throws DbClusterError `DATABASE_NOT_FOUND`, `QUOTA_EXCEEDED` */
export const ensureDatabase = async (
  node: AdminNode,
  context: RequestContext,
  database: string,
): Promise<EnsuredDatabase> => {
  const { coordinator, trail } = node
  const name = internalName(context.principal.app, database)
  const record = coordinator.database(name)
  if (record !== undefined) return { record, created: false }
  checkMayCreate(context, database)
  try {
    checkQuota(node, context.principal.app)
    const made = await context.deadline.wait(coordinator.ask({ kind: 'ensure', name }))
    if (made.created) trail.creation(context)
    return made
  } catch (error) {
    trail.creation(context, toDbClusterError(error).code)
    throw error
  }
}

export const notFound = (database: string, hint: string = CREATED_BY): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `there is no database ${JSON.stringify(database)}`, { hint })

/** @throws DbClusterError `DATABASE_NOT_FOUND` when the credential may not create databases */
export const checkMayCreate = ({ principal }: Pick<RequestContext, 'principal'>, database: string): void => {
  if (principal.mayCreate !== false) return
  throw notFound(database, 'the credential may not create it: use one that may, once')
}

/**
 * Creations in progress are not counted, so an app can exceed its quota by those.
 * @throws DbClusterError `QUOTA_EXCEEDED`
 */
export const checkQuota = (
  { coordinator, admission }: Pick<AdminComponents, 'coordinator' | 'admission'>,
  app: string,
  pending = 0,
): void => {
  const limit = admission.databasesPerApp
  if (limit === 0 || (coordinator.countDatabases?.(app) ?? coordinator.databases(`${app}_`).length) + pending < limit)
    return
  throw new DbClusterError('QUOTA_EXCEEDED', `the app ${app} has ${limit} databases, which is its limit`, {
    hint: 'delete a database that you do not need, or raise limits.databases_per_app on the nodes',
    details: { limit },
  })
}
