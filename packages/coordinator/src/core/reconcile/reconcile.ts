import { continueCopy } from '../copy/copying.js'
import { keepCopiedVoters, learnCopy } from '../copy/holding.js'
import { stopSurplus } from '../places/survivors.js'
import { continueRepair } from '../repair/replacing.js'
import { pollRaft } from '../repair/watching.js'
import { abandon } from '../replica/abandoning.js'
import { catchUp } from '../replica/catching-up.js'
import { compare } from '../replica/comparing.js'
import { giveUpDamaged } from '../replica/damage.js'
import { disownedBy } from '../replica/disowned.js'
import { hashedMsAtStart } from '../replica/due-comparisons.js'
import { form, resumeForming } from '../replica/forming.js'
import { clear, leave, leaveWhenDisowned } from '../replica/leaving.js'
import { becomeMember, stopWaiting } from '../replica/newcomers.js'
import { haltInDoubt } from '../replica/outdated.js'
import { keepAwake, seekPlace } from '../replica/place-seeking.js'
import { resumePorts, yieldPorts } from '../replica/ports.js'
import type { ReconcileContext } from '../replica/reconcile-context.js'
import { noteWake } from '../replica/repair-wake.js'
import { NEVER } from '../replica/replica.js'
import { checkIdle, closeAfterRepair, closeWhenIdle, drain, followStopped, stop } from '../replica/sleeping.js'
import { start } from '../replica/starting.js'
import { answerVerifiers, verify } from '../replica/verifying.js'
import { bringUp, closeWithoutMajority, followAwake, openWithMajority, wakeSleepers } from '../replica/waking.js'
import { isLeftInBootstrap } from '../upgrader.js'

/** Takes one action on a replica, if that action is due. @returns whether it acted */
type Rule = (pass: ReconcileContext) => boolean

/** Resumes a replica that the node found on disk at startup. A sleeping replica stays asleep. A replica that was awake is normally restarted. */
const begin: Rule = (pass) => {
  const { replica, saved, known, context } = pass
  if (replica.phase !== 'found' || saved.role === 'copy' || isLeftInBootstrap(pass)) return false
  if (saved.role === 'warm') {
    leave(pass, 'a restart interrupted its replacement')
    return true
  }
  // Do nothing if the database's record is missing, or if the record says that this replica is obsolete.
  if (known === undefined || disownedBy(known, saved) !== undefined) return false
  const isSurplus = replica.drainUntilMs === NEVER
  if ((!known.established || isSurplus) && !context.mayStart) return false
  const { name, asleep } = saved
  pass.emit({ type: 'closeGate', name })
  if (saved.run === 0) {
    resumeForming(pass)
    return true
  }
  resumePorts(pass)
  if (asleep) pass.become({ phase: 'asleep', isOpen: false, hashedMs: hashedMsAtStart(pass.nowMs) })
  else if (isSurplus && known.established && saved.role === undefined) stopSurplus(pass)
  else bringUp(pass)
  return true
}

/** All rules, in the order of their priority. */
const RULES: readonly Rule[] = [
  clear,
  haltInDoubt,
  leaveWhenDisowned,
  learnCopy,
  keepCopiedVoters,
  begin,
  form,
  becomeMember,
  stopWaiting,
  followAwake,
  followStopped,
  drain,
  stop,
  yieldPorts,
  noteWake,
  giveUpDamaged,
  keepAwake,
  catchUp,
  seekPlace,
  start,
  openWithMajority,
  closeWithoutMajority,
  closeWhenIdle,
  wakeSleepers,
  checkIdle,
  pollRaft,
  continueRepair,
  continueCopy,
  closeAfterRepair,
  verify,
  compare,
  answerVerifiers,
  abandon,
]

/** The maximum number of actions in one `reconcile` call. It only guards against an endless loop, in which two rules undo each other. */
const MAX_STEPS = 50

/** Applies the first rule that is due for a replica, and repeats until no rule is due. */
export const reconcile = (pass: ReconcileContext): void => {
  for (let steps = 0; steps < MAX_STEPS; steps += 1) {
    pass.nextMs = Number.POSITIVE_INFINITY
    if (!RULES.some((rule) => rule(pass))) return
  }
  pass.log('error', 'Reconciliation did not converge', { phase: pass.replica.phase })
}
