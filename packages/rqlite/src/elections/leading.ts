import {
  type Decision,
  heardOf,
  isMajorityWith,
  pollAfter,
  QUIET_TIMEOUT_MS,
  refreshAfter,
  type Situation,
  type Times,
} from './situation.js'

/**
 * What a probe of the Raft ports has found.
 * - `cut`: the rqlited here answers, but no majority does
 * - `frozen`: a majority answers, but the rqlited here does not
 * - `stuck`: it accepts connections, but its Raft loop does not answer, as with a disk that hangs
 * - `unknown`: nothing answered in time, so this node itself may be slow
 */
export type Finding = 'sound' | 'cut' | 'frozen' | 'stuck' | 'unknown'

/** How many probes in a row must agree before the leader gives up. Disks are often slow, and seldom hang. */
const PROBES = { cut: 2, frozen: 2, stuck: 10 } as const
/** After this time a paused leader runs again, so that Raft's own timeouts never expire. */
const PAUSE_MAX_MS = QUIET_TIMEOUT_MS / 3

/** Raft reports a commit to the followers within 100 ms. */
const PAUSE_AFTER = { ms: 150, periods: 0.15 } as const

/** How long a leader runs after its last request. */
export const pauseAfterMs = ({ periodMs }: Times): number => Math.max(PAUSE_AFTER.ms, PAUSE_AFTER.periods * periodMs)

/** The decisions of a leader, during one term. It has no clock and no I/O. */
export class Leading {
  /** The node that is to take over. Requests are held meanwhile. */
  heir: string | undefined
  #neededAtMs: number
  #highestTerm = { term: 0, sinceMs: 0 }
  #probes: { readonly finding: Finding; readonly count: number; readonly atMs: number }

  constructor(nowMs: number) {
    this.#neededAtMs = nowMs
    this.#probes = { finding: 'sound', count: 0, atMs: nowMs }
  }

  onProbed(finding: Finding, nowMs: number): void {
    this.#probes = { finding, count: finding === this.#probes.finding ? this.#probes.count + 1 : 1, atMs: nowMs }
  }

  decide(at: Situation): Decision {
    const isOverdue = at.nowMs - this.#neededAtMs >= PAUSE_MAX_MS
    const decision = this.#decide(at)
    return decision.pauses !== true && !isOverdue && this.#canWait(at) ? { ...decision, canWait: true } : decision
  }

  #canWait(at: Situation): boolean {
    const mayPause = at.isQuiet && at.isReady && at.voters.length > 1 && this.heir === undefined
    const others = heardOf(at).map(({ report }) => report)
    // Such a follower has requests of its own, or short timeouts. It also reports that while it hears a seeker.
    const isWanted = others.some((one) => one.isBusy && one.mayLead) && !others.some(({ role }) => role === 'seeker')
    return mayPause && !isWanted && at.nowMs - at.usedAtMs >= pauseAfterMs(at.times)
  }

  #decide(at: Situation): Decision {
    const { nowMs, view } = at
    const report = { role: 'leader', term: view.term } as const
    const index = view.lastLogIndex
    const trouble = this.#checkHealth(at) ?? this.#checkTerm(at)
    // The leader of an earlier term learns of this one from the followers.
    const isNeeded = heardOf(at).some(
      ({ report: { role, term, isBusy } }) =>
        isBusy || (role === 'leader' ? term >= view.term : role !== 'follower' && role !== 'down'),
    )
    const mayRest = at.isQuiet && at.isReady && at.voters.length > 1 && nowMs - this.#neededAtMs < PAUSE_MAX_MS
    this.#neededAtMs = trouble !== undefined || isNeeded || !mayRest ? nowMs : Math.max(this.#neededAtMs, at.usedAtMs)
    if (trouble !== undefined) return trouble
    if (this.heir !== undefined) return { report: { ...report, index, heir: this.heir } }
    return this.#whileIdle(at, nowMs - this.#neededAtMs)
  }

  /**
   * A pause costs two signals, so it begins at once. The proof that the followers have everything costs a status of each replica, so it
   * waits for a longer break. Without that proof, the leader runs again.
   */
  #whileIdle(at: Situation, idleMs: number): Decision {
    const { view, voters, times } = at
    const [report, index] = [{ role: 'leader', term: view.term } as const, view.lastLogIndex]
    const pauses = idleMs >= pauseAfterMs(times) && idleMs < 2 * times.silenceMs
    if (idleMs < times.silenceMs) return { report, pauses, action: refreshAfter(at, 2 * times.silenceMs) }
    if (at.polledAtMs <= this.#neededAtMs) return { report, pauses, action: 'refresh' }
    if (view.appliedIndex < index) return { report, action: pollAfter(at, times.periodMs) }
    const followers = heardOf(at).filter((other) => other.report.role === 'follower' && voters.includes(other.peerId))
    const rests = followers.every((other) => other.report.index === index)
    return { report: { ...report, index }, rests, pauses: pauses || rests }
  }

  /** A higher term elsewhere usually means that this replica no longer leads. */
  #checkTerm(at: Situation): Decision | undefined {
    const term = Math.max(...heardOf(at).map(({ report }) => report.term))
    if (term <= at.view.term) return undefined
    if (term > this.#highestTerm.term) this.#highestTerm = { term, sinceMs: at.nowMs }
    const action = pollAfter(at, at.viewAtMs <= this.#highestTerm.sinceMs ? 0 : at.times.periodMs / 2)
    return { report: { role: 'leader', term: at.view.term }, action }
  }

  /** Does what Raft's leader lease does with short timeouts. */
  #checkHealth(at: Situation): Decision | undefined {
    const { nowMs, view, times, stalledSinceMs = nowMs } = at
    const { finding, count, atMs } = this.#probes
    const probe = nowMs - atMs >= times.periodMs ? 'probe' : undefined
    const isSound = finding === 'sound' || finding === 'unknown'
    const isProven = !isSound && count >= PROBES[finding]
    if (isProven && finding !== 'cut') return { report: { role: 'down', term: view.term }, action: probe }
    // A leader that nobody needs waits until the silent nodes are gone. If its own node has stalled, all leaders would probe.
    const isIdle = nowMs - this.#neededAtMs >= times.silenceMs && nowMs - at.usedAtMs >= times.silenceMs
    const present = isIdle ? at.others.filter(({ contact }) => contact !== 'gone') : heardOf(at)
    const running = present.filter(({ report }) => report.role !== 'down' && !report.isLost)
    const isStalled = nowMs - stalledSinceMs >= times.periodMs && at.voters.length > 1
    if (!isStalled && isMajorityWith(at, running)) {
      if (!isSound) this.onProbed('sound', nowMs)
      return undefined
    }
    const report = { role: 'leader', term: view.term } as const
    if (!isSound) return { report, action: isProven ? 'stepDown' : 'probe' }
    return { report, action: probe ?? this.#checkTerm(at)?.action }
  }
}
