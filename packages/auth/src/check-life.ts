import {
  AWAITED_LIFE,
  DbClusterError,
  type FindDatabase,
  type KeyGrant,
  type Principal,
  stateOfKeyLife,
} from '@dbcluster/protocol'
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

/**
 * Checks that the database of a credential is not another one whose life has the same number. That takes a set-back of the disks, which
 * no request survives. So a principal has only the number.
 * @throws DbClusterError `UNAUTHENTICATED`
 */
export const checkLifeId = (
  {
    app,
    databases = [],
    life,
    lifeId,
  }: Pick<KeyGrant, 'app' | 'life' | 'lifeId'> & { readonly databases?: readonly string[] | undefined },
  findDatabase: FindDatabase,
): void => {
  if (life === undefined || lifeId === undefined) return
  if (stateOfKeyLife({ app, databases: [...databases], life, lifeId }, findDatabase) === 'ended')
    throw databaseDeleted()
}
