import type { CapacityPlan, StoreRequests } from '@dbcluster/protocol'
import { sumOf } from './costs.js'
import type { CapacityFacts, CapacitySettings } from './report.js'

const DAY_MS = 86_400_000
const MONTH_MS = 30 * DAY_MS
const SAMPLE_EVERY_MS = 3_600_000
/** A shorter time shows mostly the start of the node. */
const WINDOW_MIN_MS = 30_000

/** What the backups of a node send by themselves in a day, from `packages/backup/DESIGN.md`. */
const DAILY = {
  /** The checks of the store's identity and of its keys. */
  listsOfNode: 2 * 24 * 60,
  /** An image and its surveys, and four more surveys. */
  ofBusyDatabase: { put: 3, list: 60, get: 15, delete: 3 },
  /** Each node cleans a database after each of its images. */
  listsOfNodeAndBusyDatabase: 5,
  /** Each node reads the record of the last backup at each cleaning. */
  getsOfReplica: 4,
} as const

const byKind = (count: (kind: keyof StoreRequests) => number): StoreRequests => ({
  put: Math.round(count('put')),
  list: Math.round(count('list')),
  get: Math.round(count('get')),
  delete: Math.round(count('delete')),
})

/** Turns a node's counts of requests into those of a month. It keeps a sample for each hour of the last day. */
export class RequestTrend {
  readonly #samples: { readonly atMs: number; readonly counts: StoreRequests }[] = []

  /** @returns undefined while the time since the first sample is too short */
  add(atMs: number, counts: StoreRequests): StoreRequests | undefined {
    const samples = this.#samples
    if (atMs - (samples.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY) >= SAMPLE_EVERY_MS) samples.push({ atMs, counts })
    while (atMs - (samples[1]?.atMs ?? atMs) >= DAY_MS) samples.shift()
    const [first] = samples
    if (first === undefined || atMs - first.atMs < WINDOW_MIN_MS) return undefined
    return byKind((kind) => ((counts[kind] - first.counts[kind]) * MONTH_MS) / (atMs - first.atMs))
  }
}

/** The sum of what the nodes have measured; undefined if none has. */
export const measuredRequests = ({ reports }: CapacityFacts): StoreRequests | undefined => {
  const measured = [...reports.values()].flatMap(({ storeRequests }) => storeRequests ?? [])
  return measured.length === 0 ? undefined : byKind((kind) => sumOf(measured, (one) => one[kind]))
}

/** The requests of a month if all awake databases of a plan write all the time. Undefined without a bucket that has a history. */
export const plannedRequests = (
  { nodes, databases, awake_share }: CapacityPlan,
  { bucket, replicationFactor }: CapacitySettings,
): StoreRequests | undefined => {
  if (bucket === undefined) return undefined
  const busy = Math.ceil(databases * awake_share)
  const merges = DAY_MS / bucket.mergeIntervalMs
  const writers = Math.min(nodes, busy)
  const daily: StoreRequests = {
    put: (writers * DAY_MS) / bucket.historyIntervalMs + busy * merges,
    list: nodes * (DAILY.listsOfNode + 2 * merges + busy * DAILY.listsOfNodeAndBusyDatabase),
    get: databases * replicationFactor * DAILY.getsOfReplica,
    delete: writers * merges,
  }
  return byKind((kind) => (MONTH_MS / DAY_MS) * (daily[kind] + busy * DAILY.ofBusyDatabase[kind]))
}
