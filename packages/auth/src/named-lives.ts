/*
 * A JWT and a key of the configuration list names, and no node has stored which databases they mean. These functions find the lives.
 */
import {
  DbClusterError,
  type FindDatabase,
  internalName,
  lifeOf,
  type Principal,
  presentLifeOf,
} from '@dbcluster/protocol'
import { databaseDeleted, type RefusalReason } from './unauthenticated.js'

/** Keeps a principal with a list of names from the past of earlier databases of those names. */
export const withOwnPast = (principal: Principal, findDatabase: FindDatabase): Principal => {
  const { app, databases } = principal
  if (databases === undefined) return principal
  const lives = databases.map((database) => [database, presentLifeOf(findDatabase(internalName(app, database)))])
  return { since: Object.fromEntries(lives), ...principal }
}

/**
 * Ties each name in a JWT to one life: the database that had the name when the JWT was issued, or else the next one.
 * @param issuedAtMs undefined if the JWT does not say. It then opens only the first life of each name
 * @throws DbClusterError `UNAUTHENTICATED` if all those lives have ended
 */
export const withLivesAt = (given: Principal, issuedAtMs: number | undefined, find: FindDatabase): Principal => {
  const { app, databases: names } = given
  if (names === undefined || names.length === 0) return given
  // `iat` is rounded down to seconds, so a JWT from the second of a deletion counts as the older one.
  const databases = names.filter((name) => (issuedAtMs ?? 0) > (find(internalName(app, name))?.lifeEnd?.atMs ?? -1))
  const [first] = databases
  if (first === undefined) throw issuedAtMs === undefined ? withoutTime() : databaseDeleted()
  const principal = databases.length === names.length ? given : { ...given, databases }
  const only = databases.length === 1 ? find(internalName(app, first)) : undefined
  return only?.established && !only.deleted ? { life: lifeOf(only), ...principal } : withOwnPast(principal, find)
}

const withoutTime = (): DbClusterError =>
  new DbClusterError(
    'UNAUTHENTICATED',
    'a database that the token names was deleted, and the token has no claim "iat" in the past',
    {
      hint: 'set "iat" in seconds, by a correct clock. It shows whether the token is for the deleted database or for a later one',
      details: { reason: 'database_deleted' satisfies RefusalReason },
    },
  )
