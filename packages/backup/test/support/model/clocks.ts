import { NetworkClock } from '@dbcluster/base/portable'
import type { BackupClock } from '../../../src/backup-clock.js'

const IDS = [0, 1, 2]
/** How far a wrong clock is off. */
export const FAR_MS = 40 * 86_400_000

interface World {
  /** The true time. */
  nowMs(): number
  isUp(id: number): boolean
}

/** The machines' clocks of three nodes, and their real clocks of the network. Nodes that are up always have each other's readings. */
export class ModelClocks {
  /** How far each machine's clock is ahead. */
  readonly skewsMs = [0, 0, 0]
  readonly #world: World
  readonly #clocks: NetworkClock[]
  #exchanged = ''

  constructor(world: World) {
    this.#world = world
    this.#clocks = IDS.map((id) => this.#create(id))
  }

  /** The node forgets all that it knew of clocks. */
  restart(id: number): void {
    this.#clocks[id] = this.#create(id)
    this.#exchanged = ''
  }

  /** The time by which rqlited dates an entry on this machine. */
  machineMs(id: number): number {
    return this.#of(id).reading().machineMs
  }

  /** What the backups of a node get. */
  componentsOf(id: number): { readonly clock: BackupClock; nowMs(): number } {
    const clock: BackupClock = {
      nowMs: () => this.#of(id).nowMs(),
      reachedMs: () => this.#of(id).reachedMs(),
      doubtMs: () => this.#of(id).doubtMs(),
      timesOf: (...given) => this.#of(id).timesOf(...given),
      settled: async () => undefined,
    }
    return { clock, nowMs: clock.nowMs }
  }

  /** Health checks, unless nothing has changed since the last ones. */
  exchange(): void {
    const up = IDS.filter((id) => this.#world.isUp(id))
    const state = `${this.#world.nowMs()} ${up} ${this.skewsMs}`
    if (state === this.#exchanged) return
    this.#exchanged = state
    for (const to of up)
      for (const from of up)
        if (from !== to) this.#clocks[to]?.onReading(String(from), (this.#clocks[from] as NetworkClock).reading(), 0)
  }

  #of(id: number): NetworkClock {
    this.exchange()
    return this.#clocks[id] as NetworkClock
  }

  #create(id: number): NetworkClock {
    return new NetworkClock({
      self: String(id),
      members: () => IDS.map(String),
      freshMs: 30_000,
      machineMs: () => this.#world.nowMs() + (this.skewsMs[id] ?? 0),
      steadyMs: () => this.#world.nowMs(),
    })
  }
}
