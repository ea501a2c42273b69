import { type CapacityResult, type NodeCapacity, nodeLabel } from '@dbcluster/protocol'
import { counted } from '../words.js'
import { sumOf } from './costs.js'
import { countOf, type PlacedDatabase } from './report.js'

type Node = Pick<NodeCapacity, 'peer_id' | 'name' | 'replicas' | 'fits'>

/** Replicas that may go to the same nodes, because their databases have no replica there yet. */
interface Group {
  readonly targets: readonly string[]
  left: number
}

/**
 * Whether the other nodes could take the replicas of the node that has the most.
 * @param nodes at least one
 * @param atOnce new replicas that a node takes at the same time
 */
export const nodeLoss = (
  nodes: readonly Node[],
  databases: readonly PlacedDatabase[],
  atOnce: number,
): CapacityResult['node_loss'] => {
  const largest = nodes.reduce((most, node) => (node.replicas > most.replicas ? node : most))
  const verdict = (fits: boolean, summary: string) => ({ peer_id: largest.peer_id, fits, summary })
  const hit = databases.filter(({ holders }) => holders.includes(largest.peer_id))
  if (hit.length === 0) return verdict(true, 'No node has a replica yet.')

  const room = new Map(nodes.filter((node) => node !== largest).map(({ peer_id, fits }) => [peer_id, fits]))
  const ifLost = `If ${nodeLabel(largest.peer_id, largest.name)} is lost,`
  const stopped = countOf(
    hit.filter(({ holders }) => 2 * holders.filter((id) => room.has(id)).length <= holders.length),
  )
  if (stopped > 0) {
    const advice = 'A database needs three replicas on running nodes to survive the loss of one.'
    return verdict(false, `${ifLost} ${counted(stopped, 'database')} will have no majority and stop. ${advice}`)
  }
  const groups = groupsOf(hit, [...room.keys()])
  const homeless = sumOf(groups, ({ targets, left }) => (targets.length === 0 ? left : 0))
  const takers = new Set(groups.flatMap(({ targets }) => targets).filter((id) => room.get(id) !== 0)).size
  const pace = `, up to ${Math.min(takers * atOnce, countOf(hit))} at a time`
  const left = unplaced(groups, room)
  const replicas = counted(countOf(hit), 'replica')
  if (left === 0) return verdict(true, `${ifLost} the other nodes can take its ${replicas}${pace}.`)
  const part = left === countOf(hit) ? `its ${replicas}` : `${left.toLocaleString('en')} of its ${replicas}`
  const need = left === homeless ? 'A further node is needed' : 'More room or a further node is needed'
  return verdict(false, `${ifLost} the databases keep working. ${need} to replace ${part}.`)
}

const groupsOf = (databases: readonly PlacedDatabase[], peerIds: readonly string[]): readonly Group[] => {
  const groups = new Map<string, Group>()
  for (const { holders, count = 1 } of databases) {
    const key = [...holders].sort().join()
    const group = groups.get(key) ?? { targets: peerIds.filter((id) => !holders.includes(id)), left: 0 }
    group.left += count
    groups.set(key, group)
  }
  return [...groups.values()]
}

/** How many replicas find no node in the best assignment: a maximum flow, by augmenting paths. It uses up `room`. */
const unplaced = (groups: readonly Group[], room: Map<string, number>): number => {
  const placed = new Map([...room.keys()].map((id) => [id, new Map<Group, number>()]))
  const seen = new Set<string>()
  /** Places up to `most` replicas of a group on one node, and moves others away from it if need be. @returns how many */
  const place = (group: Group, most: number): number => {
    const roomy = group.targets.find((id) => (room.get(id) ?? 0) > 0)
    for (const id of roomy === undefined ? group.targets : [roomy]) {
      if (seen.has(id)) continue
      seen.add(id)
      const here = placed.get(id) ?? new Map<Group, number>()
      const count = id === roomy ? take(id, most) : displace(here, most)
      if (count === 0) continue
      here.set(group, (here.get(group) ?? 0) + count)
      return count
    }
    return 0
  }
  const take = (id: string, most: number): number => {
    const free = room.get(id) ?? 0
    room.set(id, Math.max(0, free - most))
    return Math.min(free, most)
  }
  const displace = (here: Map<Group, number>, most: number): number => {
    for (const [other, count] of here) {
      const moved = count === 0 ? 0 : place(other, Math.min(most, count))
      here.set(other, count - moved)
      if (moved > 0) return moved
    }
    return 0
  }
  for (const group of groups) {
    while (group.left > 0) {
      const count = place(group, group.left)
      // Nodes that a failed search has seen stay dead ends until something moves.
      if (count === 0) break
      group.left -= count
      seen.clear()
    }
  }
  return sumOf(groups, ({ left }) => left)
}
