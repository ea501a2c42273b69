import type { ReplicaState } from '@dbcluster/protocol'
import { UNCOMPARED_LEVEL } from '@dbcluster/protocol'
import type { HostAnswer } from '../host-questions.js'
import { onDamage } from './damage.js'
import { DIFFERS } from './disowned.js'
import { COMPARE_EVERY_MS, HASHING } from './due-comparisons.js'
import type { ReconcileContext } from './reconcile-context.js'
import { keyOf, NEVER, type Report, runOf } from './replica.js'

/*
 * Compares what the replicas of a database hold at one index of the log. They differ if a write has taken a damaged page over, if one
 * version of SQLite refused a statement that another accepted, or if another program wrote into a file.
 *
 * Sleeping replicas with equal checksums need no more. Otherwise each node hashes its rows, and publishes the hash.
 */

type Content = NonNullable<ReplicaState['content']>
type Position = NonNullable<ReplicaState['comparesAt']>

/** How long callers wait for the checksums of the other replicas. */
const CHECKSUM_WAIT_MS = 1_000
/** Callers wait this long for the hashes of the other replicas, plus a multiple of the time that their own has taken. */
const HASH_WAIT = { ms: 30_000, times: 3 } as const

/** Hashes the replica's rows if that is due, and judges it by the hashes of the others. */
export const compare = (pass: ReconcileContext): boolean => {
  const at = positionOf(pass)
  const hasFailed = pass.own?.uncompared === true
  if (hasFailed && (at === undefined || hasEqualChecksums(pass))) {
    pass.publish({ uncompared: undefined })
    return true
  }
  if (at === undefined) return false
  const [own, others] = contentsAt(pass, at)
  const isAwake = pass.replica.phase === 'up'
  if (hasFailed) return hash(pass, at) || (own !== undefined && judge(pass, own, others))
  // An awake replica may have been damaged since its last hash.
  if (own !== undefined && !(isAwake && pass.integrity.wantsComparison)) return judge(pass, own, others)
  const isWanted = isAwake ? at.index > 0 || pass.integrity.wantsComparison : others.length > 0 || isHashDue(pass)
  return isWanted === true && hash(pass, at)
}

/** Publishes the hash of the replica's rows; or, if its snapshot is past the position, a later position. */
export const onHashed = (pass: ReconcileContext, { question, answer, error }: HostAnswer<'hashContent'>): void => {
  const { nowMs, integrity } = pass
  const { hashing } = integrity
  if (error !== undefined) pass.log('warn', 'A replica could not be compared with the others', { error: error.message })
  if (question.period !== pass.period || hashing?.index !== question.at.index) return
  const keepsFailing = error !== undefined && hashing.tries >= HASHING.triesMax
  const pauseMs = keepsFailing ? HASHING.afterFailureMs : HASHING.againMs
  pass.noteIntegrity({ hashing: { ...hashing, againMs: nowMs + pauseMs } })
  if (keepsFailing && pass.context.level >= UNCOMPARED_LEVEL) pass.publish({ uncompared: true })
  if (answer === undefined || positionOf(pass) === undefined) return
  if ('ahead' in answer) return pass.publish({ comparesAt: answer.ahead, content: undefined })
  const waitsUntilMs = nowMs + HASH_WAIT.ms + HASH_WAIT.times * (nowMs - hashing.sinceMs)
  pass.become({ hashedMs: nowMs })
  pass.noteIntegrity({ wantsComparison: false, waitsUntilMs, hashing: { ...hashing, tries: 0, againMs: 0 } })
  pass.publish({ content: { lastIndex: hashing.index, ...answer }, uncompared: undefined })
}

/**
 * How the replica compares with the others, for a caller that has asked for a comparison.
 * @param isScrub also wait for the hashes if the replica can get no checksum
 */
export const comparisonOf = (
  pass: ReconcileContext,
  isScrub: boolean,
): 'agrees' | 'differs' | 'pending' | 'unknown' => {
  const { integrity, replica, stopped } = pass
  if (integrity.wokeUnverified && pass.own === undefined) return 'pending'
  const at = positionOf(pass)
  if (at === undefined) return 'agrees'
  const [own, others] = contentsAt(pass, at)
  if (pass.own?.differs) return 'differs'
  if (stopped !== undefined && !isContradicted(pass)) {
    const { verifiedMs } = integrity
    if (stopped.checksum === undefined && verifiedMs === undefined) return 'pending'
    if (stopped.checksum !== undefined) {
      const hasHeardEnough = checksumsOf(pass).length >= pass.majority
      return hasHeardEnough || pass.isDue((verifiedMs ?? replica.processSinceMs) + CHECKSUM_WAIT_MS)
        ? 'agrees'
        : 'pending'
    }
    if (!isScrub || isAsCreated(pass)) return 'agrees'
  }
  if (own === undefined || (stopped === undefined && integrity.wantsComparison)) {
    const { hashing } = integrity
    return hashing !== undefined && hashing.tries >= HASHING.triesMax && hashing.againMs !== NEVER
      ? 'unknown'
      : 'pending'
  }
  const agreeing = 1 + others.filter((one) => one.hash === own.hash).length
  if (agreeing >= pass.majority || others.length >= comparedStates(pass).length) return 'agrees'
  return pass.isDue(integrity.waitsUntilMs ?? 0) ? 'unknown' : 'pending'
}

/** Where the replicas are compared: at the end of the log if they sleep, and otherwise at the latest snapshot that any has announced. */
const positionOf = (pass: ReconcileContext): Position | undefined => {
  const { replica, saved, placed, stopped } = pass
  if (placed.length < 2 || pass.own === undefined || pass.own.damage !== undefined) return undefined
  // A copy and its source must not outvote a third replica. They were compared before the copy, and are again after a write.
  const isAsCopied = (saved.copied?.term ?? 0) > (stopped?.lastTerm ?? 0)
  if (stopped !== undefined) return isAsCopied ? undefined : { index: stopped.lastIndex, term: stopped.lastTerm }
  if (replica.phase !== 'up' || saved.role !== undefined) return undefined
  const announced = [pass.own, ...comparedStates(pass)].flatMap(({ comparesAt }) => comparesAt ?? [])
  return announced.reduce((a, b) => (b.index > a.index ? b : a), { index: 0, term: 0 })
}

/** The reports of the other replicas that take part. While the replicas that agree are down, the local one may still be needed. */
const comparedStates = (pass: ReconcileContext): readonly ReplicaState[] =>
  pass.others.flatMap(({ peerId }) => {
    const state = pass.context.isLive(peerId) ? pass.stateOf(peerId) : undefined
    if (state === undefined || state.status === 'lost' || state.damage !== undefined) return []
    return runOf(state) === pass.saved.run && (state.status === 'stopped') === (pass.replica.phase === 'asleep')
      ? state
      : []
  })

const contentsAt = (
  pass: ReconcileContext,
  { index }: Position,
): readonly [Content | undefined, readonly Content[]] => {
  const contentOf = (state: Report | undefined): readonly Content[] =>
    state?.content?.lastIndex === index ? [state.content] : []
  const [own] = contentOf(pass.own)
  // A sleeper replaces its hash when it gets its first checksums.
  const isOutdated = ({ checksum, content }: ReplicaState): boolean =>
    own !== undefined &&
    pass.stopped?.checksum !== undefined &&
    checksum === undefined &&
    content?.madeBy !== own.madeBy
  return [own, comparedStates(pass).flatMap((state) => (isOutdated(state) ? [] : contentOf(state)))]
}

/** The checksums of all replicas that sleep where this one does, also on nodes that are down. */
const checksumsOf = ({ own, states, saved, stopped }: ReconcileContext): readonly number[] =>
  [own, ...states.filter((state) => runOf(state) === saved.run)].flatMap((state) =>
    state?.checksum?.lastIndex === stopped?.lastIndex ? (state?.checksum?.value ?? []) : [],
  )

/** Whether another replica has other bytes, and no majority has those of this one. Free space in a page may be all that differs. */
const isContradicted = (pass: ReconcileContext): boolean => {
  const [own, all] = [pass.stopped?.checksum, checksumsOf(pass)]
  return own !== undefined && count(all, own) < Math.min(all.length, pass.majority)
}

/** Whether a majority has the same bytes. */
const hasCommonChecksum = (pass: ReconcileContext): boolean => {
  const all = checksumsOf(pass)
  return all.some((one) => count(all, one) >= pass.majority)
}

/** Whether all sleeping replicas have the same bytes, so that no hash is needed. */
const hasEqualChecksums = (pass: ReconcileContext): boolean => {
  const all = checksumsOf(pass)
  return all.length >= pass.placed.length && all.every((one) => one === pass.stopped?.checksum)
}

const isHashDue = (pass: ReconcileContext): boolean => {
  const { replica, stopped, integrity } = pass
  // Damage that has reached both twins has got a checksum, so reads show it until the rows are compared.
  if (isContradicted(pass) && hasCommonChecksum(pass)) return true
  // The current time instead of that of the stop could make all sleeping replicas hash at once.
  if (!integrity.wantsComparison && replica.processSinceMs < replica.hashedMs + COMPARE_EVERY_MS) return false
  if (stopped?.checksum !== undefined) return isContradicted(pass)
  return !isAsCreated(pass) && integrity.verifiedMs !== undefined
}

const isAsCreated = ({ stopped, writtenIndex }: ReconcileContext): boolean =>
  stopped?.run === 0 && writtenIndex === undefined

const hash = (pass: ReconcileContext, at: Position): boolean => {
  const { hashing } = pass.integrity
  const { tries = 0, againMs = 0 } = hashing?.index === at.index ? hashing : {}
  if ((tries >= HASHING.triesMax && !pass.own?.uncompared) || !pass.isDue(againMs)) return false
  pass.noteIntegrity({ hashing: { index: at.index, tries: tries + 1, sinceMs: pass.nowMs, againMs: NEVER } })
  pass.emit({
    type: 'hashContent',
    ...keyOf(pass.replica),
    period: pass.period,
    at,
    isAwake: pass.stopped === undefined,
  })
  return true
}

/** Gives the replica up if it is malformed beside a sound one, or if a majority has other rows. */
const judge = (pass: ReconcileContext, own: Content, all: readonly Content[]): boolean => {
  const others = all.filter(({ madeBy }) => madeBy === own.madeBy)
  const sound = others.filter(({ isMalformed }) => !isMalformed)
  if (own.isMalformed && sound.length > 0) return condemn(pass, 'its SQLite file is malformed')
  // Replicas that have missed the same write have another sum of the proof. They must not outvote one that has the write (I16).
  const hashes = sound.filter(({ proofSum }) => proofSum === own.proofSum).map(({ hash }) => hash)
  const isOutvoted = hashes.some((hash) => hash !== own.hash && count(hashes, hash) >= pass.majority)
  if (isOutvoted) return condemn(pass, DIFFERS)
  const rivals = own.isMalformed ? others : sound
  const isAlone = 1 + rivals.filter(({ hash }) => hash === own.hash).length < pass.majority
  const hasHeardAll = all.length >= comparedStates(pass).length
  const differs = hasHeardAll && isAlone && rivals.some(({ hash }) => hash !== own.hash)
  if (differs === (pass.own?.differs ?? false)) return false
  if (differs) pass.log('error', 'The replicas of a database differ, and no majority agrees')
  pass.publish({ differs: differs || undefined })
  return true
}

const count = <T>(values: readonly T[], value: T): number => values.filter((one) => one === value).length

const condemn = (pass: ReconcileContext, finding: string): true => {
  onDamage(pass, { kind: 'rows', finding })
  return true
}
