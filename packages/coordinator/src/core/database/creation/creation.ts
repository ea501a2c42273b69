import { backoffMs } from '@dbcluster/base/portable'
import type { DatabaseRecord, DbClusterError, Decree, NodeMessageOf } from '@dbcluster/protocol'
import type { CallerResult } from '../../caller-requests.js'
import type { CoreContext } from '../../context.js'
import { isVoid } from '../../network/consensus/proposal.js'
import type { Health } from '../../network/health.js'
import { chooseReplicas, decide, wouldSpreadBetter } from './creation-decision.js'
import { appliesToAll, beingSeeded, cancelled, gaveUp, tooFewNodes, undecided } from './creation-errors.js'
import { type CreationRequester, type CreationState, takesAny } from './creation-state.js'
import { failedReplica, hasGathered, nextGeneration, otherSeeder, timeOfEnd } from './generations.js'
import { Round } from './round.js'
import { tooLateToSeed } from './seeding.js'

/** Pauses before a proposer asks again for room on a node that still removes an earlier replica. Most removals end within the first. */
const BUSY_PAUSES_MS = { firstMs: 100, maxMs: 1_000 } as const

/** Extra time for a creation while all its replicas are loading a file. Loading is slow on a busy machine. */
const LOADING_GRACE_MS = 10 * 60_000

interface CreationComponents {
  readonly context: CoreContext
  readonly health: Pick<Health, 'isSomebodyExpected' | 'misses'>
  answer(caller: CreationRequester, result: CallerResult<'ensure'>): void
}

/**
 * Proposes the next generation of one database. Events only change the state of this object; the next tick then takes the next
 * step. SPEC.md lists the phases.
 */
export class Creation implements CreationState {
  readonly name: string
  callers: CreationRequester[]
  readonly wanted: CreationRequester['wanted'] | undefined
  readonly seeding: CreationRequester['seeding']
  /** Why the creation was given up. The callers get this error only when it is certain that their cluster cannot be chosen. */
  givenUp: DbClusterError | undefined
  /** Whether this proposer has finished. Callers that still wait move to a new creation, for the next generation. */
  isOver = false
  /** The node that was asked to create it. */
  coordinator: string | undefined
  attempt = 0
  readonly failures: { readonly peerId: string; readonly error: string }[] = []
  readonly abandoned = new Set<string>()
  round: Round
  /** An event arrived since the last tick. */
  hasNews = false
  /** The deadline of the current phase. */
  #phaseUntilMs = 0
  /** When the acceptors were last asked. */
  #askedMs = 0
  #untilMs: number
  /** The limit up to which `#untilMs` is extended while replicas load a file. */
  readonly #loadingUntilMs: number
  /** The callers that were waiting when the creation was given up. Later callers without a file wait for the next generation. */
  #failedFor: readonly CreationRequester[] | undefined
  /** Whether this proposer has published a decree, so that replicas may exist. */
  #isPublished = false
  readonly #context: CoreContext
  readonly #health: CreationComponents['health']
  readonly #reply: CreationComponents['answer']

  /** @param callers a caller with a file must be first. With no callers, the proposer only closes the generation */
  constructor({ context, health, answer }: CreationComponents, name: string, callers: CreationRequester[]) {
    const [first] = callers
    this.#context = context
    this.#health = health
    this.#reply = answer
    this.name = name
    this.callers = callers
    this.wanted = first?.wanted
    this.seeding = first?.seeding
    this.#untilMs = first?.untilMs ?? context.nowMs + context.config.creationTimeoutMs
    this.#loadingUntilMs = this.#untilMs + LOADING_GRACE_MS
    this.round = new Round(context, name)
  }

  get aim(): CreationRequester['wanted'] | undefined {
    return this.givenUp === undefined ? this.wanted : undefined
  }

  get record(): DatabaseRecord | undefined {
    return this.#context.table.database(this.round.slot.recordName)
  }

  /**
   * Starts phase 1 of Paxos. If another node is loading a file for this name, this node waits instead.
   * @param isPatient lets another proposer finish first
   */
  propose(isPatient = false): void {
    const { name, attempt, aim, round } = this
    if (!this.#context.admitted) return this.#fail(this.#context.notAdmitted(`create ${name}`))
    if (this.seeding?.hasTwin) this.#extend()
    if (isPatient || otherSeeder(this.#context, name) !== undefined) return this.#wait()
    const purpose = aim === undefined ? 'void' : 'create'
    const about = { database: name, generation: round.slot.generation, round: round.ballot.round, attempt, purpose }
    this.#context.log('debug', 'Proposing a database', about)
    this.#ask('promising')
  }

  onAnswer(from: string, message: NodeMessageOf<'DATABASE_CREATE_RESPONSE'>): void {
    this.round.onAnswer(from, message)
    this.hasNews = true
  }

  /** Handles the failure of the node that was asked to create the database for this node. */
  onAbort(from: string, error: DbClusterError): void {
    if (this.round.phase === 'waiting' && from === this.coordinator && appliesToAll(error)) this.#fail(error)
  }

  /** Cancels the creation from this file. The database may still be created if a majority has already chosen it. */
  cancel(seed: string): void {
    if (!this.isOver && this.aim?.seed === seed) this.#fail(cancelled(this.name))
  }

  tick(): void {
    const { callers, name, round, wanted } = this
    if (callers.some((caller) => takesAny(caller) && this.#context.isDue(caller.untilMs))) {
      const error = wanted?.seed === undefined ? gaveUp(this.#context, this) : beingSeeded(this.#context, name)
      this.#answer(takesAny, { ok: false, error })
    }
    if (!this.#context.isDue(this.hasNews || round.isOutdated ? 0 : this.#phaseUntilMs)) return
    this.hasNews = false
    this.#advance()
  }

  #advance(): void {
    const { name, round, attempt, seeding } = this
    const { phase, decree, slot } = round
    const record = this.#context.usable(name)
    if (record !== undefined) {
      const { generation, seed } = record.decree
      const result = { ok: true, record, created: true } as const
      this.#answer((caller) => takesAny(caller) || caller.wanted.seed === seed, result)
      // End only if this record is newer than the database to replace. Otherwise the successor is still being created.
      if (generation > (slot.after ?? 0))
        return this.#end(seeding?.request.ifEmpty ? this.givenUp : tooLateToSeed(name))
    }
    const refusal = this.aim && seeding?.refusal
    const isLate = this.#context.nowMs >= this.#phaseUntilMs
    // An overtaken proposer usually waits. It retries at once only in its first attempt, and only if all its replicas have their files.
    const isFirst = phase === 'establishing' && attempt === 0
    if (nextGeneration(this.#context, name).generation > slot.generation) this.#end(this.givenUp ?? refusal)
    else if (refusal !== undefined) this.#fail(refusal)
    else if (round.isOutdated || (round.isOvertaken && isFirst)) this.#retry()
    else if (round.isOvertaken) this.#wait()
    else if (phase === 'promising') this.#weigh(isLate)
    else if (phase === 'gathering' && decree !== undefined) this.#observe(decree, isLate)
    else if (phase !== 'waiting' && decree !== undefined && round.isGranted) this.#publish(decree)
    else if (isLate) this.#retry()
  }

  /**
   * Decides what to propose once the expected answers have arrived. They are expected from all live members, and from members
   * that have not connected since this node started. When there are enough offers, the remaining members get only `spreadMs`. A
   * healthy node that would add a zone or a host gets twice `collectMs`.
   */
  #weigh(isLate: boolean): void {
    const { nowMs, config } = this.#context
    const { round } = this
    const isSomebodySilent = round.silent.length > 0
    const awaited = round.silent.filter((peerId) => !this.#health.misses(peerId))
    const spreadUntilMs = Math.min(this.#askedMs + 2 * config.collectMs, this.#untilMs - config.collectMs)
    if (nowMs < spreadUntilMs && awaited.length > 0 && wouldSpreadBetter(this.#context, this, awaited))
      return this.#waitUntil(spreadUntilMs)
    if (!isLate && (isSomebodySilent || this.#health.isSomebodyExpected)) {
      if (round.isGranted && chooseReplicas(this.#context, this) !== undefined)
        this.#phaseUntilMs = Math.min(this.#phaseUntilMs, nowMs + config.spreadMs)
      return
    }
    const decision = decide(this.#context, this)
    if (decision === 'nothing') this.#end()
    else if (decision !== 'tooFewNodes') this.#ask(decision.phase, decision.decree)
    // A connected node that has not answered may be busy, or a message was lost. Retry while there is time.
    else if (isSomebodySilent && nowMs < this.#untilMs) this.#retry()
    else if (round.busy.length > 0) this.#awaitRemovals()
    else this.#fail(tooFewNodes(this.#context, this))
  }

  /** Retries after a pause. It gives up shortly before the callers time out, so that their error can name the busy nodes. */
  #awaitRemovals(): void {
    const { nowMs, config } = this.#context
    const againMs = nowMs + backoffMs(this.attempt, BUSY_PAUSES_MS)
    if (againMs + config.collectMs >= this.#untilMs) return this.#fail(tooFewNodes(this.#context, this))
    this.round.phase = 'waiting'
    this.#waitUntil(againMs)
  }

  /**
   * Publishes a decree that a majority has voted for. After a reserving vote, the nodes may write the replicas. An establishing vote is
   * final: the new cluster now replaces any existing database of the name.
   */
  #publish(decree: Decree): void {
    const { nowMs, config, table } = this.#context
    const { phase, slot } = this.round
    const deleted = isVoid(decree)
    const established = phase === 'establishing' && !deleted
    const name = established ? this.name : slot.recordName
    this.#context.share(table.putDecree({ name, decree, established, deleted, atMs: timeOfEnd(this.#context) }))
    this.#isPublished ||= phase === 'reserving'
    this.round.phase = phase === 'establishing' ? 'waiting' : 'gathering'
    this.#waitUntil(nowMs + config.gatherMs)
    this.hasNews = true
  }

  /** Checks the reserved cluster. Establishes it if it has formed, retries if it has failed, and waits if another decree has superseded it. */
  #observe(decree: Decree, isLate: boolean): void {
    const { nowMs, config } = this.#context
    const { record } = this
    const failed = failedReplica(record, decree)
    // A large file needs long to reach all replicas, so extend the time limit while their nodes are up.
    const isLoading = decree.seed !== undefined && decree.replicas.every(({ peerId }) => this.#context.isLive(peerId))
    if (isLoading && failed === undefined && this.abandoned.size === 0 && record?.decree.clusterId === decree.clusterId)
      this.#extend()
    const isGathered = hasGathered(record, decree)
    // An empty database is sealed at once. The fence of any other is checked last, when the cluster has formed.
    const awaitsSeal = (isGathered || decree.ifEmpty) && this.seeding?.awaitsSeal(decree)
    if (isGathered && !awaitsSeal) return this.#ask('establishing', decree)
    if (failed !== undefined) this.failures.push(failed)
    else if (record?.decree.clusterId !== decree.clusterId) return this.#wait()
    else if (!isLate) return
    else if (isLoading && nowMs < this.#untilMs) return this.#waitUntil(nowMs + config.gatherMs)
    this.abandoned.add(decree.clusterId)
    this.#retry()
  }

  /** Extends the time limit, because replicas are still loading the file. */
  #extend(): void {
    const { nowMs, config } = this.#context
    this.#untilMs = Math.max(this.#untilMs, Math.min(nowMs + config.creationTimeoutMs, this.#loadingUntilMs))
  }

  #retry(): void {
    this.attempt += 1
    if (this.#context.nowMs >= this.#untilMs) return this.#fail(gaveUp(this.#context, this))
    this.round = new Round(this.#context, this.name, this.round.highest)
    this.propose()
  }

  #fail(error: DbClusterError): void {
    const { name, wanted, givenUp } = this
    this.round.abort(error)
    if (givenUp !== undefined) return this.#end()
    if (wanted !== undefined)
      this.#context.log('warn', 'Database creation failed', { database: name, error: error.message })
    if (!this.#isPublished || !this.#context.admitted) return this.#end(error)
    // Replicas may exist. Another round either closes the generation, which frees them and their ports, or finds that the
    // cluster was chosen after all.
    this.givenUp = error
    this.#failedFor = [...this.callers]
    this.abandoned.clear()
    this.#untilMs = this.#context.nowMs + this.#context.config.creationTimeoutMs
    this.#retry()
  }

  /** Ends the creation, and sends the error, if any, to the callers whose request has failed. The other callers keep waiting. */
  #end(cause = this.givenUp): void {
    const { name, seeding } = this
    this.isOver = true
    const isOpen = seeding !== undefined && (seeding.mayBeChosen || (cause !== undefined && seeding.hasTwin))
    const error = isOpen ? undecided(name, cause ?? tooLateToSeed(name)) : cause
    const failed =
      seeding === undefined ? (this.#failedFor ?? this.callers) : this.callers.filter((caller) => !takesAny(caller))
    if (error !== undefined) this.#answer((caller) => failed.includes(caller), { ok: false, error })
  }

  #answer(isMeant: (caller: CreationRequester) => boolean, result: CallerResult<'ensure'>): void {
    for (const caller of this.callers.filter(isMeant)) this.#reply(caller, result)
    this.callers = this.callers.filter((caller) => !isMeant(caller))
  }

  /** Gives another proposer time. The wait differs from node to node. */
  #wait(): void {
    const { nowMs, config, stagger } = this.#context
    this.round.phase = 'waiting'
    this.#waitUntil(nowMs + config.successorAfterMs * (0.75 + 1.5 * stagger))
  }

  /** Sends a request to the acceptors. The timeout grows with each attempt, because a busy machine answers late. */
  #ask(phase: 'promising' | 'reserving' | 'establishing', decree?: Decree): void {
    const { nowMs, config } = this.#context
    if (decree !== undefined) this.seeding?.onProposed(decree, phase === 'establishing')
    this.round.ask(phase, decree, this.seeding?.request.bytes)
    this.#askedMs = nowMs
    this.#waitUntil(nowMs + config.collectMs * (1 + this.attempt))
  }

  #waitUntil(atMs: number): void {
    this.#phaseUntilMs = Math.min(atMs, this.#untilMs)
  }
}
