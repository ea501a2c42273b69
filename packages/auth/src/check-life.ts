import { AWAITED_LIFE, DbClusterError, type FindDatabase, type Principal, stateOfKeyLife } from '@dbcluster/protocol'
import { databaseDeleted } from './unauthenticated.js'

/**
 * Checks that the database with which a credential ends still has its name. Call it again after a wait, because another database may have
 * taken the name meanwhile.
 * @throws DbClusterError `UNAUTHENTICATED`; `DATABASE_UNAVAILABLE` if this node does not know that database yet
 */
export const checkLife = (principal: Principal, findDatabase: FindDatabase): void => {
  const state = stateOfKeyLife(principal, findDatabase)
  if (state === 'ended') throw databaseDeleted()
  if (state !== 'unknown') return
  const database = JSON.stringify(principal.databases?.[0])
  const [why, hint] =
    principal.life === AWAITED_LIFE
      ? ['is not restored yet', 'wait for `dbcluster backup restore-all`, or run it again']
      : ['is not known on this node yet', 'send the request again in a moment']
  throw new DbClusterError('DATABASE_UNAVAILABLE', `the database ${database} of this credential ${why}`, { hint })
}
