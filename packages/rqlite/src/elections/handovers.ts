import type { Logger } from '@dbcluster/protocol'
import { WINDOWS_TO_FOLLOW } from './load-history.js'
import { type Move, nextMove } from './next-move.js'
import type { ReplicaActions } from './replica-actions.js'
import type { WatchedComponents } from './watched-parts.js'
import type { WatchedReplica } from './watched-replica.js'

/** A running replica of this node. */
export interface Member {
  readonly replica: WatchedReplica
  readonly actions: ReplicaActions
}

/** What handovers need of their node. */
export interface HandoversComponents extends Pick<WatchedComponents, 'times' | 'nowMs' | 'hasOperations'> {
  readonly logger: Logger
  members(): Iterable<Member>
  /** How many databases another node leads. */
  leadsOf(peerId: string): number
  isDraining(peerId: string): boolean
  hasJob(name: string): boolean
  whenQuiet(name: string, work: () => Promise<void>): Promise<void>
}

/** The pause after a move, which limits their rate; and after a search or an attempt in vain. */
const PAUSE_PERIODS = { moved: 1, stayed: 10 } as const
/** A node that has failed to take a leader over is the last choice for this long. Each attempt holds requests. */
const AVOID_PERIODS = 120
/** A leader that could not move stays for this long, so that the others get their turns. */
const STAY_PERIODS = 60
/** A node that stops hands its leaders over one by one, until none has moved for this long. The rest go with their replicas. */
const LEAVE_LIMIT_MS = 10_000

/** Hands the leaders of this node to other nodes: as {@link nextMove} chooses, and before a stop. */
export class Handovers {
  readonly #node: HandoversComponents
  readonly #windowMs: number
  readonly #avoidedUntilMs = new Map<string, number>()
  readonly #staysUntilMs = new WeakMap<Member, number>()
  #windowBeganAtMs = 0
  #moveAtMs = 0

  /** @param followLoadAfterMs 0 if leaders do not follow their load */
  constructor(followLoadAfterMs: number, node: HandoversComponents) {
    this.#node = node
    this.#windowMs = followLoadAfterMs / WINDOWS_TO_FOLLOW || Number.POSITIVE_INFINITY
  }

  leaders(): Member[] {
    return [...this.#node.members()].filter(({ replica }) => replica.report.role === 'leader' && !replica.isRetired)
  }

  tick(): void {
    const nowMs = this.#node.nowMs()
    if (nowMs - this.#windowBeganAtMs >= this.#windowMs) {
      this.#windowBeganAtMs = nowMs
      for (const { replica } of this.#node.members()) {
        if (replica.report.mayLead) replica.load.skipWindow()
        else replica.load.endWindow()
      }
    }
    if (nowMs >= this.#moveAtMs) void this.#moveOne()
  }

  /** Hands a leader to the node with the fewest leaders. The caller holds its operations. Never rejects. */
  async beforeStop(member: Member): Promise<void> {
    const [best] = [...this.#heirsOf(member)].sort(([, a], [, b]) => a - b)
    const to = best?.[0] ?? member.actions.heirs()[0]
    if (to !== undefined) await this.#handOver(member, to, 'stop')
  }

  /** Hands all leaders over. Each database waits only for its own turn. */
  async leave(): Promise<void> {
    const { nowMs, hasOperations } = this.#node
    const waits = ({ replica }: Member): number => Number(hasOperations(replica.init.name))
    const queue = this.leaders().sort((a, b) => waits(a) - waits(b))
    let movedAtMs = nowMs()
    // A busy database may find no quiet moment in its first turn.
    for (const member of [...queue, ...queue]) {
      if (nowMs() - movedAtMs >= LEAVE_LIMIT_MS) return
      if (member.actions.heirs().length === 0) continue
      if (await this.#whenQuiet(member, () => this.beforeStop(member))) movedAtMs = nowMs()
    }
  }

  async #moveOne(): Promise<void> {
    this.#moveAtMs = Number.POSITIVE_INFINITY
    const leaders = this.leaders()
    const movable = leaders
      .filter((member) => this.#node.nowMs() >= (this.#staysUntilMs.get(member) ?? 0))
      .map((member) => ({ member, load: member.replica.load, heirs: this.#heirsOf(member) }))
    const move = nextMove(movable, leaders.length)
    const hasMoved = move !== undefined && (await this.#try(move.leader.member, move))
    this.#moveAtMs = this.#after(hasMoved ? PAUSE_PERIODS.moved : PAUSE_PERIODS.stayed)
  }

  async #try(member: Member, { to, reason }: Move<unknown>): Promise<boolean> {
    const { init, load } = member.replica
    const hasMoved =
      !this.#node.hasJob(init.name) && (await this.#whenQuiet(member, () => this.#handOver(member, to, reason)))
    if (!hasMoved) this.#staysUntilMs.set(member, this.#after(STAY_PERIODS))
    else if (reason === 'load') load.onFollowed()
    return hasMoved
  }

  /** @returns whether the replica no longer leads */
  async #whenQuiet({ replica }: Member, handOver: () => Promise<void>): Promise<boolean> {
    await this.#node.whenQuiet(replica.init.name, handOver).catch(() => undefined)
    return replica.view?.isLeader === false
  }

  async #handOver({ replica, actions }: Member, to: string, reason: Move<unknown>['reason'] | 'stop'): Promise<void> {
    if (await actions.handOver(to))
      this.#node.logger.info('A leader has moved', { database: replica.init.name, to, reason })
    else this.#avoidedUntilMs.set(to, this.#after(AVOID_PERIODS))
  }

  #heirsOf({ actions }: Member): ReadonlyMap<string, number> {
    const { nowMs, isDraining, leadsOf } = this.#node
    const isWelcome = (peerId: string): boolean =>
      nowMs() >= (this.#avoidedUntilMs.get(peerId) ?? 0) && !isDraining(peerId)
    const heirs = actions.heirs().filter(isWelcome)
    return new Map(heirs.map((peerId) => [peerId, leadsOf(peerId)]))
  }

  #after(periods: number): number {
    return this.#node.nowMs() + periods * this.#node.times.periodMs
  }
}
