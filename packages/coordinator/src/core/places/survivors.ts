import { isSharedLog } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { NEVER, type Replica } from '../replica/replica.js'
import { UNKNOWN_END } from '../replica/sleeping.js'

/**
 * At the node's start, gives a place to each replica whose rqlited may still be running. If `max_awake` was lowered and these
 * replicas exceed it, all of them are marked to stop. So no new process starts before enough old ones have ended.
 */
export const withSurvivors = ({ table, self, config }: CoreContext, found: readonly Replica[]): readonly Replica[] => {
  const mayRun = ({ phase, saved }: Replica): boolean =>
    phase === 'found' && !saved.asleep && table.database(saved.name)?.replicas[self.peerId]?.value.status !== 'stopped'
  const counts = (replica: Replica): boolean => mayRun(replica) && !isSharedLog(replica.saved.name)
  const areTooMany = found.filter(counts).length > config.maxAwake
  return found.map((replica) =>
    mayRun(replica) ? { ...replica, hasPlace: true, drainUntilMs: areTooMany && counts(replica) ? NEVER : 0 } : replica,
  )
}

/** Stops a replica because more than `max_awake` were awake at the node's start. The next query wakes its database again. */
export const stopSurplus = (pass: ReconcileContext): void => {
  pass.log('info', 'A replica is stopped: more were awake than database.max_awake allows')
  pass.become({ phase: 'stopping', isOpen: false, end: UNKNOWN_END, actAtMs: 0 })
}
