import { pragmaOf } from './pragma-syntax.js'

/** The hidden table that holds the seal of an empty database, as the name of its only column. */
export const SEAL_TABLE = '_dbcluster_seal'

/** The PRAGMA by which an import asks the leader's node for a seal. SQLite never gets it. */
export const SEAL_PRAGMA = 'dbcluster_seal'

/** The generation in `PRAGMA dbcluster_seal = N`; undefined for every other statement. */
export const sealedGeneration = ({
  sql,
  verb,
}: {
  readonly sql: string
  readonly verb: string
}): number | undefined => {
  const pragma = verb === 'PRAGMA' ? pragmaOf(sql) : undefined
  return pragma?.name === SEAL_PRAGMA ? Number(pragma.argument) : undefined
}
