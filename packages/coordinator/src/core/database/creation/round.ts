import {
  type Ballot,
  compareBallots,
  type DbClusterError,
  type Decree,
  FETCHED_SEED_MAX_BYTES,
  type NodeMessage,
  type NodeMessageOf,
} from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { memoryOf } from '../../network/consensus/acceptor-memory.js'
import { nextBallot, Tally } from '../../network/consensus/proposal.js'
import { ballotBefore } from '../../network/roster/next-roster.js'
import { type NextGeneration, nextGeneration } from './generations.js'

/** The questions to the acceptors. */
type Question = 'promising' | 'reserving' | 'establishing'

/** One ballot of a creation, with its requests to the acceptors and their answers. */
export class Round {
  readonly slot: NextGeneration
  readonly ballot: Ballot
  phase: 'waiting' | 'gathering' | Question = 'waiting'
  decree: Decree | undefined
  /** The answers to the question of this phase. */
  tally = new Tally()
  /** The highest ballot that is known. */
  highest: Ballot
  readonly #context: CoreContext
  readonly #name: string
  readonly #epoch: number
  #question: NodeMessage | undefined
  /** Acceptors that got the request a second time, because their roster was outdated. There is no third time. */
  #askedAgain = new Set<string>()

  /** Chooses a ballot above all ballots that this node knows. */
  constructor(context: CoreContext, name: string, highest?: Ballot) {
    this.#context = context
    this.#name = name
    this.slot = nextGeneration(context, name)
    this.#epoch = context.roster?.epoch ?? 0
    const known = memoryOf(context.acceptors.get(name), this.slot.generation)
    this.ballot = nextBallot(context.self.peerId, [ballotBefore(this.#epoch), known?.promised, highest])
    this.highest = this.ballot
  }

  /**
   * Sends the request of a phase to all members. Without a decree, it requests promises and offers. With a decree, it requests votes.
   * @param seedBytes the size of the file that the database begins from
   */
  ask(phase: Question, decree?: Decree, seedBytes = 0): void {
    this.phase = phase
    this.decree = decree
    this.tally = new Tally()
    this.#askedAgain = new Set()
    const { rqliteMajor } = this.#context.config
    const portless = seedBytes <= FETCHED_SEED_MAX_BYTES
    this.#question =
      decree === undefined
        ? { type: 'DATABASE_CREATE_REQUEST', ...this.#key, rqliteMajor, ...(portless && { portless }) }
        : { type: 'DATABASE_CREATE_CONFIRM', ...this.#key, decree, established: phase === 'establishing' }
    this.#context.sendToRoster(this.#question)
  }

  /** Repeats the open question to a member that has connected. */
  onConnected(peerId: string): void {
    if (this.#isAsking && this.#question !== undefined) this.#context.send(peerId, this.#question)
  }

  onAnswer(from: string, message: NodeMessageOf<'DATABASE_CREATE_RESPONSE'>): void {
    const { generation, ballot, established, granted, record, roster, highest } = message
    const isOurs = generation === this.slot.generation && ballot.round === this.ballot.round
    if (!isOurs || established !== this.#established) return
    if (record !== undefined) this.#context.merge([record])
    if (granted) return this.tally.count(from, message)
    const isBehind = roster !== undefined && roster.epoch < this.#epoch
    if (isBehind && this.#question !== undefined && !this.#askedAgain.has(from)) {
      this.#askedAgain.add(from)
      return this.#context.send(from, this.#question)
    }
    if (highest !== undefined && compareBallots(highest, this.highest) > 0) this.highest = highest
    this.tally.refused.add(from)
  }

  /** Whether the roster has changed during this round. Votes of an older epoch do not count. */
  get isOutdated(): boolean {
    return this.#isAsking && (this.#context.roster?.epoch ?? 0) > this.#epoch
  }

  /** Whether an acceptor has promised a higher ballot. */
  get isOvertaken(): boolean {
    return this.#isAsking && compareBallots(this.highest, this.ballot) > 0
  }

  /** Whether a majority has granted the current request. */
  get isGranted(): boolean {
    return this.#context.isMajority(this.tally.promises.size, this.#epoch)
  }

  /** Live members that have not answered. */
  get silent(): readonly string[] {
    const { promises, refused } = this.tally
    return this.#context.liveMembers().filter((peerId) => !promises.has(peerId) && !refused.has(peerId))
  }

  /** Members that offer no room because they still remove an earlier replica of this name. */
  get busy(): readonly string[] {
    return [...this.tally.declined].flatMap(([peerId, reason]) => (reason === 'busy' ? peerId : []))
  }

  /** Announces that this proposer gives up, and why. Other nodes may have callers that wait for it. */
  abort({ code, message, hint }: DbClusterError): void {
    const error = { code, message, ...(hint === undefined ? {} : { hint }) }
    this.#context.sendToRoster({ type: 'DATABASE_CREATE_ABORT', ...this.#key, error })
  }

  /** The value of `established` that answers to the current request must have. */
  get #established(): boolean | undefined {
    return this.phase === 'promising' ? undefined : this.phase === 'establishing'
  }

  get #isAsking(): boolean {
    return this.phase !== 'waiting' && this.phase !== 'gathering'
  }

  get #key() {
    const { generation, after } = this.slot
    const key = { name: this.#name, generation, ballot: this.ballot, epoch: this.#epoch }
    return after === undefined ? key : { ...key, after }
  }
}
