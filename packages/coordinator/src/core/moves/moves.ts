import { effectiveReplicas, pendingMove, toldState, wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeMessageOf, ReplicaMove, ReplicaState } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { nodeCondition } from '../database/placement/repair-facts.js'
import type { Hosting } from '../replica/reconcile-context.js'

/** The timeout of a move. It is extended for as long as the new replica is copying the data. */
const LIMIT_MS = 90_000
/** The maximum number of replicas that may be moving away from this node at the same time. */
const MAX_MOVES = 100

type Components = Pick<Hosting, 'replicas' | 'health'>

/**
 * Tracks the replicas that are moving away from this node. This node only writes the destination into the database's record.
 * The leader's node sees that entry and carries out the move. The entry stays afterwards, so that load balancing does not move the replica back.
 */
export class Moves extends Part {
  readonly #view: Components & { readonly context: CoreContext }
  /** The deadline of each move, by database name. */
  readonly #untilMs = new Map<string, number>()

  constructor(context: CoreContext, components: Components) {
    super(context)
    this.#view = { context, ...components }
  }

  get size(): number {
    return this.#untilMs.size
  }

  /** Resumes the moves that were in progress before this node restarted. */
  onStarted(): void {
    for (const { saved } of this.#view.replicas.inPhase('up', 'asleep'))
      if (this.#ownState(saved.name)?.move !== undefined) this.#untilMs.set(saved.name, this.context.nowMs + LIMIT_MS)
  }

  /** Handles an operator's request for a move. The sending node repeats the message until it sees the move in the database's record. */
  onAsked({ name, raftId, to }: NodeMessageOf<'DATABASE_MOVE'>): void {
    if (this.#view.replicas.get(name)?.saved.assignment.raftId === raftId) this.begin(name, { to, by: 'operator' })
  }

  /** Starts to move this node's replica of a database. Does nothing if a replica of that database is already moving. */
  begin(name: string, move: ReplicaMove): void {
    const { context } = this
    const record = context.usable(name)
    const state = this.#ownState(name)
    if (record === undefined || state === undefined || state.status === 'lost') return
    if (this.size >= MAX_MOVES || pendingMove(record) !== undefined || isPlaced(record, move.to)) return
    context.log('info', 'Moving a replica', { database: name, to: context.labelOf(move.to), by: move.by })
    this.#untilMs.set(name, context.nowMs + LIMIT_MS)
    context.share(context.table.putReplicaState(name, { ...state, move }))
  }

  tick(): void {
    const { context } = this
    for (const name of this.#untilMs.keys()) {
      const record = context.usable(name)
      const own = this.#ownState(name)
      if (record === undefined || own?.move === undefined || !isPlaced(record, context.self.peerId)) {
        // Keep tracking the move only while this node is removing its replica, and at most until the move's deadline.
        if (this.#view.replicas.get(name)?.phase !== 'removing' || this.#isLate(name)) this.#untilMs.delete(name)
        continue
      }
      const { move, ...state } = own
      const reason = this.#obstacle(record, move)
      if (reason === undefined) continue
      context.log('warn', 'A move was given up', { database: name, to: context.labelOf(move.to), reason })
      this.#untilMs.delete(name)
      context.share(context.table.putReplicaState(name, state))
    }
  }

  #obstacle(record: DatabaseRecord, { to }: ReplicaMove): string | undefined {
    const { context } = this
    const hasJoined = isPlaced(record, to)
    if (pendingMove(record)?.from !== context.self.peerId) return 'another replica of the database moves'
    if (nodeCondition(this.#view, to) !== 'sound') return 'the target is down, or is being drained'
    if (hasJoined && effectiveReplicas(record).length <= wantedReplicas(record))
      return 'the new replica took the place of another one'
    const isCopying = hasJoined && record.replicas[to]?.value.status === 'starting'
    if (isCopying) this.#untilMs.set(record.name, context.nowMs + LIMIT_MS)
    if (!this.#isLate(record.name)) return undefined
    return hasJoined
      ? 'the database was never without a query in progress'
      : 'the target did not take the replica in time'
  }

  #isLate(name: string): boolean {
    return this.context.isDue(this.#untilMs.get(name) ?? 0)
  }

  #ownState(name: string): ReplicaState | undefined {
    const record = this.context.usable(name)
    return record && toldState(record, this.context.self.peerId)
  }
}

const isPlaced = (record: DatabaseRecord, peerId: string): boolean =>
  effectiveReplicas(record).some((replica) => replica.peerId === peerId)
