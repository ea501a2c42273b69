import { DbClusterError, successorName } from '@dbcluster/protocol'
import { type HostedReplica, sealGuard, storeSeal } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'

/** The SQL that sets and checks a seal. A seal is a mark that prevents new tables in an empty database while an import replaces that database. */
export interface Seal {
  /** A query that fails if the database is sealed. It must run before each statement that creates a table. */
  readonly guard: string
  /**
   * Returns the statements that write the seal into the database.
   * @throws DbClusterError `DATABASE_UNAVAILABLE` unless an import with this generation is waiting to replace the database
   */
  store(generation: number): readonly [string, string]
}

/** Builds the SQL that sets and checks a seal. A seal blocks new tables in an empty database that an import is about to replace. */
export const sealOf = (
  coordinator: Pick<DatabaseComponents['coordinator'], 'database' | 'record'>,
  name: string,
  { clusterId }: Pick<HostedReplica, 'clusterId'>,
): Seal => {
  const living = coordinator.database(name)?.decree
  const known = coordinator.record(successorName(name))
  const next = living?.clusterId === clusterId && known?.decree.replaces === living.generation ? known : undefined
  // Each seal carries the generation of its import. The guard ignores generations <= `voidUpTo`, because those imports were abandoned.
  // Once the database has been replaced, `voidUpTo` is 0, so every seal counts.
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
