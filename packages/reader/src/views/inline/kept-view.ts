import { isUtf8Database } from '@dbcluster/base'
import type { Forms } from '../../inline/forms.js'
import { InlineConnection, type Ready } from '../../inline/inline-connection.js'
import type { InlineEngine } from '../../inline/inline-engine.js'
import type { MoveReason } from '../../inline/moves.js'
import { type Budget, SqliteError, ViewStatements } from '../engine/view-statements.js'
import { MarkedPages, moved, type SumsOf } from '../marked-pages.js'
import type { ViewRows, ViewSource, ViewStep } from '../types.js'
import { ViewFailure } from '../view-failure.js'

/** Each commit empties the cache anyway. */
const CACHE_KIB = 256
/** The pages that a view writes stay in its cache, because it never commits. */
const SETTINGS = 'PRAGMA journal_mode=MEMORY; PRAGMA cache_spill=OFF'
/** ANALYZE changes plans, but not always the version of the schema. */
const STATISTICS: ViewStep = { sql: 'SELECT json_group_array(json_array(tbl, idx, stat)) FROM sqlite_stat1' }

/** A connection in the calling process that serves one view of a file after another. */
export class KeptView {
  readonly source: ViewSource
  readonly file: MarkedPages
  readonly engine: InlineEngine
  #open: { readonly connection: InlineConnection; readonly statements: ViewStatements } | undefined
  /** Undefined if the database has none. */
  #statistics: unknown

  /** @throws ViewFailure `moved`, `damaged` */
  constructor(engine: InlineEngine, source: ViewSource, sumsOf: SumsOf) {
    this.engine = engine
    this.source = source
    this.file = new MarkedPages(source, sumsOf)
  }

  /** Its schema, for {@link Forms}. */
  get connection(): InlineConnection {
    return (this.#open as { readonly connection: InlineConnection }).connection
  }

  /** Whether it can {@link begin} a view of this source. */
  serves({ path, foreignKeys, file }: ViewSource): boolean {
    const own = this.source
    return own.path === path && own.foreignKeys === foreignKeys && own.file?.checksum === file?.checksum
  }

  /** Begins a transaction on the file as it is now, or on the state of a sleeper. @throws ViewFailure `moved`, `damaged` */
  begin({ file }: ViewSource): MoveReason | undefined {
    if (this.#open !== undefined) {
      if (file?.checksum === undefined && !this.file.pages.hasLog()) throw moved()
      this.file.moveOn(file)
    }
    if (!isUtf8Database(this.file.pages.header)) return 'file'
    if (this.#open?.connection.isOutdated === false) {
      if (!this.connection.begin()) return 'error'
      if (this.#statistics === undefined || this.#statistics === this.#readStatistics()) return undefined
    }
    this.#disconnect()
    const connection = new InlineConnection(this.engine, this.file.pages, this.source)
    const statements = new ViewStatements(this.engine.sqlite, connection.database)
    this.#open = { connection, statements }
    const failure = connection.load(CACHE_KIB, SETTINGS)
    if (failure === undefined && connection.hasStatistics) this.#statistics = this.#readStatistics()
    return failure
  }

  /** Compiles a text, unless the connection has it. */
  prepare(sql: string, forms: Forms): Ready | MoveReason {
    const { connection } = this
    const prepared = connection.prepared(sql)
    const skipped = prepared.moves.skip()
    if (skipped !== undefined) return skipped
    if (prepared.ready !== undefined) return prepared.ready
    if (this.engine.budget.check()) return 'budget'
    const failure = connection.compile(prepared, sql, () => forms.of(connection, { sql }))
    // A view process compiles a new text at once, so the next view should try it.
    if (failure !== undefined) return failure === 'new' ? failure : prepared.moves.onMoved(failure)
    return prepared.ready as unknown as Ready
  }

  /** Runs a step. After a reason, the view may have a part of its changes. @param named gives the columns their names and types */
  run(
    step: ViewStep,
    { ready, named }: Readonly<Record<'ready' | 'named', Ready>>,
    budget: Budget,
  ): ViewRows | MoveReason {
    const { connection, statements } = this.#open as { connection: InlineConnection; statements: ViewStatements }
    const { moves } = connection.prepared(step.sql)
    const refusal = connection.refusalOf(ready, step)
    if (refusal !== undefined) return moves.onMoved(refusal)
    try {
      for (const sql of step.before ?? []) statements.exec(sql)
      const rows = statements.runCompiled(
        { statement: ready.statement, columns: named.columns, types: named.types },
        step,
        budget,
      )
      for (const sql of step.after ?? []) statements.exec(sql)
      if (this.engine.sqlite.lacks.hasCalledSystem) return moves.onMoved('function')
      moves.onAnswered()
      return rows
    } catch (error) {
      if (!(error instanceof SqliteError || error instanceof ViewFailure)) throw error
      return moves.onMoved(error instanceof ViewFailure ? 'size' : 'error')
    }
  }

  /** Drops the writes of its view. @returns false if the connection cannot serve another one */
  end(): boolean {
    return this.#open?.connection.end() === true
  }

  /** @param isEngineSound false if the engine must not be called any more */
  close(isEngineSound: boolean): void {
    if (isEngineSound) this.#disconnect()
    this.file.pages.close()
  }

  #disconnect(): void {
    this.#open?.statements.clear()
    this.#open?.connection.close()
    this.#open = undefined
    this.#statistics = undefined
  }

  /** After a failure, the result equals no other. */
  #readStatistics(): unknown {
    try {
      this.connection.allowSchemaValues()
      return this.#open?.statements.run(STATISTICS, { rows: 1, bytes: Number.POSITIVE_INFINITY }).rows[0]?.[0]
    } catch (error) {
      if (error instanceof SqliteError) return Number.NaN
      throw error
    }
  }
}
