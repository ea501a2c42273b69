import { compareText, nearlyFullBelow, type Resource } from '@dbcluster/protocol'
import { byResource, costsOf, type Figures, sumOf } from './costs.js'
import { type CapacityFacts, type CapacityReport, countOf } from './report.js'

/** One resource of one node, or of several nodes on one machine. */
export interface Pool {
  readonly resource: Resource
  readonly used: number
  readonly total: number
  /** What further replicas can have. */
  readonly free: number
  /** What each further replica takes of that. */
  readonly perReplica: number
  /** How many nodes share it. */
  readonly nodes: number
}

/** A node that answered, with the pools that it draws from. Nodes that share a pool have the same object. */
export interface Member {
  readonly peerId: string
  readonly report: CapacityReport
  readonly pools: Readonly<Record<Resource, Pool>>
  /** Its own part of what is used. Of a disk, all that is used. */
  readonly used: Readonly<Record<Resource, number>>
}

/** The nodes that answered, sorted by peer id. */
export const membersOf = (facts: CapacityFacts, figures: Figures): readonly Member[] => {
  const nodes = [...facts.reports]
    .sort(([a], [b]) => compareText(a, b))
    .map(([peerId, report]) => ({ peerId, report, used: usedBy(report, figures, countOf(facts.databases)) }))
  const known = new Map<string, Pool>()
  return nodes.map((node) => ({
    ...node,
    pools: byResource((resource) => {
      const idOf = ({ peerId, report }: typeof node): string =>
        resource === 'places' || resource === 'ports' ? peerId : report[resource].pool
      const key = `${resource} ${idOf(node)}`
      const sharing = nodes.filter((other) => idOf(other) === idOf(node))
      const used = resource === 'disk' ? node.used.disk : sumOf(sharing, (one) => one.used[resource])
      const total = totalOf(node.report, resource, used)
      const reports = sharing.map(({ report }) => report)
      const room = roomOf(reports, { resource, unused: total - used }, figures)
      const pool = known.get(key) ?? { resource, used, total, ...room, nodes: sharing.length }
      known.set(key, pool)
      return pool
    }),
  }))
}

/** Whether the coordinator may give a node new replicas at all. */
export const takesReplicas = ({ report }: Member): boolean => !report.draining && !report.diskLow && report.places > 0

const usedBy = (report: CapacityReport, figures: Figures, databases: number): Member['used'] => {
  const { replicas, awake, ports, disk, memoryUse, processorUse } = report
  const forRecords = replicas * figures.replicaMemory + databases * figures.databaseMemory
  return {
    places: replicas,
    ports: ports.total - ports.free,
    memory: memoryUse?.total ?? Math.round(figures.nodeMemory + forRecords + awake * figures.awakeMemory),
    processor: processorUse?.total ?? figures.nodeCores + awake * figures.awakeCores,
    disk: disk.totalBytes - disk.freeBytes,
  }
}

const totalOf = (report: CapacityReport, resource: Resource, used: number): number => {
  const { places, ports, memory, processor, disk } = report
  return {
    places,
    ports: ports.total,
    // The memory of other programs is not available to dbcluster.
    memory: Math.min(memory.totalBytes, used + (memory.freeBytes ?? memory.totalBytes)),
    processor: processor.cores,
    disk: disk.totalBytes,
  }[resource]
}

/** The most replicas that can be awake on a node. */
export const mostAwake = ({ places, replicas, maxAwake }: CapacityReport): number =>
  Math.min(Math.max(places, replicas), maxAwake)

/**
 * What further replicas can have of a pool, and what each takes. Awake replicas cost at most their share of all replicas, and at
 * most as much as `max_awake` of them. The bound that leaves room for more replicas applies.
 */
const roomOf = (
  sharing: readonly CapacityReport[],
  { resource, unused }: { readonly resource: Resource; readonly unused: number },
  figures: Figures,
): Pick<Pool, 'free' | 'perReplica'> => {
  const { awakeShare } = figures
  const cost = costsOf(figures)[resource]
  /** What is left when this many replicas are awake on each node. */
  const leftWith = (awakeOn: (report: CapacityReport) => number): number =>
    unused -
    reserveOf(sharing, resource) -
    cost.awake * sumOf(sharing, (report) => Math.max(0, awakeOn(report) - report.awake))
  const bounded = { free: leftWith(mostAwake), perReplica: cost.replica }
  // A new database is awake, and a node without free ports declines it.
  const [present, further] = resource === 'ports' ? [0, 1] : [awakeShare, awakeShare]
  const growing = {
    free: Math.max(
      0,
      leftWith((report) => Math.min(present * report.replicas, mostAwake(report))),
    ),
    perReplica: cost.replica + further * cost.awake,
  }
  const fitsOf = ({ free, perReplica }: typeof bounded): number => free / (perReplica + cost.database)
  return bounded.free < 0 || fitsOf(bounded) < fitsOf(growing) ? growing : bounded
}

/** What is not used now, and not free for replicas either. */
const reserveOf = (sharing: readonly CapacityReport[], resource: Resource): number => {
  if (resource === 'memory') return sumOf(sharing, ({ memoryUse }) => memoryUse?.belowPeak ?? 0)
  return resource === 'disk' ? nearlyFullBelow(sharing[0]?.disk.totalBytes ?? 0) : 0
}
