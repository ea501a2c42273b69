import { dirname } from 'node:path'
import { splitInternalName } from '@dbcluster/protocol'
import { readPlan } from '../dev/plan.js'

/** A database as operators name it: several applications may have one of the same name. */
export interface DatabaseName {
  readonly app: string
  readonly database: string
}

/**
 * The database that an operator means: `myapp_users`, as `dbcluster db list` shows it. In a cluster of `npm start`, `users`
 * is enough, because all databases belong to one application.
 * @param dataDir of the node that the command asks
 * @throws DbClusterError `INVALID_NAME`
 */
export const findDatabaseName = async (dataDir: string, given: string): Promise<DatabaseName> => {
  const plan = await readPlan(dirname(dataDir))
  if (plan === undefined || given.startsWith(`${plan.app}_`)) return splitInternalName(given)
  return { app: plan.app, database: given }
}
