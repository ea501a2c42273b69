import type { Backups } from '@dbcluster/backup'
import type { Coordinator } from '@dbcluster/coordinator'
import { DbClusterError, internalName, lifeIdOf, lifeOf, type Principal } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/** A copy of a database's past data: a backup, a quarantined replica, or part of a history. An absent `network` means this network. */
export interface PastCopy {
  readonly generation: number
  readonly network?: string | undefined
  /** A part of a history has `recovery`, and a backup has `note`. */
  readonly recovery?: number
  readonly note?: { readonly position?: { readonly recovery: number } | undefined } | undefined
}

/** Returns the oldest generation whose backups a credential may access. Undefined means no limit: even other networks' backups are allowed. */
export const firstGenerationOf = ({ life, since }: Principal, database: string): number | undefined =>
  life ?? (since !== undefined && Object.hasOwn(since, database) ? since[database] : undefined)

/** Returns a filter: may the credential read this backup or other past copy? A copy may belong to an earlier owner of the database name. */
export const ownPastOf = (
  {
    coordinator,
    backups,
  }: {
    readonly coordinator: Pick<Coordinator, 'record' | 'roster'>
    readonly backups?: Pick<Backups, 'catalog'> | undefined
  },
  principal: Principal,
  database: string,
): ((copy: PastCopy) => boolean) => {
  const first = firstGenerationOf(principal, database)
  if (first === undefined) return () => true
  // If the credential ends when its database is deleted (`life` is set), reject generations that this node does not know yet.
  // Such a generation could belong to a new owner, who reused the name after a deletion.
  const name = internalName(principal.app, database)
  const known = coordinator.record(name)?.decree.generation ?? 0
  const last = principal.life === undefined ? Number.POSITIVE_INFINITY : known
  const own = coordinator.roster?.networkId
  return ({ generation, network = own, note, recovery = note?.position?.recovery }) => {
    if (network !== own || generation < first || generation > last) return false
    // Disks that were set back give a generation's number out again.
    return (
      recovery === undefined ||
      backups?.catalog().setBackMarks.isOrphan({ database: name, generation }, recovery) !== true
    )
  }
}

/**
 * Like {@link ownPastOf}, for a request that reads the store. After a set-back, the store may have another owner's database under this
 * generation. Nothing but its cluster id shows that, until a node has written the mark of the set-back.
 * @throws DbClusterError `DATABASE_UNAVAILABLE` in that time; `BACKUP_STORE_FAILED`
 */
export const checkedOwnPastOf = async (
  node: Parameters<typeof ownPastOf>[0],
  { principal, deadline }: Pick<RequestContext, 'principal' | 'deadline'>,
  database: string,
): Promise<(copy: PastCopy) => boolean> => {
  const isOwn = ownPastOf(node, principal, database)
  const record = node.coordinator.record(internalName(principal.app, database))
  if (firstGenerationOf(principal, database) === undefined || record === undefined || !node.backups) return isOwn
  const [catalog, lifeId] = [node.backups.catalog(), lifeIdOf(record)]
  const stored = await catalog.list(record.name, deadline.signal)
  const firsts = stored.filter((one) => one.generation === lifeOf(record) && isOwn(one))
  const oldest = await catalog.lastOwn(
    firsts.toSorted((a, b) => b.takenAtMs - a.takenAtMs),
    deadline.signal,
  )
  if (lifeId === undefined || (oldest?.record?.cluster_id ?? lifeId) === lifeId) return isOwn
  throw new DbClusterError('DATABASE_UNAVAILABLE', `the backups of ${database} are mixed with an earlier owner's`, {
    hint: 'disks were set back. Try again in a few seconds, or use a credential for all databases of the app',
  })
}

/** The error for a request that would touch the backups of another owner of the same database name. */
export const notOwnPast = (database: string, what: string): DbClusterError =>
  new DbClusterError('FORBIDDEN', `the credential is for the present database ${database}, so it cannot ${what}`, {
    hint: 'use a credential for all databases of the app',
  })
