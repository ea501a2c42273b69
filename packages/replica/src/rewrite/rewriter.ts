import { randomBytes } from 'node:crypto'
import { DbClusterError, isDbClusterError, LIMITS } from '@dbcluster/protocol'
import {
  afterDefinition,
  alterColumn,
  altersColumn,
  applicationIdWrites,
  type BoundPlan,
  type ConnectionPast,
  calledFunctions,
  checkReferences,
  checkTemporaryName,
  type Dialect,
  HIDDEN_TABLES,
  isRead,
  type KnownSchema,
  listsTables,
  MAY_BE_RANDOM,
  mayUseVectorIndex,
  NO_PAST,
  needsKnownSchema,
  pastAfter,
  RANDOM_ROWS_MAX_BYTES,
  redefine,
  type StatementPlan,
  sealedGeneration,
  surelyInserts,
  usesCatalogTexts,
  withOriginalTexts,
  withoutHiddenTable,
  withVectorSearch,
} from '@dbcluster/sql'
import { preparedStatement } from '@dbcluster/sql/internal'
import type { CheckedStatement } from '../check-statements.js'
import { STAR } from '../entries/exact-rows.js'
import type { Execution } from '../execution.js'
import { atStatement, readFailure } from '../failures.js'
import { knownSchema } from '../lookups/known-schema.js'
import type { Atomicity } from '../program.js'
import { needsColumns } from '../reads/describe.js'
import { RetryHints } from './retry-hints.js'

const NOTHING_KNOWN: KnownSchema = new Map()

/** The size limit of a rewritten statement. It exceeds the limit for a caller's SQL, because the rewrite may add values to each row of an `INSERT`. */
const limits = { sqlMaxBytes: 4 * LIMITS.sqlBytes }

/** The size limit for all random values that the node generates for one request. The values are stored in the request's Raft log entry. */
const REQUEST_RANDOM_MAX_BYTES = 2 * RANDOM_ROWS_MAX_BYTES

/** The error codes that mean that rqlited cannot run a statement. In a batch, only that statement fails, and the others still run. */
const FAILS_ALONE: ReadonlySet<string> = new Set(['SQL_FORBIDDEN', 'SQL_ERROR'])

/** Matches DDL that may fail because of existing rows. The columns of a later `SELECT *` are uncertain until such DDL has run. */
const MAY_FAIL_ON_ROWS = /^(?:ALTER|DROP) TABLE$/

interface WriteOptions {
  readonly atomicity: Atomicity
  /** Present if the statements continue an open transaction. */
  readonly earlier?: {
    readonly state: RewriteState
    /** The schema that the transaction began with. */
    readonly schema: () => Promise<KnownSchema>
    /** The SQL dialect for the transaction's reads. The reads run on a private view, which may use a different SQLite version than rqlited. */
    readonly readDialect: Dialect
  }
}

/** What the rewriter must remember about a transaction's earlier statements to rewrite the later ones. */
export interface RewriteState {
  /** The schema, including the transaction's changes so far. Undefined until a statement needs the schema. */
  readonly schema: KnownSchema | undefined
  readonly past: ConnectionPast
  readonly hasWrites: boolean
  /** Whether the database contains any of the node's internal tables. If so, reads are rewritten to hide those tables. */
  readonly hides: boolean
  /** How many bytes of random values the rewriter has generated for the transaction so far. */
  readonly drawn: number
}

export const FIRST_STATE: RewriteState = { schema: undefined, past: NO_PAST, hasWrites: false, hides: false, drawn: 0 }

/** The maximum number of attempts per request; a few usually suffice. A rewrite causes a retry if, for example, it supplies too few random values. */
export const ATTEMPTS_MAX = 100

/** Whether the rewritten statement relies on a guess, such as a row count. A wrong guess causes an error in this statement or in a later one. */
export const isGuess = (statement: CheckedStatement | undefined): boolean =>
  (statement?.drawnBytes ?? 0) > 0 || (statement?.after?.length ?? 0) > 0 || statement?.isReliedOn === true

/** Rewrites the statements of one request so that they have the same effect on every replica and at every replay of the log. */
export class Rewriter {
  readonly execution: Execution
  readonly statements: readonly CheckedStatement[]
  readonly options: WriteOptions
  /** What failed attempts have revealed about each statement, such as its row count. Indexed like `statements`; most statements have no entry. */
  readonly #hints: RetryHints[] = []
  /** The indexes of the batch's DDL statements that are known to fail. */
  readonly #failing = new Set<number>()
  #failures = 0
  #state = FIRST_STATE
  /** How many statements needed random values in the last rewrite. The next rewrite divides its budget of random bytes by this number. */
  #drawing: number | undefined

  constructor(execution: Execution, statements: readonly CheckedStatement[], options: WriteOptions) {
    this.execution = execution
    this.statements = statements
    this.options = options
  }

  /** Saves facts from a statement's error, such as the real row count, to improve the next rewrite. @returns whether any fact was new */
  learn(index: number, error: DbClusterError): boolean {
    const isNew = this.#hintsOf(index).learn(error)
    if (isNew) this.#failures += 1
    return isNew
  }

  /** Makes later rewrites assume that the DDL statement at `index` fails. @returns false if that failure was already expected */
  expectFailure(index: number): boolean {
    const isNew = !this.#failing.has(index)
    this.#failing.add(index)
    return isNew
  }

  /** Makes later rewrites generate as many random values as allowed whenever the required number is unknown. */
  guessHigh(): void {
    this.#failures = Number.POSITIVE_INFINITY
  }

  /** Returns the {@link RewriteState} that results from rewriting only the first `count` statements. */
  async stateAfter(count: number): Promise<RewriteState> {
    if (count === this.statements.length) return this.#state
    const first = new Rewriter(this.execution, this.statements.slice(0, count), this.options)
    await first.rewrite()
    return first.#state
  }

  /**
   * Returns the rewritten form of each statement of the request.
   * @param given.schema the leader's schema, if the caller has just looked it up
   * @param given.withoutView whether an open transaction's reads will run in rqlited, instead of its private view
   * @throws DbClusterError `NONDETERMINISTIC_SQL` and others, with `statementIndex`
   */
  async rewrite(
    given: { readonly schema?: KnownSchema | undefined; readonly withoutView?: true } = {},
  ): Promise<readonly CheckedStatement[]> {
    const { statements } = this
    const { atomicity, earlier } = this.options
    const transaction = atomicity === 'transaction'
    const { foreignKeys, database } = this.execution
    const first = earlier?.state ?? FIRST_STATE
    const hasWrites = first.hasWrites || statements.some(({ plan }) => !isRead(plan))
    const readDialect = given.withoutView ? undefined : earlier?.readDialect
    const staysOnView = ({ plan }: CheckedStatement): boolean => readDialect !== undefined && isRead(plan)
    // In a transaction that writes, reads must be deterministic too. Otherwise a read could fail on just one replica, which alone would roll back.
    const fixesReads = transaction && hasWrites
    const isFixed = ({ plan }: CheckedStatement): boolean =>
      fixesReads || !isRead(plan) || (hasWrites && callsUuid(plan))
    const needsSchema = (one: CheckedStatement): boolean =>
      (isFixed(one) && needsKnownSchema(one.plan, one.args)) ||
      usesCatalogTexts(one.plan) ||
      listsTables(one.plan) ||
      mayUseVectorIndex(one.plan)
    let schema =
      first.schema ?? (statements.some(needsSchema) ? (given.schema ?? (await this.#schema())) : NOTHING_KNOWN)
    let hides = first.hides || HIDDEN_TABLES.some((name) => schema.has(name))
    let { past, drawn } = first
    let usedChars = 0
    const drawing = this.#drawing ?? statements.filter(({ plan }) => mayDraw(plan)).length
    const isBatch = atomicity === 'batch'
    const lastInsert = isBatch
      ? statements.findLastIndex(({ plan }) => plan.isInsert || plan.verb === 'CREATE TRIGGER')
      : -1
    const lastStar = isBatch ? statements.findLastIndex((one) => needsColumns(one) && STAR.test(one.plan.sql)) : -1
    const rewriteOne = (statement: CheckedStatement, index: number): CheckedStatement => {
      const shown = (given: StatementPlan): StatementPlan => {
        const mayFindOwn = hides || (isRead(given) && /table_list|temp/i.test(given.sql))
        const plan = mayFindOwn ? withoutHiddenTable(given, limits) : given
        return usesCatalogTexts(plan)
          ? withOriginalTexts(plan, schema.definitions?.map(({ sql }) => sql) ?? [], limits)
          : plan
      }
      const keepsRandom = staysOnView(statement)
      const dialect = (keepsRandom && readDialect) || this.execution.dialect
      const writtenSql = statement.plan.sql
      const idWrites = applicationIdWrites(statement.plan)
      if (idWrites !== undefined) {
        hides = true
        const [sql = '', ...after] = idWrites
        return Object.assign({}, statement, { plan: { ...statement.plan, sql }, after, given: statement })
      }
      const sealed = sealedGeneration(statement.plan)
      if (sealed !== undefined) {
        const { guard: check, store } = database.seal
        const [sql, ...after] = store(sealed)
        return Object.assign({}, statement, { plan: { ...statement.plan, sql }, check, after, given: statement })
      }
      if (!isFixed(statement)) {
        const { plan, args } = hasWrites || keepsRandom ? dialect.rewrite(statement, schema) : statement
        return Object.assign({}, statement, { plan: shown(plan), args, writtenSql })
      }
      if (statement.temporary && 'creates' in statement.temporary)
        checkTemporaryName(statement.temporary.creates, schema)
      const hints = mayDraw(statement.plan) ? this.#hintsOf(index) : undefined
      hints?.guess(this.#failures, drawing)
      const { randomNeeds, randomGuessBytes, triggers, definitions } = hints ?? {}
      const moment = statement.moment?.() ?? { nowMs: this.execution.database.time.nowMs(), randomBytes }
      const context = { schema, past, limits, keepsRandom, randomNeeds, randomGuessBytes, ...moment }
      const fix = (bound: BoundPlan) => preparedStatement(bound, context)
      const made = dialect.rewriteAndFix(statement, schema, fix)
      drawn += made.randomBytes
      if (drawn > REQUEST_RANDOM_MAX_BYTES) throw tooRandom()
      const plan = shown(made.plan)
      if (transaction) past = pastAfter(past, plan, schema)
      const setsRowid = surelyInserts(plan, schema)
      const creates = plan.kind === 'ddl' && plan.verb.startsWith('CREATE')
      const check = creates ? database.seal.guard : foreignKeys ? checkReferences(plan, schema) : undefined
      const altered = altersColumn(plan)
        ? alterColumn(plan, { schema, dialect, limits, definitions, triggers, usedChars })
        : undefined
      if (altered !== undefined) {
        // Record that changes() is now unreliable. The node emulates ALTER COLUMN with extra statements, which overwrite SQLite's row count.
        past = { ...past, changes: false }
        usedChars = altered.usedChars
      }
      const redefined = altered ?? (plan.kind === 'ddl' ? redefine(schema, plan, { triggers, limits }) : undefined)
      const renewed = plan.verb === 'REINDEX' ? dialect.afterReindex(plan, schema) : undefined
      const isReliedOn =
        (index < lastInsert && movesDefaults(plan, schema, redefined?.schema)) ||
        (index < lastStar && MAY_FAIL_ON_ROWS.test(plan.verb))
      const willFail = this.#failing.has(index)
      if (!willFail) schema = renewed?.reduce(afterDefinition, schema) ?? redefined?.schema ?? schema
      const after = renewed?.map(({ sql }) => sql) ?? redefined?.after
      const { args, randomBytes: drawnBytes } = made
      return Object.assign({}, statement, {
        plan: altered?.plan ?? plan,
        onCopy: altered?.onCopy,
        args,
        setsRowid,
        check,
        after,
        drawnBytes,
        writtenSql,
        given: statement,
        isReliedOn,
        willFail,
      })
    }
    const rewritten = statements.map((statement, index) =>
      atStatement(index, () => {
        try {
          return rewriteOne(staysOnView(statement) ? withVectorSearch(statement, schema, false) : statement, index)
        } catch (error) {
          if (!(isBatch || staysOnView(statement)) || !isDbClusterError(error) || !FAILS_ALONE.has(error.code))
            throw error
          return Object.assign({}, statement, { refusal: error })
        }
      }),
    )
    this.#state = { schema: schema === NOTHING_KNOWN ? undefined : schema, past, hasWrites, hides, drawn }
    if (drawn > first.drawn) this.#drawing = rewritten.filter(({ drawnBytes = 0 }) => drawnBytes > 0).length
    return rewritten
  }

  #hintsOf(index: number): RetryHints {
    this.#hints[index] ??= this.statements[index]?.moment?.().hints ?? new RetryHints()
    return this.#hints[index]
  }

  async #schema(): Promise<KnownSchema> {
    try {
      return await (this.options.earlier?.schema() ?? knownSchema(this.execution))
    } catch (error) {
      throw readFailure(error, this.execution.deadline)
    }
  }
}

/** Whether a statement calls uuid(). rqlited lacks that function, so the node must supply the values even for a read. */
const callsUuid = ({ sql }: StatementPlan): boolean => MAY_BE_RANDOM.test(sql) && calledFunctions(sql).includes('uuid')

/** Whether the rewrite may have to guess something, such as how many rows of an `INSERT … SELECT` need a random default. */
const mayDraw = ({ kind, isInsert, computed, sql }: StatementPlan): boolean =>
  kind === 'ddl' || (isInsert && computed.length > 0) || MAY_BE_RANDOM.test(sql)

/** Whether a DDL statement changes or drops a nondeterministic column default, such as random(). Later INSERTs then need a different rewrite. */
const movesDefaults = ({ verb }: StatementPlan, before: KnownSchema, after = before): boolean => {
  const listOf = (schema: KnownSchema): string =>
    JSON.stringify([...schema].flatMap(([name, { defaults }]) => (defaults.length === 0 ? [] : [name, defaults])))
  return (verb === 'ALTER TABLE' || verb === 'DROP TABLE') && listOf(before) !== listOf(after)
}

const tooRandom = (): DbClusterError =>
  new DbClusterError(
    'NONDETERMINISTIC_SQL',
    `the rows of the request need more than ${REQUEST_RANDOM_MAX_BYTES / 2 ** 20} MiB of random values`,
    { hint: 'divide its statements among several requests' },
  )
