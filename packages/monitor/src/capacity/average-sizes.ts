import { sumOf } from './costs.js'
import type { CapacityReport } from './report.js'

/** Replicas that one update measures for the first time, and again. The others wait for later updates. */
const NEW_PER_UPDATE = 100
const KNOWN_PER_UPDATE = 10

type Sizes = NonNullable<CapacityReport['sizes']>

/** The average size of a node's replicas, without a walk through all their directories for each request. */
export class AverageSizes {
  readonly #measure: (name: string) => Promise<Sizes>
  /** Only replicas of the last update. The oldest measurement comes first. */
  readonly #known = new Map<string, Sizes>()

  constructor(measure: (name: string) => Promise<Sizes>) {
    this.#measure = measure
  }

  /** Measures some of these replicas. @returns the average of all that have been measured; null if there are none */
  async update(names: readonly string[]): Promise<Sizes | null> {
    const hosted = new Set(names)
    for (const name of this.#known.keys()) if (!hosted.has(name)) this.#known.delete(name)
    const unknown = names.filter((name) => !this.#known.has(name))
    // Names are sorted by app, so the first ones are no fair sample.
    const step = Math.ceil(unknown.length / NEW_PER_UPDATE)
    const due = [...[...this.#known.keys()].slice(0, KNOWN_PER_UPDATE), ...unknown.filter((_, at) => at % step === 0)]
    for (const name of due) {
      const sizes = await this.#measure(name)
      this.#known.delete(name)
      // A replica that has no directory yet is measured again next time.
      if (sizes.diskBytes > 0) this.#known.set(name, sizes)
    }
    const all = [...this.#known.values()]
    if (all.length === 0) return null
    const average = (key: keyof Sizes): number => Math.round(sumOf(all, (sizes) => sizes[key]) / all.length)
    return { diskBytes: average('diskBytes'), dataBytes: average('dataBytes') }
  }
}
