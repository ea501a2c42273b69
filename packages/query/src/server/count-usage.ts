import type { CountedStatement, UsageAccount } from '@dbcluster/monitor/usage'
import {
  type DatabaseRecord,
  type DataOperation,
  type DbClusterError,
  type ErrorBody,
  errorTraits,
  type JsonRows,
  type OperationResults,
  type Principal,
  type StatementResult,
  type WriteResult,
} from '@dbcluster/protocol'
import type { CheckedStatement, RequestContext } from '@dbcluster/replica'
import { isRead, quoteIdentifier, type StatementPlan, startOfStatement, transactionControl } from '@dbcluster/sql'
import { isPeek } from '../routing/peek.js'
import type { QueryComponents } from './components.js'

type Usage = QueryComponents['usage']
type Outcome = Partial<WriteResult> | JsonRows | { readonly error: Pick<ErrorBody, 'code' | 'message'> }

/** The account that a request's usage counts for. @param database the database's name within its app */
export const accountOf = ({ app, subject }: Principal, database: string, { decree }: DatabaseRecord): UsageAccount => ({
  app,
  database,
  clusterId: decree.clusterId,
  subject,
})

/**
 * Begins to count a request for a database that exists. Only the node that the client sent it to counts it, so forwarding and
 * retries between nodes add nothing.
 * @returns undefined if the request does not count
 */
export const meterOf = (
  { usage }: Pick<QueryComponents, 'usage'>,
  { hops, principal, request }: RequestContext,
  { operation, record }: { readonly operation: DataOperation; readonly record: DatabaseRecord | undefined },
): Meter | undefined => {
  if (record === undefined || hops > 0) return undefined
  if (operation.op === 'schema' || operation.op === 'export' || isPeek(operation)) return undefined
  return new Meter(usage, accountOf(principal, operation.database, record), { operation, timeoutMs: request.timeoutMs })
}

/** Counts one request when it ends. Call one of its methods, once. */
export class Meter {
  readonly #usage: Usage
  readonly #account: UsageAccount
  readonly #operation: DataOperation
  readonly #timeoutMs: number | undefined
  readonly #startedMs: number

  constructor(
    usage: Usage,
    account: UsageAccount,
    request: { readonly operation: DataOperation; readonly timeoutMs: number | undefined; readonly startedMs?: number },
  ) {
    this.#usage = usage
    this.#account = account
    this.#operation = request.operation
    this.#timeoutMs = request.timeoutMs
    this.#startedMs = request.startedMs ?? performance.now()
  }

  /** The check refused a statement, so none of the others ran. */
  refused({ code, statementIndex }: DbClusterError): void {
    const texts = textsOf(this.#operation)
    const source = texts[statementIndex ?? (texts.length === 1 ? 0 : -1)]
    if (source === undefined) return this.#count([], code)
    const start = startOfStatement(source, 0)
    const reads = this.#operation.op === 'query' || /^select\b/i.test(source.slice(start, start + 7))
    this.#count([{ source, ownMs: 0, isRead: reads, rowsReturned: 0, rowsChanged: 0, code }], code)
  }

  /** The request has a result. Some of its statements may have failed. */
  answered(checked: readonly CheckedStatement[], result: unknown): void {
    const { op } = this.#operation
    if (op !== 'batch' && op !== 'transaction' && op !== 'interact') return this.#ran(checked, [result as Outcome])
    const { results, failure } = result as Pick<OperationResults['transaction'], 'failure'> & {
      readonly results: readonly StatementResult[]
    }
    if (failure === undefined) return this.#ran(checked, results)
    // A failed transaction is rolled back, so its rows do not count. An open transaction keeps its earlier changes.
    const before = op === 'interact' ? results : results.map((one) => ({ ...one, rowsAffected: 0 }))
    this.#ran(checked, [...before, { error: failure }])
  }

  /** The request failed as a whole. */
  failed(checked: readonly CheckedStatement[], { code, message, statementIndex }: DbClusterError): void {
    // No replica ran the request. The client will retry, and the statements are counted then.
    if (errorTraits(code).retryable && code !== 'TIMEOUT') {
      const durationMs = performance.now() - this.#startedMs
      return this.#usage.countRequest(this.#account.app, { durationMs, code })
    }
    const failure = { error: { code, message } }
    const { length } = textsOf(this.#operation)
    // If the error has no index, all statements count as failed. If the request has no statements, the commit counts as failed.
    const outcomes: Outcome[] =
      statementIndex === undefined
        ? new Array(Math.max(1, length)).fill(failure)
        : [...new Array(statementIndex).fill({}), failure]
    this.#ran(checked, outcomes)
  }

  /** @param outcomes one for each statement of the request. An extra outcome at the end belongs to the commit */
  #ran(checked: readonly CheckedStatement[], outcomes: readonly Outcome[]): void {
    const operation = this.#operation
    const statements: CountedStatement[] = []
    let planned = 0
    for (const [at, outcome] of outcomes.entries()) {
      const sql = operation.op === 'interact' ? operation.statements[at]?.sql : undefined
      // Savepoints and commits have no plan. They count only if they fail.
      const one = sql !== undefined && transactionControl(sql) !== undefined ? undefined : checked[planned++]
      if (one !== undefined || 'error' in outcome)
        statements.push(statementOf(one?.plan ?? sql ?? controlOf(operation), outcome, one?.ownTime?.ms ?? 0))
    }
    this.#count(statements, statements.find(({ code }) => code !== undefined)?.code)
  }

  #count(statements: readonly CountedStatement[], code: string | undefined): void {
    const durationMs = performance.now() - this.#startedMs
    this.#usage.count(this.#account, { statements, code, durationMs, timeoutMs: this.#timeoutMs })
  }
}

const statementOf = (source: StatementPlan | string, outcome: Outcome, ownMs: number): CountedStatement => ({
  source,
  ownMs,
  isRead: typeof source !== 'string' && isRead(source),
  rowsReturned: 'count' in outcome ? outcome.count : (('rows' in outcome ? outcome.rows?.length : 0) ?? 0),
  rowsChanged: ('rowsAffected' in outcome ? outcome.rowsAffected : 0) ?? 0,
  code: 'error' in outcome ? outcome.error.code : undefined,
  message: 'error' in outcome ? outcome.error.message : undefined,
})

/** What a request does to its transaction, apart from its statements. */
const controlOf = (operation: DataOperation): string =>
  operation.op === 'interact' ? (operation.end ?? 'begin').toUpperCase() : 'COMMIT'

const textsOf = (operation: DataOperation): readonly string[] => {
  if ('statement' in operation) return [operation.statement.sql]
  if ('statements' in operation) return operation.statements.map(({ sql }) => sql)
  if (operation.op === 'createTable') return [operation.schema]
  return operation.op === 'dropTable' ? [`DROP TABLE ${quoteIdentifier(operation.table)}`] : []
}
