import type { NodeRecord } from '@dbcluster/protocol'

/** What `database.max_databases` leaves for new databases. */
export interface Room {
  readonly databases: number
  /** Their share of those that the same nodes could hold if they were empty. */
  readonly share: number
}

/** The room on the members that take replicas. Undefined if they are too few for any database: then no limit is the cause. */
export const roomOf = (
  nodes: readonly NodeRecord[],
  members: readonly string[],
  replicationFactor: number,
): Room | undefined => {
  const takers = nodes
    .filter(({ peerId }) => members.includes(peerId))
    .map(({ info }) => info.value)
    .filter(({ draining, diskLow }) => draining !== true && diskLow !== true)
  const limits = takers.map(({ maxDatabases }) => maxDatabases)
  const free = takers.map(({ maxDatabases, databases }) => Math.max(0, maxDatabases - databases))
  const [total, databases] = [fitting(limits, replicationFactor), fitting(free, replicationFactor)]
  return total > 0 ? { databases, share: databases / total } : undefined
}

/** A node takes one replica of a database. So beside the `n` largest nodes, the others must hold `factor - n` replicas of each. */
const fitting = (replicas: readonly number[], factor: number): number => {
  const sorted = [...replicas].sort((a, b) => b - a)
  const bounds = Array.from(
    { length: factor },
    (_, n) => sorted.slice(n).reduce((sum, one) => sum + one, 0) / (factor - n),
  )
  return Math.floor(Math.min(...bounds))
}
