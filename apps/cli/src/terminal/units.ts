const SIZES = ['B', 'KB', 'MB', 'GB', 'TB'] as const
const AGES = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'min'],
] as const

/** Formats a size in bytes with a unit, such as `1.2 MB`. */
export const formatBytes = (bytes: number): string => {
  const power = bytes < 1_000 ? 0 : Math.min(SIZES.length - 1, Math.floor(Math.log10(bytes) / 3))
  const value = bytes / 1_000 ** power
  return `${value < 10 && power > 0 ? value.toFixed(1) : Math.round(value)} ${SIZES[power]}`
}

/** Formats a whole number, such as `200,000`. The first call of `toLocaleString` would take 20 ms to load its locale. */
export const formatInteger = (count: number): string => String(count).replace(/\B(?=(\d{3})+$)/g, ',')

/** Formats a count with its noun, such as `1 row` or `200,000 rows`. */
export const formatCount = (count: number, what: string): string =>
  `${formatInteger(count)} ${what}${count === 1 ? '' : 's'}`

/** Formats the time since an event, such as `12 s ago`. */
export const formatAge = (ms: number): string => {
  const seconds = Math.max(0, Math.round(ms / 1_000))
  const [size, unit] = AGES.find(([from]) => seconds >= from) ?? [1, 's']
  return `${Math.floor(seconds / size)} ${unit} ago`
}

/** Formats a short duration, such as `12 ms` or `3.4 s`. */
export const formatMs = (ms: number): string => (ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`)
