import { wantedReplicas } from '@dbcluster/metadata'
import {
  type Accepted,
  DbClusterError,
  finalName,
  isSharedLog,
  type NodeMessageOf,
  sharedLogName,
} from '@dbcluster/protocol'
import { CARRIED_FIELDS, type CallerRequest, type CallerResult } from '../../caller-requests.js'
import { type CoreContext, Part } from '../../context.js'
import type { Leases } from '../../network/consensus/leases.js'
import type { Health } from '../../network/health.js'
import { Creation } from './creation.js'
import { beingSeeded, noSuchLog } from './creation-errors.js'
import type { CreationRequester } from './creation-state.js'
import type { FirstWakes } from './first-wakes.js'
import { nextGeneration, otherSeeder } from './generations.js'
import { Seeding } from './seeding.js'

/** Databases that may be created through this node at once. */
const MAX_NAMES = 10_000
/** The lowest expected speed at which replicas load a file: a tenth of the speed measured on two processors. */
const SEED_BYTES_PER_MS = 2_000

interface CreationsComponents {
  readonly health: Pick<Health, 'isSomebodyExpected' | 'misses'>
  readonly leases: Pick<Leases, 'all'>
  readonly firstWakes: Pick<FirstWakes, 'add'>
}

/**
 * The creations in progress, with one proposer per name. The coordinator of a creation is the live node with the lowest peer id
 * that has room. The caller's node sends the request to the coordinator, and proposes by itself if no result comes in time.
 */
export class Creations extends Part {
  readonly #running = new Map<string, Creation>()
  readonly #components: CreationsComponents

  constructor(context: CoreContext, components: CreationsComponents) {
    super(context)
    this.#components = components
  }

  /** Joins the creation of this name, or begins it. */
  ensure(askId: string, { name, wake = true }: CallerRequest<'ensure'>): void {
    const record = this.context.usable(name)
    if (record !== undefined) return this.context.answer(askId, { ok: true, record, created: false })
    const error = isSharedLog(name) ? noSuchLog(name) : this.#refusal(name)
    if (error !== undefined) return this.context.answer(askId, { ok: false, error })
    const caller = { ...this.#callerOf(askId), wake }
    const creation = this.#join(name, caller)
    if (creation === undefined) return
    const coordinator = this.#coordinator()
    const isOurs = coordinator === this.context.self.peerId
    if (!isOurs) this.context.send(coordinator, { type: 'DATABASE_CREATE_ASK', name, ...caller.wanted })
    creation.coordinator = coordinator
    creation.propose(!isOurs || this.#isAnotherAtWork(name))
  }

  /** Like `ensure`, for a shared log. Only its voters offer room, so this node needs no coordinator to place it. */
  ensureLog(askId: string, voters: readonly string[]): void {
    const name = sharedLogName(voters)
    const record = this.context.usable(name)
    if (record !== undefined) return this.context.answer(askId, { ok: true, record, created: false })
    const error = this.#refusal(name)
    if (error !== undefined) return this.context.answer(askId, { ok: false, error })
    const settings = { hibernation_timeout: this.context.config.logIdleMs }
    const wanted = { replicationFactor: voters.length, foreignKeys: false, settings, onMajority: true } as const
    this.#join(name, { ...this.#callerOf(askId), wanted })?.propose(this.#isAnotherAtWork(name))
  }

  /** Handles a request from a node that has chosen this one as coordinator. If no result comes, that node proposes by itself. */
  onAsk(from: string, { type: _, name, ...wanted }: NodeMessageOf<'DATABASE_CREATE_ASK'>): void {
    const record = this.context.usable(name)
    if (record !== undefined) return this.context.sendRecords(from, [record])
    if (this.#refusal(name) !== undefined) return
    this.#join(name, { ...this.#callerOf(undefined), wanted })?.propose(this.#isAnotherAtWork(name))
  }

  /** Makes the database from a SQLite file on this node. */
  seed(askId: string, request: CallerRequest<'seed'>): void {
    const { name, seed, bytes, wake = true } = request
    const record = this.context.usable(name)
    if (record?.decree.seed === seed) return this.context.answer(askId, { ok: true, record, created: false })
    const running = this.#running.get(name)
    const same = running?.callers.find(({ wanted }) => wanted.seed === seed)
    if (same !== undefined) return void running?.callers.push({ ...same, askId, wake })
    const seeding = new Seeding(this.context, request)
    const isBusy = running?.seeding !== undefined || (otherSeeder(this.context, name) !== undefined && !seeding.hasTwin)
    const error = seeding.refusal ?? (isBusy ? beingSeeded(this.context, name) : this.#refusal(name))
    if (error !== undefined) return this.context.answer(askId, { ok: false, error })
    const { untilMs, wanted } = this.#callerOf(askId)
    const { foreignKeys = wanted.foreignKeys } = request
    const carried = Object.fromEntries(
      CARRIED_FIELDS.flatMap((field) => (request[field] ? [[field, request[field]]] : [])),
    )
    const seeded = { ...wanted, replicationFactor: this.#replicasOfSeed(name), foreignKeys, seed, ...carried }
    const seeder = { askId, wake, untilMs: untilMs + bytes / SEED_BYTES_PER_MS, wanted: seeded, seeding }
    this.#begin(name, [seeder, ...(running?.callers ?? [])]).propose()
  }

  sealSeed(askId: string, { name, seed, sealed }: CallerRequest<'sealSeed'>): void {
    const creation = this.#running.get(name)
    if (creation?.seeding?.request.seed !== seed) return this.context.answer(askId, { ok: true, due: undefined })
    creation.seeding.onSealAsked(askId, sealed)
    creation.hasNews = true
  }

  /**
   * Ends an unfinished creation: establishes the cluster of this record if it may be chosen, else closes its generation.
   * @param recordName of a database or of its successor
   */
  resolve(recordName: string): void {
    const name = finalName(recordName)
    if (nextGeneration(this.context, name).record?.name === recordName) this.close(name)
  }

  /** Like `resolve`, but works even without a record of the next generation. Does nothing while another live node loads a file for the name. */
  close(name: string): void {
    const isOurs = this.context.admitted && otherSeeder(this.context, name) === undefined
    if (isOurs && !this.#running.has(name)) this.#begin(name, []).propose()
  }

  /**
   * Whether this node has cast a matching vote for a successor of the database, and does not know the outcome. If so, it starts a
   * round that decides the outcome.
   */
  awaitsOutcome(name: string, matches: (vote: Accepted) => boolean): boolean {
    const { generation, after } = nextGeneration(this.context, name)
    const entry = this.context.acceptors.get(name)
    const vote = (entry?.next ?? entry)?.accepted
    if (after === undefined || vote === undefined || vote.decree.generation < generation || !matches(vote)) return false
    this.close(name)
    return true
  }

  onConnected(peerId: string): void {
    for (const { round } of this.#running.values()) round.onConnected(peerId)
  }

  /** The creation of a database, or of its successor. */
  of(name: string): Creation | undefined {
    return this.#running.get(finalName(name))
  }

  tick(): void {
    for (const [name, creation] of [...this.#running]) {
      if (!creation.isOver) creation.tick()
      if (!creation.isOver) continue
      this.#running.delete(name)
      if (creation.callers.length > 0) this.#begin(name, creation.callers).propose()
    }
  }

  #begin(name: string, callers: CreationRequester[]): Creation {
    const answer = this.#onOutcome.bind(this)
    const creation = new Creation({ context: this.context, health: this.#components.health, answer }, name, callers)
    this.#running.set(name, creation)
    return creation
  }

  /** @returns the creation that begins with this caller; undefined if one is running */
  #join(name: string, caller: CreationRequester): Creation | undefined {
    const running = this.#running.get(name)
    if (running === undefined) return this.#begin(name, [caller])
    running.callers.push(caller)
    return undefined
  }

  /** Creates a caller with this node's configuration for new databases. */
  #callerOf(askId: string | undefined): CreationRequester {
    const { replicationFactor, foreignKeys, creationTimeoutMs, createOnMajority: onMajority } = this.context.config
    const wanted = { replicationFactor, foreignKeys, ...(onMajority && { onMajority }) }
    return { askId, wake: false, untilMs: this.context.nowMs + creationTimeoutMs, wanted }
  }

  /**
   * The replication factor of a database from a file. It keeps the factor of the database that it replaces. A factor above the
   * default is lowered when too few nodes are up, so that the restore does not fail.
   */
  #replicasOfSeed(name: string): number {
    const { replicationFactor } = this.context.config
    const replaced = this.context.usable(name)
    if (replaced === undefined) return replicationFactor
    return Math.min(wantedReplicas(replaced), Math.max(replicationFactor, this.context.liveMembers().length))
  }

  #onOutcome({ askId, wake, seeding }: CreationRequester, result: CallerResult<'ensure'>): void {
    const { nowMs, config } = this.context
    const untilMs = nowMs + config.creationTimeoutMs + (seeding?.request.bytes ?? 0) / SEED_BYTES_PER_MS
    if (askId === undefined) return
    if (result.ok) this.#components.firstWakes.add({ askId, record: result.record, wake, untilMs })
    else this.context.answer(askId, result)
    seeding?.end()
  }

  /** The lowest live peer id with room for a replica. */
  #coordinator(): string {
    const live = this.context.liveMembers().sort()
    return live.find((peerId) => this.context.loadOf(peerId) < 1) ?? this.context.self.peerId
  }

  #refusal(name: string): DbClusterError | undefined {
    if (!this.context.admitted) return this.context.notAdmitted(`create ${name}`)
    if (this.#running.size < MAX_NAMES || this.#running.has(name)) return undefined
    const message = `${MAX_NAMES} databases are being created through this node already`
    return new DbClusterError('OVERLOADED', message, { hint: 'try again in a moment' })
  }

  /** Whether another live node is already creating this database. That node should finish first. */
  #isAnotherAtWork(name: string): boolean {
    const { self, connected } = this.context
    const proposer = nextGeneration(this.context, name).record?.decree.ballot.proposer
    const askers = this.#components.leases.all().filter((offer) => offer.name === name)
    const proposers = [proposer, ...askers.map(({ from }) => from)]
    return proposers.some((peerId) => peerId !== undefined && peerId !== self.peerId && connected.has(peerId))
  }
}
