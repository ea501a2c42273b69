import { effectiveReplicas, type ReplicaCondition } from '@dbcluster/metadata'
import type { DatabaseRecord, ReplicaMap } from '@dbcluster/protocol'
import { conditionOf } from './situation.js'

const LETTERS: Readonly<Record<ReplicaCondition, string>> = {
  active: 'a',
  stopped: 's',
  starting: 'w',
  failed: 'x',
  lost: 'x',
  unreachable: 'x',
}

/** What the map shows of the nodes. */
export interface MapNodes {
  readonly members: readonly string[]
  readonly up: ReadonlySet<string>
  /** By peer id: the databases that a node says it leads. */
  readonly leading: ReadonlyMap<string, readonly string[]>
}

/** Whether a database may have a leader. */
export const hasActiveReplica = ({ replicas }: DatabaseRecord): boolean =>
  Object.values(replicas).some(({ value }) => value.status === 'active')

/** Where the replicas of these databases are. @param records sorted by name */
export const replicaMapOf = (records: readonly DatabaseRecord[], { members, up, leading }: MapNodes): ReplicaMap => {
  // Just after an election two nodes may claim a database. The map shows one leader.
  const leaders = new Map([...leading].flatMap(([peerId, names]) => names.map((name) => [name, peerId] as const)))
  const nodes = new Map(members.map((peerId) => [peerId, { peer_id: peerId, databases: [] as number[], states: '' }]))
  for (const [index, record] of records.entries()) {
    for (const { peerId } of effectiveReplicas(record)) {
      const node = nodes.get(peerId)
      if (node === undefined) continue // forgotten
      const condition = conditionOf(record, peerId, up)
      node.databases.push(index)
      node.states += condition === 'active' && leaders.get(record.name) === peerId ? 'L' : LETTERS[condition]
    }
  }
  return { databases: records.map(({ name }) => name), nodes: [...nodes.values()] }
}
