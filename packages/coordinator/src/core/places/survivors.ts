import type { CoreContext } from '../context.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { NEVER, type Replica } from '../replica/replica.js'
import { UNKNOWN_END } from '../replica/sleeping.js'

/**
 * Gives a place to each replica whose rqlited may have outlived this node. If they are more than the places, because `max_awake` was
 * lowered, all of them are to stop. So no process starts before enough have ended.
 */
export const withSurvivors = ({ table, self, config }: CoreContext, found: readonly Replica[]): readonly Replica[] => {
  const mayRun = ({ phase, saved }: Replica): boolean =>
    phase === 'found' && !saved.asleep && table.database(saved.name)?.replicas[self.peerId]?.value.status !== 'stopped'
  const drainUntilMs = found.filter(mayRun).length > config.maxAwake ? NEVER : 0
  return found.map((replica) => (mayRun(replica) ? { ...replica, hasPlace: true, drainUntilMs } : replica))
}

/** Ends the run of a replica that was found awake among too many. The next query wakes its database again. */
export const stopSurplus = (pass: ReconcileContext): void => {
  pass.log('info', 'A replica is stopped: more were awake than database.max_awake allows')
  pass.become({ phase: 'stopping', isOpen: false, end: UNKNOWN_END, actAtMs: 0 })
}
