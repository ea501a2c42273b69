import type { CapacityResult } from '@dbcluster/protocol'
import type { Member } from './pools.js'
import type { WakeRate } from './report.js'

/** The processor time of a replica's wake and sleep, in its node and its rqlited. */
const CYCLE_SECONDS = 0.15
/** The rate is an average over at least this time, once the node has run for so long. */
const WINDOW_MS = 60_000
const WINDOW_MIN_MS = 10_000
/** Bursts need a reserve. */
const SHARE_MAX = 0.8

/** Turns the counts of successive samples into a rate. */
export class WakeTrend {
  readonly #samples: { readonly atMs: number; readonly total: number }[] = []

  /** @returns undefined while the samples are too close together */
  add(
    atMs: number,
    { total, max, meanMs }: Readonly<Record<'total' | 'max' | 'meanMs', number>>,
  ): WakeRate | undefined {
    this.#samples.push({ atMs, total })
    while (atMs - (this.#samples[1]?.atMs ?? atMs) >= WINDOW_MS) this.#samples.shift()
    const [first] = this.#samples
    if (first === undefined || atMs - first.atMs < WINDOW_MIN_MS) return undefined
    return {
      perSecond: (1_000 * (total - first.total)) / (atMs - first.atMs),
      byTurns: (1_000 * max) / Math.max(1, meanMs),
    }
  }
}

/** Compares the wakes of the node with the least reserve to what it manages: with its turns, and with its free processor time. */
export const wakeRate = (members: readonly Member[]): CapacityResult['wakes'] => {
  const rates = members.flatMap(({ report: { name, wakes }, pools: { processor } }) => {
    if (wakes === undefined) return []
    const byProcessor = wakes.perSecond + Math.max(0, processor.free) / processor.nodes / CYCLE_SECONDS
    return { name, rate: wakes.perSecond, most: Math.max(wakes.perSecond, Math.min(wakes.byTurns, byProcessor)) }
  })
  const [tightest] = rates.sort((a, b) => a.most - a.rate - (b.most - b.rate))
  if (tightest === undefined) return undefined
  const { name, rate, most } = tightest
  const fits = rate <= SHARE_MAX * most
  const advice = fits ? '' : ' Raise database.hibernation_timeout, or add nodes.'
  const summary = `${name} wakes ${rate.toFixed(1)} databases a second, and manages about ${most.toFixed(1)}.${advice}`
  return { per_second: rate, most_per_second: most, fits, summary }
}
