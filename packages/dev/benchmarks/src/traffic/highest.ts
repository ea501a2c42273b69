const STEP = 1.25
/** The minutes in which no request may fail, and the least warm-up before them. */
export const CLEAN_MINUTES = 10
/** The search ends without a result after so many minutes. */
export const SEARCH_MAX_MINUTES = 60

/** One minute of load. */
export interface Trial {
  readonly rate: number
  readonly failed: number
}

/**
 * One step of the search for the highest rate at which no request fails for ten minutes.
 * The rate rises each minute until a request fails. From then on, each failure lowers it.
 * The first minute at a lower rate does not count, because it works off the queues of the higher one.
 *
 * @param trials the minutes of the search so far, at least one
 * @param warmMinutes the minutes of load before the search
 * @returns the rate of the next minute, or undefined if the last rate has held
 */
export const nextRate = (trials: readonly Trial[], warmMinutes: number): number | undefined => {
  const { rate } = trials.at(-1) as Trial
  const firstFailed = trials.findIndex(({ failed }) => failed > 0)
  if (firstFailed === -1) return Math.round(rate * STEP)
  const since = trials.findLastIndex((trial) => trial.rate !== rate) + 1
  const isLowered = since > 0 && (trials[since - 1] as Trial).rate > rate
  // A request can fail after its minute, when the rate has risen once more.
  if (!isLowered) return Math.round((trials[firstFailed] as Trial).rate / STEP)
  const counted = trials.slice(since + 1)
  if (counted.some(({ failed }) => failed > 0)) return Math.round(rate / STEP)
  return counted.length >= CLEAN_MINUTES && warmMinutes + trials.length >= 2 * CLEAN_MINUTES ? undefined : rate
}
