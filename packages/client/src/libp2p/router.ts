import { needsLeader, nodeOfTransfer, type Operation } from '@dbcluster/protocol/client'
import type { Placements } from './placements.js'

/** Chooses the node that a request goes to. */
export class Router {
  readonly #placements: Placements
  readonly #connectedPeers: () => readonly string[]
  readonly #isSilent: (peerId: string) => boolean
  #turn = 0

  constructor(placements: Placements, connectedPeers: () => readonly string[], isSilent: (peerId: string) => boolean) {
    this.#isSilent = isSilent
    this.#placements = placements
    this.#connectedPeers = connectedPeers
  }

  /**
   * The best connected node that has not failed in this call: first the leader's node, then nodes with another replica,
   * then the others in turn. For a job, first the node that has its file. If all have failed, the best one again.
   * Skips silent nodes unless all are silent, or the request belongs to a job or an open transaction there.
   * `undefined` if no node is connected.
   */
  choose(operation: Operation, key: string | undefined, failed: ReadonlySet<string>): string | undefined {
    const connected = this.#connectedPeers()
    if (connected.length === 0) return undefined
    this.#turn = (this.#turn + 1) % 1_000_000
    const placement = key === undefined ? undefined : this.#placements.get(key)
    const known = 'transfer' in operation ? [nodeOfTransfer(operation.transfer)] : (placement ?? [])
    const leader = needsLeader(operation) ? known[0] : undefined
    // Most requests end here, without sorting all nodes.
    if (leader !== undefined && connected.includes(leader) && !failed.has(leader) && !this.#isSilent(leader))
      return leader
    const replicas = known.filter((peer) => connected.includes(peer))
    const others = connected.filter((peer) => !known.includes(peer))
    // A live query stays at one node, which shares its runs.
    const turn = operation.op === 'watch' ? 0 : this.#turn
    const order = [...(needsLeader(operation) ? replicas : rotate(replicas, turn)), ...rotate(others, turn)]
    const isBound = 'transfer' in operation || (operation.op === 'interact' && operation.transaction !== undefined)
    const isUsable = (peer: string): boolean => !this.#isSilent(peer) || (isBound && peer === known[0])
    const isFresh = (peer: string): boolean => !failed.has(peer)
    return (
      order.find((peer) => isFresh(peer) && isUsable(peer)) ?? order.find(isUsable) ?? order.find(isFresh) ?? order[0]
    )
  }
}

const rotate = (peers: readonly string[], turn: number): readonly string[] => {
  const at = peers.length === 0 ? 0 : turn % peers.length
  return [...peers.slice(at), ...peers.slice(0, at)]
}
