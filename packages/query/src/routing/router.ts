import { LruMap } from '@dbcluster/auth'
import { effectiveReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError, LIMITS, needsLeader, toDbClusterError } from '@dbcluster/protocol'
import type { LocalOperations } from '../database/local-operations.js'
import type { DataContext, QueryNode } from '../server/components.js'
import { forward, holdersOf } from './forwarder.js'
import { cannotPeek, isAsleepRefusal, isPeek } from './peek.js'
import { majorityGone, mayRetry, PATIENCE_MS, pauseAfterMs, unavailable } from './retry-policy.js'

const MAX_REMEMBERED_LEADERS = 10_000

/** What came of a request, with the node that answered. */
export interface Routed {
  readonly result: unknown
  readonly servedBy: string
  readonly attempts: number
  /** How long it waited for the database to wake; 0 if it was awake. */
  readonly wokeMs: number
}

type RouterComponents = Omit<QueryNode, 'router'> & { readonly local: LocalOperations }

/** Brings an operation to a replica that may serve it: here, or on the node of the leader. */
export class Router {
  readonly #components: RouterComponents
  readonly #leaders = new LruMap<string>(MAX_REMEMBERED_LEADERS)

  constructor(components: RouterComponents) {
    this.#components = components
  }

  /** Peer id of the node that last served this database as its leader's, where it is not this one. */
  rememberedLeader(name: string): string | undefined {
    return this.#leaders.get(name)
  }

  /** @throws DbClusterError what the replica answered; `NO_LEADER`, `DATABASE_UNAVAILABLE` when none could */
  async route(first: DatabaseRecord, context: DataContext): Promise<Routed> {
    const { name } = first
    let wokeMs = 0
    let since: number | undefined
    for (let attempt = 1; ; attempt += 1) {
      context.deadline.check()
      try {
        // Placement may have changed meanwhile; so may the database, and the next one of its name will do.
        const record = this.#components.coordinator.database(name) ?? first
        if (this.#components.gates.isClosed(name)) {
          const read = context.readOnly ? await this.#readAsleep(record, context) : undefined
          if (read !== undefined) return { wokeMs, attempts: attempt, ...read }
          if (isPeek(context.request.operation)) return await this.#peekElsewhere(record, context, attempt)
          // Our replica must be awake before it can tell us the leader.
          wokeMs += await this.#pass(record, context)
        }
        const routed = await this.#try(record, context, attempt)
        return { result: routed.result, servedBy: routed.servedBy, wokeMs: routed.wokeMs + wokeMs, attempts: attempt }
      } catch (thrown) {
        const error = toDbClusterError(thrown)
        this.#leaders.delete(name)
        this.#components.sessions.forget(name)
        // The file of another replica may be readable.
        if (isAsleepRefusal(error) && context.hops === 0) {
          if (attempt < holdersOf(first).length) continue
          // Without a majority, the advice to wake the database would not help.
          throw this.#majorityGone(first, error) ?? error
        }
        const retryable = mayRetry(error, context.readOnly)
        // The attempt that just failed is the proof that no majority is back yet: more of them only delay the news.
        const gone = retryable ? this.#majorityGone(first, error) : undefined
        if (gone !== undefined && this.#isKnownGone(name, error)) throw gone
        // A node that was passed a request answers at once: the first node is the one that tries again.
        if (context.hops > 0) throw error
        // One that cannot wake, with too few of its nodes up, is not waking.
        if (error.code === 'DATABASE_WAKING') throw this.#majorityGone(first, error) ?? error
        if (!retryable) throw error
        since ??= performance.now()
        const pauseMs = pauseAfterMs(attempt)
        const sinceMs = performance.now() - since
        const over = sinceMs >= PATIENCE_MS || context.deadline.leftMs() <= pauseMs
        if (over) throw gone ?? unavailable(name, error, sinceMs)
        await context.deadline.pause(pauseMs)
      }
    }
  }

  async #try(record: DatabaseRecord, context: DataContext, attempt: number): Promise<Omit<Routed, 'attempts'>> {
    const { network, sessions } = this.#components
    const target = await this.#target(record, context, attempt)
    if (target === network.peerId) return this.#here(record, context, false)
    if (this.#isOrphaned(record, target)) {
      await sessions.proveLeader(record.name, context.deadline)
      return this.#here(record, context, true)
    }
    const { result, meta } = await forward(network, target, context, { readOnly: context.readOnly })
    if (needsLeader(context.request.operation)) this.#leaders.set(record.name, meta.servedBy)
    return { result, servedBy: meta.servedBy, wokeMs: meta.wokeMs ?? 0 }
  }

  #majorityGone(first: DatabaseRecord, error: DbClusterError): DbClusterError | undefined {
    const { coordinator, network } = this.#components
    return majorityGone(network, coordinator.database(first.name) ?? first, error)
  }

  /** Whether our replica has had no leader for long, or the node that was asked says so of its own. */
  #isKnownGone(name: string, error: DbClusterError): boolean {
    return this.#components.coordinator.ownReplica(name).leaderless || error.details?.missing_nodes !== undefined
  }

  /** The database sleeps on. */
  async #readAsleep(
    record: DatabaseRecord,
    context: DataContext,
  ): Promise<Pick<Routed, 'result' | 'servedBy'> | undefined> {
    const { gates, network, local } = this.#components
    const { operation } = context.request
    const leave = isPeek(operation) ? undefined : gates.enterAsleep(record.name, operation.op)
    try {
      const read = await local.readAsleep(record, context)
      return read && { servedBy: network.peerId, ...read }
    } finally {
      leave?.()
    }
  }

  /** Our replica cannot answer, and a peek must not wake it. Each attempt asks another node with a replica. */
  async #peekElsewhere(record: DatabaseRecord, context: DataContext, attempt: number): Promise<Routed> {
    const { network } = this.#components
    const connected = new Set(context.hops === 0 ? network.connectedPeers() : [])
    const others = holdersOf(record).filter((peerId) => connected.has(peerId))
    const target = others[(attempt - 1) % Math.max(1, others.length)]
    if (target === undefined) throw cannotPeek(record)
    const { result, meta } = await forward(network, target, context, { readOnly: true })
    return { result, servedBy: meta.servedBy, wokeMs: 0, attempts: attempt }
  }

  /** Waits at the gate of our replica. @returns how long it took to wake; 0 if it was only kept awake */
  async #pass({ name }: DatabaseRecord, { deadline }: DataContext): Promise<number> {
    const sinceMs = performance.now()
    const { woke } = await this.#components.gates.pass(name, deadline.signal)
    this.#components.sessions.forget(name)
    return woke ? performance.now() - sinceMs : 0
  }

  /** The node died, its rqlited goes on serving and stays leader: our own follower reaches it where we cannot. */
  #isOrphaned(record: DatabaseRecord, leader: string): boolean {
    const { network, replicas } = this.#components
    if (replicas.get(record.name) === undefined) return false
    return !network.connectedPeers().includes(leader) || network.health(leader).state === 'unhealthy'
  }

  async #here(record: DatabaseRecord, context: DataContext, viaFollower: boolean): Promise<Omit<Routed, 'attempts'>> {
    const { gates, network, local } = this.#components
    const { op } = context.request.operation
    let wokeMs = 0
    if (isPeek(context.request.operation)) {
      if (gates.isClosed(record.name)) throw cannotPeek(record)
      return { result: await local.run(record, context, viaFollower), servedBy: network.peerId, wokeMs }
    }
    let leave = gates.enter(record.name, op)
    for (; leave === undefined; leave = gates.enter(record.name, op)) wokeMs += await this.#pass(record, context)
    try {
      return { result: await local.run(record, context, viaFollower), servedBy: network.peerId, wokeMs }
    } finally {
      leave()
    }
  }

  /** Where to try next: our own replica when it may serve this, else the leader's node, else any replica in turn. */
  async #target(record: DatabaseRecord, context: DataContext, attempt: number): Promise<string> {
    const { network, replicas } = this.#components
    const local = replicas.get(record.name) !== undefined
    const leader = needsLeader(context.request.operation) ? await this.#leaderOf(record, context, local) : undefined
    const mayPassOn = context.hops < LIMITS.forwardHops
    if (leader !== undefined && (leader === network.peerId || mayPassOn)) return leader
    // Passed on to us, without our knowing better: our replica tells for itself why it can't serve.
    if (local && context.hops > 0) return network.peerId
    if (!mayPassOn || context.hops > 0) {
      const what = `this node, to which the request was passed on, holds no running replica of ${record.name}`
      throw new DbClusterError('NOT_REPLICA', what, { hint: 'try again: the placement of the database is changing' })
    }
    const placed = holdersOf(record)
    const connected = new Set(network.connectedPeers())
    const others = placed.filter((peerId) => connected.has(peerId))
    const usable = local ? [network.peerId, ...others] : others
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

  async #leaderOf(record: DatabaseRecord, context: DataContext, local: boolean): Promise<string | undefined> {
    const placed = effectiveReplicas(record)
    if (local) {
      const raftId = await this.#components.sessions.leaderOf(record.name, context.deadline)
      return placed.find((replica) => replica.raftId === raftId)?.peerId
    }
    const remembered = this.#leaders.get(record.name)
    return placed.some((replica) => replica.peerId === remembered) ? remembered : undefined
  }
}
