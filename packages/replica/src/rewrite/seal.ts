import { DbClusterError, successorName } from '@dbcluster/protocol'
import { type HostedReplica, sealGuard, storeSeal } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'

/** The SQL for the seal of one replica. A seal stops writes to an empty database while an import replaces it. */
export interface Seal {
  /** A query that fails if the database is sealed. It must run before each statement that creates a table. */
  readonly guard: string
  /**
   * The statements that seal the replica's cluster.
   * @throws DbClusterError `DATABASE_UNAVAILABLE` unless an import with this generation is waiting to replace the database
   */
  store(generation: number): readonly [string, string]
}

/** Builds the seal's SQL from the metadata. If the running replica belongs to a cluster that was replaced, every seal in its file stays valid. */
export const sealOf = (
  coordinator: Pick<DatabaseComponents['coordinator'], 'database' | 'record'>,
  name: string,
  { clusterId }: Pick<HostedReplica, 'clusterId'>,
): Seal => {
  const living = coordinator.database(name)?.decree
  const known = coordinator.record(successorName(name))
  const next = living?.clusterId === clusterId && known?.decree.replaces === living.generation ? known : undefined
  const voidUpTo = next === undefined ? 0 : next.decree.generation - (next.deleted ? 0 : 1)
  return {
    guard: sealGuard(clusterId, voidUpTo),
    store: (generation) => {
      if (next?.decree.ifEmpty && !next.deleted && next.decree.generation === generation)
        return storeSeal(clusterId, generation)
      throw new DbClusterError(
        'DATABASE_UNAVAILABLE',
        `no import is waiting to fill ${name} as generation ${generation}`,
        {
          hint: 'nothing was applied: send the file again',
          details: { outcome: 'notApplied' },
        },
      )
    },
  }
}
