import { DbClusterError } from '@dbcluster/protocol'
import type { DeclineReason, Executed, Executor, SleepingDatabase } from './executor.js'
import type { WriteTarget } from './write-target.js'

/**
 * Why a write wakes its database, beside the executor's reasons.
 * - `noLog`: the log has no writer, or too few of its nodes answer
 * - `replicas`: the replicas are not all asleep at one position, or the writer's files take no deltas
 * - `share`: its app has used up its share of the waiting writes, or the log is full
 */
type WakeReason = DeclineReason | 'noLog' | 'replicas' | 'share'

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
      if ('declined' in outcome) throw mustWake(outcome.declined, outcome.detail)
      return outcome
    })
    if ('error' in executed) throw executed.error
    return executed.results
  },
})

/** The error for a request that a sleeper cannot serve. The router wakes the database, and repeats the request. */
export const mustWake = (declined: WakeReason, detail?: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', 'the database must wake for this write', {
    hint: 'nothing was applied: send it again',
    details: { outcome: 'notApplied', declined, detail },
  })
