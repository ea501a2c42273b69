import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import type { TurnBudget } from '../inline/turn-budget.js'
import type { ProcessEnd } from '../process/pool-process.js'
import type { DatabaseFile } from '../types.js'
import type { InlineView, InlineViews, Moved } from './inline/inline-views.js'
import { isMismatch, type Mark } from './marked-pages.js'
import type { ViewResponse } from './messages.js'
import type { ViewJob, ViewResult, ViewSource, ViewStep } from './types.js'
import { ViewFailure } from './view-failure.js'
import { GRACE_MS, type ViewProcess, type ViewScheduler } from './view-scheduler.js'

/** A job waits for a checkpoint in pauses of this length, so many times. */
const MOVED = { pauseMs: 25, triesMax: 400 } as const

/** The process has ended during a job. */
interface Lost extends ProcessEnd {
  readonly type: 'lost'
}

/** Settings of a {@link PrivateView}. */
export interface PrivateViewInit extends ViewSource {
  /** Each tenant has a share of the processes. @default the same for all */
  readonly tenant?: string | undefined
  /** The steps that bring a new connection to the state that the next job expects. They must do the same each time. @default none */
  readonly history?: () => readonly ViewStep[]
  /**
   * Lets cheap jobs run in the calling process. All of them are one transaction there, also if the history does not begin one.
   * @default false
   */
  readonly beginsHere?: boolean
}

/** A database as it was at the view's first job, with writes that stay private. */
export interface PrivateView {
  /** Runs a job. The caller waits for it before the next one. @throws ViewFailure */
  run(job: ViewJob): Promise<ViewResult>
  /** Drops all that is not in the history. */
  reset(): void
  /** Frees the view, and ends its job. Idempotent. */
  close(): void
}

/** Where the jobs of views run. */
export interface ViewComponents {
  readonly scheduler: ViewScheduler
  readonly inline: InlineViews
  readonly turn: TurnBudget
  /** Takes a sleeper that does not match its checksums. */
  readonly onDamage: (file: DatabaseFile) => void
}

/** A view whose connection is only a cache. If its job is costly, or its process is busy or gone, another process builds it again. */
export class PooledView implements PrivateView {
  readonly #components: ViewComponents
  readonly #scheduler: ViewScheduler
  readonly #init: PrivateViewInit
  readonly #onClose: () => void
  /** Until it moves to a view process. */
  #here: InlineView | undefined
  #mark: Mark | undefined
  #home: { readonly process: ViewProcess; readonly id: string } | undefined
  #isTransaction = false
  #isClosed = false
  /** Ends the job in progress. */
  #abort: (() => void) | undefined

  constructor(components: ViewComponents, init: PrivateViewInit, onClose: () => void) {
    this.#components = components
    this.#scheduler = components.scheduler
    this.#here = init.beginsHere === true ? { source: init, writeMs: 0 } : undefined
    this.#init = init
    this.#onClose = onClose
  }

  async run(job: ViewJob): Promise<ViewResult> {
    const untilMs = performance.now() + job.timeLimitMs
    const { turn } = this.#components
    const here =
      this.#here &&
      (turn.hasTime ? this.#runHere(job) : await turn.run(this.#init.path, async () => this.#runHere(job)))
    if (here !== undefined && !('reason' in here)) return here
    const result = await this.#runInProcess(job, untilMs)
    here?.onResult?.(result)
    return result
  }

  #runHere(job: ViewJob): ViewResult | Moved | undefined {
    const [view, { inline, turn }] = [this.#here, this.#components]
    if (view === undefined) return undefined
    const startedMs = performance.now()
    if (view.mark === undefined) {
      const history = this.#init.history?.() ?? []
      this.#isTransaction = history.length > 0
      if (history.length > 1 || history.some(({ sql }) => sql !== 'BEGIN')) return void this.reset()
    }
    const outcome = inline.run(view, job)
    turn.use(performance.now() - startedMs)
    this.#mark = view.mark
    if (!('reason' in outcome)) return this.#isTransaction ? outcome : { ...outcome, isInTransaction: false }
    this.reset()
    return outcome
  }

  async #runInProcess(job: ViewJob, untilMs: number): Promise<ViewResult> {
    let wasLost = false
    for (let tries = 1; ; tries += 1) {
      const response = await this.#send(job, untilMs)
      this.#checkOpen()
      if (response.type === 'result') {
        this.#mark = response.mark
        return response.result
      }
      this.reset()
      if (response.type === 'lost') {
        if (performance.now() >= untilMs) throw new ViewFailure('timeout', 'its process was killed')
        // The memory of other views may have ended the process.
        const reason = response.isOfStatement ? 'memory' : 'unavailable'
        if (wasLost) throw new ViewFailure(reason, `its process ${response.what}`)
        wasLost = true
      } else if (response.type === 'failure') {
        const failure = new ViewFailure(response.reason, response.message, response.step)
        if (isMismatch(failure)) this.#components.onDamage(this.#init.file as DatabaseFile)
        if (failure.reason !== 'moved' || tries >= MOVED.triesMax) throw failure
        await pause(MOVED.pauseMs)
      }
    }
  }

  reset(): void {
    if (this.#here !== undefined) this.#components.inline.end(this.#here)
    this.#here = undefined
    this.#home?.process.child.channel.notify('close', this.#home.id)
    this.#home = undefined
    this.#scheduler.unpin(this)
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#abort?.()
    this.reset()
    this.#onClose()
  }

  async #send(job: ViewJob, untilMs: number): Promise<ViewResponse | Lost> {
    this.#checkOpen()
    const { tenant, history, beginsHere: _, ...source } = this.#init
    const process = await this.#scheduler.acquire({ tenant, path: source.path, home: this.#home?.process, view: this })
    const timeLimitMs = Math.max(0, untilMs - performance.now())
    let timer: NodeJS.Timeout | undefined
    try {
      this.#checkOpen()
      if (timeLimitMs === 0) throw new ViewFailure('timeout', 'no process was free')
      if (this.#home?.process !== process) this.reset()
      const build = this.#home === undefined && { build: { source, mark: this.#mark, history: history?.() ?? [] } }
      this.#home ??= { process, id: randomUUID() }
      const running = process.child.channel.request('run', {
        id: this.#home.id,
        job: { ...job, timeLimitMs },
        ...build,
      })
      process.child.channel.flush()
      this.#abort = () =>
        void process.child.killUnless(running, GRACE_MS, () => this.#scheduler.end(process)).catch(() => undefined)
      timer = setTimeout(this.#abort, timeLimitMs)
      const response = await running
      if (response === undefined) return { type: 'lost', ...(await process.ended) }
      if (response.hasGrown) this.#scheduler.end(process)
      if (response.type === 'result' && !this.#isClosed) this.#scheduler.pin(this, process, response.buildMs)
      return response
    } finally {
      clearTimeout(timer)
      this.#abort = undefined
      this.#scheduler.release(process)
    }
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new ViewFailure('moved', 'the view is closed')
  }
}
