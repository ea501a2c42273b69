import type { Logger } from '@dbcluster/protocol'
import type { StatementPlan } from '@dbcluster/sql'
import { CUT, fingerprintOf, READ_MAX_CHARS } from './fingerprint.js'
import { observe } from './histogram.js'
import { withoutQuotedValues } from './quoted-names.js'
import { SlowLog } from './slow-log.js'
import { type CountedDatabase, emptyRequests, type RequestTally, type UsageDelivery } from './tallies.js'
import { tallyOf, UsageTable } from './usage-table.js'

/** Counts wait in a process for at most this time. */
const DELIVER_AFTER_MS = 1_000
/** The fingerprint stands in as the sample of a longer statement. */
const SAMPLE_MAX_CHARS = 1_000
/** SQL of one request that is read for new fingerprints. Its further statements count under the fingerprint {@link CUT}. */
export const REQUEST_READ_MAX_CHARS = 100_000
/** A lower time limit is the caller's choice. The default is 30 s, of which clients send the part that is left. */
const SHORT_TIMEOUT_MS = 25_000
/** SQLite's messages for a statement that may have a value without the right quotes. */
const NOT_UNDERSTOOD = /syntax error|unrecognized token|incomplete input|no such column/

/** The database that a request counts for, and who sent it. */
export interface UsageAccount extends CountedDatabase {
  /** The subject of the credential: `key:ID`, or that of a token. */
  readonly subject: string
}

/** One statement that ran, or failed. */
export interface CountedStatement {
  /** Its plan, or its text if the planner refused it. */
  readonly source: StatementPlan | string
  /** How long SQLite has worked on it. @default its share of the request's time */
  readonly ownMs?: number
  readonly isRead: boolean
  readonly rowsReturned: number
  readonly rowsChanged: number
  /** The error code, if it failed. */
  readonly code: string | undefined
  /** The message of that error. It may hold values, so it is not kept. */
  readonly message?: string | undefined
}

/** One request that was answered. */
export interface CountedRequest {
  /** They share the waits of the request equally. */
  readonly statements: readonly CountedStatement[]
  readonly durationMs: number
  /** The code of its first error. */
  readonly code: string | undefined
  /** The time limit that its caller set. */
  readonly timeoutMs?: number | undefined
}

/** Settings of a {@link UsageCounter}. */
export interface UsageCounterInit {
  /** A request that takes longer is logged. 0: none is. */
  readonly slowQueryMs: number
}

/** Collaborators of a {@link UsageCounter}. */
export interface UsageCounterComponents {
  readonly logger: Pick<Logger, 'warn'>
  /** Takes the counts to the ledger of the node. */
  deliver(delivery: UsageDelivery): void
}

interface Shape {
  readonly fingerprint: string
  readonly sample: string | null
}

const UNREAD: Shape = { fingerprint: CUT, sample: null }

/** Counts the requests that one process answers, and logs the slow ones. It keeps the counts only until it has delivered them. */
export class UsageCounter {
  readonly #slowQueryMs: number
  readonly #deliver: UsageCounterComponents['deliver']
  readonly #slowLog: SlowLog
  /** The planner caches plans by their text, and bounds their number. A fingerprint lives as long as its plan. */
  readonly #shapes = new WeakMap<StatementPlan, Shape>()
  #table = new UsageTable()
  #apps = new Map<string, RequestTally>()
  #codes = new Map<string, number>()
  #timer: NodeJS.Timeout | undefined

  constructor({ slowQueryMs }: UsageCounterInit, { logger, deliver }: UsageCounterComponents) {
    this.#slowQueryMs = slowQueryMs === 0 ? Number.POSITIVE_INFINITY : slowQueryMs
    this.#deliver = deliver
    this.#slowLog = new SlowLog(logger)
  }

  /** Counts a request and its statements. The database must exist, and the credential must be valid for it. */
  count(account: UsageAccount, request: CountedRequest): void {
    const { statements, durationMs } = request
    this.countRequest(account.app, request)
    const entry = this.#table.entryOf(account)
    const { totals } = entry
    const eachMs = durationMs / statements.length
    const allOwnMs = statements.reduce((sum, { ownMs = eachMs }) => sum + ownMs, 0)
    const waitMs = Math.max(0, durationMs - allOwnMs) / statements.length
    totals.timeMs += durationMs
    const budget = { chars: REQUEST_READ_MAX_CHARS }
    for (const statement of statements) {
      const { source, isRead, rowsReturned, rowsChanged, code, ownMs = eachMs } = statement
      const { fingerprint, sample } = this.#shapeOf(statement, budget)
      const tally = this.#table.statementOf(entry, fingerprint)
      const errors = code === undefined ? 0 : 1
      if (isRead) totals.reads += 1
      else totals.writes += 1
      if (typeof source !== 'string' && source.kind === 'ddl') totals.definitions += 1
      totals.errors += errors
      totals.rowsReturned += rowsReturned
      totals.rowsChanged += rowsChanged
      tally.sample ??= sample
      tally.count += 1
      tally.errors += errors
      tally.rows += Math.max(rowsReturned, rowsChanged)
      tally.ownMs += ownMs
      tally.totalMs += ownMs + waitMs
      observe(tally.durations, ownMs + waitMs)
    }
    if (durationMs > this.#slowQueryMs) this.#logSlow(account, request)
  }

  /** Counts a request for the activity of its app only: no replica took it, so its statements did not run. */
  countRequest(app: string, request: Omit<CountedRequest, 'statements'>): void {
    const { durationMs, code } = request
    let tally = this.#apps.get(app)
    if (tally === undefined) {
      tally = emptyRequests()
      this.#apps.set(app, tally)
      this.#timer ??= setTimeout(() => this.flush(), DELIVER_AFTER_MS).unref()
    }
    tally.requests += 1
    if (code !== undefined) tally.errors += 1
    observe(tally.durations, durationMs)
    const outcome = outcomeOf(request)
    this.#codes.set(outcome, (this.#codes.get(outcome) ?? 0) + 1)
  }

  /** Delivers the counts now. */
  flush(): void {
    if (this.#timer === undefined) return
    clearTimeout(this.#timer)
    const delivery = {
      databases: [...this.#table.entries()].map(tallyOf),
      apps: [...this.#apps],
      codes: [...this.#codes],
    }
    this.#timer = undefined
    this.#table = new UsageTable()
    this.#apps = new Map()
    this.#codes = new Map()
    this.#deliver(delivery)
  }

  #shapeOf({ source, message }: CountedStatement, budget = { chars: READ_MAX_CHARS }): Shape {
    const isText = typeof source === 'string'
    const plan = isText || (message !== undefined && NOT_UNDERSTOOD.test(message)) ? undefined : source
    const known = plan && this.#shapes.get(plan)
    if (known !== undefined) return known
    const sql = isText ? source : source.sql
    budget.chars -= Math.min(sql.length, READ_MAX_CHARS)
    if (budget.chars < 0) return UNREAD
    const fingerprint = detached(fingerprintOf(sql, plan === undefined))
    if (plan === undefined) return { fingerprint, sample: null }
    const shape = { fingerprint, sample: sampleOf(plan, fingerprint) }
    this.#shapes.set(plan, shape)
    return shape
  }

  #logSlow({ app, database, subject }: UsageAccount, { statements, durationMs, code }: CountedRequest): void {
    // Statements that are sent together have no times of their own.
    const named = statements.find((statement) => statement.code !== undefined) ?? statements[0]
    this.#slowLog.log(app, {
      database,
      ...(subject.startsWith('key:') ? { key_id: subject.slice('key:'.length) } : { subject }),
      fingerprint: named === undefined ? 'BEGIN or COMMIT' : withoutQuotedValues(this.#shapeOf(named).fingerprint),
      duration_ms: Math.round(durationMs),
      code: code ?? 'ok',
      ...(statements.length > 1 && { statements: statements.length }),
    })
  }
}

/** A caller that sets a short time limit has cancelled its request when the time is over. A write then has an unknown outcome. */
const outcomeOf = ({ code = 'ok', timeoutMs = SHORT_TIMEOUT_MS }: Omit<CountedRequest, 'statements'>): string =>
  timeoutMs < SHORT_TIMEOUT_MS && (code === 'TIMEOUT' || code === 'OUTCOME_UNKNOWN') ? 'CANCELLED' : code

/** The statement itself is the better sample: SQLite needs its literals to choose a partial index, or one on an expression. */
const sampleOf = ({ sql, kind, explain }: StatementPlan, fingerprint: string): string | null => {
  if (explain || (kind !== 'read' && kind !== 'write')) return null
  if (sql.length <= SAMPLE_MAX_CHARS) return detached(sql)
  return fingerprint.endsWith(CUT) ? null : fingerprint
}

/** V8 keeps the whole text of a request for as long as a slice of it lives. */
const detached = (text: string): string => Buffer.from(text).toString()
