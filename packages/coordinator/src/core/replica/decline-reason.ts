import { type DeclineReason, type NodeMessageOf, successorName } from '@dbcluster/protocol'
import type { Hosting } from './reconcile-context.js'

/** Why this node takes no replica of this database now; undefined if it takes one. */
export const declineReason = (
  { context, replicas, leases }: Pick<Hosting, 'context' | 'replicas' | 'leases'>,
  { name, rqliteMajor, after }: Pick<NodeMessageOf<'DATABASE_CREATE_REQUEST'>, 'name' | 'rqliteMajor' | 'after'>,
): DeclineReason | undefined => {
  if (rqliteMajor !== context.config.rqliteMajor) return 'rqlite_major'
  if (context.info?.stopping) return 'stopping'
  if (context.isDraining) return 'draining'
  if (context.info?.diskLow) return 'disk'
  // The new replica could not start before the old one with its name is gone, and a removal may hang.
  if (replicas.get(after === undefined ? name : successorName(name))?.phase === 'removing') return 'busy'
  // An existing replica of the same database does not count, because the new one replaces it.
  const own = new Set([name, successorName(name)])
  const isHere = (other: string): boolean => replicas.get(other) !== undefined
  const offered = new Set(
    leases.all().flatMap((offer) => (own.has(offer.name) || isHere(offer.name) ? [] : offer.name)),
  )
  const taken = replicas.size - [...own].filter(isHere).length + offered.size
  return taken >= context.config.maxDatabases ? 'full' : undefined
}
