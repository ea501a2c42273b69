import { digitsOf, SAFE_DIGITS, type WrittenNumber } from './numbers.js'

/**
 * Finds two numbers of a column that differ in the file and would become one REAL, such as the sections `1.1` and `1.10`. At most one
 * of them is in its shortest form, so it keeps only the other forms. A second pass over the column then asks {@link twinOf}.
 */
export class Spellings {
  readonly #unusual = new Map<number, string>()
  readonly #unusualMax: number
  #hasOverflowed = false
  #fewestDecimals = Number.POSITIVE_INFINITY
  /** The most decimals of a number that ends with a zero. */
  #paddedDecimals = 0
  #isIrregular = false

  /** @param unusualMax how many spellings it may keep */
  constructor(unusualMax: number) {
    this.#unusualMax = unusualMax
  }

  /** False if one rule has padded all numbers, as in `1.50` and `3.00`, or in `3.0` and `2.25`. */
  get mayMerge(): boolean {
    return this.#isIrregular || this.#paddedDecimals > this.#fewestDecimals
  }

  /** Whether numbers are padded in different ways, and {@link twinOf} knows only a part of them. */
  get isUncertain(): boolean {
    return this.#hasOverflowed && this.#paddedDecimals > this.#fewestDecimals
  }

  /** Notes an integer in its shortest form. */
  addInteger(): void {
    this.#fewestDecimals = 0
  }

  add(number: WrittenNumber): void {
    const text = spellingOf(number)
    const point = text.indexOf('.')
    const decimals = point < 0 ? 0 : text.length - point - 1
    const value = Number(text)
    const isShortest = String(value) === text
    const hasExponent = /e/i.test(text)
    if (!hasExponent) this.#fewestDecimals = Math.min(this.#fewestDecimals, decimals)
    if (!hasExponent && text.endsWith('0')) this.#paddedDecimals = Math.max(this.#paddedDecimals, decimals)
    this.#isIrregular ||= hasExponent || (!isShortest && digitsOf(text).length > SAFE_DIGITS)
    if (isShortest || this.#unusual.has(value)) return
    if (this.#unusual.size < this.#unusualMax) this.#unusual.set(value, text)
    else this.#hasOverflowed = true
  }

  /** Another number of the column that has the same REAL. */
  twinOf(number: WrittenNumber): string | undefined {
    const text = spellingOf(number)
    const kept = this.#unusual.get(Number(text))
    return kept === text ? undefined : kept
  }
}

/** No reader takes `.5` and `0.5`, or `-0.00` and `0.00`, for two values. */
const spellingOf = ({ plain }: WrittenNumber): string =>
  plain.replace(/^(-?)\./, (_, sign) => `${sign}0.`).replace(/^-(?=[0.]+$)/, '')
