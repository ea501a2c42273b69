import type { Coordinator } from '@dbcluster/coordinator'
import { DbClusterError, internalName, type Principal } from '@dbcluster/protocol'

/** A backup, a replica in quarantine, or a part of a history. If `network` is absent, the copy belongs to this network. */
export interface PastCopy {
  readonly generation: number
  readonly network?: string | undefined
}

/** The oldest generation of a database whose backups a credential may access. Undefined means all backups, even those made by other networks. */
export const firstGenerationOf = ({ life, since }: Principal, database: string): number | undefined =>
  life ?? (since !== undefined && Object.hasOwn(since, database) ? since[database] : undefined)

/** Returns a filter for the backups and other copies that a credential may read. A reused database name can have copies from other owners. */
export const ownPastOf = (
  { coordinator }: { readonly coordinator: Pick<Coordinator, 'record' | 'roster'> },
  principal: Principal,
  database: string,
): ((copy: PastCopy) => boolean) => {
  const first = firstGenerationOf(principal, database)
  if (first === undefined) return () => true
  // A credential with `life` expires when its database is deleted. Deny it generations newer than this node knows, as they may have a new owner.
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
