import type { Database } from '@dbcluster/client'
import type { DatabaseRef } from '../../routes.js'
import type { Session } from '../../session.js'

/** A handle that has sent nothing. Its reads must have `peek`: others would create a missing database, or keep it awake. */
export const open = (session: Session, { app, database }: DatabaseRef): Promise<Database> =>
  session.client(app).database(database, { open: false })

/**
 * A handle for statements that the user sends. It checks first that the database still exists, because a statement would create it.
 * @throws DbClusterError `DATABASE_NOT_FOUND`
 */
export const openExisting = async (session: Session, ref: DatabaseRef): Promise<Database> => {
  const database = await open(session, ref)
  await database.status()
  return database
}
