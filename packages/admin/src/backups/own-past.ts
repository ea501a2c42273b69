import type { Coordinator } from '@dbcluster/coordinator'
import { DbClusterError, internalName, type Principal } from '@dbcluster/protocol'

/** A backup, a replica in quarantine, or a part of a history. One without a network is of this network. */
export interface PastCopy {
  readonly generation: number
  readonly network?: string | undefined
}

/** The first generation of a name that belongs to a credential. Undefined: all do, also those of other networks. */
export const firstGenerationOf = ({ life, since }: Principal, database: string): number | undefined =>
  life ?? (since !== undefined && Object.hasOwn(since, database) ? since[database] : undefined)

/** Tells the copies of a name that a credential may read from those of the name's other owners. */
export const ownPastOf = (
  { coordinator }: { readonly coordinator: Pick<Coordinator, 'record' | 'roster'> },
  principal: Principal,
  database: string,
): ((copy: PastCopy) => boolean) => {
  const first = firstGenerationOf(principal, database)
  if (first === undefined) return () => true
  // A node that has missed the deletion may find the backups of the next owner in the store.
  const known = coordinator.record(internalName(principal.app, database))?.decree.generation ?? 0
  const last = principal.life === undefined ? Number.POSITIVE_INFINITY : known
  const own = coordinator.roster?.networkId
  return ({ generation, network = own }) => network === own && generation >= first && generation <= last
}

/** The refusal of work on the past of a name's other owners. */
export const notOwnPast = (database: string, what: string): DbClusterError =>
  new DbClusterError('FORBIDDEN', `the credential is for the present database ${database}, so it cannot ${what}`, {
    hint: 'use a credential for all databases of the app',
  })
