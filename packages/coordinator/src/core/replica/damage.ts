import type { Damage } from '@dbcluster/rqlite'
import { DAMAGED } from './disowned.js'
import { lose } from './leaving.js'
import { liveStates, mayBeSound } from './leniency.js'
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
