import { memoryOf, newestGeneration } from '@dbcluster/coordinator'
import type { AcceptorEntry, Roster } from '@dbcluster/protocol'
import type { ObservedWorld } from './observed-world.js'
import { type ChosenSlot, isLaterHistory, VOID_CLUSTER_ID } from './votes.js'

/**
 * What was chosen must be in the memory of every majority of the newest roster: else a change of the roster, or a lost
 * store, has opened the way for a second choice, even if nobody has taken it yet.
 */
export class Knowledge {
  readonly #world: ObservedWorld
  readonly #fail: (message: string) => never
  readonly #slots = new Map<string, ChosenSlot>()
  #newest: Roster | undefined

  constructor(world: ObservedWorld, fail: (message: string) => never) {
    this.#world = world
    this.#fail = fail
  }

  add(slot: ChosenSlot): void {
    // Chosen by a majority that an operator gave up, before it heard of that.
    if (isLaterHistory(this.#newest?.epoch ?? 0, slot.epoch)) return
    this.#slots.set(`${slot.name}/${slot.generation}`, slot)
    this.#check(slot)
  }

  learnRoster(roster: Roster): void {
    if (this.#newest !== undefined && this.#newest.epoch >= roster.epoch) return
    this.#newest = roster
    this.checkAll()
  }

  checkAll(): void {
    for (const slot of this.#slots.values()) this.#check(slot)
  }

  #check(slot: ChosenSlot): void {
    if (this.#world.monitor.votes.isReplaced(slot.name, slot.generation)) return
    const members = this.#newest?.members ?? []
    const ignorant = members.filter(({ peerId, incarnation }) => {
      const node = this.#world.nodes.find((other) => other.peerId === peerId)
      return node?.incarnation === incarnation && !knows(node.kept.get(`acceptor/${slot.name}`), slot)
    })
    if (ignorant.length <= members.length / 2) return
    const who = ignorant.map(({ peerId }) => peerId).join(', ')
    this.#fail(
      `${slot.name}/${slot.generation} is chosen (${slot.clusterId}), yet a majority of epoch ${this.#newest?.epoch} has no memory of it: ${who}`,
    )
  }
}

/** Who remembers a later generation refuses this one; where a database lives in it, that is not enough. */
const knows = (stored: unknown, { generation, clusterId }: ChosenSlot): boolean => {
  const entry = stored as AcceptorEntry | undefined
  const memory = memoryOf(entry, generation)
  if (memory === undefined) return isEnd(clusterId) && newestGeneration(entry) > generation
  return memory.deleted || (memory.accepted?.established === true && memory.accepted.decree.clusterId === clusterId)
}

const isEnd = (clusterId: string): boolean => clusterId === 'ended' || clusterId === VOID_CLUSTER_ID
