import { setTimeout as pause } from 'node:timers/promises'
import { DEFAULT_BUDGET_MS } from '../inline/budget.js'
import { TurnBudget } from '../inline/turn-budget.js'
import type { ReaderPoolInit } from '../process/process-pool.js'
import type { SleepingFiles } from '../sleeping-files.js'
import { Commands } from './commands/commands.js'
import type { CommandJob, CommandResult } from './commands/types.js'
import { InlineViews } from './inline/inline-views.js'
import { PooledView, type PrivateView, type PrivateViewInit, type ViewComponents } from './private-view.js'
import { ViewScheduler } from './view-scheduler.js'

/** A checkpoint that can be postponed waits this long for open views, and any other checkpoint waits longer. */
const DRAIN_MS = { optional: 1_000, required: 3_000 } as const
/** New views wait no longer than this after the checkpoint may begin. The rest of a snapshot can take much longer. */
const CHECKPOINT_MS = 1_000
const POLL_MS = 10

/** The private views of all files, and their agreement with the checkpoints that would end them. */
export class PrivateViews {
  readonly #components: ViewComponents
  readonly #commands: Commands
  readonly #open = new Map<PrivateView, { readonly path: string; readonly sinceMs: number }>()
  /** By path. Each resolves when its checkpoint is over. */
  readonly #checkpoints = new Map<string, Promise<void>>()

  constructor(init: ReaderPoolInit, sleeping: SleepingFiles, onDamage: ViewComponents['onDamage']) {
    // Views do not wait behind reads, because their transactions may hold a write lock.
    const turn = new TurnBudget()
    this.#components = {
      scheduler: new ViewScheduler(init),
      inline: new InlineViews(init.budgetMs ?? DEFAULT_BUDGET_MS, (file) => sleeping.sumsOf(file)),
      turn,
      onDamage,
    }
    this.#commands = new Commands(this.#components)
  }

  /** Opens a view. That costs nothing until its first job. The caller must close it. */
  open(init: PrivateViewInit): PrivateView {
    const view: PrivateView = new PooledView(this.#components, init, () => this.#open.delete(view))
    this.#open.set(view, { path: init.path, sinceMs: performance.now() })
    return view
  }

  /**
   * Runs a command of rqlite on a view of its own, and returns what it would change in the file.
   * @throws ViewFailure unless rqlited would surely give the same; the reason of the signal
   */
  execute(job: CommandJob, signal?: AbortSignal): Promise<CommandResult> {
    return this.#commands.run(job, signal)
  }

  /** A promise while a checkpoint of this file is about to happen. A view that must outlast other writes opens after it. */
  pendingCheckpoint(path: string): Promise<void> | undefined {
    return this.#checkpoints.get(path)
  }

  /**
   * Runs a checkpoint between views: it waits briefly for those that are open, and new ones wait for it. Writes never wait for views.
   * @param isRequired whether it runs even if views stay open. Those that other writes have overtaken fail with `outdated` then
   * @returns whether it ran
   */
  async checkpoint(path: string, isRequired: boolean, run: () => Promise<void>): Promise<boolean> {
    const views = [...this.#open].filter(([, open]) => open.path === path)
    const startedMs = performance.now()
    if (!isRequired && views.some(([, { sinceMs }]) => startedMs - sinceMs > DRAIN_MS.optional)) return false
    let resolve = (): void => undefined
    const pending = new Promise<void>((done) => {
      resolve = done
    })
    this.#checkpoints.set(path, pending)
    let timer: NodeJS.Timeout | undefined
    try {
      const isInUse = (): boolean => views.some(([view]) => this.#open.has(view))
      const untilMs = startedMs + (isRequired ? DRAIN_MS.required : DRAIN_MS.optional)
      while (isInUse() && performance.now() < untilMs) await pause(POLL_MS)
      if (isInUse() && !isRequired) return false
      timer = setTimeout(resolve, CHECKPOINT_MS)
      await run()
      return true
    } finally {
      clearTimeout(timer)
      this.#checkpoints.delete(path)
      resolve()
    }
  }

  /** Closes the views of a file. They hold no locks, so rqlited need not wait for them. */
  release(path: string): void {
    for (const [view, open] of this.#open) if (open.path === path) view.close()
    this.#components.inline.release(path)
    this.#commands.release(path)
  }

  /** Closes all views, and ends all processes. */
  close(): Promise<void> {
    for (const view of this.#open.keys()) view.close()
    this.#components.inline.release()
    return this.#components.scheduler.close()
  }
}
