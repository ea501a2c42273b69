import { originalDefinition } from './determinism/original-definition.js'
import { isOlder } from './dialect/engine.js'
import { asciiLower, nameOf } from './identifier.js'
import { significantTokens } from './lexer.js'
import type { StatementPlan } from './plan.js'
import type { SqlPlanner } from './planner.js'
import { refusal } from './refusals.js'
import type { Token } from './token.js'

/** A memory fault of older versions of SQLite that a statement can reach. */
interface SqliteFault {
  readonly fixedIn: string
  readonly advisories: string
  /** What is refused, and what to write instead. */
  readonly what: string
  readonly instead: string
  /** A quick test of the text; only a statement that passes it is split into tokens. */
  readonly mayReach: (sql: string) => boolean
  /** The token at which the statement could reach the fault. */
  readonly find: (sql: string, tokens: readonly Token[]) => Token | undefined
}

/** `concat_ws` multiplies the length of its separator by the number of its arguments, in 32 bits. That takes megabytes. */
const SEPARATOR_MAX_CHARS = 1_000

/** SQLite numbers the columns and the aggregate calls of an aggregate query in 16 bits, with a sign. */
const AGGREGATE_TERMS_MAX = 32_000
const AGGREGATES = /^(?:avg|count|group_concat|jsonb?_group_array|jsonb?_group_object|max|min|string_agg|sum|total)$/

const isName = ({ type }: Token): boolean => type === 'word' || type === 'quoted'

const findLongSeparator = (sql: string, tokens: readonly Token[]): Token | undefined =>
  tokens.find((token, at) => {
    if (!isName(token) || tokens[at + 1]?.type !== 'lparen' || asciiLower(nameOf(sql, token)) !== 'concat_ws')
      return false
    const [separator, next] = tokens.slice(at + 2, at + 4)
    if (separator === undefined || (next?.type !== 'comma' && next?.type !== 'rparen')) return true
    const text = sql.slice(separator.start, separator.end)
    const isLiteral = separator.type === 'string' || separator.type === 'number' || asciiLower(text) === 'null'
    return !isLiteral || text.length > SEPARATOR_MAX_CHARS
  })

/** Counts what the text shows. Views and subqueries that are joined several times can multiply that. */
const findManyAggregateTerms = (sql: string, tokens: readonly Token[]): Token | undefined => {
  const columns = new Set<string>()
  let calls = 0
  let aggregate: Token | undefined
  for (const [at, token] of tokens.entries()) {
    const table = tokens[at - 1]?.type === 'dot' ? tokens[at - 2] : undefined
    // Next to a dot, SQLite takes a string for a name.
    if (!isName(token) && (token.type !== 'string' || table === undefined)) continue
    const name = asciiLower(nameOf(sql, token))
    const isCall = tokens[at + 1]?.type === 'lparen' && AGGREGATES.test(name)
    if (isCall || (token.type === 'word' && name === 'group')) aggregate ??= token
    if (isCall) calls += 1
    else columns.add(table === undefined ? name : `${nameOf(sql, table)}.${name}`)
  }
  return Math.max(calls, columns.size) > AGGREGATE_TERMS_MAX ? aggregate : undefined
}

const FAULTS: readonly SqliteFault[] = [
  {
    fixedIn: '3.49.1',
    advisories: 'CVE-2025-3277, CVE-2025-29087',
    what: 'concat_ws() with a separator that is not a short literal',
    instead: "write the separator into the statement, as in concat_ws(', ', a, b), or join the values with ||",
    mayReach: (sql) => /concat_ws/i.test(sql),
    find: findLongSeparator,
  },
  {
    fixedIn: '3.50.2',
    advisories: 'CVE-2025-6965',
    what: `an aggregate query with more than ${AGGREGATE_TERMS_MAX} columns or aggregate calls`,
    instead: 'split it into statements with at most 2000 of each',
    mayReach: (sql) =>
      sql.length > 2 * AGGREGATE_TERMS_MAX && /group|(?:avg|count|max|min|string_agg|sum|total)\b/i.test(sql),
    find: findManyAggregateTerms,
  },
]

/**
 * A planner that also refuses statements which could reach a known memory fault of SQLite.
 * @param oldestSqlite the oldest version that may run the statement, such as `3.45.1`; undefined counts as affected. It is called
 * only for such statements
 * @returns a planner that also throws DbClusterError `SQL_FORBIDDEN`
 */
export const refusingSqliteFaults = (planner: SqlPlanner, oldestSqlite: () => string | undefined): SqlPlanner => {
  const known = new WeakMap<StatementPlan, readonly Reached[]>()
  return {
    plan: (sql) => {
      const plan = planner.plan(sql)
      let reached = known.get(plan)
      if (reached === undefined) {
        reached = faultsIn(plan.kind === 'ddl' ? originalDefinition(sql) : sql)
        known.set(plan, reached)
      }
      for (const { fault, offset } of reached) {
        const version = oldestSqlite()
        if (!isOlder(version, fault.fixedIn)) continue
        const message = `${fault.what} is not allowed while a node runs SQLite ${version ?? 'of an unknown version'} (${fault.advisories})`
        const hint = `${fault.instead}; or have the operator upgrade rqlite to one with SQLite ${fault.fixedIn} or newer`
        throw refusal('SQL_FORBIDDEN', message, hint, offset)
      }
      return plan
    },
  }
}

interface Reached {
  readonly fault: SqliteFault
  readonly offset: number
}

const faultsIn = (sql: string): readonly Reached[] =>
  FAULTS.flatMap((fault) => {
    const token = fault.mayReach(sql) ? fault.find(sql, significantTokens(sql)) : undefined
    return token === undefined ? [] : [{ fault, offset: token.start }]
  })
