import type { VoterSet } from '@dbcluster/metadata'
import { preferSets } from '../../src/core/database/placement/prefer-sets.js'

const ROOM = 10_000

/** Places databases with three replicas by the real rule, without a network and without a balancer. */
export class SetModel {
  readonly databases: string[][] = []
  readonly #loads = new Map<string, number>()
  readonly #published = new Map<string, number>()
  readonly #sets = new Map<string, VoterSet>()
  readonly #prefers: boolean
  #random: number

  constructor(nodes: number, prefers: boolean, seed: number) {
    for (let at = 0; at < nodes; at += 1) this.addNode(`n${at}`)
    this.#prefers = prefers
    this.#random = seed
  }

  addNode(peerId: string): void {
    this.#loads.set(peerId, 0)
  }

  /** Creates databases up to this number. Before one creation in twenty, it deletes four random databases. */
  growTo(count: number): this {
    while (this.databases.length < count) {
      for (let left = this.#pick(20) === 0 ? 4 : 0; left > 0; left -= 1)
        for (const gone of this.databases.splice(this.#pick(this.databases.length), 1)) this.#count(gone, -1)
      this.databases.push(this.#place([]))
    }
    return this
  }

  /** Replaces each replica of a node that has died. */
  lose(peerId: string): this {
    const hit = this.databases.filter((voters) => voters.includes(peerId))
    for (const voters of hit) {
      this.#loads.delete(peerId)
      const placed = this.#place(voters.filter((one) => one !== peerId))
      this.#count(voters.splice(0, 3, ...placed), -1)
    }
    this.#loads.delete(peerId)
    return this
  }

  loadOf(peerId: string): number {
    return this.#loads.get(peerId) ?? 0
  }

  /** The most sets of one node, and the fewest and most replicas. */
  get figures(): { readonly sets: number; readonly least: number; readonly most: number } {
    const sets = [...this.#loads.keys()].map(
      (one) => [...this.#sets.values()].filter(({ voters }) => voters.includes(one)).length,
    )
    return {
      sets: Math.max(...sets),
      least: Math.min(...this.#loads.values()),
      most: Math.max(...this.#loads.values()),
    }
  }

  #place(kept: readonly string[]): string[] {
    // A node's published load is late: it follows after every second placement, on average.
    for (const [peerId, load] of this.#loads) if (this.#pick(2) === 0) this.#published.set(peerId, load / ROOM)
    const nodes = [...this.#loads.keys()].map((peerId) => ({
      peerId,
      zone: undefined,
      host: peerId,
      load: this.#published.get(peerId) ?? 0,
    }))
    const staying = nodes.filter(({ peerId }) => kept.includes(peerId))
    const choice = { candidates: nodes.filter((node) => !staying.includes(node)), staying, count: 3 - kept.length }
    const chosen = preferSets(choice, this.#prefers ? [this.#sets.values()] : [], 1 / ROOM)
    const voters = [...kept, ...chosen.map(({ peerId }) => peerId)].sort()
    this.#count(voters, 1)
    return voters
  }

  #count(voters: readonly string[], change: number): void {
    for (const peerId of voters) this.#loads.set(peerId, this.loadOf(peerId) + change)
    const databases = (this.#sets.get(voters.join())?.databases ?? 0) + change
    if (databases === 0) this.#sets.delete(voters.join())
    else this.#sets.set(voters.join(), { voters: [...voters], databases })
  }

  #pick(below: number): number {
    this.#random = (Math.imul(this.#random, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor((this.#random / 2 ** 32) * below)
  }
}
