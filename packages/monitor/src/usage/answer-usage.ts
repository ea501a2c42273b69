import { databaseHealth, toldCondition } from '@dbcluster/metadata'
import { type DatabaseRecord, internalName, type StatementSort, type StatementUsage } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import type { Answers } from '../answers.js'
import type { UsageComponents } from './components.js'
import { quantileMs, roundMs } from './histogram.js'
import { QueryPlans, scansTable } from './query-plans.js'
import { mayHaveQuotedValues, withoutQuotedValues } from './quoted-names.js'
import { type NodeCounts, sumTotals, sumUsage } from './sum-usage.js'
import { addStatement, byOwnTime, emptyStatement, type StatementTally } from './tallies.js'

/** Statements in one answer. */
const TOP_STATEMENTS = 25
/** The names of a schema are cached like a plan, under this text, which is no fingerprint. */
const NAMES = '-- names'

interface UsageReport extends NodeCounts {
  readonly sinceMs: number
  readonly statements: readonly StatementTally[]
}

const Request = Type.Object({ name: Type.String(), clusterId: Type.String() }, { additionalProperties: false })

/** The operation `usage`. From now on, this node also reports its counts of a database to other nodes. */
export const answerUsage = (components: UsageComponents): Answers<'usage'>['usage'] => {
  const { reports, ledger, schemaNames } = components
  const plans = new QueryPlans()
  const gather = reports.define({
    name: 'usage',
    request: Request,
    make: async ({ name, clusterId }): Promise<UsageReport> => {
      await components.flush()
      const { sinceMs } = ledger
      const record = components.database(name)
      if (record?.decree.clusterId !== clusterId) return { sinceMs, totals: null, statements: [], awakeMs: 0, wakes: 0 }
      const entry = ledger.entryOf(record)
      const statements = [...(entry?.statements.values() ?? [])]
      return { sinceMs, totals: entry?.totals ?? null, statements, ...ledger.awakeTimeOf(record) }
    },
  })
  return async ({ database, sort = 'own' }, { principal }) => {
    const name = internalName(principal.app, database)
    const record = components.database(name)
    const clusterId = record?.decree.clusterId ?? ''
    // Each poll would wait for plans that cannot come.
    const hasPlans = record !== undefined && isAvailable(record, components.reachable())
    const gathered = await gather({ name, clusterId })
    const nodes = [...gathered.reports.values()]
    const counts = sumUsage(nodes)
    const schema = { clusterId, definitions: sumTotals(nodes).definitions }
    const tallies = nodes.flatMap(({ statements }) => statements)
    const names =
      hasPlans && tallies.some(({ fingerprint }) => mayHaveQuotedValues(fingerprint))
        ? await plans.of(schema, NAMES, () => schemaNames(principal, database))
        : null
    const describe = async (tally: StatementTally): Promise<StatementUsage> => {
      const { fingerprint, sample, count, errors, rows, totalMs, durations } = tally
      const plan =
        sample === null || !hasPlans
          ? null
          : await plans.of(schema, fingerprint, () => components.explain(principal, database, sample))
      const p99_ms = quantileMs(durations, 0.99) ?? 0
      const times = { own_ms: roundMs(tally.ownMs), total_ms: roundMs(totalMs), p99_ms }
      return { fingerprint, count, errors, rows, ...times, full_scan: plan && scansTable(plan), plan }
    }
    return {
      database,
      ...counts,
      since: new Date(Math.max(...nodes.map(({ sinceMs }) => sinceMs))).toISOString(),
      statements: await Promise.all(
        topStatements(tallies, new Set(names?.map((name) => name.toLowerCase())), sort).map(describe),
      ),
      silent_nodes: gathered.silent,
    }
  }
}

const isAvailable = (record: DatabaseRecord, reachable: ReadonlySet<string>): boolean =>
  databaseHealth(record, (id) => (reachable.has(id) ? toldCondition(record, id) : 'unreachable')).status !==
  'unavailable'

const FIGURES: Readonly<Record<StatementSort, (tally: StatementTally) => number>> = {
  own: ({ ownMs }) => ownMs,
  mean: (tally) => tally.ownMs / tally.count,
  total: ({ totalMs }) => totalMs,
  p99: ({ durations }) => quantileMs(durations, 0.99) ?? 0,
  count: ({ count }) => count,
  rows: ({ rows }) => rows,
  errors: ({ errors }) => errors,
}

const topStatements = (
  tallies: readonly StatementTally[],
  names: ReadonlySet<string>,
  sort: StatementSort,
): readonly StatementTally[] => {
  const sums = new Map<string, StatementTally>()
  for (const tally of tallies) {
    const fingerprint = withoutQuotedValues(tally.fingerprint, names)
    const sum = sums.get(fingerprint) ?? emptyStatement(fingerprint)
    sums.set(fingerprint, sum)
    addStatement(sum, tally)
  }
  const figure = FIGURES[sort]
  return [...sums.values()].sort((a, b) => figure(b) - figure(a) || byOwnTime(a, b)).slice(0, TOP_STATEMENTS)
}
