import type { RaftReport } from '@dbcluster/protocol'
import {
  type Decision,
  heardOf,
  isMajorityWith,
  type Other,
  pollAfter,
  refreshAfter,
  type Situation,
} from './situation.js'

/** The longest extra wait for a seeker whose node is busy with other elections. Those may fail again and again. */
const QUEUE_PERIODS_MAX = 8

/** The decisions of a replica that does not lead, during one term. It has no clock and no I/O. */
export class Following {
  /** When the term began, or the replica last trusted a leader. */
  #trustedAtMs: number
  /** The last trusted leader, and since when it has claimed its term. */
  #claim: { readonly peerId: string; readonly term: number; readonly sinceMs: number } | undefined
  #doubtSinceMs: number | undefined
  #heirSinceMs: number | undefined
  #seeks = false
  #rests = false
  /** The report with which it began to rest, until it has other news than the silence of its leader's node. */
  #resting: RaftReport | undefined
  #couldWinSinceMs: number | undefined

  constructor(nowMs: number) {
    this.#trustedAtMs = nowMs
  }

  decide(at: Situation): Decision {
    const { nowMs, view, times } = at
    // A follower that rests decides only after news.
    if (this.#rests) this.#trustedAtMs = nowMs
    const resting = this.#resting
    this.#rests = false
    this.#resting = undefined
    const [leader] = at.others
      .filter(({ report }) => report.role === 'leader' && report.term >= view.term)
      .sort((a, b) => b.report.term - a.report.term)
    if (leader?.contact === 'heard') return this.#follow(at, leader)
    const report = { role: 'follower', term: view.term, isBusy: true } as const
    const isSilent = leader?.contact === 'silent'
    if (!this.#seeks) {
      const mayWait = isSilent || nowMs - this.#trustedAtMs < 2 * times.silenceMs
      if (leader?.report.index !== undefined && mayWait && !isMissed(at)) {
        // After each stall of a node, all its databases would otherwise have to come to rest again.
        this.#resting = isSilent && resting?.index === leader.report.index ? resting : undefined
        return this.#resting === undefined ? { report } : { report: this.#resting, rests: true }
      }
      if (leader === undefined && !this.#hasResigned(at) && nowMs - this.#trustedAtMs < times.periodMs)
        return { report, action: view.leaderId === undefined ? pollAfter(at, times.periodMs / 2) : undefined }
      this.#doubtSinceMs ??= nowMs
      if (at.polledAtMs < this.#doubtSinceMs) return { report, action: 'poll' }
      // Only the node stalls. An election would leave its writes without an outcome.
      if (isSilent && hearsLeader(at)) return { report, action: pollAfter(at, times.periodMs) }
      this.#seeks = true
    }
    return this.#seek(at)
  }

  #follow(at: Situation, { peerId, report: { term, index, heir } }: Other): Decision {
    const { nowMs, view, viewAtMs, times } = at
    if (this.#claim?.term !== term) this.#claim = { peerId, term, sinceMs: nowMs }
    this.#trustedAtMs = nowMs
    this.#seeks = false
    this.#doubtSinceMs = this.#couldWinSinceMs = undefined
    const report: RaftReport = { role: 'follower', term: view.term }
    if (view.term < term || view.leaderId === undefined) {
      const waitedMs = viewAtMs - this.#claim.sinceMs
      const isLost = view.leaderId === undefined && waitedMs >= times.periodMs
      const action = pollAfter(at, waitedMs <= 0 ? 0 : times.periodMs / 2)
      return { report: { ...report, isBusy: true, ...(isLost && { isLost }) }, action }
    }
    const mayLead = at.isReady && !at.isNodeLeaving
    if (index !== undefined && heir === at.peerId && mayLead) return this.#inherit(at, index)
    this.#heirSinceMs = undefined
    if (mayLead) report.mayLead = true
    if (needsLeader(at)) return { report: { ...report, isBusy: true } }
    if (index === undefined || heir !== undefined) return { report }
    if (view.appliedIndex < index) return { report, action: refreshAfter(at, times.periodMs / 2) }
    report.index = index
    this.#rests = true
    this.#resting = report
    return { report, rests: true }
  }

  /** The leader holds its requests for `silenceMs`. An heir that is not ready after half of that declines. */
  #inherit(at: Situation, index: number): Decision {
    const { nowMs, view, times } = at
    const report = { role: 'follower', term: view.term } as const
    this.#heirSinceMs ??= nowMs
    if (nowMs - this.#heirSinceMs >= times.silenceMs / 2) return { report }
    const canWin = at.polledAtMs >= this.#heirSinceMs && view.lastLogIndex >= index && hearsLeader(at)
    return { report: { ...report, mayLead: true }, action: canWin ? 'stand' : 'poll' }
  }

  #hasResigned(at: Situation): boolean {
    return heardOf(at).some(({ peerId, report }) => peerId === this.#claim?.peerId && report.role === 'down')
  }

  /** A candidate deposes the leader even if it loses. So a replica stands only if a majority seeks, and would vote for it. */
  #seek(at: Situation): Decision {
    const { nowMs, view, voters, times } = at
    const report = { role: 'seeker', term: view.term, index: view.lastLogIndex, logTerm: view.lastLogTerm } as const
    const heard = heardOf(at).filter(({ peerId }) => voters.includes(peerId))
    const seekers = heard.filter((other) => other.report.role === 'seeker')
    const supporters = seekers.filter((other) => compareLogs(other.report, report) <= 0)
    const isVoter = view.voters.some(({ id }) => id === view.raftId)
    if (!isVoter || !isMajorityWith(at, supporters) || heard.some((other) => other.report.role === 'candidate')) {
      this.#couldWinSinceMs = undefined
      return { report, action: pollAfter(at, times.silenceMs) }
    }
    this.#couldWinSinceMs ??= nowMs
    const rank = voters.indexOf(at.peerId)
    const ahead = seekers.filter(
      (other) => (compareLogs(other.report, report) || rank - voters.indexOf(other.peerId)) > 0,
    )
    // A seeker ahead may only wait for its turn on its node. If both stood, they would split the votes.
    const queuedAtMs = Math.max(this.#couldWinSinceMs, ...ahead.map(({ stoodAtMs }) => stoodAtMs))
    const sinceMs = Math.min(queuedAtMs, this.#couldWinSinceMs + QUEUE_PERIODS_MAX * times.periodMs)
    if (nowMs - sinceMs < ahead.length * times.periodMs) return { report }
    return { report, action: pollAfter(at, times.silenceMs) ?? 'stand' }
  }
}

/** Whether the rqlited here had just heard from its leader. A running leader sends ten messages a second. */
export const hearsLeader = ({ view, times }: Pick<Situation, 'view' | 'times'>): boolean =>
  (view.lastContactMs ?? Number.POSITIVE_INFINITY) < times.silenceMs / 2

/** Whether a request waits for a silent leader. Without one, the stall of a node would start an election for each idle database. */
const isMissed = (at: Situation): boolean => at.nowMs - at.wantedAtMs < 2 * at.times.silenceMs || hearsSeeker(at)

/** A seeker may be cut off from the leader's node only. Its rqlited should then go on hearing from the leader. */
const needsLeader = (at: Situation): boolean =>
  !at.isQuiet || !at.isReady || at.nowMs - at.usedAtMs < at.times.periodMs / 2 || hearsSeeker(at)

const hearsSeeker = ({ others }: Situation): boolean =>
  others.some(({ contact, report }) => contact === 'heard' && report.role === 'seeker')

/** Raft's order of logs: positive if the first is more recent. */
const compareLogs = (a: RaftReport, b: RaftReport): number =>
  (a.logTerm ?? 0) - (b.logTerm ?? 0) || (a.index ?? 0) - (b.index ?? 0)
