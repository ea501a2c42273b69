import { dirname } from 'node:path'
import { splitInternalName } from '@dbcluster/protocol'
import { readPlan } from '../dev/plan.js'

/** Identifies a database in the whole network. It includes the app, because different apps may use the same database name. */
export interface DatabaseName {
  readonly app: string
  readonly database: string
}

/**
 * Splits a name from `dbcluster db list`, such as `myapp_users`, into app and database.
 * @param dataDir the data directory of the node that the command connects to
 * @throws DbClusterError `INVALID_NAME`
 */
export const findDatabaseName = async (dataDir: string, given: string): Promise<DatabaseName> => {
  // Only a local cluster started by `npm start` has a plan. Such a cluster has a single app, so `users` is short for `myapp_users`.
  const plan = await readPlan(dirname(dataDir))
  if (plan === undefined || given.startsWith(`${plan.app}_`)) return splitInternalName(given)
  return { app: plan.app, database: given }
}
