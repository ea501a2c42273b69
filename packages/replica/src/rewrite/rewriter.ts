import { randomBytes } from 'node:crypto'
import { mapInSlices } from '@dbcluster/base'
import { type DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import {
  afterDefinition,
  alterColumn,
  altersColumn,
  applicationIdWrites,
  CREATE_POOL,
  calledFunctions,
  checkExpansion,
  checkReferences,
  checkSchemaSize,
  checkTemporaryName,
  type Dialect,
  fillPool,
  followLosses,
  HIDDEN_TABLES,
  isRead,
  type KnownSchema,
  REWRITTEN_LIMITS as limits,
  listsTables,
  MAY_BE_RANDOM,
  mayBeMended,
  mayUseVectorIndex,
  needsKnownSchema,
  pastAfter,
  poolNeedOf,
  redefine,
  type StatementPlan,
  sealedGeneration,
  showsEarlierRowid,
  surelyInserts,
  UUID_FUNCTIONS,
  usesCatalogTexts,
  usesPool,
  withOriginalTexts,
  withoutHiddenTable,
  withVectorSearch,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { STAR } from '../entries/exact-rows.js'
import type { Execution } from '../execution.js'
import { atIndex, readFailure } from '../failures.js'
import { knownSchema } from '../lookups/known-schema.js'
import type { Atomicity } from '../program.js'
import { needsColumns } from '../reads/describe.js'
import { checkDrawn, MAY_FAIL_ON_ROWS, mayDraw, movesDefaults } from './guesses.js'
import { RetryHints } from './retry-hints.js'
import { FIRST_STATE, type RewriteState, withLossCheck } from './rewrite-state.js'
import { rewriteStatement } from './rewrite-statement.js'

const NOTHING_KNOWN: KnownSchema = new Map()

/** The error codes that mean that rqlited cannot run a statement. In a batch, only that statement fails, and the others still run. */
const FAILS_ALONE: ReadonlySet<string> = new Set(['SQL_FORBIDDEN', 'SQL_ERROR'])

interface WriteOptions {
  readonly atomicity: Atomicity
  /** Present if the statements continue an open transaction. */
  readonly earlier?: {
    readonly state: RewriteState
    /** The schema that the transaction began with. */
    readonly schema: () => Promise<KnownSchema>
    /** The SQL dialect for the transaction's reads. The reads run on a private view, which may use a different SQLite version than rqlited. */
    readonly readDialect: Dialect
    /** Whether later requests may restore the rows that a DROP TABLE takes from other tables. */
    readonly mayMend: boolean
  }
}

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
    // Other statements keep NOTHING_KNOWN, so that databases with different schemas share their rewrites.
    const needsTriggers = schema === NOTHING_KNOWN && statements.some(({ plan }) => plan.kind === 'write')
    const withTriggers = needsTriggers ? (given.schema ?? (await this.#schema())) : undefined
    let { past, drawn, losses } = first
    let usedChars = 0
    const drawing = this.#drawing ?? Math.max(1, statements.filter(({ plan }) => mayDraw(plan)).length)
    const isBatch = atomicity === 'batch'
    const lastInsert = isBatch
      ? statements.findLastIndex(({ plan }) => plan.isInsert || plan.verb === 'CREATE TRIGGER')
      : -1
    const lastStar = isBatch ? statements.findLastIndex((one) => needsColumns(one) && STAR.test(one.plan.sql)) : -1
    const rewriteOne = async (statement: CheckedStatement, index: number): Promise<CheckedStatement> => {
      const shown = (given: StatementPlan): StatementPlan => {
        const mayFindOwn = hides || (isRead(given) && /table_list|temp/i.test(given.sql))
        const plan = mayFindOwn ? withoutHiddenTable(given) : given
        return usesCatalogTexts(plan) ? withOriginalTexts(plan, schema.definitions?.map(({ sql }) => sql) ?? []) : plan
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
        const { plan, args } =
          hasWrites || keepsRandom ? await rewriteStatement(this.execution, statement, { dialect, schema }) : statement
        return Object.assign({}, statement, { plan: shown(plan), args, writtenSql })
      }
      if (statement.temporary && 'creates' in statement.temporary)
        checkTemporaryName(statement.temporary.creates, schema)
      const met = withTriggers ?? schema
      checkExpansion(statement.plan, met)
      const poolNeed = poolNeedOf(statement.plan, met)
      if (poolNeed !== undefined) past = { ...past, changes: false }
      const hints = poolNeed !== undefined || mayDraw(statement.plan) ? this.#hintsOf(index) : undefined
      hints?.guess(this.#failures, drawing)
      const { randomNeeds, randomGuessBytes, triggers, definitions } = hints ?? {}
      const moment = statement.moment?.() ?? { nowMs: database.time.nowMs(), randomBytes }
      const { nowMs, randomBytes: draw } = moment
      const fixed = { past, limits, keepsRandom, randomNeeds, randomGuessBytes, nowMs, randomBytes: draw }
      const made = await rewriteStatement(this.execution, statement, { dialect, schema, moment: fixed })
      const poolBytes = poolNeed && hints ? hints.poolBytes(poolNeed, this.#failures) : 0
      drawn += made.randomBytes + poolBytes
      checkDrawn(drawn)
      const pool = poolNeed && fillPool(draw(poolBytes), poolNeed)
      const plan = shown(made.plan)
      if (transaction) past = pastAfter(past, plan, schema)
      const setsRowid = surelyInserts(plan, schema)
      const showsRowid = showsEarlierRowid(plan, met)
      const creates = plan.kind === 'ddl' && plan.verb.startsWith('CREATE')
      const loses = foreignKeys ? checkReferences(plan, schema) : undefined
      const isJudgedLater = loses !== undefined && transaction && this.#mayMend(index, schema)
      const followed = isJudgedLater || losses.length > 0 ? followLosses(losses, plan, schema) : undefined
      losses = followed?.losses ?? losses
      const check = creates ? database.seal.guard : isJudgedLater ? undefined : loses
      if (isJudgedLater) past = { ...past, changes: false }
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
      const sizeCheck = redefined && checkSchemaSize(statement.plan, schema, redefined.schema)
      const willFail = this.#failing.has(index)
      if (!willFail) schema = renewed?.reduce(afterDefinition, schema) ?? redefined?.schema ?? schema
      let after = renewed?.map(({ sql }) => sql) ?? redefined?.after
      if (after !== undefined && [plan.sql, ...after].some(usesPool)) {
        after = [...CREATE_POOL, ...after]
        hides = true
      }
      if (sizeCheck !== undefined) after = [...(after ?? []), sizeCheck]
      const { args, randomBytes: drawnBytes } = made
      return Object.assign({}, statement, {
        schema: met,
        plan: altered?.plan ?? plan,
        onCopy: altered?.onCopy,
        args,
        setsRowid,
        showsRowid,
        check,
        before: followed === undefined ? pool : [...followed.before, ...(pool ?? [])],
        fillsPool: pool !== undefined,
        after,
        drawnBytes,
        writtenSql,
        given: statement,
        isReliedOn,
        willFail,
      })
    }
    const rewriteOrRefuse = async (statement: CheckedStatement, index: number): Promise<CheckedStatement> => {
      try {
        return await rewriteOne(staysOnView(statement) ? withVectorSearch(statement, schema, false) : statement, index)
      } catch (error) {
        if (!isDbClusterError(error)) throw error
        if (!(isBatch || staysOnView(statement)) || !FAILS_ALONE.has(error.code)) throw atIndex(error, index)
        return Object.assign({}, statement, { refusal: error })
      }
    }
    const rewritten = await mapInSlices(statements, rewriteOrRefuse, this.execution.deadline)
    this.#state = { schema: schema === NOTHING_KNOWN ? undefined : schema, past, hasWrites, hides, drawn, losses }
    if (drawn > first.drawn) this.#drawing = rewritten.filter((one) => one.drawnBytes || one.fillsPool).length
    return earlier === undefined ? withLossCheck(rewritten, this.#state) : rewritten
  }

  /** Whether later statements of the transaction may undo what this DROP TABLE does to other tables. */
  #mayMend(index: number, schema: KnownSchema): boolean {
    const [plan, ...later] = this.statements.slice(index).map((one) => one.plan)
    return this.options.earlier?.mayMend ?? mayBeMended(plan as StatementPlan, schema, later)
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

/** Whether a statement calls uuid() or its like. rqlited lacks those functions, so the node must supply the values even for a read. */
const callsUuid = ({ sql }: StatementPlan): boolean =>
  MAY_BE_RANDOM.test(sql) && calledFunctions(sql).some((name) => UUID_FUNCTIONS.has(name))
