import type { ReplicaState } from '@dbcluster/protocol'
import type { HostedReplicaRequest } from '@dbcluster/rqlite'
import type { Damage } from '../host-questions.js'
import { DAMAGED } from './disowned.js'
import { lose } from './leaving.js'
import type { ReconcileContext } from './reconcile-context.js'
import { isRecovering } from './replica.js'

/*
 * What a node does with a damaged replica. It reports the damage, and the other nodes verify their replicas. As soon as one of them
 * has found none, the damaged replica is lost, and its cluster replaces it. So replicas that are damaged together never all give up.
 */

/** Handles damage that the host has found, or a comparison has shown. Wrong rows are never served, even by the last replica. */
export const onDamage = (pass: ReconcileContext, { kind, finding }: Damage): void => {
  if (pass.own?.damage !== finding) pass.log('error', 'A replica is damaged', { finding })
  pass.publish({ damage: finding, verified: undefined })
  if (kind === 'rows') lose(pass, `${DAMAGED}: ${finding}`)
}

/** The host has not started the replica, because its files are damaged. */
export const onStartRefused = (pass: ReconcileContext, damage: Damage): void => {
  if (pass.replica.phase !== 'up') return
  pass.become({ process: 'down', actAtMs: 0 })
  pass.report({ status: 'failed', error: `${DAMAGED}: ${damage.finding}` })
  onDamage(pass, damage)
}

/**
 * Gives a damaged replica up once another one is known to be sound. One that was started with its damage needs a sound majority: the
 * others may have been started likewise, which hides their damage.
 */
export const giveUpDamaged = (pass: ReconcileContext): boolean => {
  const { replica } = pass
  const finding = replica.phase === 'up' || replica.phase === 'asleep' ? pass.own?.damage : undefined
  if (finding === undefined || isRecovering(replica)) return false
  const sound = liveStates(pass).filter((state) => state.verified && mayBeSound(state))
  if (sound.length < (pass.integrity.startedDamaged ? pass.majority : 1)) return false
  lose(pass, `${DAMAGED}: ${finding}`)
  return true
}

/** Whether another node waits for this one to verify its replica. */
export const isAskedToVerify = (pass: ReconcileContext): boolean =>
  liveStates(pass).some(({ status, damage, disputes }) => status !== 'lost' && (damage !== undefined || disputes))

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

const mayBeSound = ({ status, damage }: ReplicaState): boolean => status !== 'lost' && damage === undefined

const liveStates = (pass: ReconcileContext): readonly ReplicaState[] =>
  pass.others.flatMap(({ peerId }) => (pass.context.isLive(peerId) ? (pass.stateOf(peerId) ?? []) : []))
