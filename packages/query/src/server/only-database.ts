import { DbClusterError, ONLY_DATABASE, type Principal } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/**
 * The name of the database. A request may leave it out if its credential is for one database only.
 * @throws DbClusterError `INVALID_REQUEST` if the credential is for several
 */
export const databaseFor = ({ databases }: Principal, given: string): string => {
  if (given !== ONLY_DATABASE) return given
  const [only, ...others] = databases ?? []
  if (only !== undefined && others.length === 0) return only
  throw new DbClusterError(
    'INVALID_REQUEST',
    'the request names no database, and its credential is for more than one',
    {
      hint: 'put the name into the address, as in http://HOST/db/NAME/, or use a credential for one database',
    },
  )
}

/** The same request with the name of its database. @throws DbClusterError as {@link databaseFor} does */
export const withDatabase = (context: RequestContext): RequestContext => {
  const { operation } = context.request
  if (!('database' in operation) || operation.database !== ONLY_DATABASE) return context
  const named = { ...operation, database: databaseFor(context.principal, operation.database) }
  return { ...context, request: { ...context.request, operation: named } }
}
