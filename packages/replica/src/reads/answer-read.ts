import { pause } from '@dbcluster/base'
import {
  type Consistency,
  type DataOperation,
  type DbClusterError,
  toDbClusterError,
  valuesOf,
} from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { assertionSql } from '@dbcluster/rqlite'
import { type KnownSchema, mayUseVectorIndex, readsCatalog, withVectorSearch } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { QueryLimits } from '../components.js'
import { batchResult, type StatementOutcome, transactionResult } from '../results.js'
import { asWritten, withCatalogAsWritten } from './as-written.js'
import { readDefinitions, schemaOfRows } from './definitions.js'
import type { ReadSource, RowsOutcome } from './read.js'
import { readStatement } from './read-statement.js'
import { readDataVersion, readSchema } from './schema.js'

/** The operations that can be answered without rqlited, provided that all their statements are reads. */
export type ReadOperation = Extract<DataOperation, { op: 'query' | 'execute' | 'batch' | 'transaction' | 'schema' }>

/** The values of shorter rows are parsed within milliseconds. */
const LONG_FROM_CHARS = 256 * 1024

const READ_OPERATIONS: ReadonlySet<string> = new Set(['query', 'execute', 'batch', 'transaction', 'schema'])

export const isReadOperation = (operation: DataOperation): operation is ReadOperation =>
  READ_OPERATIONS.has(operation.op)

/** How fresh the rows of an operation must be. Every transaction is `strong`, even if it only reads. */
export const consistencyOf = (operation: ReadOperation): Consistency => {
  if (operation.op === 'query') return operation.consistency ?? 'weak'
  return operation.op === 'transaction' ? 'strong' : 'weak'
}

/** An operation whose statements only read. */
export interface ReadRequest {
  readonly operation: ReadOperation
  readonly statements: readonly CheckedStatement[]
  readonly limits: QueryLimits
  /** Whether SQLite also encodes each row as a JSON object. This doubles the result's size, so avoid it for results sent to another process. */
  readonly withObjects?: boolean
}

/**
 * Runs a read-only operation and returns its result. A batch, or a transaction with `reportsFailure`, reports SQL errors in the result.
 * @returns undefined if `source` cannot provide the rows
 * @throws DbClusterError if `source` throws, or if a statement fails and the result cannot report that error
 */
export const answerRead = async (source: ReadSource, request: ReadRequest): Promise<unknown> => {
  const { operation, statements, withObjects = false } = request
  if (operation.op === 'schema') return operation.onlyVersion === true ? readDataVersion(source) : readSchema(source)
  const outcomes = await readChecked(source, statements, { stopsAtFailure: operation.op !== 'batch', withObjects })
  if (outcomes === undefined) return undefined
  const result = resultOf(request, outcomes)
  // The caller encodes the result next, which takes as long as its values did.
  if (outcomes.reduce((sum, one) => sum + ('rows' in one ? one.rows.length : 0), 0) > LONG_FROM_CHARS) await pause()
  return result
}

const resultOf = ({ operation, statements, limits }: ReadRequest, outcomes: readonly RowsOutcome[]): unknown => {
  const sizes = { limits, isApplied: false }
  if (operation.op === 'batch') return batchResult(asResults(statements, outcomes), sizes)
  if (operation.op === 'transaction')
    return transactionResult(asResults(statements, outcomes), sizes, operation.reportsFailure === true)
  const [rows] = outcomes as readonly [RowsOutcome]
  if ('error' in rows) throw rows.error
  if (operation.op === 'execute') return { rowsAffected: 0, lastInsertId: 0, ...valuesOf(rows) }
  return operation.op === 'query' && operation.json !== undefined ? rows : valuesOf(rows)
}

/** Runs a client's reads. @returns their outcomes, up to the first failure if `stopsAtFailure` is set; undefined if the source cannot answer */
export const readChecked: typeof readStored = (source, checked, options) =>
  (checked.some(({ plan }) => readsCatalog(plan)) ? readCatalog : readStored)(source, checked, options)

/** Runs queries on catalog tables such as `sqlite_schema`. CREATE statements in the results appear as the user wrote them, not as rewritten. */
const readCatalog: typeof readStored = async (source, checked, options) => {
  const statements = await withCatalogAsWritten(source, checked)
  const outcomes = statements && (await readStored(source, statements, options))
  return outcomes?.map((outcome, at) => {
    const plan = checked[at]?.plan
    if ('error' in outcome || plan === undefined || !readsCatalog(plan)) return outcome
    const { rows, ...rest } = valuesOf(outcome)
    return { ...rest, rows: asWritten(rows) }
  })
}

const readStored = async (
  source: ReadSource,
  checked: readonly CheckedStatement[],
  { stopsAtFailure, withObjects = false }: { readonly stopsAtFailure: boolean; readonly withObjects?: boolean },
): Promise<readonly RowsOutcome[] | undefined> => {
  const needsSchema = checked.some(({ plan }) => mayUseVectorIndex(plan))
  const definitions = needsSchema ? await readDefinitions(source) : undefined
  if (needsSchema && definitions === undefined) return undefined
  const schema = definitions && (await schemaOfRows(definitions))
  const bound = checked.map((statement) => boundOrRefused(statement, withObjects, schema))
  const statements = bound.filter(isAccepted)
  const accepted = statements.length === checked.length ? checked : checked.filter((_, at) => isAccepted(bound[at]))
  const found = statements.length === 0 ? [] : await source({ statements, checked: accepted, stopsAtFailure })
  if (found === undefined) return undefined
  const outcomes: RowsOutcome[] = []
  let next = 0
  for (const statement of bound) {
    const outcome = isAccepted(statement) ? found[next++] : statement
    if (outcome === undefined) break
    outcomes.push(outcome)
    if (stopsAtFailure && 'error' in outcome) break
  }
  return outcomes
}

/** Converts the outcomes of reads to the result format of writes. */
export const asResults = (
  statements: readonly CheckedStatement[],
  outcomes: readonly RowsOutcome[],
): readonly StatementOutcome[] =>
  outcomes.map((outcome, at) =>
    'error' in outcome
      ? outcome
      : { result: { rowsAffected: 0, lastInsertId: 0, ...(statements[at]?.assert !== true && valuesOf(outcome)) } },
  )

type Bound = ReadStatement | { readonly error: DbClusterError }

const isAccepted = (bound: Bound | undefined): bound is ReadStatement => bound !== undefined && !('error' in bound)

const boundOrRefused = (given: CheckedStatement, withObjects: boolean, schema: KnownSchema | undefined): Bound => {
  if (given.refusal !== undefined) return { error: given.refusal }
  try {
    const checked = withVectorSearch(given, schema, true)
    const bound = readStatement(checked.plan, checked.args, checked)
    if (checked.assert === true) return { ...bound, sql: assertionSql(bound.sql) }
    const writtenSql = checked === given ? given.writtenSql : undefined
    const statement = writtenSql === undefined ? bound : { ...bound, writtenSql }
    return withObjects ? { withObjects, ...statement } : statement
  } catch (error) {
    return { error: toDbClusterError(error) }
  }
}
