import { LruMap } from '@dbcluster/base/portable'
import type { ActivityPeriod } from '@dbcluster/protocol'
import { emptyRequests, type RequestTally } from './tallies.js'

/** The steps of each period. */
export const PERIODS = {
  hour: { stepMs: 60_000, steps: 60 },
  day: { stepMs: 900_000, steps: 96 },
} as const satisfies Record<ActivityPeriod, unknown>

/** Apps that have a series. At this bound, the app that has been quiet for the longest time loses its series. */
export const SERIES_MAX = 1_000

/** What one node saw in one step of time. */
export interface Step extends RequestTally {
  /** Milliseconds since 1970, divided by the length of a step. */
  readonly number: number
  /** The most databases that were awake at one time. */
  awake: number
  wakes: number
  /** Replicas on this node that woke, and the sum of their times. */
  replicaWakes: number
  replicaWakeMs: number
}

/** The oldest step first. Steps in which nothing happened are left out. */
type Series = Readonly<Record<ActivityPeriod, Step[]>>

/** The last hour and the last day of each app, and of all apps together. */
export class ActivitySeries {
  readonly #all: Series = { hour: [], day: [] }
  readonly #apps = new LruMap<Series>(SERIES_MAX)

  /** Changes the present step of both periods. @param app undefined: the series of all apps */
  update(app: string | undefined, nowMs: number, change: (step: Step) => void): void {
    const series = app === undefined ? this.#all : this.#use(app)
    for (const period of ['hour', 'day'] as const) {
      const steps = series[period]
      const number = Math.floor(nowMs / PERIODS[period].stepMs)
      let step = steps.at(-1)
      // If the clock was set back, the newest step goes on.
      if (step === undefined || step.number < number) {
        step = emptyStep(number)
        steps.push(step)
        while ((steps[0]?.number ?? number) <= number - PERIODS[period].steps) steps.shift()
      }
      change(step)
    }
  }

  /** The steps of one period. @param app undefined: all apps */
  steps(app: string | undefined, period: ActivityPeriod): readonly Step[] {
    return (app === undefined ? this.#all : this.#apps.peek(app))?.[period] ?? []
  }

  #use(app: string): Series {
    const series = this.#apps.get(app) ?? { hour: [], day: [] }
    this.#apps.set(app, series)
    return series
  }
}

/** A step in which nothing happened. */
export const emptyStep = (number: number): Step => ({
  number,
  awake: 0,
  wakes: 0,
  replicaWakes: 0,
  replicaWakeMs: 0,
  ...emptyRequests(),
})
