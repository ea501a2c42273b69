import { randomBytes } from 'node:crypto'
import { DbClusterError, isDbClusterError, LIMITS } from '@dbcluster/protocol'
import {
  APPLICATION_ID_TABLE,
  afterDefinition,
  applicationIdWrites,
  type BoundPlan,
  checkReferences,
  deterministicStatement,
  isRead,
  type KnownSchema,
  listsTables,
  NO_PAST,
  needsKnownSchema,
  pastAfter,
  RANDOM_ROWS_MAX_BYTES,
  redefine,
  SEAL_TABLE,
  type StatementPlan,
  sealedGeneration,
  surelyInserts,
  usesCatalogTexts,
  withOriginalTexts,
  withoutHiddenTable,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { atStatement, readFailure } from '../failures.js'
import { needsColumns } from '../reads/describe.js'
import { STAR } from './exact-rows.js'
import { knownSchema } from './known-schema.js'
import { Lessons } from './lessons.js'

const NOTHING_KNOWN: KnownSchema = new Map()

/** What a statement may grow to when values are written into it: an `INSERT` of many rows gets one for each. */
const limits = { sqlMaxBytes: 4 * LIMITS.sqlBytes }

/** Random values for the rows of all statements of a request. They are part of its entry in the Raft log. */
const REQUEST_RANDOM_MAX_BYTES = 2 * RANDOM_ROWS_MAX_BYTES

/** The codes for what rqlited's SQLite cannot compile or compute. A batch goes on behind these, as behind SQLite's own errors. */
const FAILS_ALONE: ReadonlySet<string> = new Set(['SQL_FORBIDDEN', 'SQL_ERROR'])

/** Definitions that change what `*` stands for, and that can fail although they work on an empty copy. */
const MAY_FAIL_ON_ROWS = /^(?:ALTER|DROP) TABLE$/

/** How statements are sent. */
export interface WriteOptions {
  readonly transaction: boolean
  /** Whether all of them may be sent again in another form: they are a transaction, or there is only one. */
  readonly repeatable: boolean
  /** They run on a copy only, which may draw its own random values. @default false */
  readonly onCopy?: boolean
  /** A copy answers their reads, unless the sender asks for the form that rqlited needs. @default false */
  readonly readsOnCopy?: boolean
}

/** Gives the statements of one request the form that has the same effect on every replica and at every replay. */
export class Rewriter {
  readonly #execution: Execution
  readonly #statements: readonly CheckedStatement[]
  readonly #options: WriteOptions
  /** By index. Most statements never need any. */
  readonly #lessons: Lessons[] = []
  /** The definitions of a batch that fail, by index. */
  readonly #failing = new Set<number>()
  #failures = 0
  /** How many statements got random values for their rows at the last rewrite. */
  #drawing: number | undefined

  constructor(execution: Execution, statements: readonly CheckedStatement[], options: WriteOptions) {
    this.#execution = execution
    this.#statements = statements
    this.#options = options
  }

  /** @returns whether the failure of a statement has shown how to rewrite it better */
  learn(index: number, error: DbClusterError): boolean {
    const isNew = this.#lessonsOf(index).learn(error)
    if (isNew) this.#failures += 1
    return isNew
  }

  /** From now on, the statements behind this definition find the schema without it. */
  expectFailure(index: number): void {
    this.#failing.add(index)
  }

  /** From now on, gives the statements as many random values as a guess may. */
  guessHigh(): void {
    this.#failures = Number.POSITIVE_INFINITY
  }

  /** One statement for each of the request. @throws DbClusterError `NONDETERMINISTIC_SQL` and others, with `statementIndex` */
  async rewrite(readsOnCopy = this.#options.readsOnCopy === true): Promise<readonly CheckedStatement[]> {
    const statements = this.#statements
    const { transaction, repeatable, onCopy: keepsRandom } = this.#options
    const { level, foreignKeys, dialect, database } = this.#execution
    const hasWrites = statements.some(({ plan }) => !isRead(plan))
    const goesToRqlited = ({ plan }: CheckedStatement): boolean =>
      hasWrites && keepsRandom !== true && !(readsOnCopy && isRead(plan))
    // Nothing enters a replica's state by reads alone. Outside of a transaction, nothing depends on whether a read fails.
    const fixesReads = transaction && hasWrites
    const isFixed = ({ plan }: CheckedStatement): boolean => fixesReads || !isRead(plan)
    const needsSchema = (one: CheckedStatement): boolean =>
      (isFixed(one) && needsKnownSchema(one.plan, one.args)) || usesCatalogTexts(one.plan) || listsTables(one.plan)
    let schema = statements.some(needsSchema) ? await this.#schema() : NOTHING_KNOWN
    let hides = schema.has(APPLICATION_ID_TABLE) || schema.has(SEAL_TABLE)
    let past = NO_PAST
    let drawn = 0
    const drawing = this.#drawing ?? statements.filter(({ plan }) => mayDraw(plan)).length
    const isBatch = !transaction && !repeatable
    const lastInsert = isBatch
      ? statements.findLastIndex(({ plan }) => plan.isInsert || plan.verb === 'CREATE TRIGGER')
      : -1
    const lastStar = isBatch ? statements.findLastIndex((one) => needsColumns(one) && STAR.test(one.plan.sql)) : -1
    const rewriteOne = (statement: CheckedStatement, index: number): CheckedStatement => {
      const shown = (given: StatementPlan): StatementPlan => {
        const mayFindOwn = hides || (isRead(given) && /table_list/i.test(given.sql))
        const plan = mayFindOwn ? withoutHiddenTable(given, limits) : given
        return usesCatalogTexts(plan)
          ? withOriginalTexts(plan, schema.definitions?.map(({ sql }) => sql) ?? [], limits)
          : plan
      }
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
        const { plan, args } = goesToRqlited(statement) ? dialect.rewrite(statement, schema) : statement
        return Object.assign({}, statement, { plan: shown(plan), args, writtenSql })
      }
      const lessons = mayDraw(statement.plan) ? this.#lessonsOf(index) : undefined
      lessons?.guess(this.#failures, drawing)
      const { randomNeeds, randomGuessBytes, triggers } = lessons ?? {}
      const moment = statement.moment?.() ?? { nowMs: Date.now(), randomBytes }
      const context = { schema, past, limits, level, keepsRandom, randomNeeds, randomGuessBytes, ...moment }
      const fix = ({ plan, args }: BoundPlan) => deterministicStatement(plan, args, context)
      const made = goesToRqlited(statement) ? dialect.rewriteAndFix(statement, schema, fix) : fix(statement)
      drawn += made.randomBytes
      if (drawn > REQUEST_RANDOM_MAX_BYTES) throw tooRandom()
      const plan = shown(made.plan)
      if (transaction) past = pastAfter(past, plan, schema)
      const setsRowid = surelyInserts(plan, schema)
      const creates = plan.kind === 'ddl' && plan.verb.startsWith('CREATE') && goesToRqlited(statement)
      const check = creates ? database.seal.guard : foreignKeys ? checkReferences(plan, schema) : undefined
      const redefined = plan.kind === 'ddl' ? redefine(schema, plan, { triggers, limits }) : undefined
      const renewed =
        plan.verb === 'REINDEX' && goesToRqlited(statement) ? dialect.afterReindex(plan, schema) : undefined
      const isReliedOn =
        (index < lastInsert && movesDefaults(plan, schema, redefined?.schema)) ||
        (index < lastStar && MAY_FAIL_ON_ROWS.test(plan.verb))
      const willFail = this.#failing.has(index)
      if (!willFail) schema = renewed?.reduce(afterDefinition, schema) ?? redefined?.schema ?? schema
      const after = renewed?.map(({ sql }) => sql) ?? redefined?.after
      const { args, randomBytes: drawnBytes } = made
      return Object.assign({}, statement, {
        plan,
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
          return rewriteOne(statement, index)
        } catch (error) {
          if (!isBatch || !isDbClusterError(error) || !FAILS_ALONE.has(error.code)) throw error
          return Object.assign({}, statement, { refusal: error })
        }
      }),
    )
    if (drawn > 0) this.#drawing = rewritten.filter(({ drawnBytes = 0 }) => drawnBytes > 0).length
    return rewritten
  }

  #lessonsOf(index: number): Lessons {
    this.#lessons[index] ??= this.#statements[index]?.moment?.().lessons ?? new Lessons()
    return this.#lessons[index]
  }

  async #schema(): Promise<KnownSchema> {
    try {
      return await knownSchema(this.#execution)
    } catch (error) {
      throw readFailure(error, this.#execution.deadline)
    }
  }
}

/** False for the usual writes, which need no guess. An `INSERT … SELECT` may omit a column with a random default. */
const mayDraw = ({ kind, isInsert, computed, sql }: StatementPlan): boolean =>
  kind === 'ddl' || (isInsert && computed.length > 0) || /random/i.test(sql)

/** Whether a definition changes or takes away the defaults that the node writes into the inserts of a table. */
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
