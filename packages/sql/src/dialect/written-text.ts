/* rqlited's SQLite turns a REAL into a text of 15 digits. The SQLite of reads takes up to 17, and has no setting for that in its binding. */

/** Whether a read may turn a REAL into another text than a write. */
export const mayHaveOtherText = (real: number): boolean => {
  const size = Math.abs(real)
  if (!Number.isFinite(real) || (size < 1e15 && Number.isInteger(real))) return false
  // Here, only a write uses an exponent.
  if (size >= 1e15 && size < 1e17) return true
  // A read drops the digits behind such a run, if the shorter text is the same REAL.
  return Number(real.toPrecision(12)) !== real || !/(?:0000|9999)\d\de/.test(real.toExponential(17))
}

/** A finite REAL other than 0, as the SQLite of rqlite 8.43.4 writes it with the format `%!.15g`. */
export const writtenText = (real: number): string => {
  const { digits, power } = roundedDigits(Math.abs(real))
  const sign = real < 0 ? '-' : ''
  const withPoint = (text: string, at: number): string =>
    `${sign}${text.slice(0, at)}.${text.slice(at).replace(/0+$/, '') || '0'}`
  if (power >= 0 && power < 15) return withPoint(digits, power + 1)
  if (power >= -4 && power < 0) return withPoint('0'.repeat(-power) + digits, 1)
  return `${withPoint(digits, 1)}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`
}

/** A number of about 30 digits, as the sum of two REALs. */
type Wide = readonly [value: number, rest: number]

/** The largest REAL that fits into 63 bits, and the same digits with other exponents. */
const bound = (exponent: number): number => Number(`9.223372036854774784e${exponent}`)

/** Each step multiplies by a power of ten, for as long as the number is beyond its bound. The rests are SQLite's, which are not all exact. */
const STEPS: Readonly<Record<'down' | 'up', readonly (readonly [bound: number, power: number, factor: Wide])[]>> = {
  down: [
    [bound(118), -100, [1e-100, -1.9991899802602883e-117]],
    [bound(28), -10, [1e-10, -3.643219731549774e-27]],
    [bound(18), -1, [0.1, -5.551115123125783e-18]],
  ],
  up: [
    [bound(-83), 100, [1e100, -1.5902891109759918e83]],
    [bound(7), 10, [1e10, 0]],
    [bound(17), 1, [10, 0]],
  ],
}

/**
 * The 15 digits of a positive REAL, and the exponent of the first one. SQLite 3.50 scales the REAL to an integer, and rounds that
 * (`sqlite3FpDecode`). For about one REAL in 10,000, the last digit is not that of `toPrecision`.
 */
const roundedDigits = (size: number): { readonly digits: string; readonly power: number } => {
  const isLarge = size > bound(18)
  let [scaled, shift]: [Wide, number] = [[size, 0], 0]
  for (const [limit, power, factor] of isLarge ? STEPS.down : STEPS.up) {
    for (; isLarge ? scaled[0] > limit : scaled[0] < limit; shift += power) scaled = product(scaled, factor)
  }
  const all = String(BigInt(Math.trunc(scaled[0])) + BigInt(Math.trunc(scaled[1])))
  const rounded = String((BigInt(all.slice(0, 16)) + 5n) / 10n)
  return { digits: rounded.slice(0, 15), power: all.length - 1 - shift + (rounded.length - 15) }
}

/** Dekker's multiplication (https://doi.org/10.1007/BF01397083). The order of the sums decides the last bits. */
const product = ([x, xRest]: Wide, [y, yRest]: Wide): Wide => {
  const [[xHead, xTail], [yHead, yTail]] = [halves(x), halves(y)]
  const [high, middle] = [xHead * yHead, xHead * yTail + xTail * yHead]
  const sum = high + middle
  const rest = x * yRest + xRest * y + (high - sum + middle + xTail * yTail)
  const value = sum + rest
  return [value, sum - value + rest]
}

/** It holds nothing between calls. A new buffer for each call would take longer than the whole conversion. */
const BITS = new DataView(new ArrayBuffer(8))

/** A REAL without its last 26 bits, and those bits. */
const halves = (real: number): Wide => {
  BITS.setFloat64(0, real)
  BITS.setUint32(4, BITS.getUint32(4) & 0xfc000000)
  return [BITS.getFloat64(0), real - BITS.getFloat64(0)]
}
