/** Each bucket ends 19 % above the one before. */
const BUCKETS_PER_DOUBLING = 4
/** Shorter and longer times count as these. That leaves 101 buckets. */
const [LEAST_MS, MOST_MS] = [2 ** -7, 2 ** 18]

/** Durations in logarithmic buckets. It is plain data, so it travels between processes, and two of them add up without loss. */
export interface Histogram {
  /** The number of the bucket `counts[0]`. Only the range in use is kept. */
  first: number
  counts: number[]
  maxMs: number
}

/** A histogram without durations. */
export const emptyHistogram = (): Histogram => ({ first: 0, counts: [], maxMs: 0 })

/** Adds one duration. */
export const observe = (histogram: Histogram, ms: number): void => {
  const bounded = Math.min(MOST_MS, Math.max(LEAST_MS, ms))
  addToBucket(histogram, Math.ceil(Math.log2(bounded) * BUCKETS_PER_DOUBLING) | 0, 1)
  if (ms > histogram.maxMs) histogram.maxMs = ms
}

/** Adds all durations of `other` to `sum`. */
export const addHistogram = (sum: Histogram, other: Histogram): void => {
  for (const [at, count] of other.counts.entries()) if (count > 0) addToBucket(sum, other.first + at, count)
  sum.maxMs = Math.max(sum.maxMs, other.maxMs)
}

/** The time that a share (0 to 1) of the durations does not exceed, to within 19 %. Null without durations. */
export const quantileMs = ({ first, counts, maxMs }: Histogram, share: number): number | null => {
  let rank = Math.ceil(share * counts.reduce((sum, count) => sum + count, 0))
  for (const [at, count] of counts.entries()) {
    if (count > 0 && rank <= count)
      return roundMs(Math.min(maxMs, 2 ** ((first + at - 1 + rank / count) / BUCKETS_PER_DOUBLING)))
    rank -= count
  }
  return null
}

/** Rounds to microseconds. */
export const roundMs = (ms: number): number => Math.round(ms * 1_000) / 1_000

const addToBucket = (histogram: Histogram, bucket: number, count: number): void => {
  const { counts } = histogram
  if (counts.length === 0) histogram.first = bucket
  for (; bucket < histogram.first; histogram.first -= 1) counts.unshift(0)
  const at = bucket - histogram.first
  while (counts.length <= at) counts.push(0)
  counts[at] = (counts[at] ?? 0) + count
}
