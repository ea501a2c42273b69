import type { Coordinator } from '@dbcluster/coordinator'
import { DbClusterError, internalName, type Principal } from '@dbcluster/protocol'

/** A copy of a database's past data: a backup, a quarantined replica, or part of a history. An absent `network` means this network. */
export interface PastCopy {
  readonly generation: number
  readonly network?: string | undefined
}

/** Returns the oldest generation whose backups a credential may access. Undefined means no limit: even other networks' backups are allowed. */
export const firstGenerationOf = ({ life, since }: Principal, database: string): number | undefined =>
  life ?? (since !== undefined && Object.hasOwn(since, database) ? since[database] : undefined)

/** Returns a filter: may the credential read this backup or other past copy? A copy may belong to an earlier owner of the database name. */
export const ownPastOf = (
  { coordinator }: { readonly coordinator: Pick<Coordinator, 'record' | 'roster'> },
  principal: Principal,
  database: string,
): ((copy: PastCopy) => boolean) => {
  const first = firstGenerationOf(principal, database)
  if (first === undefined) return () => true
  // If the credential ends when its database is deleted (`life` is set), reject generations that this node does not know yet.
  // Such a generation could belong to a new owner, who reused the name after a deletion.
  const known = coordinator.record(internalName(principal.app, database))?.decree.generation ?? 0
  const last = principal.life === undefined ? Number.POSITIVE_INFINITY : known
  const own = coordinator.roster?.networkId
  return ({ generation, network = own }) => network === own && generation >= first && generation <= last
}

/** The error for a request that would touch the backups of another owner of the same database name. */
export const notOwnPast = (database: string, what: string): DbClusterError =>
  new DbClusterError('FORBIDDEN', `the credential is for the present database ${database}, so it cannot ${what}`, {
    hint: 'use a credential for all databases of the app',
  })
