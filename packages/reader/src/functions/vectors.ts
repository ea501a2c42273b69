import { vectorBytes } from '@dbcluster/base/portable'

const { fround } = Math

/** What libSQL's `vector_extract()` gives: each float with six digits. @throws Error for what is no vector */
export const vectorText = (value: unknown): string => `[${Array.from(floatsOf(value), sixDigits).join(',')}]`

/** A distance between two vectors of the same length. */
export type Distance = (one: Float32Array, other: Float32Array) => number

/** 1 minus the cosine; NaN, and so NULL, for a vector of zeros. It rounds after each step, as sqlite-vec does. */
export const cosineDistance: Distance = (one, other) => {
  let product = 0
  let oneSquared = 0
  let otherSquared = 0
  for (let at = 0; at < one.length; at++) {
    const a = one[at] as number
    const b = other[at] as number
    product = fround(product + fround(a * b))
    oneSquared = fround(oneSquared + fround(a * a))
    otherSquared = fround(otherSquared + fround(b * b))
  }
  return fround(1 - product / (Math.sqrt(oneSquared) * Math.sqrt(otherSquared)))
}

/** The Euclidean distance. It rounds after each step, as sqlite-vec does. */
export const euclideanDistance: Distance = (one, other) => {
  let sum = 0
  for (let at = 0; at < one.length; at++) {
    const difference = fround((one[at] as number) - (other[at] as number))
    sum = fround(sum + fround(difference * difference))
  }
  return fround(Math.sqrt(sum))
}

/** Makes a function of two values of SQL. It throws an Error unless they are vectors of the same length. */
export const distanceOfValues = (distance: Distance): ((one: unknown, other: unknown) => number) => {
  // A search has the same text for each row, and parsing it takes longer than the distance.
  let last: { readonly text: string; readonly floats: Float32Array } | undefined
  const read = (value: unknown): Float32Array => {
    if (typeof value !== 'string') return floatsOf(value)
    if (last?.text !== value) last = { text: value, floats: floatsOf(value) }
    return last.floats
  }
  return (one, other) => {
    const [a, b] = [read(one), read(other)]
    if (a.length === b.length) return distance(a, b)
    throw new Error(`vector_distance: vectors must have the same length: ${a.length} != ${b.length}`)
  }
}

/** All supported platforms are little-endian, and the bytes of an argument begin at the start of their buffer. */
const floatsOf = (value: unknown): Float32Array => {
  const { buffer, byteOffset, length } = vectorBytes(value)
  return new Float32Array(buffer, byteOffset, length / 4)
}

/** SQLite's `%g`. */
const sixDigits = (float: number): string => {
  if (!Number.isFinite(float)) return String(float).replace('Infinity', 'Inf')
  const [digits, exponent] = float.toExponential(5).split('e').map(Number) as [number, number]
  if (exponent >= -4 && exponent < 6) return String(Number(float.toPrecision(6)))
  return `${digits}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`
}
