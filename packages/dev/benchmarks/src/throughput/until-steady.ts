interface Steadiness {
  readonly turnsMax: number
  /** A turn is a rise if its rate is at least this multiple of the best rate before it. */
  readonly riseMin: number
  /** So many turns in a row without a rise end the warm-up. */
  readonly flatTurns: number
}

/** Repeats a turn until its rate stops rising. */
export const untilSteady = async (
  rateOfTurn: () => Promise<number>,
  { turnsMax, riseMin, flatTurns }: Steadiness,
): Promise<void> => {
  for (let turn = 0, best = 0, flat = 0; turn < turnsMax && flat < flatTurns; turn += 1) {
    const rate = await rateOfTurn()
    flat = rate < best * riseMin ? flat + 1 : 0
    best = Math.max(best, rate)
  }
}
