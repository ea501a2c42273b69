import { progress } from '../many/progress.js'
import { reasonOf } from '../reason.js'
import type { TurnReport } from '../throughput/load.js'
import type { Counts } from './counts.js'
import type { Plan } from './options.js'
import { FIGURES, type FigureName, ratiosOf } from './rows.js'

/** A turn, and what the nodes have counted for all requests that it has `sent`. */
export interface CountedTurn extends TurnReport {
  readonly counts?: Counts
}

/** One measurement. */
export interface Figure {
  readonly value?: number
  /** Of a rate, whose value is their median. */
  readonly turns?: readonly CountedTurn[]
  /** What a reader needs to judge the value. */
  readonly note?: string
  readonly failure?: string
}

/** What `--json` saves. The report and the plot need nothing else. */
export interface Output {
  readonly machine: string
  readonly rqlite: string
  readonly plan: Plan
  readonly figures: Readonly<Partial<Record<FigureName, Figure>>>
}

/** Knows which figures the chosen rows need, and collects them. */
export class Run {
  readonly plan: Plan
  readonly profile: string | undefined
  readonly figures: Partial<Record<FigureName, Figure>> = {}
  readonly #needed: ReadonlySet<FigureName | number>

  constructor(plan: Plan, profile: string | undefined) {
    this.plan = plan
    this.profile = profile
    const ratios = ratiosOf(plan).filter(({ row }) => plan.rows.includes(row))
    this.#needed = new Set(ratios.flatMap(({ of, to }) => (plan.isAlone ? [of] : [of, to])))
  }

  needs(name: FigureName): boolean {
    return this.#needed.has(name)
  }

  /** Measures one figure if it is needed. */
  record(name: FigureName, measure: () => Promise<Figure>): Promise<void> {
    return this.attempt([name], async () => {
      progress(FIGURES[name])
      this.figures[name] = await measure()
    })
  }

  /** Does the work if one of its figures is needed. An error fails those that are still missing, and the run goes on. */
  async attempt(names: readonly FigureName[], work: () => Promise<void>): Promise<void> {
    const needed = names.filter((name) => this.needs(name))
    if (needed.length === 0) return
    try {
      await work()
    } catch (error) {
      const failure = reasonOf(error)
      progress(`failed: ${failure}`)
      for (const name of needed) this.figures[name] ??= { failure }
    }
  }
}
