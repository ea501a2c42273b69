import type { Schedule } from '../schedule.js'

/** The scheduler's time slice. */
const SLICE_MS = 20

/** The processors of a machine. All jobs share them evenly, so each one gets slower when there are more jobs than processors. */
export class Processors {
  readonly #schedule: Schedule
  readonly #count: number
  readonly #jobs = new Set<{ leftMs: number; readonly done: () => void }>()

  constructor(schedule: Schedule, count: number) {
    this.#schedule = schedule
    this.#count = count
  }

  /** Calls back when the job has had this much processor time. */
  run(workMs: number, done: () => void): void {
    this.#jobs.add({ leftMs: workMs, done })
    if (this.#jobs.size === 1) this.#schedule.after(SLICE_MS, () => this.#slice())
  }

  #slice(): void {
    const shareMs = SLICE_MS * Math.min(1, this.#count / this.#jobs.size)
    for (const job of this.#jobs) {
      job.leftMs -= shareMs
      if (job.leftMs > 0) continue
      this.#jobs.delete(job)
      this.#schedule.after(0, job.done)
    }
    if (this.#jobs.size > 0) this.#schedule.after(SLICE_MS, () => this.#slice())
  }
}

/** Lets work take its time: on the machine's processors, if they are limited. */
export const work = (schedule: Schedule, processors: Processors | undefined, workMs: number, done: () => void): void =>
  processors === undefined ? void schedule.after(workMs, done) : processors.run(workMs, done)
