import {
  type DatabaseHealth,
  databaseHealth,
  effectiveReplicas,
  type ReplicaCondition,
  toldCondition,
} from '@dbcluster/metadata'
import {
  type DatabaseFilter,
  type DatabaseRecord,
  type DatabaseSummary,
  DbClusterError,
  selectionOf,
  selects,
  splitInternalName,
} from '@dbcluster/protocol'
import type { Answers } from '../answers.js'
import { summaryWithStuck } from '../health/stuck-writes.js'
import { labelsField, narrowed, Selection } from '../selection.js'
import { viewOf } from '../view.js'
import { databaseAwakeBecause } from './awake-because.js'
import type { UsageComponents } from './components.js'
import { defineDatabaseReports, type RankedSort, type RankReport, type RowReport } from './database-reports.js'
import { sumUsage } from './sum-usage.js'

const DEFAULT_LIMIT = 100

const FILTERS: Readonly<Record<DatabaseFilter, (health: DatabaseHealth) => boolean>> = {
  awake: ({ status }) => status === 'active' || status === 'waking',
  asleep: ({ status }) => status === 'hibernating',
  // A database that wakes has all its replicas, although they are not up yet.
  unhealthy: ({ status, replicasUp, replicasWanted, replicasMissing }) =>
    status === 'waking' ? replicasMissing > 0 : replicasUp < replicasWanted,
}

type ConditionOf = (record: DatabaseRecord, peerId: string) => ReplicaCondition

/** The operation `databases`. From now on, this node also reports on its databases to other nodes. */
export const answerDatabases = (components: UsageComponents): Answers<'databases'>['databases'] => {
  const gather = defineDatabaseReports(components)
  const { stuckReplicas } = components
  return async (request, { principal }) => {
    const { cursor, limit = DEFAULT_LIMIT, ...filters } = request
    const { app, filter, sort = 'name', offset = 0 } = filters
    if (cursor !== undefined && sort !== 'name') throw noCursor(sort)
    const view = viewOf(principal, app)
    const reachable = components.reachable()
    const conditionOf: ConditionOf = (record, peerId) =>
      reachable.has(peerId) ? toldCondition(record, peerId) : 'unreachable'
    const selection = new Selection(view, { ...request, limit }, reachable)
    const hasHealth = (record: DatabaseRecord): boolean =>
      filter === undefined || FILTERS[filter](databaseHealth(record, (peerId) => conditionOf(record, peerId)))
    const passes = (record: DatabaseRecord): boolean =>
      hasHealth(record) || (filter === 'unhealthy' && stuckReplicas(record.name) > 0)
    const source = narrowed(components, selection.dependsOnOthers ? undefined : components.candidates(hasHealth))
    const isWhole = !view.isPartial && filter === undefined && Object.keys(selectionOf(filters)).length === 0
    const total = isWhole && sort === 'name' ? components.count(view.app) : undefined
    // The total of a filtered list and the other orders need every match, not only those of the page.
    const range = total === undefined ? {} : { limit: offset + limit, ...(cursor !== undefined && { cursor }) }
    const records = await new Selection(view, { ...filters, ...range }, reachable).find(source, passes)
    const ranks = sort === 'name' ? undefined : await gather.ranks({ prefix: view.prefix, sort })
    const sorted = sort === 'name' ? records : sortByRank(records, sort, ranks?.reports.values() ?? [])
    const rest = cursor === undefined ? sorted : sorted.filter(({ name }) => name > cursor)
    const { items: page, paged } = selection.cut(rest.slice(offset, offset + limit + 1), ({ name }) => name)
    const rows = await gather.rows({
      databases: page.map(({ name, decree }) => ({ name, clusterId: decree.clusterId })),
    })
    const databases = page.map((record, at) => {
      const nodes = [...rows.reports].flatMap(([peerId, all]) => (all[at] ? [[peerId, all[at]] as const] : []))
      const row = summaryOf(record, new Map(nodes), conditionOf)
      return { ...row, summary: summaryWithStuck(row.summary, stuckReplicas(record.name)) }
    })
    const silent = new Set([...(ranks?.silent ?? []), ...rows.silent])
    return {
      databases,
      total: total ?? records.length,
      silent_nodes: [...silent].sort(),
      ...(sort === 'name' && selects(request) && paged),
    }
  }
}

const noCursor = (sort: RankedSort): DbClusterError =>
  new DbClusterError('INVALID_VALUE', `the order by ${sort} has no cursors, because it changes between two pages`, {
    hint: 'use offset, or sort by name',
  })

/** The largest first. Equal ones keep the order of their names. */
const sortByRank = (
  records: readonly DatabaseRecord[],
  sort: RankedSort,
  reports: Iterable<RankReport>,
): readonly DatabaseRecord[] => {
  const ranks = new Map<string, number>()
  for (const { names, figures } of reports) {
    names.split(' ').forEach((name, at) => {
      const known = ranks.get(name) ?? 0
      const figure = figures[at] ?? 0
      ranks.set(name, sort === 'size' ? Math.max(known, figure) : known + figure)
    })
  }
  const ranked = records.map((record) => ({ record, figure: ranks.get(record.name) ?? 0 }))
  return ranked.sort((a, b) => b.figure - a.figure).map(({ record }) => record)
}

const summaryOf = (
  record: DatabaseRecord,
  nodes: ReadonlyMap<string, RowReport>,
  conditionOf: ConditionOf,
): DatabaseSummary => {
  const { status, summary, replicasUp, replicasWanted } = databaseHealth(record, (id) => conditionOf(record, id))
  const reasons = effectiveReplicas(record).map(({ peerId }) => ({
    status: conditionOf(record, peerId),
    awake_because: nodes.get(peerId)?.replica?.awakeBecause ?? null,
  }))
  const replicas = [...nodes.values()].flatMap(({ replica }) => replica ?? [])
  const [largest] = replicas.sort((a, b) => b.dataBytes - a.dataBytes || b.diskBytes - a.diskBytes)
  const queries = replicas.flatMap(({ lastQuery }) => lastQuery ?? []).sort()
  return {
    ...splitInternalName(record.name),
    status,
    summary,
    replicas_up: replicasUp,
    replication_factor: replicasWanted,
    awake_because: databaseAwakeBecause(status, reasons),
    data_bytes: largest?.dataBytes ?? null,
    log_bytes: largest === undefined ? null : Math.max(0, largest.diskBytes - largest.dataBytes),
    last_query: queries.at(-1) ?? null,
    ...labelsField(record),
    ...sumUsage([...nodes.values()]),
  }
}
