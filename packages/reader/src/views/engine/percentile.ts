/** One run of `median` or a `percentile` function, also over a window (https://sqlite.org/percentile.html). */
export class Percentile {
  readonly #name: string
  readonly #values: number[] = []
  /** An aggregate sorts once. A window keeps the order from its first result on. */
  #isSorted = false
  #fraction: number | undefined

  constructor(name: string) {
    this.#name = name
  }

  /** @throws Error with SQLite's message */
  add([value, given = 0.5]: readonly unknown[]): void {
    const [name, scale] = [this.#name, this.#name === 'percentile' ? 100 : 1]
    const fraction = given === null || given === '' || typeof given === 'object' ? Number.NaN : Number(given) / scale
    if (!(fraction >= 0 && fraction <= 1))
      throw new Error(`the fraction argument to ${name}() is not between 0.0 and ${scale}.0`)
    this.#fraction ??= fraction
    if (Math.abs(this.#fraction - fraction) > 0.001)
      throw new Error(`the fraction argument to ${name}() is not the same for all input rows`)
    if (value === null) return
    if (typeof value !== 'number' && typeof value !== 'bigint') throw new Error(`input to ${name}() is not numeric`)
    const number = Number(value)
    if (!Number.isFinite(number)) throw new Error(`Inf input to ${name}()`)
    this.#values.splice(this.#isSorted ? this.#positionOf(number) : this.#values.length, 0, number)
  }

  remove([value]: readonly unknown[]): void {
    if (value !== null) this.#sorted().splice(this.#positionOf(Number(value)), 1)
  }

  result(): number | null {
    const values = this.#sorted()
    const position = (this.#fraction ?? 0) * (values.length - 1)
    const [below, above] = [values[Math.floor(position)], values[Math.ceil(position)]]
    if (below === undefined || above === undefined) return null
    return this.#name === 'percentile_disc' ? below : below + (above - below) * (position - Math.floor(position))
  }

  #sorted(): number[] {
    if (!this.#isSorted) this.#values.sort((a, b) => a - b)
    this.#isSorted = true
    return this.#values
  }

  #positionOf(value: number): number {
    let [low, high] = [0, this.#values.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#values[middle] as number) < value) low = middle + 1
      else high = middle
    }
    return low
  }
}
