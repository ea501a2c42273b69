import type { SqlValue } from '@dbcluster/protocol'
import { asciiLower } from '../identifier.js'

/**
 * A moment as the text that stands for `current_date` or its like; for any other keyword, as a time value that stands for `'now'` in every
 * time function. Milliseconds are all that SQLite's clock has.
 * @throws RangeError outside of the years 0 to 9999, which SQLite has no form for
 */
export const timeText = (keyword: string, unixMs: number): string => {
  const iso = new Date(Math.trunc(unixMs)).toISOString()
  if (iso.length !== 24) throw new RangeError(`${unixMs} ms is outside of the years that SQLite knows`)
  if (keyword === 'current_date') return iso.slice(0, 10)
  if (keyword === 'current_time') return iso.slice(11, 19)
  return `${iso.slice(0, 10)} ${iso.slice(11, keyword === 'current_timestamp' ? 19 : 24)}`
}

/** How a time value means now: as `'now'`, or as the modifier that may replace it. */
export type NowForm = 'now' | 'subsec'

/**
 * Whether a value means now as a time value. SQLite reads texts and blobs up to their first NUL, in any case
 * (`parseDateOrTime` of https://sqlite.org/src/file/src/date.c).
 */
export const nowFormOf = (value: SqlValue): NowForm | undefined => {
  if (typeof value !== 'string' && !(value instanceof Uint8Array)) return undefined
  const text = typeof value === 'string' ? value : String.fromCharCode(...value.subarray(0, 16))
  const end = text.indexOf('\0')
  switch (asciiLower(end < 0 ? text.slice(0, 16) : text.slice(0, Math.min(end, 16)))) {
    case 'now':
      return 'now'
    case 'subsec':
    case 'subsecond':
      return 'subsec'
    default:
      return undefined
  }
}

/** An SQL condition that is true where {@link nowFormOf} is; `%s` too ends at a NUL, and takes blobs for texts. */
export const meansNowSql = (expression: string): string =>
  `lower(printf('%s',${expression}))IN('now','subsec','subsecond')`
