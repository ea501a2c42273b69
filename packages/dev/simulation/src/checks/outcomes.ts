import type { CoordinatorEffect } from '@dbcluster/coordinator'
import { type DatabaseRecord, finalName, type MetadataRecord } from '@dbcluster/protocol'
import type { SimNode } from '../sim-node.js'
import type { ObservedWorld } from './observed-world.js'
import { type ChosenSlot, VOID_CLUSTER_ID } from './votes.js'

/** What tables and callers came to believe, held against what was chosen. */
export class Outcomes {
  readonly #world: ObservedWorld
  readonly #fail: (invariant: string, message: string) => never
  readonly #established = new Map<string, string>()
  readonly #deleteAsked = new Set<string>()
  /** What became of each file: a database, or an answer that it was cancelled. */
  readonly #seeds = new Map<string, 'chosen' | 'cancelled'>()
  /** The generation up to which a name is known to have ended. */
  readonly #ended = new Map<string, number>()

  constructor(world: ObservedWorld, fail: (invariant: string, message: string) => never) {
    this.#world = world
    this.#fail = fail
  }

  /** Somebody asked for the deletion of this name: from here on its tombstone is legitimate. */
  deleteAsked(name: string): void {
    this.#deleteAsked.add(name)
  }

  /** The generation of this name that ended last; 0 when none did. */
  endedGeneration(name: string): number {
    return this.#ended.get(name) ?? 0
  }

  chosen({ name, generation, clusterId, seed }: ChosenSlot): void {
    if (clusterId === 'ended') return
    this.#establish(name, generation, clusterId)
    if (clusterId === VOID_CLUSTER_ID) return
    if (seed !== undefined) return this.seedEnded(seed, 'chosen')
    const before = this.#lastAlive(name, generation)
    if (before !== undefined)
      this.#fail('I1 for good', `${name}/${before} lives, and an empty database was chosen in its place`)
  }

  seedEnded(seed: string, end: 'chosen' | 'cancelled'): void {
    if ((this.#seeds.get(seed) ?? end) !== end)
      this.#fail(
        'I4 cancelled',
        `a database was made from the file ${seed}, and its caller heard that it was cancelled`,
      )
    this.#seeds.set(seed, end)
  }

  /** An earlier generation of this name that nobody deleted. */
  #lastAlive(name: string, generation: number): number | undefined {
    const { votes } = this.#world.monitor
    for (let before = generation - 1; before > 0; before -= 1) {
      const clusterId = this.#established.get(`${name}/${before}`)
      if (clusterId !== undefined && clusterId !== VOID_CLUSTER_ID)
        return votes.isDeleted(name, before) ? undefined : before
    }
    return undefined
  }

  recordChanged(node: SimNode, record: MetadataRecord): void {
    if (record.kind !== 'database') return
    const { name, decree, established, deleted } = record
    const { generation, clusterId } = decree
    if (established) {
      this.#establish(name, generation, clusterId)
      const { votes } = this.#world.monitor
      if (votes.chosenFor(name, generation) !== clusterId && !votes.isGivenUp(name, generation, clusterId))
        this.#fail('I1 chosen first', `${node.peerId} holds ${name} as established, which no majority chose`)
    }
    if (!deleted) return
    const key = `${name}/${generation}`
    const { votes } = this.#world.monitor
    if (!votes.hasEnded(name, generation) && votes.chosenFor(finalName(name), generation) !== VOID_CLUSTER_ID)
      this.#fail('I1 ended first', `${node.peerId} holds ${key} as ended, which no majority decided`)
    const lived = this.#established.has(key) && this.#established.get(key) !== VOID_CLUSTER_ID
    if (lived && !this.#deleteAsked.has(name))
      this.#fail('I1 for good', `${key} was established and is deleted on ${node.peerId}, though nobody asked for that`)
    this.#ended.set(name, Math.max(generation, this.endedGeneration(name)))
  }

  answered(node: SimNode, { result }: Extract<CoordinatorEffect, { type: 'answer' }>): void {
    if (!result.ok || !('created' in result)) return
    const { record } = result
    const { name, decree, established, deleted } = record
    if (!established || deleted) this.#fail('I1 answer', `${node.peerId} answered ${name} with a record nobody can use`)
    const voters = this.#world.fabric.record(decree.clusterId)?.peakVoters ?? 0
    const mayBeShort = this.#world.nodes.some(({ config }) => config.createOnMajority)
    const fewest = mayBeShort ? Math.floor(decree.replicationFactor / 2) + 1 : decree.replicationFactor
    if (voters < Math.max(fewest, decree.replicas.length))
      this.#fail('I1 voters', `${name} is answered with ${voters} of ${decree.replicationFactor} voters ever there`)
  }

  /** Records that say an ended generation lives, or a cluster of the majority that an operator gave up. */
  resurrected(records: readonly DatabaseRecord[]): DatabaseRecord[] {
    const { votes } = this.#world.monitor
    return records.filter(({ name, decree: { generation, clusterId }, deleted }) => {
      const isOver = generation <= this.endedGeneration(name) || votes.isGivenUp(name, generation, clusterId)
      return isOver && !deleted
    })
  }

  #establish(name: string, generation: number, clusterId: string): void {
    const key = `${name}/${generation}`
    const known = this.#established.get(key)
    const { votes } = this.#world.monitor
    if (votes.isGivenUp(name, generation, clusterId)) return
    if (known !== undefined && known !== clusterId && !votes.isGivenUp(name, generation, known))
      this.#fail('I1 one cluster', `${key} is established as ${known} and as ${clusterId}`)
    this.#established.set(key, clusterId)
  }
}
