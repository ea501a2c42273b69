/** The two figures of a row. Its ratio is `value` divided by `base`. */
interface Figures {
  value?: number | undefined
  base?: number | undefined
}

interface Heading {
  readonly title: string
  readonly unit: string
  /** The bound for the ratio. */
  readonly target: { readonly min: number } | { readonly max: number }
}

/** Measures a figure of one database. */
export type Baseline = () => Promise<number>

/** One row of the report, and how to measure it. */
export interface Row extends Heading {
  /** Gives `base` before any row is measured, while there is only one database. Rows with the same function share its figure. */
  readonly baseline?: Baseline
  /** Sets each figure as soon as it is known, so that a later failure does not lose it. */
  measure(figures: Figures): Promise<void>
}

/** A measured row. */
export interface Result extends Heading, Figures {
  failure?: string
}

interface Hooks {
  progress(text: string): void
  /** Removes what a failed measurement has left behind. */
  onFailure(): Promise<void>
}

/** Measures the baselines, and then the rows. A failure ends only its own row. */
export const measureRows = async (rows: readonly Row[], { progress, onFailure }: Hooks): Promise<readonly Result[]> => {
  const attempt = async (result: Result, work: () => Promise<void>): Promise<void> => {
    try {
      await work()
    } catch (error) {
      result.failure = error instanceof Error ? error.message : String(error)
      progress(`failed: ${result.failure}`)
      await onFailure()
    }
  }
  const results = rows.map((row): Row & Result => ({ ...row }))
  const bases = new Map<Baseline, number>()
  for (const result of results) {
    const { baseline, title } = result
    if (baseline === undefined) continue
    if (!bases.has(baseline)) {
      progress(`baseline of: ${title}`)
      await attempt(result, async () => void bases.set(baseline, await baseline()))
    }
    result.base = bases.get(baseline)
  }
  for (const result of results.filter(({ failure }) => failure === undefined)) {
    progress(result.title)
    await attempt(result, () => result.measure(result))
  }
  return results
}
