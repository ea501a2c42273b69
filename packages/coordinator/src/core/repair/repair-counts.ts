import type { RepairProgress } from '@dbcluster/protocol'
import { Part } from '../context.js'

/** The minimum interval between two reports of this node's repair progress. */
const PUBLISH_MS = 1_000
/** How long this node keeps publishing the number of finished repairs after its queue has become empty. */
const DONE_KEPT_MS = 60_000

export type JobState = 'waiting' | 'running' | 'stuck'

/** Counts the repairs of this node by their state, for its record. */
export class RepairCounts extends Part {
  /** What this node publishes. Undefined when there is nothing to report. */
  progress: RepairProgress | undefined
  readonly #names = { waiting: new Set<string>(), running: new Set<string>(), stuck: new Set<string>() }
  #done = 0
  #publishAtMs = Number.POSITIVE_INFINITY

  /** @param state undefined if the database has no repair that counts */
  set(name: string, state: JobState | 'done' | undefined): void {
    for (const [key, names] of Object.entries(this.#names))
      if (key === state) names.add(name)
      else names.delete(name)
    if (state === 'done') this.#done += 1
    this.#publishAtMs = Math.min(this.#publishAtMs, this.context.nowMs + PUBLISH_MS)
  }

  /** Renews {@link progress} when that is due. */
  publish(whyStuck: (name: string) => string): void {
    if (!this.context.isDue(this.#publishAtMs)) return
    const { waiting, running, stuck } = this.#names
    const counts = { waiting: waiting.size, running: running.size, stuck: stuck.size, done: this.#done }
    const [first] = stuck
    const isEmpty = counts.waiting + counts.running + counts.stuck === 0
    const wasEmpty = this.progress?.done === counts.done && isIdle(this.progress) && this.progress.stuck === 0
    if (isEmpty && wasEmpty) this.#done = 0
    const hasNews = !isEmpty || this.#done > 0
    this.progress = hasNews ? { ...counts, ...(first && { reason: whyStuck(first).slice(0, 500) }) } : undefined
    this.#publishAtMs = isEmpty && hasNews ? this.context.nowMs + DONE_KEPT_MS : Number.POSITIVE_INFINITY
  }
}

/** Whether a node has no waiting or running repair. A node whose repairs are all stuck is idle too. */
export const isIdle = (progress: RepairProgress | undefined): boolean =>
  progress === undefined || progress.waiting + progress.running === 0
