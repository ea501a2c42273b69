import { LruMap } from '@dbcluster/base'
import { Forms } from '../../inline/forms.js'
import type { Ready } from '../../inline/inline-connection.js'
import { InlineEngine } from '../../inline/inline-engine.js'
import { INLINE_MAX, KEPT_MAX_BYTES, PREPARE_MS } from '../../inline/inline-reads.js'
import { type MoveReason, Moves } from '../../inline/moves.js'
import { loadModule } from '../../wasm/instance.js'
import { type Mark, moved, type SumsOf } from '../marked-pages.js'
import type { ViewJob, ViewOutcome, ViewResult, ViewSource, ViewStep } from '../types.js'
import { ViewFailure } from '../view-failure.js'
import { KeptView } from './kept-view.js'

/** Connections with a view, and those that wait for the next one. Each has three file descriptors. */
const CONNECTIONS_MAX = { open: 32, idle: 64 } as const
/** A view moves when its writes have taken so many budgets. That bounds its changed pages, and the time to build it again. */
const WRITE_BUDGETS_MAX = 5
/** Statements that leave the schema and the settings of their connection as they are. */
const PLAIN = /^(?:SELECT|INSERT|UPDATE|DELETE|REPLACE|WITH|VALUES|SAVEPOINT|RELEASE|ROLLBACK TO)\b/i

/** A view in the calling process. */
export interface InlineView {
  readonly source: ViewSource
  /** Set by its first job, unless that could not open the file. */
  mark?: Mark
  kept?: KeptView | undefined
  writeMs: number
}

/** A job that a view process has to run. Its view has ended here. */
export interface Moved {
  readonly reason: MoveReason
  /** Takes the result from a process that has built the view for this job. A new text that was quick there runs here from then on. */
  readonly onResult?: (result: ViewResult) => void
}

/** Runs the jobs of views in the calling process, under the budget of reads. Every call is synchronous, and any failure moves the view. */
export class InlineViews {
  readonly #budgetMs: number
  readonly #sumsOf: SumsOf
  readonly #forms = new Forms()
  readonly #open = new Set<InlineView>()
  /** The oldest is the first. */
  readonly #idle = new Set<KeptView>()
  /** Of views that could not load the schema, by the path of their file. */
  readonly #moves = new LruMap<Moves>(1_000)
  #module: WebAssembly.Module | undefined
  #engine: InlineEngine | undefined

  constructor(budgetMs: number, sumsOf: SumsOf) {
    this.#sumsOf = sumsOf
    this.#budgetMs = budgetMs
  }

  /** Runs a job within the transaction of a view, which its first job begins. The result says that this transaction is open. */
  run(view: InlineView, job: ViewJob): ViewResult | Moved {
    let outcome: ViewResult | Moved
    try {
      const reason = this.#refusalOf(view, job) ?? (view.mark === undefined ? this.#begin(view) : undefined)
      outcome = reason === undefined ? this.#runSteps(view, job) : { reason }
    } catch (error) {
      if (!(error instanceof ViewFailure)) this.#discardEngine()
      this.#leave(view, false)
      return { reason: 'file' }
    }
    if (this.#engine?.isBroken === true) {
      this.#discardEngine()
      return { reason: 'size' }
    }
    if ('reason' in outcome) this.end(view)
    return outcome
  }

  /** Drops the writes of a view, and keeps its connection for the next one. Idempotent. */
  end(view: InlineView): void {
    this.#leave(view, true)
  }

  /** Closes the connections that wait for a view of this file, or of any. End its views first. */
  release(path?: string): void {
    for (const kept of this.#idle) if (path === undefined || kept.source.path === path) this.#close(kept)
  }

  #refusalOf({ mark, kept, writeMs }: InlineView, { steps, capture }: ViewJob): MoveReason | undefined {
    if (mark === undefined ? this.#open.size >= CONNECTIONS_MAX.open : kept === undefined) return 'size'
    if (writeMs >= WRITE_BUDGETS_MAX * this.#budgetMs) return 'budget'
    if (steps.length > INLINE_MAX.statements) return 'size'
    for (const { sql, writtenSql = sql, named } of steps) {
      if (Math.max(sql.length, writtenSql.length) > INLINE_MAX.sqlChars) return 'size'
      if (!PLAIN.test(sql) || !PLAIN.test(writtenSql) || named !== undefined) return 'statement'
    }
    return capture === undefined ? undefined : 'statement'
  }

  #begin(view: InlineView): MoveReason | undefined {
    const { path } = view.source
    const moves = this.#moves.get(path)
    const skipped = moves?.skip()
    if (skipped !== undefined) return skipped
    if ((this.#engine?.keptBytes ?? 0) > KEPT_MAX_BYTES) this.#discardEngine()
    this.#module ??= loadModule('views')
    this.#engine ??= new InlineEngine(this.#module)
    for (const idle of this.#idle) if (idle.serves(view.source)) view.kept = idle
    view.kept ??= new KeptView(this.#engine, view.source, this.#sumsOf)
    const { kept } = view
    this.#idle.delete(kept)
    this.#open.add(view)
    this.#engine.begin(Math.max(this.#budgetMs, PREPARE_MS))
    const failure = kept.begin(view.source)
    // A schema that was read during a checkpoint may be wrong.
    if (this.#engine.hasReadPages && !kept.file.isIntact()) throw moved()
    if (failure === undefined) {
      view.mark = kept.file.mark
      moves?.onAnswered()
      return undefined
    }
    this.#leave(view, false)
    const next = moves ?? new Moves()
    this.#moves.set(path, next)
    return next.onMoved(failure)
  }

  #runSteps(view: InlineView, { steps, limits }: ViewJob): ViewResult | Moved {
    const kept = view.kept as KeptView
    const { engine, file } = kept
    engine.begin(Math.max(this.#budgetMs, PREPARE_MS))
    const compiled: Readonly<Record<'ready' | 'named', Ready>>[] = []
    for (const [at, { sql, writtenSql = sql }] of steps.entries()) {
      const ready = kept.prepare(sql, this.#forms)
      const named = typeof ready === 'string' || writtenSql === sql ? ready : kept.prepare(writtenSql, this.#forms)
      if (named === 'new') return { reason: named, onResult: this.#admitter(kept, steps, at) }
      if (typeof named === 'string') return { reason: named }
      compiled.push({ ready: ready as Ready, named })
    }
    engine.budget.start(this.#budgetMs)
    const left = { rows: limits.rowsMax, bytes: Math.min(limits.bytesMax, INLINE_MAX.resultBytes) }
    const [outcomes, times]: [ViewOutcome[], number[]] = [[], []]
    for (const [at, step] of steps.entries()) {
      const startedMs = performance.now()
      const rows =
        at > 0 && engine.budget.check() ? 'budget' : kept.run(step, compiled[at] as (typeof compiled)[number], left)
      if (typeof rows === 'string') return { reason: rows }
      outcomes.push(rows)
      times.push(performance.now() - startedMs)
      if (!/^SELECT/i.test(step.sql)) view.writeMs += times[at] as number
    }
    if (engine.hasReadPages && !file.isIntact()) throw moved()
    return { outcomes, times, applicationId: file.applicationId, isInTransaction: true, isEstimate: false }
  }

  /** No step of the job changes the schema. So the process compiles the step at `at` under the same one, and for the first time. */
  #admitter(
    { connection: { schemaHash } }: KeptView,
    steps: readonly ViewStep[],
    at: number,
  ): (result: ViewResult) => void {
    const { sql, writtenSql = sql } = steps[at] as ViewStep
    return ({ outcomes, times }) => {
      if (outcomes[at] === undefined || 'failure' in outcomes[at]) return
      for (const text of [sql, writtenSql])
        void this.#forms.admit({ schemaHash }, { sql: text }, async () => times[at] as number)
    }
  }

  #leave(view: InlineView, mayKeep: boolean): void {
    const { kept } = view
    view.kept = undefined
    this.#open.delete(view)
    if (kept === undefined) return
    try {
      kept.engine.begin(PREPARE_MS)
      if (!mayKeep || !kept.end()) return this.#close(kept)
      this.#idle.add(kept)
      for (const oldest of this.#idle) if (this.#idle.size > CONNECTIONS_MAX.idle) this.#close(oldest)
    } catch {
      kept.close(false)
      this.#discardEngine()
    }
  }

  #close(kept: KeptView): void {
    this.#idle.delete(kept)
    kept.close(true)
  }

  /** After an overflow of the stack or the memory, nothing in the engine can be trusted. Its views move at their next jobs. */
  #discardEngine(): void {
    this.#engine = undefined
    for (const kept of this.#idle) kept.close(false)
    for (const view of this.#open) {
      view.kept?.close(false)
      view.kept = undefined
    }
    this.#idle.clear()
    this.#open.clear()
  }
}
