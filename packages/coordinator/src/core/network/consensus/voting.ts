import type {
  AcceptorEntry,
  AcceptorMemory,
  Ballot,
  DatabaseRecord,
  DeclineReason,
  NodeMessageOf,
  Roster,
} from '@dbcluster/protocol'
import { isSharedLog, successorName } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../../context.js'
import { accept, end, promise, type Slot, type Verdict, withEndState } from './acceptor.js'
import { memoryOf } from './acceptor-memory.js'
import { endStateAfter } from './end-state.js'
import type { Leases } from './leases.js'

type CreateRequest = NodeMessageOf<'DATABASE_CREATE_REQUEST'>
type Key = Pick<CreateRequest, 'name' | 'generation' | 'ballot' | 'epoch'>

const keyOf = ({ name, generation, ballot, epoch }: Key): Key => ({ name, generation, ballot, epoch })

/** The result of a request for a vote. `memory` is set if this node voted. The other fields bring the proposer up to date. */
interface Vote {
  readonly memory?: AcceptorMemory
  readonly highest?: Ballot
  readonly record?: DatabaseRecord
  readonly roster?: Roster
}

interface VotingComponents {
  readonly leases: Pick<Leases, 'begin' | 'onVote'>
  /** Whether a successor may have been chosen. A deletion waits for that, or it would end the wrong generation. */
  mayBeReplaced(name: string): boolean
  /** Whether this node objects to the end of a shared log. */
  needsLog(record: DatabaseRecord): boolean
  /** Why this node takes no replica of this database now. */
  declineReason(request: CreateRequest): DeclineReason | undefined
}

/** This node as an acceptor: promises, votes, and the offer of room that goes with a promise. */
export class Voting extends Part {
  readonly #components: VotingComponents

  constructor(context: CoreContext, components: VotingComponents) {
    super(context)
    this.#components = components
  }

  onCreateRequest(from: string, message: CreateRequest): void {
    this.context.log('info', 'Received database create request', { database: message.name, requester: from })
    const { memory, ...news } = this.#vote(message, (known) => promise(known, this.#slotOf(message)))
    const reply = { ...keyOf(message), type: 'DATABASE_CREATE_RESPONSE' } as const
    if (memory === undefined) return this.context.send(from, { ...reply, granted: false, ...news })
    // Replicas have reported their files only to the earlier proposer.
    const forming = this.context.table.database(
      message.after === undefined ? message.name : successorName(message.name),
    )
    if (forming?.deleted === false) this.context.sendRecords(from, [forming])
    const { leases } = this.#components
    leases.onVote(message, memory.accepted?.decree)
    const answer = (room: Partial<NodeMessageOf<'DATABASE_CREATE_RESPONSE'>>): void => {
      // Read the memory again. During the search for ports, this node may have voted, or the generation may have ended.
      const present = memoryOf(this.context.acceptors.get(message.name), message.generation)
      if (present === undefined) return
      const vote = present.accepted && { accepted: present.accepted }
      this.context.send(from, { ...reply, granted: true, ...news, ...vote, ...room })
    }
    const declined = this.#components.declineReason(message)
    if (declined !== undefined) return answer({ declined })
    leases.begin({ from, name: message.name, generation: message.generation, portless: message.portless, answer })
  }

  onConfirm(from: string, message: NodeMessageOf<'DATABASE_CREATE_CONFIRM'>): void {
    const { memory, ...news } = this.#vote(message, (known) => accept(known, this.#slotOf(message), message))
    const { established, decree } = message
    if (memory !== undefined) this.#components.leases.onVote(message, decree)
    const reply = { ...keyOf(message), type: 'DATABASE_CREATE_RESPONSE', established } as const
    this.context.send(from, { ...reply, granted: memory !== undefined, ...news })
  }

  onEndProposed(from: string, message: NodeMessageOf<'DATABASE_END_PROPOSE'>): void {
    const { context } = this
    const { name, generation, epoch, step } = message
    context.merge([message.record])
    const record = context.table.database(name) ?? message.record
    const reply = { type: 'DATABASE_END_VOTE', name, generation, epoch, record } as const
    const refusal = this.#outOfEpoch(epoch)
    const known = context.acceptors.get(name)
    const before = memoryOf(known, generation)?.ending
    const state = endStateAfter(before, message)
    const entry = withEndState(known, message, state)
    if (refusal !== undefined || entry === undefined || context.usable(name)?.decree.generation !== generation)
      return context.send(from, { ...reply, ...refusal })
    if (step === 'promise' && this.#components.mayBeReplaced(name)) return
    if (state !== before) context.rememberAcceptor(entry)
    const inUse = step === 'promise' && isSharedLog(name) && this.#components.needsLog(record)
    if (step !== 'kept') context.send(from, { ...reply, state, ...(inUse && { inUse }) })
  }

  onDelete(from: string, message: NodeMessageOf<'DATABASE_DELETE_REQUEST'>): void {
    const { name, generation, epoch } = message
    const reply = { type: 'DATABASE_DELETE_RESPONSE', name, generation, epoch } as const
    const refusal = this.#outOfEpoch(epoch)
    if (refusal !== undefined) return this.context.send(from, { ...reply, done: false, ...refusal })
    // Store the record together with the deletion, so that this node can send it when it refuses a later request.
    this.context.merge([message.record])
    this.context.rememberAcceptor(end(this.context.acceptors.get(name), message))
    this.context.send(from, { ...reply, done: true })
  }

  /** Fills in `after` from the local record. So the acceptor keeps its memory of an existing database that the proposer does not know. */
  #slotOf(slot: Slot): Slot {
    return { after: this.context.usable(slot.name)?.decree.generation ?? 0, ...slot }
  }

  /** Applies `rule` and stores the vote, if this node may vote. Otherwise it returns the newer roster, ballot or record for the proposer. */
  #vote(
    { name, generation, epoch, after }: Key & Pick<CreateRequest, 'after'>,
    rule: (known: AcceptorEntry | undefined) => Verdict,
  ): Vote {
    const outOfEpoch = this.#outOfEpoch(epoch)
    if (outOfEpoch !== undefined) return outOfEpoch
    const record = this.context.table.database(name)
    const known = record?.decree.generation ?? 0
    const isOver = known > generation || (known === generation && (record?.deleted || record?.established))
    const entry = this.context.acceptors.get(name)
    // The proposer has missed a replacement, and has checked its conditions against the wrong database.
    const isBehind = entry?.next !== undefined && entry.generation > (after ?? generation)
    const verdict = isOver || isBehind ? undefined : rule(entry)
    if (verdict?.granted) {
      this.context.rememberAcceptor(verdict.entry)
      const living = this.context.usable(name)
      return { memory: verdict.memory, ...(living && { record: living }) }
    }
    if (verdict?.highest !== undefined) return { highest: verdict.highest }
    return record === undefined ? {} : { record }
  }

  /** Only an acceptor of this epoch may vote in it. Any other sends its roster, because one of the two nodes is behind. */
  #outOfEpoch(epoch: number): Pick<Vote, 'roster'> | undefined {
    const { roster, mayVote } = this.context
    if (mayVote && roster?.epoch === epoch) return undefined
    return roster === undefined || roster.epoch === epoch ? {} : { roster }
  }
}
