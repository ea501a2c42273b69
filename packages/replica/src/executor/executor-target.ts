import { DbClusterError } from '@dbcluster/protocol'
import type { Executed, Executor, SleepingDatabase } from './executor.js'
import type { WriteTarget } from './write-target.js'

/** A sleeping database that takes writes. */
export interface WrittenSleeper {
  readonly clusterId: string
  /**
   * Runs `execute` on the present state, and stores its outcome. No other command of the database may begin in between.
   * @throws DbClusterError with `details.outcome`, as a request to rqlited does; what `execute` throws
   */
  commit(execute: (database: SleepingDatabase) => Promise<Executed>): Promise<Executed>
}

/** The executor as the target of a sleeper's writes. If it declines, the error is `DATABASE_UNAVAILABLE` with the reason in `details.declined`. */
export const executorTarget = (executor: Pick<Executor, 'run'>, sleeper: WrittenSleeper): WriteTarget => ({
  clusterId: sleeper.clusterId,
  proves: false,
  async execute(statements, call) {
    const executed = await sleeper.commit(async (database) => {
      const outcome = await executor.run(database, statements, call)
      if (!('declined' in outcome)) return outcome
      throw new DbClusterError('DATABASE_UNAVAILABLE', 'the database must wake for this write', {
        hint: 'nothing was applied: send it again',
        details: { outcome: 'notApplied', declined: outcome.declined },
      })
    })
    if ('error' in executed) throw executed.error
    return executed.results
  },
})
