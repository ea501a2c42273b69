import { refusalIfUnreached } from '@dbcluster/metadata'
import {
  type Ballot,
  compareBallots,
  type DatabaseRecord,
  DbClusterError,
  type NodeMessageOf,
} from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { type EndState, joinEndStates } from '../../network/consensus/end-state.js'
import { nextBallot } from '../../network/consensus/proposal.js'
import { ballotBefore } from '../../network/roster/next-roster.js'

type Step = NodeMessageOf<'DATABASE_END_PROPOSE'>['step']

/** How long a round waits for the connected nodes that have most replicas. It ends before other acceptors take over. */
const HOLDERS_MS = 2_000

/** One ballot on whether a generation ends. */
export class EndRound {
  step: Step = 'promise'
  /** The highest promise and vote that acceptors have reported. */
  seen: EndState | undefined
  /** Why the round keeps a database that should end. */
  refusal: DbClusterError | undefined
  readonly #context: CoreContext
  readonly #beganAtMs: number
  readonly #ballot: Ballot
  readonly #epoch: number
  /** Acceptors that have taken this step. */
  readonly #granted = new Set<string>()
  #againMs = 0
  #objection: DbClusterError | undefined

  /** @param known ballots that the new ballot must exceed */
  constructor(context: CoreContext, known: readonly (Ballot | undefined)[]) {
    this.#context = context
    this.#beganAtMs = context.nowMs
    this.#epoch = context.roster?.epoch ?? 0
    this.#ballot = nextBallot(context.self.peerId, [ballotBefore(this.#epoch), ...known])
  }

  onVote(from: string, { name, epoch, state, inUse }: NodeMessageOf<'DATABASE_END_VOTE'>): void {
    if (state === undefined || epoch !== this.#epoch) return
    if (inUse) this.#objection = new DbClusterError('CONFLICT', `${this.#context.labelOf(from)} may still need ${name}`)
    this.seen = joinEndStates(this.seen, state)
    const isOurs = (ballot: Ballot | undefined): boolean =>
      ballot !== undefined && compareBallots(ballot, this.#ballot) === 0
    if (isOurs(state.promised) && (this.step === 'promise' || isOurs(state.accepted?.ballot))) this.#granted.add(from)
  }

  /**
   * Takes the next step, or repeats the request of the current one.
   * @param wantsEnd whether to propose the deletion. The caller decides by the record, which includes the settings from all promises
   * @returns what a majority chose, or `lost` after a higher ballot or a new roster; undefined while the round continues
   */
  advance(record: DatabaseRecord, wantsEnd: boolean): 'end' | 'kept' | 'lost' | undefined {
    const context = this.#context
    const isOvertaken = compareBallots(this.seen?.promised ?? this.#ballot, this.#ballot) > 0
    if (isOvertaken || context.roster?.epoch !== this.#epoch) return 'lost'
    if (context.isMajority(this.#granted.size, this.#epoch) && !this.#awaitsHolders(record, wantsEnd)) {
      if (this.step === 'end') return 'end'
      if (this.step === 'keep') this.step = 'kept'
      else this.step = this.seen?.accepted?.ends || (wantsEnd && !this.refusal) ? 'end' : 'keep'
      this.#granted.clear()
      this.#againMs = 0
    }
    if (!context.isDue(this.#againMs)) return undefined
    this.#againMs = context.nowMs + context.config.retryMs
    const key = { name: record.name, generation: record.decree.generation, epoch: this.#epoch, ballot: this.#ballot }
    for (const peerId of context.liveMembers())
      if (!this.#granted.has(peerId))
        context.send(peerId, { type: 'DATABASE_END_PROPOSE', ...key, step: this.step, record })
    return this.step === 'kept' ? 'kept' : undefined
  }

  /** Sets {@link refusal} by the promises so far. @returns whether further promises may still lift it */
  #awaitsHolders(record: DatabaseRecord, wantsEnd: boolean): boolean {
    if (this.step !== 'promise' || !wantsEnd) return false
    const context = this.#context
    const hasPromised = (peerId: string): boolean => this.#granted.has(peerId)
    this.refusal = this.#objection ?? refusalIfUnreached(record, context.members, hasPromised)
    if (this.refusal === undefined || this.#objection !== undefined) return false
    const mayPromise = (peerId: string): boolean => hasPromised(peerId) || context.isLive(peerId)
    return !refusalIfUnreached(record, context.members, mayPromise) && !context.isDue(this.#beganAtMs + HOLDERS_MS)
  }
}
