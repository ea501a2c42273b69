import type { ReplicaState } from '@dbcluster/protocol'
import type { HostedReplicaRequest } from '@dbcluster/rqlite'
import type { ReconcileContext } from './reconcile-context.js'
import { isRecovering } from './replica.js'

/* When a replica may start although it is damaged, or contradicts the proof of writes. */

/** Whether no other replica that is up may be sound. */
export const isLastCopy = (pass: ReconcileContext): boolean => !liveStates(pass).some(mayBeSound)

/**
 * What the host may accept at the next start. The last copy starts with its damage. If a damaged leader has claimed wrong outcomes of
 * writes, then all other replicas dispute them, and their next leader overrules those claims.
 * @returns undefined while the replica waits to be given up
 */
export const leniencyOf = (
  pass: ReconcileContext,
): Pick<HostedReplicaRequest, 'despiteDamage' | 'overrules'> | undefined => {
  const { own, states, others, replica } = pass
  if (own?.damage !== undefined) return isRecovering(replica) || isNeeded(pass) ? { despiteDamage: true } : undefined
  if (own?.disputes !== true || states.length < others.length) return {}
  const isReplaced = ({ status, damage }: ReplicaState): boolean => status === 'lost' && damage !== undefined
  return states.some(isReplaced) && states.every((one) => one.disputes || isReplaced(one)) ? { overrules: true } : {}
}

/** Lets the last copy start with its damage, because an operator's recovery needs the end of its log. */
export const startForSurvey = (pass: ReconcileContext): void => {
  if (pass.replica.process !== 'down' || leniencyOf(pass) !== undefined || !isLastCopy(pass)) return
  pass.noteIntegrity({ isSurveyed: true })
  pass.become({ wakingSinceMs: pass.nowMs, failures: 0 })
}

/** Whether the database can serve only if damaged replicas start. While they are no majority, they wait for sound ones that are away. */
const isNeeded = (pass: ReconcileContext): boolean => {
  const running = 1 + liveStates(pass).filter(({ status }) => status !== 'lost').length
  const mayWait = running < pass.majority && pass.states.some(mayBeSound) && !pass.integrity.isSurveyed
  return isLastCopy(pass) && !mayWait
}

/** Whether no damage of this replica is known. */
export const mayBeSound = ({ status, damage }: ReplicaState): boolean => status !== 'lost' && damage === undefined

/** What the other nodes report, as far as they are up. */
export const liveStates = (pass: ReconcileContext): readonly ReplicaState[] =>
  pass.others.flatMap(({ peerId }) => (pass.context.isLive(peerId) ? (pass.stateOf(peerId) ?? []) : []))
