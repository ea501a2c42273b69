import { LruMap } from 'toad-cache'

/** Most databases whose placement we keep. Beyond that, the least recently used placement is dropped. */
export const PLACEMENTS_MAX = 4_096

/** Peer ids that hold a database's replicas, the leader's node first. */
export type Placement = readonly string[]

/** Which nodes hold which database. If a placement is out of date, the node that we ask forwards the request. */
export class Placements {
  readonly #byKey: LruMap<Placement>

  constructor(max: number = PLACEMENTS_MAX) {
    this.#byKey = new LruMap(max)
  }

  get size(): number {
    return this.#byKey.size
  }

  get(key: string): Placement | undefined {
    return this.#byKey.get(key)
  }

  set(key: string, placement: Placement): void {
    if (placement.length === 0) this.drop(key)
    else this.#byKey.set(key, placement)
  }

  drop(key: string): void {
    this.#byKey.delete(key)
  }

  /** `peerId` answered as the leader and moves to the front. If it was not in the placement, the placement is wrong: drop it. */
  ledBy(key: string, peerId: string): void {
    const placement = this.#byKey.get(key)
    if (placement === undefined || placement[0] === peerId) return
    if (placement.includes(peerId)) this.set(key, [peerId, ...placement.filter((peer) => peer !== peerId)])
    else this.drop(key)
  }
}
