import { backoffMs } from '@dbcluster/base/portable'
import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeInfo } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { nodeCondition } from '../database/placement/repair-facts.js'
import { isIdle } from '../repair/repair-counts.js'
import type { Hosting } from '../replica/reconcile-context.js'
import { MoveSearch } from './move-search.js'
import type { Moves } from './moves.js'
import { type BalancingMove, fillOf, TOLERANCE } from './next-move.js'

/** How many checks in a row must find the network stable before a replica is moved. The delay prevents moves during a rolling restart. */
const CALM_INTERVALS = 10
/** The longest pause after moves that failed. */
const PAUSE_MAX_MS = 3_600_000
/** The size limit of `#failed`, the set of databases that are skipped because their move failed. A full set is cleared. */
const FAILED_MAX = 100

type Components = Pick<Hosting, 'replicas' | 'health' | 'sync'> & { readonly moves: Pick<Moves, 'size' | 'begin'> }

/**
 * Moves replicas away from this node, to balance the load or to spread a database over more zones or hosts.
 * Every node has a balancer, and they take turns: each announces when it wants to move a replica, and the fullest of those nodes goes first.
 */
export class Balancer extends Part {
  readonly #view: Components & { readonly context: CoreContext }
  #state: 'waiting' | 'moving' | undefined
  #checkAtMs = 0
  #calmChecks = 0
  #epoch: number | undefined
  #move: BalancingMove | undefined
  /** The run of the replica that moves, if it slept when the move began. */
  #sleptInRun: number | undefined
  readonly #search: MoveSearch
  readonly #failed = new Set<string>()
  #failures = 0

  constructor(context: CoreContext, components: Components) {
    super(context)
    this.#view = { context, ...components }
    this.#search = new MoveSearch(this.#view)
  }

  /** The balancer's state, which this node publishes to the other nodes. */
  get state(): NodeInfo['balancer'] {
    return this.context.config.balance ? this.#state : 'off'
  }

  onRecord({ name }: DatabaseRecord): void {
    this.#search.revisit(name)
  }

  tick(): void {
    const { context } = this
    const { balance, balanceIntervalMs } = context.config
    if (!balance) return
    if (this.#move !== undefined && this.#view.moves.size === 0) this.#onMoveEnded(this.#move)
    if (this.#move !== undefined || !context.isDue(this.#checkAtMs)) return
    this.#checkAtMs = context.nowMs + balanceIntervalMs
    context.isDue(this.#checkAtMs)
    this.#calmChecks = this.#isCalm() ? this.#calmChecks + 1 : 0
    this.#epoch = context.roster?.epoch
    // A change of a node can give any sleeper a move.
    if (this.#calmChecks === 0) this.#search.reset()
    if (this.#calmChecks < CALM_INTERVALS) this.#state = undefined
    else if (this.#state === undefined || this.#isFirst()) this.#advance()
    else this.#state = 'waiting'
  }

  /** Whether all members are healthy, no repair is pending, and the roster has not changed since the last check. */
  #isCalm(): boolean {
    const { context, sync } = this.#view
    const isWell = ({ peerId }: { readonly peerId: string }): boolean => {
      const info = context.table.node(peerId)?.info.value
      const isSettled = info !== undefined && !info.stopping && info.misses === undefined && isIdle(info.repairs)
      return isSettled && nodeCondition(this.#view, peerId) === 'sound'
    }
    return context.admitted && sync.synced && context.roster?.epoch === this.#epoch && context.members.every(isWell)
  }

  /**
   * Whether it is this node's turn: no other node is moving a replica, and no fuller node is waiting to move one.
   * A node that moves sleepers keeps its turn until another one is clearly fuller.
   */
  #isFirst(): boolean {
    const { members, table, self } = this.context
    const own = table.node(self.peerId)?.info.value
    return members.every(({ peerId }) => {
      const info = table.node(peerId)?.info.value
      if (own === undefined || info === undefined || peerId === self.peerId) return true
      const fill = fillOf(info) * (this.#state === 'moving' ? 1 - TOLERANCE : 1)
      const isAhead = fill > fillOf(own) || (fill === fillOf(own) && peerId < self.peerId)
      return info.balancer !== 'moving' && !(info.balancer === 'waiting' && isAhead)
    })
  }

  /** Searches for a move. This node first announces that it has one, and begins it at a later check. */
  #advance(): void {
    const move = this.#search.next(this.#failed)
    if (move === 'unfinished') this.#checkAtMs = this.context.nowMs + 1
    else if (move === undefined) {
      this.#state = undefined
      this.#retryFailed()
    } else if (this.#state === undefined) this.#state = 'waiting'
    else {
      const saved = this.#view.replicas.get(move.name)?.saved
      this.#sleptInRun = saved?.asleep ? saved.run : undefined
      this.#move = move
      this.#state = 'moving'
      this.#view.moves.begin(move.name, { to: move.to, by: 'balancer' })
    }
  }

  #retryFailed(): void {
    for (const name of this.#failed) this.#search.revisit(name)
    this.#failed.clear()
  }

  #onMoveEnded({ name }: BalancingMove): void {
    const { config, nowMs, self } = this.context
    const record = this.context.usable(name)
    const hasFailed = record !== undefined && effectiveReplicas(record).some(({ peerId }) => peerId === self.peerId)
    this.#move = undefined
    // A move without a wake has disturbed nobody, so the next one needs no pause.
    const hasSlept = this.#sleptInRun !== undefined && record?.replicas[self.peerId]?.value.run === this.#sleptInRun
    // But with few replicas, one more move could be the share of another node, and the balancer undoes no move.
    if (!hasFailed && hasSlept && this.#view.replicas.size * TOLERANCE >= 1) {
      this.#checkAtMs = nowMs
      this.#failures = 0
      return
    }
    const pauses = { firstMs: CALM_INTERVALS * config.balanceIntervalMs, maxMs: PAUSE_MAX_MS }
    this.#checkAtMs = nowMs + (hasFailed ? backoffMs(this.#failures, pauses) : config.balanceIntervalMs)
    this.#failures = hasFailed ? this.#failures + 1 : 0
    // Do not announce `waiting` during the pause after a failed move. The fullest waiting node moves first, so this node would block emptier ones.
    this.#state = hasFailed ? undefined : 'waiting'
    if (this.#failed.size >= FAILED_MAX) this.#retryFailed()
    if (hasFailed) this.#failed.add(name)
  }
}
