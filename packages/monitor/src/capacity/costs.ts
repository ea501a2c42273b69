import { type CapacityBasis, RESOURCES, type Resource } from '@dbcluster/protocol'
import { type CapacityFacts, type CapacityReport, countOf, type ProcessesUse } from './report.js'

const MIB = 1024 * 1024

/**
 * The figures of the calculation, with the values that apply until the network has measured its own.
 *
 * The awake share is an assumption. The last two add up to what a sleeping replica takes with 100,000 databases, garbage included.
 * The others were measured with empty, idle databases on two cores, with Linux and rqlite 8.26. A replica takes 0.008 cores while its
 * leader runs, and the default assumes a quarter of that.
 */
// biome-ignore format: a table
const FIGURES = {
  awakeShare:     { name: 'most replicas awake in a day',       unit: 'share', value: 0.1 },
  awakeMemory:    { name: 'memory of an awake replica',         unit: 'bytes', value: 9 * MIB },
  awakeCores:     { name: 'processor of an awake replica',      unit: 'cores', value: 0.002 },
  replicaDisk:    { name: 'disk of a replica',                  unit: 'bytes', value: 119_000 },
  dataBytes:      { name: 'size of a database',                 unit: 'bytes', value: 0 },
  nodeMemory:     { name: 'peak memory of a node itself',       unit: 'bytes', value: 280 * MIB },
  nodeCores:      { name: 'processor of a node itself',         unit: 'cores', value: 0.05 },
  replicaMemory:  { name: 'memory of a node for each replica',  unit: 'bytes', value: 3_000 },
  databaseMemory: { name: 'memory of a node for each database', unit: 'bytes', value: 5_000 },
} as const satisfies Record<string, Omit<CapacityBasis, 'measured'>>

/** The value of each figure. */
export type Figures = Readonly<Record<keyof typeof FIGURES, number>>

/** What one node spends of a resource. */
export interface Cost {
  /** Without any database. */
  readonly base: number
  /** For each replica on it, awake or asleep. */
  readonly replica: number
  /** More for each replica that is awake. */
  readonly awake: number
  /** For each database of the network, wherever its replicas are. */
  readonly database: number
}

export type Costs = Readonly<Record<Resource, Cost>>

/** A sleeping replica counts toward `max_databases`, and takes disk and a little memory. */
// biome-ignore format: a table
export const costsOf = (figures: Figures): Costs => {
  const { awakeMemory, awakeCores, replicaDisk, nodeMemory, nodeCores, replicaMemory, databaseMemory } = figures
  return {
    places:    { base: 0,          database: 0,              replica: 1,             awake: 0 },
    ports:     { base: 0,          database: 0,              replica: 0,             awake: 1 },
    memory:    { base: nodeMemory, database: databaseMemory, replica: replicaMemory, awake: awakeMemory },
    processor: { base: nodeCores,  database: 0,              replica: 0,             awake: awakeCores },
    disk:      { base: 0,          database: 0,              replica: replicaDisk,   awake: 0 },
  }
}

/** A node without these declines a replica, and the coordinator takes another node. Nothing stops a node from running out of the others. */
export const DECLINED: ReadonlySet<Resource> = new Set(['places', 'ports'])

/** The disk that a replica of this size takes: its file, a snapshot, a log that may be as large, and while it is awake a copy for power cuts. */
export const diskFor = (dataBytes: number, awakeShare: number): number =>
  FIGURES.replicaDisk.value + (3 + awakeShare) * dataBytes

/** One value for each resource. */
export const byResource = <T>(make: (resource: Resource) => T): Record<Resource, T> =>
  Object.fromEntries(RESOURCES.map((resource) => [resource, make(resource)])) as Record<Resource, T>

/** The sum of a number of each item. */
export const sumOf = <T>(items: readonly T[], of: (item: T) => number): number =>
  items.reduce((sum, item) => sum + of(item), 0)

/** The figures as the network has measured them, and the defaults for the rest. */
export const figuresOf = (facts: CapacityFacts): { figures: Figures; basis: readonly CapacityBasis[] } => {
  const leastShare = facts.settings.sleeps ? FIGURES.awakeShare.value : 1
  const { awakeShare = 0, ...others } = measure(facts)
  // A network that was idle so far says nothing about its load.
  const measured = { ...others, awakeShare: awakeShare < leastShare ? undefined : awakeShare }
  const keys = Object.keys(FIGURES) as (keyof Figures)[]
  const valueOfKey = (key: keyof Figures): number =>
    measured[key] ?? (key === 'awakeShare' ? leastShare : FIGURES[key].value)
  return {
    figures: Object.fromEntries(keys.map((key) => [key, valueOfKey(key)])) as Figures,
    basis: keys.map((key) => ({ ...FIGURES[key], value: valueOfKey(key), measured: measured[key] !== undefined })),
  }
}

const measure = ({ reports, databases }: CapacityFacts): { [K in keyof Figures]?: number | undefined } => {
  /** The sum of the first numbers divided by that of the second, over the nodes that have them. */
  const ratio = (of: (report: CapacityReport) => readonly [number, number] | null): number | undefined => {
    const pairs = [...reports.values()].map(of).filter((pair) => pair !== null)
    const count = sumOf(pairs, ([, weight]) => weight)
    return count === 0 ? undefined : Math.max(0, sumOf(pairs, ([value]) => value) / count)
  }
  const ofReplicas = (use: ProcessesUse | null) => use && ([use.ofReplicas, use.replicas] as const)
  const ofNode = (use: ProcessesUse | null, less = 0) => use && ([use.total - use.ofReplicas - less, 1] as const)
  const forRecords = (replicas: number): number =>
    replicas * FIGURES.replicaMemory.value + countOf(databases) * FIGURES.databaseMemory.value
  return {
    awakeShare: ratio(({ awake, awakePeak, replicas }) => [Math.min(Math.max(awake, awakePeak), replicas), replicas]),
    awakeMemory: ratio(({ memoryUse }) => ofReplicas(memoryUse)),
    awakeCores: ratio(({ processorUse }) => ofReplicas(processorUse)),
    replicaDisk: ratio(({ sizes, replicas }) => sizes && [sizes.diskBytes * replicas, replicas]),
    dataBytes: ratio(({ sizes, replicas }) => sizes && [sizes.dataBytes * replicas, replicas]),
    nodeMemory: ratio(({ memoryUse, replicas }) =>
      ofNode(memoryUse, forRecords(replicas) - (memoryUse?.belowPeak ?? 0)),
    ),
    nodeCores: ratio(({ processorUse }) => ofNode(processorUse)),
  }
}
