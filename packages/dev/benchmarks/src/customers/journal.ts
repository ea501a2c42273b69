import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { progress } from '../many/progress.js'
import { reasonOf } from '../reason.js'
import { markdownTable } from '../report.js'

const FAILURES_KEPT = 20

/** What one step has done and used, over all commands. */
export interface StepTotals {
  /** Databases that it has worked on. The next command begins with this number. */
  done: number
  isComplete: boolean
  seconds: number
  /** Of all nodes with their processes. */
  processorSeconds: number
  /** The most that one node took with its processes. */
  peakBytes: number
}

interface Content {
  readonly steps: Record<string, StepTotals>
  /** The number of acknowledged writes, for each database that has any. */
  readonly writes: Record<string, number>
  readonly figures: Record<string, string>
  readonly failures: { count: number; readonly first: string[] }
}

/** The progress and the results of a long run, in a file. */
export class Journal {
  readonly content: Content
  readonly #file: string

  constructor(file: string) {
    this.#file = file
    this.content = existsSync(file)
      ? (JSON.parse(readFileSync(file, 'utf8')) as Content)
      : { steps: {}, writes: {}, figures: {}, failures: { count: 0, first: [] } }
  }

  totalsOf(step: string): StepTotals {
    this.content.steps[step] ??= { done: 0, isComplete: false, seconds: 0, processorSeconds: 0, peakBytes: 0 }
    return this.content.steps[step]
  }

  /** The totals of a step that begins or continues. A complete step begins again, except that sign-ups only add up. */
  begin(step: string): StepTotals {
    if (this.totalsOf(step).isComplete && step !== 'signup') delete this.content.steps[step]
    return Object.assign(this.totalsOf(step), { isComplete: false })
  }

  /** The number of sign-ups so far. */
  get customers(): number {
    return this.totalsOf('signup').done
  }

  note(title: string, value: string): void {
    progress(`  ${title}: ${value}`)
    this.content.figures[title] = value
  }

  fail(what: string, error: unknown): void {
    const { failures } = this.content
    failures.count += 1
    if (failures.first.length === FAILURES_KEPT) return
    failures.first.push(`${what}: ${reasonOf(error)}`)
    progress(`  failed: ${failures.first.at(-1)}`)
  }

  save(): void {
    writeFileSync(`${this.#file}.new`, JSON.stringify(this.content))
    renameSync(`${this.#file}.new`, this.#file)
  }

  report(): string {
    const { steps, figures, failures } = this.content
    const rows = Object.entries(steps).map(([name, { done, isComplete, seconds, processorSeconds, peakBytes }]) => [
      isComplete ? name : `${name} (not complete)`,
      done || '',
      ...[seconds, processorSeconds, peakBytes / 1e6].map((value) => value.toFixed(0)),
    ])
    return [
      markdownTable(['step', 'databases', 'seconds', 'processor seconds', 'memory of a node, MB'], rows),
      '',
      markdownTable(['', 'measured'], Object.entries(figures), 2),
      '',
      `${failures.count} failures.`,
      ...failures.first.map((failure) => `- ${failure}`),
      '',
    ].join('\n')
  }
}
