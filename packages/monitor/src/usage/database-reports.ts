import { setImmediate as nextTurn } from 'node:timers/promises'
import { effectiveReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, type DatabaseSort, LIMITS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import type { Gathered } from '../reports.js'
import type { UsageComponents } from './components.js'
import type { NodeCounts } from './sum-usage.js'
import type { Totals } from './tallies.js'

/** Replicas whose files are measured at the same time. */
const MEASURED_AT_ONCE = 64
/** The longest time for which a measurement of all replicas keeps the event loop. */
const TURN_MS = 5

/** An order that needs a figure from the nodes. */
export type RankedSort = Exclude<DatabaseSort, 'name'>

/** The figure that databases are sorted by. A database that is left out has 0. */
export interface RankReport {
  /** Full names, joined by spaces: one long text is encoded much faster than thousands of short ones. */
  readonly names: string
  readonly figures: readonly number[]
}

/** What one node knows of a database on a page. */
export interface RowReport extends NodeCounts {
  /** Null: the node has no replica of it. */
  readonly replica: {
    readonly dataBytes: number
    readonly diskBytes: number
    readonly lastQuery: string | null
    readonly awakeBecause: string | null
  } | null
}

/** The two rounds of a page: one figure of each database for the order, then all figures of the databases on the page. */
export interface DatabaseReports {
  ranks(request: { readonly prefix: string; readonly sort: RankedSort }): Promise<Gathered<RankReport>>
  /** The reports have the order of the request. Null: the node knows no such database. */
  rows(request: { databases: { name: string; clusterId: string }[] }): Promise<Gathered<readonly (RowReport | null)[]>>
}

const closed = { additionalProperties: false } as const
const RankRequest = Type.Object(
  {
    prefix: Type.String(),
    sort: Type.Union([Type.Literal('size'), Type.Literal('requests'), Type.Literal('time'), Type.Literal('errors')]),
  },
  closed,
)
const RowRequest = Type.Object(
  {
    databases: Type.Array(Type.Object({ name: Type.String(), clusterId: Type.String() }, closed), {
      maxItems: LIMITS.databasesPerPage,
    }),
  },
  closed,
)

const FIGURES: Readonly<Record<Exclude<RankedSort, 'size'>, (totals: Totals) => number>> = {
  requests: ({ reads, writes }) => reads + writes,
  time: ({ timeMs }) => timeMs,
  errors: ({ errors }) => errors,
}

/** Lets this node report on its databases, and returns the functions that gather these reports from all nodes. */
export const defineDatabaseReports = (components: UsageComponents): DatabaseReports => {
  const { reports, ledger, own, peerId } = components
  const isHere = (record: DatabaseRecord): boolean =>
    effectiveReplicas(record).some((replica) => replica.peerId === peerId)
  const rowOf = async (record: DatabaseRecord): Promise<RowReport> => {
    const { name } = record
    const counts = { totals: ledger.entryOf(record)?.totals ?? null, ...ledger.awakeTimeOf(record) }
    if (!isHere(record)) return { replica: null, ...counts }
    const [dataBytes, diskBytes] = await Promise.all([own.dataBytes(name), own.diskBytes(name)])
    const replica = { dataBytes, diskBytes, lastQuery: own.lastQuery(name), awakeBecause: own.awakeBecause(name) }
    return { replica, ...counts }
  }
  return {
    ranks: reports.define({
      name: 'databaseRanks',
      request: RankRequest,
      make: async ({ prefix, sort }): Promise<RankReport> => {
        const records = components.databases(prefix)
        if (sort === 'size') {
          const names = records.filter(isHere).map(({ name }) => name)
          return { names: names.join(' '), figures: await inTurns(names, (name) => own.dataBytes(name)) }
        }
        await components.flush()
        const [names, figures]: [string[], number[]] = [[], []]
        for (const record of records) {
          const totals = ledger.entryOf(record)?.totals
          if (totals === undefined) continue
          names.push(record.name)
          figures.push(FIGURES[sort](totals))
        }
        return { names: names.join(' '), figures }
      },
    }),
    rows: reports.define({
      name: 'databaseRows',
      request: RowRequest,
      make: async ({ databases }) => {
        await components.flush()
        return inGroups(databases, async ({ name, clusterId }) => {
          const record = components.database(name)
          return record?.decree.clusterId === clusterId ? rowOf(record) : null
        })
      },
    }),
  }
}

const inGroups = async <T, R>(items: readonly T[], measure: (item: T) => Promise<R>): Promise<R[]> => {
  const results: R[] = []
  for (let at = 0; at < items.length; at += MEASURED_AT_ONCE)
    results.push(...(await Promise.all(items.slice(at, at + MEASURED_AT_ONCE).map(measure))))
  return results
}

/** The size of a sleeping replica comes without a wait, so nothing else would let the event loop run. */
const inTurns = async (names: readonly string[], measure: (name: string) => Promise<number>): Promise<number[]> => {
  const sizes: number[] = []
  let sinceMs = performance.now()
  for (const name of names) {
    sizes.push(await measure(name))
    if (performance.now() - sinceMs < TURN_MS) continue
    await nextTurn()
    sinceMs = performance.now()
  }
  return sizes
}
