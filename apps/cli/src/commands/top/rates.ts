import { type DatabasePageRequest, type DatabaseStatus, type DatabaseSummary, LIMITS } from '@dbcluster/protocol'
import type { AskNetwork } from '../../connection/key-connection.js'
import { table } from '../../terminal/table.js'
import { cutTo } from '../../terminal/text-width.js'
import { formatBytes } from '../../terminal/units.js'
import { alignRight, formatDuration, formatNumber } from '../../terminal/usage-figures.js'

/** The usage counters of the databases at one moment. */
export interface Sample {
  readonly atMs: number
  /** The sampled databases, keyed by full name (`app_database`). */
  readonly databases: ReadonlyMap<string, DatabaseSummary>
  /** The total number of databases, including databases that are not in the sample. */
  readonly total: number
  readonly silentNodes: readonly string[]
}

/** What one database did between two samples. */
export interface DatabaseRates {
  readonly app: string
  readonly database: string
  readonly status: DatabaseStatus
  readonly reads_per_second: number
  readonly writes_per_second: number
  readonly errors_per_second: number
  /** Rows returned plus rows changed. */
  readonly rows_per_second: number
  /** The time spent on requests, in milliseconds per second. Requests overlap, so this may exceed 1,000. */
  readonly time_ms_per_second: number
  readonly data_bytes: number | null
}

/** What all databases did between two samples. */
export interface Rates {
  readonly seconds: number
  readonly total: number
  readonly databases: readonly DatabaseRates[]
  readonly silent_nodes: readonly string[]
}

/** Maps each sort order of `dbcluster top` to the value that it sorts by. */
export const TOP_SORTS = {
  time: (one: DatabaseRates): number => one.time_ms_per_second,
  requests: (one: DatabaseRates): number => one.reads_per_second + one.writes_per_second,
  writes: (one: DatabaseRates): number => one.writes_per_second,
  errors: (one: DatabaseRates): number => one.errors_per_second,
  size: (one: DatabaseRates): number => one.data_bytes ?? 0,
} as const

export type TopSort = keyof typeof TOP_SORTS

/** Reads the usage counters for one page of the busiest databases. If not all databases fit, adds one page of the busiest awake databases. */
export const takeSample = async (ask: AskNetwork, filters: DatabasePageRequest): Promise<Sample> => {
  const request = { op: 'databases', sort: 'requests', limit: LIMITS.databasesPerPage, ...filters } as const
  const { databases, total, silent_nodes } = await ask<'databases'>(request)
  const atMs = performance.now()
  const awake = total > databases.length ? (await ask<'databases'>({ ...request, filter: 'awake' })).databases : []
  const all = new Map([...awake, ...databases].map((one) => [`${one.app}_${one.database}`, one]))
  return { atMs, databases: all, total, silentNodes: silent_nodes }
}

/** Computes the rates per second between two samples. A database gets rates of 0 if its counters cannot be compared. */
export const ratesBetween = (before: Sample, after: Sample): Rates => {
  const seconds = (after.atMs - before.atMs) / 1_000
  // The counters are sums over the nodes that answered. If a node answered only the second time, all its past activity would look new.
  const isComparable = before.silentNodes.every((peerId) => after.silentNodes.includes(peerId))
  const databases = [...after.databases].map(([name, now]): DatabaseRates => {
    const earlier = before.databases.get(name)
    const isKnown = isComparable && (earlier !== undefined || before.databases.size >= before.total)
    const rate = (count: (one: DatabaseSummary) => number): number => {
      const change = isKnown ? count(now) - (earlier === undefined ? 0 : count(earlier)) : 0
      // Treat a negative change as 0, because the counters fall when a node restarts.
      return Math.round((Math.max(0, change) / seconds) * 1_000) / 1_000
    }
    return {
      app: now.app,
      database: now.database,
      status: now.status,
      reads_per_second: rate((one) => one.reads),
      writes_per_second: rate((one) => one.writes),
      errors_per_second: rate((one) => one.errors),
      rows_per_second: rate((one) => one.rows_returned + one.rows_changed),
      time_ms_per_second: rate((one) => one.time_ms),
      data_bytes: now.data_bytes,
    }
  })
  return {
    seconds: Math.round(seconds * 1_000) / 1_000,
    total: after.total,
    databases,
    silent_nodes: after.silentNodes,
  }
}

/** Returns a copy of the rates with the databases sorted by `sort`, in descending order. */
export const sortRates = (rates: Rates, sort: TopSort): Rates => ({
  ...rates,
  databases: [...rates.databases].sort((a, b) => TOP_SORTS[sort](b) - TOP_SORTS[sort](a)),
})

/** The size limits for the table of rates. */
export interface RatesLayout {
  readonly rowsMax: number
  /** The maximum width of the table. Database names are truncated to fit. @default any */
  readonly width?: number
}

/** Database names are never truncated to less than this width. */
const NAME_MIN_CELLS = 12

/** Formats the rates as a line of totals, an empty line, and a table of the first `rowsMax` databases. */
export const describeRates = (rates: Rates, { rowsMax, width = Number.POSITIVE_INFINITY }: RatesLayout): string[] => {
  const { databases, total, silent_nodes } = rates
  const sum = (sort: TopSort): string => formatNumber(databases.reduce((all, one) => all + TOP_SORTS[sort](one), 0))
  const awake = databases.filter(({ status }) => status === 'active' || status === 'waking').length
  const silent = silent_nodes.length === 0 ? '' : `; nodes that do not answer: ${silent_nodes.length}`
  const head = `Databases: ${formatNumber(total)}, awake: ${formatNumber(awake)}; statements/s: ${sum('requests')}, errors/s: ${sum('errors')}${silent}`
  const shown = databases.slice(0, rowsMax)
  const header = ['STATUS', 'READS/S', 'WRITES/S', 'ERRORS/S', 'ROWS/S', 'TIME/S', 'DATA']
  const rows = alignRight([header, ...shown.map(figuresOf)], [1, 2, 3, 4, 5, 6])
  const room = Math.max(NAME_MIN_CELLS, width - 2 - table(rows).split('\n', 1).join().length)
  const names = ['DATABASE', ...shown.map(({ app, database }) => cutTo(`${app}_${database}`, room))]
  return [head, '', ...table(rows.map((row, at) => [names[at] ?? '', ...row])).split('\n')]
}

const figuresOf = (one: DatabaseRates): readonly string[] => [
  one.status,
  ...[one.reads_per_second, one.writes_per_second, one.errors_per_second, one.rows_per_second].map(formatNumber),
  formatDuration(one.time_ms_per_second),
  one.data_bytes === null ? '-' : formatBytes(one.data_bytes),
]
