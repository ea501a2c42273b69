/** The two figures of a row. Its ratio is `value` divided by `base`. */
interface Figures {
  value?: number | undefined
  base?: number | undefined
}

/** What a row compares. */
export interface Heading {
  readonly title: string
  readonly unit: string
  /** The bound for the ratio. */
  readonly target: { readonly min: number } | { readonly max: number }
}

/** One row of the report, and how to measure it. */
export interface Row extends Heading {
  /** Sets each figure as soon as it is known, so that a later failure does not lose it. */
  measure(figures: Figures): Promise<void>
}

/** A measured row. */
export interface Result extends Heading, Figures {
  failure?: string | undefined
}

interface Hooks {
  progress(text: string): void
  /** Removes what a failed measurement has left behind. */
  onFailure(): Promise<void>
}

/** Measures the rows in order. A failure ends only its own row. */
export const measureRows = async (rows: readonly Row[], { progress, onFailure }: Hooks): Promise<readonly Result[]> => {
  const results = rows.map((row): Row & Result => ({ ...row }))
  for (const result of results) {
    progress(result.title)
    try {
      await result.measure(result)
    } catch (error) {
      result.failure = error instanceof Error ? error.message : String(error)
      progress(`failed: ${result.failure}`)
      await onFailure()
    }
  }
  return results
}
