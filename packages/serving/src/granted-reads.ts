import type { OperationOf, TransportAnswer, TransportCallOptions } from '@dbcluster/client'
import type { UsageCounter } from '@dbcluster/monitor/usage'
import type { JsonRows } from '@dbcluster/protocol'
import {
  type Consistency,
  isDbClusterError,
  type OperationName,
  type SqlArgs,
  toDbClusterError,
  valuesOf,
} from '@dbcluster/protocol'
import { Deadline, FairTurns, type Grant, monotonicMs, readRows, readStatement } from '@dbcluster/query'
import type { FileReader, ReadJob } from '@dbcluster/reader'
import { isRead, type SqlPlanner, type StatementPlan } from '@dbcluster/sql'
import { type AskGrant, follows, type Grants, GrantTable } from './grants.js'

/** What reads are served with. */
export interface GrantedReadsComponents {
  readonly reader: Pick<FileReader, 'read' | 'readCheap'>
  readonly planner: SqlPlanner
  readonly askGrant: AskGrant
  /** Counts the reads that are answered here. The node counts all others. */
  readonly usage?: Pick<UsageCounter, 'count'>
}

type Answer<O extends OperationName> = TransportAnswer<O> | undefined

/** Who asks. */
type ReadOptions = Pick<TransportCallOptions, 'credential'>

/**
 * Reads files of databases that the node leads, or that sleep there, without sending each request to the node. The node grants that for a moment, and
 * while reads go on the grant is renewed beside them. What cannot be done here goes to the node: it knows why.
 */
export class GrantedReads {
  readonly #components: GrantedReadsComponents
  readonly #grants: GrantTable
  readonly #turns = new FairTurns(() => performance.now())

  constructor(components: GrantedReadsComponents) {
    this.#components = components
    this.#grants = new GrantTable(components.askGrant)
  }

  /** The rows of a query, if that takes microseconds and there is a grant. */
  answerNow<O extends OperationName>(operation: OperationOf<O>, options: ReadOptions): Promise<Answer<O>> | undefined {
    if (!isQuery(operation) || needsProof(operation)) return undefined
    const startedMs = monotonicMs()
    const grants = this.#grants.of(options.credential, operation.database)
    const grant = grants.current(startedMs)
    return grant && this.#readCheap(operation, { grants, grant, options, startedMs })
  }

  /**
   * The rows of a query, if the node grants it; undefined where the node must answer.
   * @throws DbClusterError what SQLite answers; `TIMEOUT`, `CANCELLED`
   */
  async answer<O extends OperationName>(operation: OperationOf<O>, options: TransportCallOptions): Promise<Answer<O>> {
    if (!isQuery(operation)) return undefined
    const { credential, timeoutMs, signal } = options
    const startedMs = monotonicMs()
    const grants = this.#grants.of(credential, operation.database)
    const deadline = new Deadline(timeoutMs)
    if (signal?.aborted === true) deadline.cancel()
    signal?.addEventListener('abort', deadline.cancel, { once: true })
    try {
      const isProven = needsProof(operation)
      const { last } = grants
      const next = isProven ? grants.proven() : grants.next()
      // Read meanwhile: the rows count if the next grant is for the same file, in the same term.
      const early = last && !isProven ? this.#rowsOf(operation, last) : undefined
      const grant = await deadline.wait(next)
      if (grant === undefined) return undefined
      const given = { grants, grant, options, startedMs }
      const rows = last && follows(grant, last) ? early : undefined
      return (
        (await this.#readCheap<O>(operation, given, rows)) ??
        (await this.#read<O>(operation, { deadline, timeoutMs, ...given }))
      )
    } finally {
      deadline.end()
    }
  }

  /** rqlited is about to open, close or replace a file. */
  release(): void {
    this.#grants.release()
  }

  async #readCheap<O extends OperationName>(
    query: OperationOf<'query'>,
    given: Given,
    early?: Promise<Read | undefined>,
  ): Promise<Answer<O>> {
    const read = await (early ?? this.#rowsOf(query, given.grant))
    return read === undefined || !given.grants.holds(given.grant) ? undefined : this.#answered(query, given, read)
  }

  /** The rows of a read that takes microseconds; undefined for others. */
  async #rowsOf(query: OperationOf<'query'>, grant: Grant): Promise<Read | undefined> {
    const planned = this.#plan(query, grant)
    if (planned === undefined) return undefined
    try {
      const rows = await this.#components.reader.readCheap(planned.job)
      return rows && { plan: planned.plan, rows }
    } catch {
      return undefined // the way that may take longer finds out why
    }
  }

  async #read<O extends OperationName>(
    query: OperationOf<'query'>,
    given: Given & { readonly deadline: Deadline; readonly timeoutMs: number },
  ): Promise<Answer<O>> {
    const { grants, grant, deadline, timeoutMs, options } = given
    const planned = this.#plan(query, grant)
    if (planned === undefined) return undefined
    const { plan, job } = planned
    let endTurn: (() => void) | undefined
    try {
      endTurn = await this.#turns.take(options.credential ?? '', deadline)
      const rows = await readRows(this.#components.reader, job, deadline)
      const holds = rows !== undefined && (await grants.stillHolds(grant))
      return holds ? this.#answered(query, given, { plan, rows }) : undefined
    } catch (thrown) {
      // The node finds out whether another replica can answer.
      if (deadline.error === undefined && isDbClusterError(thrown) && thrown.status >= 500) return undefined
      const error = deadline.error ?? thrown
      const durationMs = monotonicMs() - given.startedMs
      const { code, message } = toDbClusterError(error)
      this.#count(grant, plan, { durationMs, timeoutMs, rowsReturned: 0, code, message })
      throw error
    } finally {
      endTurn?.()
    }
  }

  #answered<O extends OperationName>(query: OperationOf<'query'>, given: Given, { plan, rows }: Read): Answer<O> {
    const { grants, grant, startedMs } = given
    const { servedBy, rate } = grant
    grants.served()
    const durationMs = monotonicMs() - startedMs
    this.#count(grant, plan, { durationMs, rowsReturned: rows.count, code: undefined })
    const meta = { servedBy, durationMs, attempts: 1, consistency: levelOf(query), ...(rate && { rate }) }
    return { result: query.json === undefined ? valuesOf(rows) : rows, meta } as unknown as TransportAnswer<O>
  }

  #count({ account }: Grant, source: StatementPlan, ended: Ended): void {
    if (account === undefined) return
    const { durationMs, timeoutMs, rowsReturned, code, message } = ended
    const statements = [{ source, isRead: true, rowsReturned, rowsChanged: 0, code, message }]
    this.#components.usage?.count(account, { statements, durationMs, timeoutMs, code })
  }

  /** What to read; undefined for a statement that the node must look at. */
  #plan({ statement, json }: OperationOf<'query'>, { file, limits }: Grant): PlannedRead | undefined {
    const { sql, args, types = false } = statement
    try {
      const plan = this.#components.planner.plan(sql)
      if (!isRead(plan) || SHOWS_SCHEMA.test(sql)) return undefined
      const withObjects = json === 'arraysAndObjects'
      const job = {
        file,
        limits: { rowsMax: limits.resultRowsMax, bytesMax: limits.resultBytesMax },
        statement: { withObjects, ...readStatement(plan, args as SqlArgs | undefined, { types }) },
      }
      return { plan, job }
    } catch {
      return undefined
    }
  }
}

/** One read under a grant. */
interface Given {
  readonly grants: Grants
  readonly grant: Grant
  readonly options: ReadOptions
  readonly startedMs: number
}

interface PlannedRead {
  readonly plan: StatementPlan
  readonly job: ReadJob
}

interface Read {
  readonly plan: StatementPlan
  readonly rows: JsonRows
}

/** How a read ended. */
interface Ended {
  readonly durationMs: number
  readonly rowsReturned: number
  readonly code: string | undefined
  readonly message?: string
  readonly timeoutMs?: number
}

/** Of these the node knows how their owner wrote them, or rows must be written as objects, which takes a query. */
const SHOWS_SCHEMA = /^explain|pragma|sqlite_(?:schema|master)/i

/** A peek goes to the node, because a grant keeps the database awake. */
const isQuery = (operation: OperationOf<OperationName>): operation is OperationOf<'query'> =>
  operation.op === 'query' && operation.peek !== true

const levelOf = ({ consistency = 'weak' }: OperationOf<'query'>): Consistency => consistency

const needsProof = (query: OperationOf<'query'>): boolean => ['strong', 'linearizable'].includes(levelOf(query))
