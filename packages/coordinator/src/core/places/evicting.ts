import type { NodeMessageOf } from '@dbcluster/protocol'
import type { HostAnswer } from '../host-questions.js'
import { pinnedBy } from '../replica/place-claim.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { keyOf } from '../replica/replica.js'
import { close, follow, mayClose, onIdle, onIdleChecked, UNKNOWN_END } from '../replica/sleeping.js'
import type { Eviction } from './policy.js'

/*
 * How a database gives up its places. It falls asleep in the usual way: the leader's node closes the gate, finds no query in
 * progress, and announces the end of the run. A node that needs a place only requests this earlier than the idle timeout would.
 */

/** A database that cannot serve has few requests in progress, and those fail soon. */
const STUCK_DRAIN_MS = 1_000

/** Asks the nodes of all replicas to put the database to sleep, because this node does not know for sure which one leads. */
export const evict = (pass: ReconcileContext, eviction: Eviction): void => {
  pass.log('debug', 'A database is to give its place up', eviction)
  if (eviction.reason === 'stuck') {
    pass.log('warn', 'A database that cannot serve gives its place up to another one')
    pass.become({ drainUntilMs: pass.nowMs + STUCK_DRAIN_MS })
    return follow(pass, UNKNOWN_END)
  }
  const drain = eviction.reason === 'busy' ? drainOf(eviction) : {}
  const idleMs = eviction.reason === 'idle' ? eviction.idleForMs : 1
  for (const { peerId } of pass.placed)
    pass.send(peerId, { type: 'DATABASE_IDLE_NOTIFICATION', ...keyOf(pass.replica), idleMs, demand: true, ...drain })
}

const drainOf = ({ reason: _, ...drain }: Extract<Eviction, { reason: 'busy' }>) => drain

/** Handles the request of a node that needs a place. Other notifications go to {@link onIdle}. */
export const onIdleOrEviction = (
  pass: ReconcileContext,
  from: string,
  message: NodeMessageOf<'DATABASE_IDLE_NOTIFICATION'>,
): void => {
  const { run, demand, idleMs: idleForMs, drainMs, endsTransactions } = message
  if (demand !== true || idleForMs === 0) return onIdle(pass, from, message)
  if (run !== pass.saved.run || pass.replica.phase !== 'up') return
  const reason = pinnedBy(pass)
  if (reason !== undefined) return refuse(pass, from, { reason, idleMs: 0 })
  if (drainMs !== undefined) pass.become({ drainUntilMs: pass.nowMs + drainMs })
  if (!mayClose(pass)) return
  if (drainMs !== undefined) close(pass, 0, from)
  else pass.emit({ type: 'checkIdle', ...keyOf(pass.replica), eviction: { askedBy: from, idleForMs } })
  if (endsTransactions) pass.emit({ type: 'closeGate', name: pass.saved.name, endsTransactions })
}

/** Puts the database to sleep for an eviction if it has been idle long enough, and refuses otherwise. Other checks go to {@link onIdleChecked}. */
export const onActivity = (pass: ReconcileContext, checked: HostAnswer<'checkIdle'>): void => {
  const { question, answer } = checked
  if (question.eviction === undefined) return onIdleChecked(pass, checked)
  if (answer === undefined || question.run !== pass.saved.run || !mayClose(pass)) return
  const { askedBy, idleForMs } = question.eviction
  if (answer.inFlight === 0 && answer.idleMs >= idleForMs) close(pass, idleForMs, askedBy)
  else refuse(pass, askedBy, { reason: 'it is in use', idleMs: answer.inFlight > 0 ? 0 : Math.floor(answer.idleMs) })
}

const refuse = (pass: ReconcileContext, to: string, { reason, idleMs }: { reason: string; idleMs: number }): void => {
  pass.send(to, { type: 'DATABASE_STAYS_AWAKE', ...keyOf(pass.replica), reason, idleMs })
}
