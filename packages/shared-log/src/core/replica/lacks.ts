import { backoffMs } from '@dbcluster/base/portable'
import type { LogContext } from '../context.js'
import { type Delta, type DeltaKey, type Position, reaches } from '../entries.js'

/** The replicas in one `mendReplicas`. */
const MENDED_AT_ONCE = 16

/** The deltas of one sleep that the replica on this node could not append. */
interface Lack {
  /** The entry of the first such delta. */
  readonly from: number
  readonly base: Position
  /** The entry of the last one. */
  to: number
  last: DeltaKey
}

/**
 * The replicas of one log that lack deltas which this node has read, and their mending (S7). A replica gets a newer file from another
 * node, and then the rest from the log. There is one small item for each such replica, however many deltas it lacks.
 */
export class Lacks {
  readonly #log: LogContext
  readonly #lacks = new Map<string, Lack>()
  /** The replicas that this round has yet to mend. */
  #round: Lack[] = []
  #mending: readonly Lack[] | undefined
  #rounds = 0
  #roundAtMs = 0
  /** If set, the log is to be read again after this entry, for the replicas here. */
  replayAfter: number | undefined
  /** Whether a lack has ended since the last sync began. */
  hasChanged = false

  constructor(log: LogContext) {
    this.#log = log
  }

  /** The lacks whose deltas are not known to be on a majority, the oldest first. */
  get unsettled(): readonly { readonly name: string; readonly from: number }[] {
    const open = [...this.#lacks.values()].filter((lack) => !this.#isSettled(lack))
    return open.map(({ last, from }) => ({ name: last.name, from })).sort((a, b) => a.from - b.from)
  }

  get size(): number {
    return this.#lacks.size
  }

  get isMending(): boolean {
    return this.#mending !== undefined
  }

  /** Whether the replica lacks a delta of this sleep. */
  has(replica: Pick<DeltaKey, 'name' | 'sleep'>): boolean {
    return this.#find(replica) !== undefined
  }

  /** Whether the replica lacks a delta that some majority may lack too. It must then not vote. */
  isUnsettled(replica: Pick<DeltaKey, 'name' | 'sleep'>): boolean {
    const lack = this.#find(replica)
    return lack !== undefined && !this.#isSettled(lack)
  }

  /** Checks a delta of the entry `number`, after the host has tried to append it. */
  check(delta: Delta, number: number): void {
    if (this.#isHeld(delta)) return
    const last = { name: delta.name, sleep: delta.sleep, position: delta.position }
    const lack = this.#find(delta)
    if (lack !== undefined) return void Object.assign(lack, { to: number, last })
    this.#lacks.set(keyOf(delta), { from: number, base: delta.base, to: number, last })
    this.#rounds = 0
    this.#roundAtMs = Math.min(this.#roundAtMs, this.#log.node.nowMs + this.#log.node.config.syncMs)
  }

  /** Mends the replicas in rounds, with growing pauses between them. */
  advance(): void {
    const { node } = this.#log
    if (this.#mending !== undefined || this.#lacks.size === 0 || this.#log.isLost) return
    if (this.#round.length === 0) {
      if (!node.isDue(this.#roundAtMs)) return
      this.#round = [...this.#lacks.values()].filter((lack) => this.#stands(lack)).reverse()
      if (this.#round.length === 0) return
    }
    this.#mending = this.#round.splice(-MENDED_AT_ONCE)
    this.#log.perform({ type: 'mendReplicas', replicas: this.#mending.map(({ last }) => last) })
  }

  onMended(): void {
    const { nowMs, config, host } = this.#log.node
    for (const lack of this.#mending ?? []) {
      if (!this.#stands(lack)) continue
      const sleeper = host.sleeperOf(lack.last.name)
      if (sleeper?.sleep !== lack.last.sleep) {
        if (this.#isSettled(lack)) this.#end(lack)
      } else if (reaches(sleeper.position, lack.base))
        this.replayAfter = Math.min(this.replayAfter ?? lack.from, lack.from - 1)
    }
    this.#mending = undefined
    if (this.#round.length > 0) return
    this.#roundAtMs = nowMs + backoffMs(this.#rounds, { firstMs: config.retryMs, maxMs: config.pauseMaxMs })
    this.#rounds += 1
  }

  /** Ends the lacks of all replicas that have got their deltas. */
  prune(): void {
    for (const lack of this.#lacks.values()) this.#stands(lack)
  }

  #find(replica: Pick<DeltaKey, 'name' | 'sleep'>): Lack | undefined {
    const lack = this.#lacks.size === 0 ? undefined : this.#lacks.get(keyOf(replica))
    return lack !== undefined && this.#stands(lack) ? lack : undefined
  }

  /** Ends a lack that is mended. @returns whether it stands */
  #stands(lack: Lack): boolean {
    if (this.#lacks.get(keyOf(lack.last)) !== lack) return false
    if (!this.#isHeld(lack.last)) return true
    this.#end(lack)
    return false
  }

  #end(lack: Lack): void {
    this.#lacks.delete(keyOf(lack.last))
    this.hasChanged = true
  }

  #isSettled(lack: Lack): boolean {
    return lack.to <= this.#log.state.settled
  }

  #isHeld(delta: DeltaKey): boolean {
    const { host } = this.#log.node
    const sleeper = host.sleeperOf(delta.name)
    return (sleeper?.sleep === delta.sleep && reaches(sleeper.position, delta.position)) || host.isPast(delta)
  }
}

const keyOf = ({ name, sleep }: Pick<DeltaKey, 'name' | 'sleep'>): string => `${name} ${sleep}`
