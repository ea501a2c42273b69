import { isUtf8Database } from '@dbcluster/base'
import type { JsonRows, ValueFormat } from '@dbcluster/protocol'
import { isDamage } from '../read-failure.js'
import type { Times } from '../times.js'
import type { ReadStatement, ReadsJob } from '../types.js'
import { variantOf } from '../values.js'
import { loadModule } from '../wasm/instance.js'
import { Forms, TRUSTED } from './forms.js'
import { InlineConnection } from './inline-connection.js'
import { InlineEngine } from './inline-engine.js'
import { type InlineFile, InlineFiles } from './inline-files.js'
import type { MoveReason } from './moves.js'
import { JSON_VALUES } from './write-rows.js'

/** Loading a schema and compiling are paid once, so they get more time than a run. */
export const PREPARE_MS = 12
/** Larger jobs go to another process at once. */
export const INLINE_MAX = { statements: 32, sqlChars: 8_192, resultBytes: 256 * 1024 } as const
/** So many files get SQLite's page cache of 2 MB. Further files get a small one, which limits the memory of all together. */
const CACHE = { largeFiles: 100, largeKiB: 2_000, smallKiB: 128 } as const
/** When so much has been prepared, all connections start over. That bounds the memory of statements however large each is. */
export const KEPT_MAX_BYTES = 64 * 1024 * 1024
/** What a column's name and type count for the limit of several results, beside their characters. */
const COLUMN_BYTES = 8

const QUERY = /^(?:select|with|values)\b/i

/** Statements that see one file at one moment. */
export interface InlineJob extends Pick<ReadsJob, 'file' | 'statements' | 'limits'> {
  readonly schema?: ReadsJob['schema'] | undefined
  /** How long the statements may run together, in milliseconds. `Infinity` is for the node's own texts, and lifts the other checks too. */
  readonly budgetMs: number
  /** @default JSON, as {@link JsonRows} describes it */
  readonly format?: ValueFormat | undefined
  readonly times?: Times | undefined
}

/** Runs reads in the calling process, under a budget. Every call is synchronous. */
export class InlineReads {
  readonly files = new InlineFiles()
  readonly #forms = new Forms()
  #module: WebAssembly.Module | undefined
  #engine: InlineEngine | undefined

  /** The results of all statements, or why a reader process has to run them. */
  read(job: InlineJob): readonly JsonRows[] | MoveReason {
    const refusal = refusalOf(job)
    if (refusal !== undefined) return refusal
    const opened = this.#open(job)
    if (typeof opened === 'string') return opened
    this.#module ??= loadModule('reads')
    this.#engine ??= new InlineEngine(this.#module)
    const engine = this.#engine
    try {
      if (engine.keptBytes > KEPT_MAX_BYTES) this.#forgetTexts(engine)
      engine.begin(Math.max(job.budgetMs, PREPARE_MS))
      const outcome = this.#connect(engine, opened, job) ?? this.#runAll(engine, opened, job)
      if (engine.isBroken) return this.#discard()
      if (!engine.hasReadPages || opened.pages.isIntact()) return outcome
      this.files.release(job.file.path)
      return opened.pages.isDamaged ? 'damaged' : 'file'
    } catch {
      return this.#discard()
    }
  }

  /**
   * Ends the reason `new` for a text, if it compiles quickly. Never rejects.
   * @param timeCompilation lets a reader process compile it, and returns the milliseconds
   */
  async admit(path: string, statement: ReadStatement, timeCompilation: () => Promise<number>): Promise<void> {
    const opened = this.files.peek(path)
    const connection = opened?.connection
    if (opened === undefined || connection === undefined) return
    await this.#forms.admit(connection, statement, async () => {
      const ms = await timeCompilation()
      // Otherwise the reader process may have seen another schema.
      return this.files.isStillOpen(opened) && !connection.isOutdated ? ms : Number.POSITIVE_INFINITY
    })
  }

  #open({ file }: InlineJob): InlineFile | MoveReason {
    try {
      const opened = this.files.get(file)
      return isUtf8Database(opened.pages.header) ? opened : 'file'
    } catch (error) {
      this.files.release(file.path)
      return file.checksum !== undefined && isDamage(error) ? 'damaged' : 'file'
    }
  }

  /** Gives the file a connection that has its present schema. */
  #connect(engine: InlineEngine, opened: InlineFile, { budgetMs }: InlineJob): MoveReason | undefined {
    if (opened.connection?.isOutdated === false) return undefined
    opened.connection?.close()
    opened.connection = undefined
    const skipped = Number.isFinite(budgetMs) ? opened.moves.skip() : undefined
    if (skipped !== undefined) return skipped
    const connection = new InlineConnection(engine, opened.pages)
    const failure = connection.load(this.files.count > CACHE.largeFiles ? CACHE.smallKiB : CACHE.largeKiB)
    if (failure !== undefined) {
      connection.close()
      return opened.moves.onMoved(failure)
    }
    opened.moves.onAnswered()
    opened.connection = connection
    return undefined
  }

  #runAll({ budget }: InlineEngine, opened: InlineFile, job: InlineJob): readonly JsonRows[] | MoveReason {
    const { statements, budgetMs, times, format = JSON_VALUES } = job
    const connection = opened.connection as InlineConnection
    const texts = statements.map((statement) => connection.prepared(variantOf(statement)))
    if (!connection.begin()) return 'error'
    for (const [at, prepared] of texts.entries()) {
      const skipped = prepared.moves.skip()
      if (skipped !== undefined) return skipped
      if (prepared.ready !== undefined) continue
      if (budget.check()) return 'budget'
      const statement = statements[at] as ReadStatement
      const failure = connection.compile(prepared, statement.sql, () =>
        Number.isFinite(budgetMs) ? this.#forms.of(connection, statement) : TRUSTED,
      )
      if (failure !== undefined) return prepared.moves.onMoved(failure)
    }
    budget.start(budgetMs)
    const limits = { rowsMax: job.limits.rowsMax, bytesMax: Math.min(job.limits.bytesMax, INLINE_MAX.resultBytes) }
    const results: JsonRows[] = []
    for (const [at, { ready, moves }] of texts.entries()) {
      const read = statements[at] as ReadStatement
      const wanted = { format, limits, withObjects: read.withObjects === true, withTypes: read.withTypes === true }
      const startedMs = performance.now()
      const result =
        at > 0 && budget.check() ? 'budget' : connection.run(ready as NonNullable<typeof ready>, read, wanted)
      if (typeof result === 'string') return moves.onMoved(result)
      if (times !== undefined) times[at] = performance.now() - startedMs
      moves.onAnswered()
      results.push(result)
      limits.rowsMax -= result.count
      limits.bytesMax -= result.rows.length
      for (const name of result.columns) limits.bytesMax -= name.length + COLUMN_BYTES
    }
    return results
  }

  #forgetTexts(engine: InlineEngine): void {
    this.files.forgetTexts()
    engine.keptBytes = 0
  }

  /** After an overflow of the stack or the memory, nothing in the engine can be trusted. */
  #discard(): MoveReason {
    this.#engine = undefined
    this.files.forgetConnections()
    return 'size'
  }
}

const refusalOf = ({ statements, schema, budgetMs }: InlineJob): MoveReason | undefined => {
  if (budgetMs === 0) return 'budget'
  if (schema !== undefined) return 'statement'
  if (statements.length > INLINE_MAX.statements) return 'size'
  for (const { sql, writtenSql = sql } of statements) {
    if (sql.length > INLINE_MAX.sqlChars) return 'size'
    if (writtenSql !== sql || !QUERY.test(sql)) return 'statement'
  }
  return undefined
}
