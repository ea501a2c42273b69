import { eventually } from '@dbcluster/testkit'
import { format } from '../many/many-report.js'
import { progress } from '../many/progress.js'
import { within } from '../many/within.js'
import { treeUsage, type Usage } from '../processor-time.js'
import { reasonOf } from '../reason.js'
import { Samples } from '../samples.js'

/** Processor time has a resolution of 10 ms. So a turn goes on until the node has used this share of the turn's least time. */
const PROCESSOR_SHARE = 0.3
/** A turn with little processor time takes at most so many times as long. */
const STRETCH_MAX = 3

/** The cost of one operation. */
export interface Cost extends Usage {
  readonly elapsedMs: number
}

/** Something that a turn repeats. Only `run` is measured. */
export interface Work {
  /** Operations in one call of `run`. @default 1 */
  readonly count?: number
  prepare?(): Promise<unknown>
  run(): Promise<unknown>
  check?(): Promise<unknown>
}

/** The turns of one kind of work in one database. */
export class Cell {
  readonly title: string
  /** After a failure, the cell stops taking turns. */
  failure: string | undefined
  readonly #pid: number
  readonly #work: Work
  readonly #turns: Cost[] = []

  /** @param pid of the node */
  constructor(title: string, pid: number, work: Work) {
    this.title = title
    this.#pid = pid
    this.#work = work
  }

  /** The median over the turns; undefined after a failure. */
  median(figure: keyof Cost): number | undefined {
    if (this.failure !== undefined || this.#turns.length === 0) return undefined
    const samples = new Samples()
    for (const turn of this.#turns) samples.add(turn[figure])
    return samples.percentile(0.5)
  }

  /** Repeats the work for some time, and at least once. It never throws. */
  async turn(seconds: number, { isWarmUp = false } = {}): Promise<void> {
    const cost = await this.#attempt(1_000 * seconds)
    if (cost !== undefined) this.#record(cost, isWarmUp)
  }

  /** One turn of both cells, which alternate after each call of their work. That resolves smaller differences than whole turns do. */
  async turnBeside(other: Cell, seconds: number, { isWarmUp = false } = {}): Promise<void> {
    const sides = [this, other].map((cell) => ({ cell, costs: [] as Cost[] }))
    const untilMs = performance.now() + 2_000 * seconds
    do {
      for (const { cell, costs } of [...sides, ...[...sides].reverse()]) {
        const cost = await cell.#attempt(0)
        if (cost === undefined) return
        costs.push(cost)
      }
    } while (performance.now() < untilMs)
    for (const { cell, costs } of sides) {
      const mean = (figure: keyof Cost): number => costs.reduce((sum, cost) => sum + cost[figure], 0) / costs.length
      const cost = {
        elapsedMs: mean('elapsedMs'),
        processorMs: mean('processorMs'),
        writtenBytes: mean('writtenBytes'),
      }
      cell.#record(cost, isWarmUp)
    }
  }

  #record(cost: Cost, isWarmUp: boolean): void {
    if (!isWarmUp) this.#turns.push(cost)
    const [written, processor, elapsed] = [cost.writtenBytes / 1e6, cost.processorMs, cost.elapsedMs].map(format)
    progress(`  ${this.title}: ${written} MB, ${processor} processor ms, ${elapsed} ms`)
  }

  async #attempt(leastMs: number): Promise<Cost | undefined> {
    if (this.failure !== undefined) return undefined
    return this.#repeat(leastMs).catch((error: unknown) => {
      this.failure = reasonOf(error)
      progress(`  ${this.title}: failed: ${this.failure}`)
      return undefined
    })
  }

  async #repeat(leastMs: number): Promise<Cost> {
    const usage = () => eventually('the usage of the node is read', () => treeUsage(this.#pid), { limitMs: 1_000 })
    const beganMs = performance.now()
    let [count, elapsedMs, processorMs, writtenBytes] = [0, 0, 0, 0]
    do {
      await this.#work.prepare?.()
      const before = await usage()
      const sinceMs = performance.now()
      await within(this.title, this.#work.run())
      elapsedMs += performance.now() - sinceMs
      const after = await usage()
      processorMs += after.processorMs - before.processorMs
      writtenBytes += after.writtenBytes - before.writtenBytes
      count += this.#work.count ?? 1
      await this.#work.check?.()
    } while (performance.now() - beganMs < leastMs * (processorMs < PROCESSOR_SHARE * leastMs ? STRETCH_MAX : 1))
    return { elapsedMs: elapsedMs / count, processorMs: processorMs / count, writtenBytes: writtenBytes / count }
  }
}

/** Warms all cells up, and then gives each one turn in each run. Every other run goes backwards, which evens out a drift. */
export const takeTurns = async (
  cells: readonly Cell[],
  { runs, seconds }: { readonly runs: number; readonly seconds: number },
): Promise<void> => {
  for (let run = 0; run <= runs && cells.length > 0; run += 1) {
    progress(run === 0 ? 'warming up' : `run ${run} of ${runs}`)
    for (const cell of run % 2 === 0 ? cells : [...cells].reverse()) await cell.turn(seconds, { isWarmUp: run === 0 })
  }
}
