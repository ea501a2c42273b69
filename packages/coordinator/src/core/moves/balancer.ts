import { backoffMs } from '@dbcluster/base/portable'
import { effectiveReplicas } from '@dbcluster/metadata'
import type { NodeInfo } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { nodeCondition } from '../database/placement/repair-facts.js'
import { isIdle } from '../repair/repair-queue.js'
import type { Hosting } from '../replica/reconcile-context.js'
import type { Moves } from './moves.js'
import { type BalancingMove, fillOf, nextMove, searchKey } from './next-move.js'

/** How many checks in a row must find the network stable before a replica is moved. The delay prevents moves during a rolling restart. */
const CALM_INTERVALS = 10
/** How long the result "nothing to move" stays cached, in balancing intervals. It expires so that databases skipped as busy get another chance. */
const SEARCH_AGAIN_INTERVALS = 100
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
  /**
   * A cached search result: no move would spread a database over more zones or hosts. If `isEven` is true, no move would balance the load either.
   * The result expires at `untilMs`, or when the possible target nodes (`key`) change.
   */
  #known: { readonly key: string; readonly untilMs: number; readonly isEven: boolean } | undefined
  readonly #failed = new Set<string>()
  #failures = 0

  constructor(context: CoreContext, components: Components) {
    super(context)
    this.#view = { context, ...components }
  }

  /** The balancer's state, which this node publishes to the other nodes. */
  get state(): NodeInfo['balancer'] {
    return this.context.config.balance ? this.#state : 'off'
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
    // Forget the cached "nothing to move" while the network is unstable. A repair may put two replicas in one zone or host, which calls for a move.
    if (this.#calmChecks === 0) this.#known = undefined
    if (this.#calmChecks < CALM_INTERVALS) this.#state = undefined
    else if (this.#state === undefined) this.#state = this.#search() && 'waiting'
    else if (this.#isFirst()) this.#begin(this.#search())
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

  /** Whether it is this node's turn: no other node is moving a replica, and no fuller node is waiting to move one. */
  #isFirst(): boolean {
    const { members, table, self } = this.context
    const own = table.node(self.peerId)?.info.value
    return members.every(({ peerId }) => {
      const info = table.node(peerId)?.info.value
      if (own === undefined || info === undefined || peerId === self.peerId) return true
      const isAhead = fillOf(info) > fillOf(own) || (fillOf(info) === fillOf(own) && peerId < self.peerId)
      return info.balancer !== 'moving' && !(info.balancer === 'waiting' && isAhead)
    })
  }

  /** Searches for the next move. Caches a negative result in `#known`, because a search may have to visit all local replicas. */
  #search(): BalancingMove | undefined {
    const { nowMs, config } = this.context
    const key = searchKey(this.context)
    const known = key === this.#known?.key && nowMs < this.#known.untilMs ? this.#known : undefined
    if (known?.isEven === true) return undefined
    const move = nextMove(this.#view, this.#failed, known !== undefined)
    const untilMs = known?.untilMs ?? nowMs + SEARCH_AGAIN_INTERVALS * config.balanceIntervalMs
    this.#known = move?.mends === true ? undefined : { key, untilMs, isEven: move === undefined }
    if (move === undefined) this.#failed.clear()
    return move
  }

  #begin(move: BalancingMove | undefined): void {
    this.#move = move
    this.#state = move && 'moving'
    if (move !== undefined) this.#view.moves.begin(move.name, { to: move.to, by: 'balancer' })
  }

  #onMoveEnded({ name }: BalancingMove): void {
    const { config, nowMs, self } = this.context
    const record = this.context.usable(name)
    const hasFailed = record !== undefined && effectiveReplicas(record).some(({ peerId }) => peerId === self.peerId)
    const pauses = { firstMs: CALM_INTERVALS * config.balanceIntervalMs, maxMs: PAUSE_MAX_MS }
    this.#checkAtMs = nowMs + (hasFailed ? backoffMs(this.#failures, pauses) : config.balanceIntervalMs)
    this.#failures = hasFailed ? this.#failures + 1 : 0
    // Do not announce `waiting` during the pause after a failed move. The fullest waiting node moves first, so this node would block emptier ones.
    this.#state = hasFailed ? undefined : 'waiting'
    this.#move = undefined
    if (this.#failed.size >= FAILED_MAX) this.#failed.clear()
    if (hasFailed) this.#failed.add(name)
  }
}
