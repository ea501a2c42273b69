import { DbClusterError, successorName } from '@dbcluster/protocol'
import { type HostedReplica, sealGuard, storeSeal } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'

/** What this node knows about an import into one of its replicas. */
export interface Seal {
  /** The query that must come before each statement that creates a table. */
  readonly guard: string
  /**
   * The statements that seal the replica's cluster.
   * @throws DbClusterError `DATABASE_UNAVAILABLE` unless this node knows that this generation is waiting to fill it
   */
  store(generation: number): readonly [string, string]
}

/** Reads the records. The running replica may belong to a cluster that has been replaced: then all its seals stay in force. */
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
