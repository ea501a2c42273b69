import type { CapacityFacts, CapacityReport, PlacedDatabase } from '../../src/capacity/report.js'

export const MB = 1_000_000
export const GB = 1_000 * MB

/** An empty node on a large machine of its own. */
export const reportOf = (name: string, changes: Partial<CapacityReport> = {}): CapacityReport => ({
  name,
  host: name,
  draining: false,
  diskLow: false,
  awakePeak: 0,
  maxAwake: 100_000,
  replicas: 0,
  awake: 0,
  places: 100,
  ports: { total: 999, free: 999 - (changes.awake ?? 0) },
  memory: { pool: name, totalBytes: 64 * GB, freeBytes: 60 * GB },
  processor: { pool: name, cores: 32 },
  disk: { pool: name, totalBytes: 1_000 * GB, freeBytes: 900 * GB },
  memoryUse: null,
  processorUse: null,
  diskGrowthBytesPerSecond: null,
  sizes: null,
  ...changes,
})

/** Nodes `a`, `b`, …, whose peer ids are their names. */
export const factsOf = (
  nodes: readonly Partial<CapacityReport>[],
  { replicationFactor = 3, ...more }: Partial<CapacityFacts> & { readonly replicationFactor?: number } = {},
): CapacityFacts => ({
  reports: new Map(nodes.map((changes, at) => [nameOf(at), reportOf(nameOf(at), changes)])),
  silent: [],
  databases: [],
  settings: { replicationFactor, sleeps: true, replacementsAtOnce: 4, databasesPerApp: 10_000 },
  nowMs: Date.UTC(2027, 0, 1),
  ...more,
})

export const nameOf = (at: number): string => String.fromCharCode(97 + at)

export const times = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item)

/** @param holders one letter for each node */
export const databasesOn = (holders: string, count: number, wanted = holders.length): PlacedDatabase[] =>
  times(count, { holders: [...holders], wanted })
