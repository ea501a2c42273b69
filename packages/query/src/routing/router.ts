import { checkLife } from '@dbcluster/auth'
import { LruMap } from '@dbcluster/base'
import {
  type DatabaseRecord,
  DbClusterError,
  hasLifeEnded,
  isOfLife,
  LIMITS,
  needsLeader,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  type DatabaseComponents,
  forward,
  holdersOf,
  type LocalDatabases,
  majorityGone,
  mayRetry,
  nodeOf,
  type Route,
  type Routed,
  type Routing,
  reachedOf,
} from '@dbcluster/replica'
import { changesNothing, forwardedAs } from './forwarded-as.js'
import { cannotPeek, isAsleepRefusal, isPeek } from './peek.js'
import {
  deletedMeanwhile,
  Patience,
  pauseAfterMs,
  pauseBeforeRetry,
  throwNoLeader,
  unavailable,
} from './retry-policy.js'
import { throughLog } from './through-log.js'
import { passGate, Stay, wakeOrRead } from './waking.js'

const REMEMBERED_LEADERS_MAX = 10_000
/** Reads that leave nothing behind on a node, so that another node may take over. */
const STATELESS: ReadonlySet<string> = new Set(['query', 'schema', 'batch', 'transaction'])

type Components = Pick<
  DatabaseComponents,
  'coordinator' | 'network' | 'gates' | 'countTraffic' | 'sharedLog' | 'logger'
>
type Served = Omit<Routed, 'attempts'>

/** Brings a request to a replica that may serve it: the one here, or the leader. Only the node that the client reached retries. */
export class Router implements Routing {
  readonly #components: Components & { readonly databases: LocalDatabases }
  readonly #databases: LocalDatabases
  readonly #leaders = new LruMap<string>(REMEMBERED_LEADERS_MAX)

  constructor(components: Components, databases: LocalDatabases) {
    this.#components = { ...components, databases }
    this.#databases = databases
  }

  rememberedLeader(name: string): string | undefined {
    return this.#leaders.get(name)
  }

  async route(route: Route): Promise<Routed> {
    const stay = new Stay(this.#components.gates, route)
    try {
      return await this.#route(route, stay)
    } finally {
      stay.end()
    }
  }

  async #route(first: Route, stay: Stay): Promise<Routed> {
    const { deadline } = first
    const { name } = first.record
    let wokeMs = 0
    let patience: Patience | undefined
    for (let attempt = 1; ; attempt += 1) {
      deadline.check()
      // The placement may have changed, or the database may have been replaced. The present one serves the request.
      const record = this.#components.coordinator.database(name) ?? first.record
      this.#checkLife(first)
      const route = record === first.record ? first : { ...first, record }
      try {
        let served: Served | undefined
        if (this.#components.gates.isClosed(name) && !this.#continuesTransaction(route)) {
          const outcome =
            (await this.#whileAsleep(route, attempt)) ??
            (await throughLog(this.#components, route, { attempt, beforeRun: () => this.#checkLife(route) })) ??
            (await this.#wakeOrRead(route))
          if (typeof outcome === 'number') {
            wokeMs += outcome
            stay.begin()
          } else served = outcome
        }
        served ??= await this.#whileAwake(route, attempt, wokeMs)
        return { result: served.result, servedBy: served.servedBy, wokeMs: served.wokeMs + wokeMs, attempts: attempt }
      } catch (thrown) {
        patience ??= new Patience()
        await this.#pauseOrThrow(route, toDbClusterError(thrown), { attempt, patience })
      }
    }
  }

  /** @returns undefined if the database has to wake */
  async #whileAsleep(route: Route, attempt: number): Promise<Served | undefined> {
    const { network, gates } = this.#components
    const { record, operation, context } = route
    if (!route.readOnly) return undefined
    if (!isPeek(operation)) return this.#readFile(route, gates.enterAsleep(record.name, operation.op))
    const served = await this.#readFile(route)
    if (served !== undefined) return served
    // A peek must not wake the database. Each attempt tries the file of another replica.
    const others = context.hops === 0 ? reachedOf(network, holdersOf(record)) : []
    const target = others[(attempt - 1) % Math.max(1, others.length)]
    if (target === undefined) throw cannotPeek(record)
    const { result, meta } = await forward(network, target, context, { readOnly: true })
    return { result, servedBy: meta.servedBy, wokeMs: 0 }
  }

  async #whileAwake(route: Route, attempt: number, wokeMs: number): Promise<Served> {
    const { network, gates, countTraffic } = this.#components
    const { record, operation, context, readOnly } = route
    let target = await this.#target(route, attempt)
    if (target === network.peerId) return this.#runHere(route)
    const follower = this.#databases.running(record.name)
    const leadership = follower?.hosted.leadership
    const isHeard = leadership?.mayForwardTo(target) !== false
    if (follower !== undefined && !this.#reaches(target)) {
      // Another follower's node may still reach the leader's.
      const relays = context.hops === 0 ? holdersOf(record).filter((peerId) => this.#reaches(peerId)) : []
      target = relays[attempt % relays.length] ?? throwNoLeader(record.name)
    } else if (!isHeard) throwNoLeader(record.name)
    // A lease would keep the database awake, which a peek must not do.
    const mayLease = follower !== undefined && readOnly && needsLeader(operation) && !isPeek(operation)
    const leave = mayLease ? gates.enter(record.name, operation.op) : undefined
    const served = leave && (await this.#readFile(route, leave))
    if (served !== undefined) return served
    const endsAtSilence =
      follower === undefined && readOnly && STATELESS.has(operation.op) && holdersOf(record).length > 1
    const sent = forwardedAs(route, attempt === 1 && wokeMs === 0)
    const options = { ...sent, readOnly: changesNothing(route), leadership, endsAtSilence }
    countTraffic('forward', 1)
    const { result, meta } = await forward(network, target, context, options)
    if (context.hops === 0) countTraffic('forwardedRequest', 1)
    if (needsLeader(operation)) this.#leaders.set(record.name, meta.servedBy)
    if (meta.servedBy !== target) follower?.forget()
    return { result, servedBy: meta.servedBy, wokeMs: meta.wokeMs ?? 0 }
  }

  /** Reads the file of a follower or of a sleeping replica. @returns undefined if the leader has to answer */
  async #readFile(route: Route, leaveGate?: () => void): Promise<Served | undefined> {
    try {
      const result = await route.local.readFile(route)
      return result === undefined ? undefined : { result, servedBy: this.#components.network.peerId, wokeMs: 0 }
    } catch (error) {
      if (mayRetry(toDbClusterError(error), true)) return undefined
      throw error
    } finally {
      leaveGate?.()
    }
  }

  async #runHere(route: Route): Promise<Served> {
    const { gates, network } = this.#components
    const { record, operation, local } = route
    let wokeMs = 0
    if (isPeek(operation)) {
      if (gates.isClosed(record.name)) throw cannotPeek(record)
      return { result: await local.run(route), servedBy: network.peerId, wokeMs }
    }
    let leave = this.#continuesTransaction(route)
      ? gates.enterAsleep(record.name, operation.op)
      : gates.enter(record.name, operation.op)
    for (; leave === undefined; leave = gates.enter(record.name, operation.op)) wokeMs += await this.#wake(route)
    try {
      this.#checkLife(route)
      return { result: await local.run(route), servedBy: network.peerId, wokeMs }
    } finally {
      leave()
    }
  }

  /**
   * Whether the request belongs to an open transaction, and the replica here runs. It passes a closed gate: the database may be
   * waiting for that transaction to end, so that it can give its place up.
   */
  #continuesTransaction({ operation, record }: Route): boolean {
    if (operation.op !== 'interact' || operation.transaction === undefined) return false
    return (
      this.#databases.running(record.name) !== undefined && this.#components.gates.activity(record.name).inFlight > 0
    )
  }

  /** @returns how long the wake took, or 0 */
  async #wake(route: Route, signal = route.deadline.signal): Promise<number> {
    const sinceMs = performance.now()
    const { woke } = await passGate(this.#components, route, signal)
    this.#databases.running(route.record.name)?.forget()
    return woke ? performance.now() - sinceMs : 0
  }

  async #wakeOrRead(route: Route): Promise<Served | number> {
    if (!route.readOnly) return this.#wake(route)
    const { coordinator } = this.#components
    const read = async () => coordinator.ownReplica(route.record.name).stopped && this.#whileAsleep(route, 1)
    return wakeOrRead(route, (signal) => this.#wake(route, signal), read)
  }

  /** Checks that the request's database still exists. While the request waited, another owner may have taken the name. */
  #checkLife({ principal, record: first }: Route): void {
    const record = this.#components.coordinator.record(first.name)
    if (principal.life !== undefined) checkLife(principal, (name) => this.#components.coordinator.record(name))
    if (record === undefined || record === first) return
    if (hasLifeEnded(record) || !isOfLife(record, first.decree)) throw deletedMeanwhile(first.name)
  }

  #reaches(peerId: string): boolean {
    const { network } = this.#components
    return network.connectedPeers().includes(peerId) && network.health(peerId).state !== 'unhealthy'
  }

  /** The node to try next: the leader's if it is known, otherwise each node with a replica in turn, starting with this one. */
  async #target({ record, operation, deadline, context: { hops } }: Route, attempt: number): Promise<string> {
    const { network } = this.#components
    const replica = this.#databases.running(record.name)
    const mayForward = hops < LIMITS.forwardHops
    if (needsLeader(operation)) {
      const leader = replica ? nodeOf(record, await replica.leaderId(deadline)) : this.#rememberedHolder(record)
      if (leader !== undefined && (leader === network.peerId || mayForward)) return leader
    }
    // Do not forward a forwarded request to a guessed node. The local replica will serve it, or report why it cannot.
    if (replica !== undefined && hops > 0) return network.peerId
    if (hops > 0) {
      const message = `this node, to which the request was passed on, holds no running replica of ${record.name}`
      throw new DbClusterError('NOT_REPLICA', message, { hint: 'try again: the placement of the database is changing' })
    }
    const placed = holdersOf(record)
    const reached = reachedOf(network, placed)
    const heard = reached.filter((peerId) => network.health(peerId).silent !== true)
    const others = heard.length > 0 ? heard : reached
    const usable = replica ? [network.peerId, ...others] : others
    const chosen = usable[(attempt - 1) % Math.max(1, usable.length)]
    if (chosen !== undefined) return chosen
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `none of the nodes that hold ${record.name} can be reached from here`,
      {
        hint: 'start one of the nodes in details again; GET /v1/network/status shows which nodes are up',
        details: { replicas: placed },
      },
    )
  }

  #rememberedHolder(record: DatabaseRecord): string | undefined {
    const remembered = this.#leaders.get(record.name)
    return holdersOf(record).find(
      (peerId) => peerId === remembered && this.#components.network.health(peerId).silent !== true,
    )
  }

  /** Resolves when the next attempt may start. @throws DbClusterError the client's error, if no attempt may follow */
  async #pauseOrThrow(
    route: Route,
    error: DbClusterError,
    { attempt, patience }: { readonly attempt: number; readonly patience: Patience },
  ): Promise<void> {
    const { coordinator, network } = this.#components
    const { record, deadline } = route
    const [{ name }, { hops }] = [record, route.context]
    this.#leaders.delete(name)
    const replica = this.#databases.running(name)
    replica?.forget()
    const noMajority = (): DbClusterError | undefined =>
      majorityGone(network, coordinator.database(name) ?? record, error)
    if (isAsleepRefusal(error) && hops === 0) {
      // The file of another replica may be readable.
      if (attempt < holdersOf(record).length) return
      // Without a majority, the advice to wake the database would not help.
      throw noMajority() ?? error
    }
    // An error with `fate` is the leader's final answer about a transaction, so it is not retried.
    const isRetryable = error.details?.fate === undefined && mayRetry(error, changesNothing(route))
    if (isRetryable) this.#checkLife(route)
    const gone = isRetryable ? noMajority() : undefined
    // A replica has had no leader for long, and this attempt showed that no majority is back. More attempts would only delay the error.
    const isKnownGone = coordinator.ownReplica(name).leaderless || error.details?.missing_nodes !== undefined
    // One sound replica can serve a read that accepts stale rows.
    const hasNextReplica = !needsLeader(route.operation) && attempt < holdersOf(record).length
    if (gone !== undefined && (isKnownGone || !(gone.retryable || hasNextReplica))) throw gone
    if (hops > 0) throw error
    if (error.code === 'DATABASE_WAKING') throw noMajority() ?? error
    if (!isRetryable) throw error
    const pauseMs = pauseAfterMs(attempt)
    if (patience.allowsRetry(coordinator.database(name) ?? record) && deadline.leftMs() > pauseMs)
      return pauseBeforeRetry(deadline, pauseMs, replica?.hosted.leadership)
    // An import has deleted the empty database, and has not replaced it in time.
    if (coordinator.record(name)?.deleted === true) throw deletedMeanwhile(name)
    throw gone ?? unavailable(name, error, patience.failingMs)
  }
}
