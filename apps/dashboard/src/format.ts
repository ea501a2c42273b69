const SIZES = ['B', 'KB', 'MB', 'GB', 'TB'] as const
const SPANS = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
] as const

/** Shown for a figure that is not known. */
export const UNKNOWN = '–'

const WHOLE = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const SHORT = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 })
const TIME = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })

/** `12,345`, and small fractions with two digits: `0.25`. */
export const formatNumber = (value: number): string => (Math.abs(value) < 10 ? SHORT : WHOLE).format(value)

/** `1 row`, `200,000 rows`. */
export const formatCount = (count: number, what: string): string =>
  `${formatNumber(count)} ${what}${count === 1 ? '' : 's'}`

/** `1.2 MB`, in powers of 1,000 as the command has them. */
export const formatBytes = (bytes: number | null): string => {
  if (bytes === null) return UNKNOWN
  const power = bytes < 1_000 ? 0 : Math.min(SIZES.length - 1, Math.floor(Math.log10(bytes) / 3))
  return `${formatNumber(bytes / 1_000 ** power)} ${SIZES[power]}`
}

/** `0.25 ms`, `3.4 s`, `12 min`. */
export const formatMs = (ms: number | null): string => {
  if (ms === null) return UNKNOWN
  if (ms < 1_000) return `${formatNumber(ms)} ms`
  const [seconds, unit] = SPANS.find(([from]) => ms >= from * 2_000) ?? [1, 's']
  return `${formatNumber(ms / 1_000 / seconds)} ${unit}`
}

/** How long ago a time was: `12 s ago`. */
export const formatAge = (time: string, nowMs: number = Date.now()): string => {
  const seconds = Math.max(0, Math.round((nowMs - Date.parse(time)) / 1_000))
  const [size, unit] = SPANS.find(([from]) => seconds >= from) ?? [1, 's']
  return seconds < 2 ? 'just now' : `${Math.floor(seconds / size)} ${unit} ago`
}

/** A time in the browser's time zone: `26 Dec 2026, 10:04:31`. */
export const formatTime = (time: string): string => TIME.format(new Date(time))

/** The nodes write their messages in lower case and without a full stop. */
export const asSentence = (text: string): string =>
  `${/^[a-z]+(?:[ ,:]|$)/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text}${/[.?!]$/.test(text) ? '' : '.'}`
