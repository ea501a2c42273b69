import { compareBallots, type NodeMessageOf, type Roster, ZERO_BALLOT } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import type { RosterVote } from '../../events.js'
import { MemoryReader } from '../consensus/memory-reader.js'
import { nextBallot } from '../consensus/proposal.js'
import { voteAfter } from './next-roster.js'

/** In a network with many names, a request that has no answer after this time is repeated. */
const PAGE_WAIT_MS = 2_000
/** After a page, other nodes expect the next one for this long. That is more than any proposer waits before it repeats a request. */
export const COPY_HOLDS_MS = 5_000
/** An attempt is given up after this many retries without progress. */
const MAX_RETRIES = 5

/** What other nodes answer to a proposer. */
interface Answer {
  readonly from: string
  readonly message: NodeMessageOf<'NODE_ACCEPTOR_PAGE' | 'NODE_ACCEPTOR_STORED' | 'NODE_ROSTER_VOTE'>
}

/** One attempt at the next roster. At each `yield` it waits for the next answer. */
type Attempt<T = void> = Generator<undefined, T, Answer>

/**
 * Decides the next roster, one change at a time. Each change is a single-decree Paxos among the current members. First, the
 * proposer copies the memory of a majority to the next roster; DESIGN.md proves that this loses no decision. This class does not
 * retry a failed change: the node or operator that needs it repeats the request.
 *
 * With many databases, the copy takes many pages. The proposer then retries slow requests, and other members do not start a
 * competing attempt.
 */
export class RosterChanges extends Part {
  readonly #onChosen: (roster: Roster) => void
  #vote: RosterVote | undefined
  #running: Attempt | undefined
  /** Copies the acceptors' memory for the running attempt. */
  #reader: MemoryReader | undefined
  /** When the attempt is given up or its request is repeated, if no answer comes before. */
  #deadlineMs = 0
  /** Repeats the request that the attempt waits for. */
  #retry: () => void = () => {}
  #retries = 0
  /** Until this time, this node proposes nothing, because another member is copying the acceptors' memory. */
  #othersCopyUntilMs = 0

  constructor(context: CoreContext, vote: RosterVote | undefined, onChosen: (roster: Roster) => void) {
    super(context)
    this.#onChosen = onChosen
    this.#vote = vote
  }

  /** When the running attempt last copied a page. */
  get advancedAtMs(): number {
    return this.#reader?.advancedAtMs ?? Number.NEGATIVE_INFINITY
  }

  /** @param next the current roster with one member added or removed; undefined if that change is impossible */
  propose(next: Roster | undefined): void {
    const { roster, mayVote, nowMs } = this.context
    if (this.#running !== undefined || !mayVote || roster === undefined || next === undefined) return
    if (nowMs < this.#othersCopyUntilMs) return
    this.#retries = 0
    this.#running = this.#change(roster, next)
    this.#running.next()
    this.#wait()
  }

  /** Ends the attempt when the roster changes, because the copied memory may be outdated. The joining node repeats its request. */
  onRoster(): void {
    this.#giveUp()
    this.#othersCopyUntilMs = 0
  }

  /** Notes that another member is copying the acceptors' memory. If two members began at once, the one with the lower peer id continues. */
  onCopyBy(proposer: string): void {
    const { self, nowMs } = this.context
    if (proposer === self.peerId || !this.context.isMember(proposer)) return
    this.#othersCopyUntilMs = nowMs + COPY_HOLDS_MS
    if (proposer < self.peerId && this.#reader?.complete === false) this.#giveUp()
  }

  onAnswer(from: string, message: Answer['message']): void {
    this.#running?.next({ from, message })
    if (this.advancedAtMs === this.context.nowMs) this.#retries = 0
    this.#wait()
  }

  /** Both phases of the decree "roster of epoch N", whose acceptors are the members of epoch N-1. The answer is this node's vote. */
  onPropose(from: string, message: NodeMessageOf<'NODE_ROSTER_PROPOSE'>): void {
    const { roster, mayVote } = this.context
    if (roster === undefined || !mayVote) return
    if (message.epoch !== roster.epoch + 1 || !this.context.isMember(from))
      return this.context.send(from, { type: 'NODE_ROSTER', roster })
    const vote = voteAfter(this.#vote, message)
    if (vote !== this.#vote) this.context.persist('rosterVote', vote)
    this.#vote = vote
    this.context.send(from, { type: 'NODE_ROSTER_VOTE', ...vote })
  }

  tick(): void {
    if (this.#running === undefined || !this.context.isDue(this.#deadlineMs)) return
    if (!this.context.acceptors.isLarge || this.#retries >= MAX_RETRIES) return this.#giveUp()
    this.#retries += 1
    this.#retry()
    this.#wait()
  }

  #giveUp(): void {
    this.#running = undefined
    this.#reader = undefined
    this.#retry = () => {}
  }

  /** Deadlines differ from node to node, so that two proposers do not keep overtaking each other. */
  #wait(): void {
    const { nowMs, config, stagger, acceptors } = this.context
    this.#deadlineMs = nowMs + (acceptors.isLarge ? PAGE_WAIT_MS : config.retryMs) * (1 + 1.2 * stagger)
  }

  *#change(roster: Roster, next: Roster): Attempt {
    const reader = new MemoryReader(this.context, roster)
    this.#reader = reader
    this.#retry = () => reader.retry()
    while (!reader.complete) {
      const { from, message } = yield
      if (message.type === 'NODE_ACCEPTOR_PAGE') reader.onPage(from, message)
    }
    // The newcomer must store this memory. Before a removal, a majority of the remaining members must.
    const newcomers = next.members.filter((member) => !roster.members.includes(member))
    const learners = newcomers.length > 0 ? newcomers : next.members
    reader.handOver(learners.map(({ peerId }) => peerId))
    while (reader.storedCount <= learners.length / 2) {
      const { from, message } = yield
      if (message.type === 'NODE_ACCEPTOR_STORED') reader.onStored(from, message)
    }
    // Choose a ballot above this node's stored promise, which covers its own proposals. So it never reuses a ballot, even after a
    // restart.
    const promised = this.#vote?.epoch === next.epoch ? this.#vote.promised : undefined
    const about = { epoch: next.epoch, ballot: nextBallot(this.context.self.peerId, [promised]) }
    // If acceptors have already voted, Paxos requires proposing the roster with the highest ballot again.
    let proposed = { ballot: ZERO_BALLOT, roster: next }
    for (const { accepted } of yield* this.#poll(about))
      if (accepted && compareBallots(accepted.ballot, proposed.ballot) > 0) proposed = accepted
    yield* this.#poll({ ...about, roster: proposed.roster })
    this.#onChosen(proposed.roster)
  }

  /** Asks all members for their promises, or for their votes on a roster. @returns the answers of a majority */
  *#poll(question: Omit<NodeMessageOf<'NODE_ROSTER_PROPOSE'>, 'type'>): Attempt<readonly RosterVote[]> {
    const { epoch, ballot, roster } = question
    const votes = new Map<string, RosterVote>()
    this.#retry = () => this.context.sendToRoster({ type: 'NODE_ROSTER_PROPOSE', ...question })
    this.#retry()
    while (!this.context.isMajority(votes.size, epoch - 1)) {
      const { from, message } = yield
      if (message.type !== 'NODE_ROSTER_VOTE' || message.epoch !== epoch) continue
      const given = roster === undefined ? message.promised : message.accepted?.ballot
      if (given !== undefined && compareBallots(given, ballot) === 0) votes.set(from, message)
    }
    return [...votes.values()]
  }
}
