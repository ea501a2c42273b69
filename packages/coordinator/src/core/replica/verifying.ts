import type { Verified } from '@dbcluster/rqlite'
import type { CallerRequest } from '../caller-requests.js'
import type { HostAnswer, HostQuestion } from '../host-questions.js'
import { hasEarlierFiles } from '../upgrader.js'
import { comparisonOf } from './comparing.js'
import { isAskedToVerify, onDamage } from './damage.js'
import { wantComparison, wasComparedToday } from './due-comparisons.js'
import type { Verification, Verifier } from './integrity.js'
import { isLastCopy } from './leniency.js'
import type { Hosting, ReconcileContext } from './reconcile-context.js'
import { keyOf, NEVER } from './replica.js'

/* Lets the host verify the files of a replica: for a caller, for another node, or because they have no checksums yet. */

type Components = Pick<Hosting, 'context' | 'replicas'>
type Purpose = Pick<HostQuestion<'verifyReplica'>, 'askId' | 'scrub' | 'isForRead' | 'repairId'>

/** The pause after the host could not verify a replica. */
const VERIFY_AGAIN_MS = 1_000
/** Callers that may wait at once for the comparison of one replica. */
const VERIFIERS_MAX = 2_000

/** The answer if a replica cannot be verified. */
export const UNKNOWN: Verification = { verdict: 'unknown', mayCopy: false }

/** Handles a caller's request. */
export const onVerifyAsked = (
  { context, replicas }: Components,
  askId: string,
  { name, scrub, isForRead }: CallerRequest<'verify'>,
): void => {
  const reply = (result: Verification): void => context.answer(askId, { ok: true, ...result })
  if (replicas.get(name) === undefined) return reply(UNKNOWN)
  replicas.update(name, (pass) =>
    mayVerify(pass) ? askHost(pass, { askId, scrub, isForRead }) : reply(afterPeriod(pass)),
  )
}

/** Asks the host to verify the replica. */
export const askHost = (pass: ReconcileContext, purpose: Purpose): void =>
  pass.emit({ type: 'verifyReplica', ...keyOf(pass.replica), period: pass.period, stopped: pass.stopped, ...purpose })

/** Verifies a replica that lacks checksums, or whose database has a damaged replica elsewhere. */
export const verify = (pass: ReconcileContext): boolean => {
  const own = mayVerify(pass) ? pass.own : undefined
  if (own === undefined) return false
  const isAsked = isAskedToVerify(pass)
  if (own.verified && !isAsked) {
    pass.publish({ verified: undefined })
    return true
  }
  const owesAnswer = isAsked && !own.verified && own.damage === undefined && !awaitsStart(pass)
  if (!(owesAnswer || needsChecksum(pass)) || !pass.isDue(pass.integrity.verifyAtMs ?? 0)) return false
  pass.noteIntegrity({ verifyAtMs: NEVER })
  askHost(pass, {})
  return true
}

/** Handles the host's answer. The caller gets its answer also if the replica is gone. */
export const onVerified = ({ context, replicas }: Components, event: HostAnswer<'verifyReplica'>): void => {
  const { question, error } = event
  const { askId, name: database } = question
  if (error !== undefined) context.log('warn', 'A replica could not be verified', { database, error: error.message })
  let result: Verification | undefined = { ...UNKNOWN, finding: error?.message }
  replicas.update(question, (pass) => {
    if (pass.period !== question.period) return
    if (isOwn(question))
      pass.noteIntegrity({ verifyAtMs: event.answer === undefined ? pass.nowMs + VERIFY_AGAIN_MS : 0 })
    if (!mayVerify(pass)) return
    noteAnswer(pass, event)
    if (askId !== undefined && event.answer !== undefined) result = resultOf(pass, { ...question, askId }, event.answer)
  })
  if (askId !== undefined && result !== undefined) context.answer(askId, { ok: true, ...result })
}

/** Answers the callers whose comparison has ended. */
export const answerVerifiers = (pass: ReconcileContext): boolean => {
  const { verifiers = [] } = pass.replica
  if (pass.integrity.wokeUnverified && pass.replica.process === 'ready' && comparisonOf(pass, false) !== 'pending')
    pass.noteIntegrity({ wokeUnverified: false })
  for (const verifier of verifiers) {
    const isOver = verifier.period !== pass.period || pass.own?.damage !== undefined
    const result = isOver ? afterPeriod(pass) : afterComparison(pass, verifier)
    if (result !== undefined) pass.emit({ type: 'answer', askId: verifier.askId, result: { ok: true, ...result } })
    if (result !== undefined) pass.become({ verifiers: pass.replica.verifiers?.filter((one) => one !== verifier) })
  }
  return (pass.replica.verifiers ?? []).length < verifiers.length
}

const mayVerify = (pass: ReconcileContext): boolean => {
  const { replica, saved, record } = pass
  if (record === undefined) return false
  return pass.stopped !== undefined || (replica.phase === 'up' && saved.role === undefined)
}

/** Whether no caller and no repair has sent this question. */
const isOwn = ({ askId, repairId }: Purpose): boolean => askId === undefined && repairId === undefined

/** Whether the host has yet to check the replica for its start. A replica that disputes has run. */
const awaitsStart = ({ replica, own }: ReconcileContext): boolean =>
  replica.phase === 'up' && replica.process === 'down' && own?.disputes !== true

/** A large replica falls asleep without checksums. One with `hasEarlierFiles` gets them together with the other replicas. */
const needsChecksum = (pass: ReconcileContext): boolean => {
  const { stopped, integrity, replica, states } = pass
  if (stopped === undefined || stopped.checksum !== undefined || integrity.verifiedMs !== undefined) return false
  if (pass.writtenIndex !== undefined) return integrity.wantsComparison === true
  const hasJustSlept = replica.processSinceMs > 0
  return hasJustSlept || integrity.wantsComparison === true || states.some(({ checksum }) => checksum !== undefined)
}

const noteAnswer = (pass: ReconcileContext, { question, answer, error }: HostAnswer<'verifyReplica'>): void => {
  const { stopped, nowMs, replica, integrity } = pass
  if (stopped !== undefined && stopped.checksum === undefined) {
    // A stored record must not count deltas, which a power cut can take back. Written replicas are compared by their rows.
    const checksum = pass.writtenIndex === undefined ? answer?.checksum : undefined
    pass.noteIntegrity({ verifiedMs: nowMs })
    if (checksum !== undefined) {
      pass.save({ stopped: { ...stopped, checksum } })
      pass.report({ status: 'stopped' })
    }
    if (hasEarlierFiles(pass) && (checksum !== undefined || integrity.verifiedMs === undefined)) {
      pass.publish({ content: undefined })
      wantComparison(pass)
    }
  }
  if (answer?.damage !== undefined) return onDamage(pass, answer.damage)
  const isStarting = replica.phase === 'up' && replica.process !== 'ready'
  // A start hides damage. Until a majority serves, the other damaged replicas must not give up for this one.
  if (answer !== undefined && !isStarting && pass.own?.damage !== undefined) pass.publish({ damage: undefined })
  // A replica that cannot serve without the damaged one has only the checks of its start.
  const hasPassedStart = isStarting && isOwn(question) && !awaitsStart(pass) && error === undefined
  const isSound = (answer !== undefined || hasPassedStart) && pass.own?.damage === undefined
  if (isSound && isAskedToVerify(pass)) pass.publish({ verified: true })
}

/** @returns undefined if the caller waits for a comparison */
const resultOf = (
  pass: ReconcileContext,
  { askId, scrub, isForRead }: Purpose & { readonly askId: string },
  { damage, mended }: Verified,
): Verification | undefined => {
  const { replica, period } = pass
  if (damage !== undefined)
    return { verdict: 'damaged', finding: damage.finding, mayCopy: damage.kind === 'state' && isLastCopy(pass) }
  const verifier = { askId, period, isScrub: scrub !== undefined, mended }
  if (replica.phase === 'up') {
    if (mended !== undefined) return { verdict: 'mended', finding: mended, mayCopy: false }
    const isCompared = scrub === undefined || (scrub === 'routine' && wasComparedToday(pass))
    if (isCompared && !pass.integrity.wokeUnverified) return sound(verifier)
  } else if (isForRead || comparisonOf(pass, verifier.isScrub) === 'agrees') return sound(verifier)
  const { verifiers = [] } = replica
  if (verifiers.length >= VERIFIERS_MAX) return UNKNOWN
  wantComparison(pass)
  pass.become({ verifiers: [...verifiers, verifier] })
  return undefined
}

const afterComparison = (pass: ReconcileContext, verifier: Verifier): Verification | undefined => {
  const comparison = comparisonOf(pass, verifier.isScrub)
  if (comparison === 'pending') return undefined
  if (comparison === 'agrees') return sound(verifier)
  // No replica is known to be better than this one.
  return comparison === 'differs' ? { verdict: 'differing', mayCopy: true } : UNKNOWN
}

/** The result for a replica that has turned out damaged, has been lost, or has woken or fallen asleep. */
const afterPeriod = ({ own }: ReconcileContext): Verification =>
  own?.damage === undefined ? UNKNOWN : { verdict: 'damaged', finding: own.damage, mayCopy: false }

const sound = ({ mended }: Verifier): Verification =>
  mended === undefined ? { verdict: 'sound', mayCopy: true } : { verdict: 'mended', finding: mended, mayCopy: true }
