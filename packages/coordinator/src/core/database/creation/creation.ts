import { backoffMs } from '@dbcluster/base/portable'
import type { DatabaseRecord, DbClusterError, Decree, NodeMessageOf } from '@dbcluster/protocol'
import type { CallerResult } from '../../caller-requests.js'
import type { CoreContext } from '../../context.js'
import { isVoid } from '../../network/consensus/proposal.js'
import type { Health } from '../../network/health.js'
import { chooseReplicas, decide, isQueuedByAnother, wouldSpreadBetter } from './creation-decision.js'
import { appliesToAll, beingSeeded, cancelled, gaveUp, tooFewNodes, undecided } from './creation-errors.js'
import { type Caller, type CreationState, takesAny } from './creation-state.js'
import { failedReplica, hasGathered, nextGeneration, nodesWithoutPlace, otherSeeder } from './generations.js'
import { Round } from './round.js'
import { tooLateToSeed } from './seeding.js'

/** Pauses before a proposer asks again for room on a node that still removes an earlier replica. Most removals end within the first. */
const BUSY_PAUSES_MS = { firstMs: 100, maxMs: 1_000 } as const

/** How much longer than a creation the replicas may take to load a file, while all of them are at work. A busy machine is slow at that. */
const LOADING_GRACE_MS = 10 * 60_000

interface CreationComponents {
  readonly context: CoreContext
  readonly health: Pick<Health, 'isSomebodyExpected' | 'misses'>
}

/**
 * This node as the proposer of the next generation of one name. Events only change its state. The next tick reads
 * that, and takes the next step. SPEC.md has the phases and what ends each.
 */
export class Creation implements CreationState {
  readonly name: string
  callers: Caller[]
  readonly wanted: Caller['wanted'] | undefined
  readonly seeding: Caller['seeding']
  /** Why the creation is given up. Its callers get the error when their cluster can no longer be chosen. */
  givenUp: DbClusterError | undefined
  /** Nothing is left to do in this generation. Callers that still wait get the next one. */
  isOver = false
  /** The node that was asked to create it. */
  coordinator: string | undefined
  attempt = 0
  readonly failures: { readonly peerId: string; readonly error: string }[] = []
  readonly abandoned = new Set<string>()
  round: Round
  /** An event arrived since the last tick. */
  hasNews = false
  /** When this phase has taken too long. */
  #phaseUntilMs = 0
  /** When the acceptors were last asked. */
  #askedMs = 0
  #untilMs: number
  /** Until when replicas that load a file extend `#untilMs`. */
  readonly #loadingUntilMs: number
  /** The callers at the time when it was given up. Later ones without a file wait for the next generation. */
  #failedFor: readonly Caller[] | undefined
  /** A decree of ours was published, so replicas of it may run. */
  #isPublished = false
  /** A replica waited for a place at the last check. The time for gathering begins when none does. */
  #awaitsPlaces = false
  readonly #context: CoreContext
  readonly #health: CreationComponents['health']

  /** @param callers one with a file is the first; none: the generation is closed */
  constructor({ context, health }: CreationComponents, name: string, callers: Caller[]) {
    const [first] = callers
    this.#context = context
    this.#health = health
    this.name = name
    this.callers = callers
    this.wanted = first?.wanted
    this.seeding = first?.seeding
    this.#untilMs = first?.untilMs ?? context.nowMs + context.config.creationTimeoutMs
    this.#loadingUntilMs = this.#untilMs + LOADING_GRACE_MS
    this.round = new Round(context, name)
  }

  get aim(): Caller['wanted'] | undefined {
    return this.givenUp === undefined ? this.wanted : undefined
  }

  get record(): DatabaseRecord | undefined {
    return this.#context.table.database(this.round.slot.recordName)
  }

  /**
   * Phase 1. A node that loads a file for this name is left alone: that takes as long as it takes.
   * @param isPatient lets another proposer finish first
   */
  propose(isPatient = false): void {
    const { name, attempt, aim, round } = this
    if (!this.#context.admitted) return this.#fail(this.#context.notAdmitted(`create ${name}`))
    if (this.seeding?.hasTwin) this.#extend()
    const isQueued = isQueuedByAnother(this.#context, this)
    if (isPatient || otherSeeder(this.#context, name) !== undefined || isQueued) return this.#wait()
    const purpose = aim === undefined ? 'void' : 'create'
    const about = { database: name, generation: round.slot.generation, round: round.ballot.round, attempt, purpose }
    this.#context.log('debug', 'Proposing a database', about)
    this.#ask('promising')
  }

  onAnswer(from: string, message: NodeMessageOf<'DATABASE_CREATE_RESPONSE'>): void {
    this.round.onAnswer(from, message)
    this.hasNews = true
  }

  /** The node that creates the database in our place has failed. */
  onAbort(from: string, error: DbClusterError): void {
    if (this.round.phase === 'waiting' && from === this.coordinator && appliesToAll(error)) this.#fail(error)
  }

  /** Gives up the database from this file, unless a majority may have chosen it. */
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
      // What is to take the place of that one may still be in the making.
      if (generation > (slot.after ?? 0))
        return this.#end(seeding?.request.ifEmpty ? this.givenUp : tooLateToSeed(name))
    }
    const refusal = this.aim && seeding?.refusal
    const isLate = this.#context.nowMs >= this.#phaseUntilMs
    // A proposer whose replicas have all joined tries again at once, the first time; the others wait.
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
   * Decides when all live members have answered, and those that have yet to connect after this node's start. With enough offers the last
   * ones have a moment. A node in a zone or on a host that the replicas lack has twice the usual time, unless it is missed.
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
    // A node that is connected and silent may be busy, or a message got lost: it is asked again while there is time.
    else if (isSomebodySilent && nowMs < this.#untilMs) this.#retry()
    else if (round.busy.length > 0) this.#awaitRemovals()
    else this.#fail(tooFewNodes(this.#context, this))
  }

  /** Asks again after a pause. The last round ends before the time of the callers does, so that their error names the busy nodes. */
  #awaitRemovals(): void {
    const { nowMs, config } = this.#context
    const againMs = nowMs + backoffMs(this.attempt, BUSY_PAUSES_MS)
    if (againMs + config.collectMs >= this.#untilMs) return this.#fail(tooFewNodes(this.#context, this))
    this.round.phase = 'waiting'
    this.#waitUntil(againMs)
  }

  /**
   * A majority voted for this decree. If it reserved, replicas may start from here on. If it established, that is for good: a cluster that
   * was made beside a database takes its place with this.
   */
  #publish(decree: Decree): void {
    const { nowMs, config, table } = this.#context
    const { phase, slot } = this.round
    const deleted = isVoid(decree)
    const established = phase === 'establishing' && !deleted
    const name = established ? this.name : slot.recordName
    this.#context.share(table.putDecree({ name, decree, established, deleted }))
    this.#isPublished ||= phase === 'reserving'
    this.round.phase = phase === 'establishing' ? 'waiting' : 'gathering'
    this.#waitUntil(nowMs + config.gatherMs)
    this.hasNews = true
  }

  /** Whether the replicas have gathered, or can't, or another decree overtook ours. */
  #observe(decree: Decree, isLate: boolean): void {
    const { nowMs, config } = this.#context
    const { record } = this
    const failed = failedReplica(record, decree)
    // A file takes as long as it takes to reach all replicas.
    const isLoading = decree.seed !== undefined && decree.replicas.every(({ peerId }) => this.#context.isLive(peerId))
    if (isLoading && failed === undefined && this.abandoned.size === 0 && record?.decree.clusterId === decree.clusterId)
      this.#extend()
    const isGathered = hasGathered(record, decree)
    // Nothing lifts the seal of a decree without `ifEmpty`, so that one comes as late as possible.
    const awaitsSeal = (isGathered || decree.ifEmpty) && this.seeding?.awaitsSeal(decree)
    if (isGathered && !awaitsSeal) return this.#ask('establishing', decree)
    const hasWaited = this.#awaitsPlaces
    this.#awaitsPlaces = nodesWithoutPlace(this.#context, record, decree).length > 0
    if (failed !== undefined) this.failures.push(failed)
    else if (record?.decree.clusterId !== decree.clusterId) return this.#wait()
    else if ((hasWaited || this.#awaitsPlaces) && nowMs < this.#untilMs) return this.#waitUntil(nowMs + config.gatherMs)
    else if (!isLate) return
    else if (isLoading && nowMs < this.#untilMs) return this.#waitUntil(nowMs + config.gatherMs)
    this.abandoned.add(decree.clusterId)
    this.#retry()
  }

  /** Replicas are loading the file, so the time limit moves on. */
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
    // Replicas may run: they and their ports are given back, or the cluster is found to be chosen after all.
    this.givenUp = error
    this.#failedFor = [...this.callers]
    this.abandoned.clear()
    this.#untilMs = this.#context.nowMs + this.#context.config.creationTimeoutMs
    this.#retry()
  }

  /** Callers that wanted this very database get the error. Without an error they continue to wait, like the other callers. */
  #end(cause = this.givenUp): void {
    const { name, seeding } = this
    this.isOver = true
    const isOpen = seeding !== undefined && (seeding.mayBeChosen || (cause !== undefined && seeding.hasTwin))
    const error = isOpen ? undecided(name, cause ?? tooLateToSeed(name)) : cause
    const failed =
      seeding === undefined ? (this.#failedFor ?? this.callers) : this.callers.filter((caller) => !takesAny(caller))
    if (error !== undefined) this.#answer((caller) => failed.includes(caller), { ok: false, error })
  }

  #answer(isMeant: (caller: Caller) => boolean, result: CallerResult<'ensure'>): void {
    for (const { askId, seeding } of this.callers.filter(isMeant)) {
      if (askId !== undefined) this.#context.emit({ type: 'answer', askId, result })
      seeding?.end()
    }
    this.callers = this.callers.filter((caller) => !isMeant(caller))
  }

  /** Gives another proposer time. The wait differs from node to node. */
  #wait(): void {
    const { nowMs, config, stagger } = this.#context
    this.round.phase = 'waiting'
    this.#waitUntil(nowMs + config.successorAfterMs * (0.75 + 1.5 * stagger))
  }

  /** Asks the acceptors. Longer with each attempt: on a busy machine answers to the one before come too late. */
  #ask(phase: 'promising' | 'reserving' | 'establishing', decree?: Decree): void {
    const { nowMs, config } = this.#context
    if (decree !== undefined) this.seeding?.onProposed(decree, phase === 'establishing')
    this.round.ask(phase, decree)
    this.#askedMs = nowMs
    this.#waitUntil(nowMs + config.collectMs * (1 + this.attempt))
  }

  #waitUntil(atMs: number): void {
    this.#phaseUntilMs = Math.min(atMs, this.#untilMs)
  }
}
