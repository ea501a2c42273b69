/** Go's `time.ParseDuration` without sign: `0`, or one or more numbers, each with its unit. */
export const DURATION_PATTERN = '^(0|(\\d+(\\.\\d+)?(ms|s|m|h))+)$'

/** Longest duration that a setting may have: a timer of Node.js holds 2^31-1 ms, a bit under 25 days. */
export const DURATION_MAX_MS = 24 * 24 * 3_600_000

/** A size: a number with one of these units. */
export const BYTES_PATTERN = '^\\d+(\\.\\d+)?(B|KiB|MiB|GiB|KB|MB|GB)$'

/** The largest first. */
const TIME_UNITS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1 }
const SIZE_UNITS: Readonly<Record<string, number>> = {
  GiB: 1_073_741_824,
  GB: 1_000_000_000,
  MiB: 1_048_576,
  MB: 1_000_000,
  KiB: 1_024,
  KB: 1_000,
  B: 1,
}

/** Milliseconds of a Go-style duration (`500ms`, `1m30s`, `0`), or undefined when the whole text isn't one. */
export const parseDuration = (text: string): number | undefined => sumOf(text, DURATION_PATTERN, TIME_UNITS)

/** Bytes of a size such as `8MiB`, or undefined when the whole text isn't one. */
export const parseBytes = (text: string): number | undefined => sumOf(text, BYTES_PATTERN, SIZE_UNITS)

/** Milliseconds as a Go-style duration, in the largest units: 90000 is `1m30s`. */
export const formatDuration = (milliseconds: number): string => {
  let rest = milliseconds
  let text = ''
  for (const [unit, size] of Object.entries(TIME_UNITS)) {
    const count = Math.floor(rest / size)
    if (count > 0) text += `${count}${unit}`
    rest -= count * size
  }
  return text === '' ? '0' : text
}

/** Bytes in the largest unit that is exact, so that {@link parseBytes} gives them back: 10485760 is `10MiB`. */
export const formatSize = (bytes: number): string => {
  const [unit, size] = Object.entries(SIZE_UNITS).find(([, one]) => bytes >= one && bytes % one === 0) ?? ['B', 1]
  return `${bytes / size}${unit}`
}

const sumOf = (text: string, pattern: string, units: Readonly<Record<string, number>>): number | undefined => {
  if (!new RegExp(pattern).test(text)) return undefined
  let sum = 0
  for (const [, count, unit = ''] of text.matchAll(/([\d.]+)([A-Za-z]+)/g)) sum += Number(count) * (units[unit] ?? 0)
  return Number.isFinite(sum) ? Math.round(sum) : undefined
}
