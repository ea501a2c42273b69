import type { CoordinatorEffect } from '@dbcluster/coordinator'
import type { StopRecord } from '@dbcluster/protocol'
import type { World } from '../world.js'

/**
 * The standing read leases on one sleeping database, as far as copies depend on them. Each proof of sleep gives a lease. It stands
 * until a replica of its majority starts, because a writer then recalls it there, or until a node ends all leases.
 */
export class SleepLeases {
  readonly #world: World
  /** For each node, the nodes that have confirmed its sleep and have not started since. */
  readonly #confirmers = new Map<string, Set<string>>()
  #leases: readonly { readonly holder: string; readonly majority: readonly string[]; readonly proof: StopRecord }[] = []

  constructor(world: World) {
    this.#world = world
    world.monitor.onPerformed = ({ peerId }, effect) => this.#onPerformed(peerId, effect)
    world.monitor.onSleepProof = ({ peerId }, proof) => this.#onProven(peerId, proof)
  }

  /** No node may read a file that lacks a committed write. */
  check(): void {
    for (const { holder, proof } of this.#leases) {
      const later = this.#world.fabric.record(proof.clusterId)?.log.slice(proof.lastIndex) ?? []
      if (later.some(({ command }) => command.kind === 'write'))
        this.#world.monitor.fail('I4 stale lease', `${holder} may read a file that ends at ${proof.lastIndex}`)
    }
  }

  #onProven(peerId: string, proof: StopRecord): void {
    const needed = Math.floor(proof.voters.length / 2)
    const isVoter = (other: string): boolean => proof.voters.some(({ id }) => id.startsWith(`${other}.`))
    const others = this.#world.random.shuffle([...(this.#confirmers.get(peerId) ?? [])].filter(isVoter))
    const majority = [peerId, ...others.slice(0, needed)]
    if (others.length >= needed) this.#leases = [...this.#leases, { holder: peerId, majority, proof }]
  }

  #onPerformed(peerId: string, effect: CoordinatorEffect): void {
    if (effect.type === 'send' && effect.message.type === 'DATABASE_SLEEP_TOLD' && effect.message.vote)
      this.#confirmers.set(effect.to, (this.#confirmers.get(effect.to) ?? new Set<string>()).add(peerId))
    if (effect.type === 'startReplica' || effect.type === 'removeReplica') {
      for (const confirmers of this.#confirmers.values()) confirmers.delete(peerId)
      this.#leases = this.#leases.filter(({ majority }) => !majority.includes(peerId))
    }
    if (effect.type === 'endLeases') {
      this.#confirmers.clear()
      this.#leases = []
    }
  }
}
