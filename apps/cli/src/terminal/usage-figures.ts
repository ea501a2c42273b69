const UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
] as const

/** A number with one decimal below 10, and whole above: `0.4`, `12,500`. */
export const formatNumber = (value: number): string =>
  value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 })

/** A time from microseconds to days: `0.08 ms`, `3.4 s`, `12 h`. */
export const formatDuration = (ms: number): string => {
  const [size, unit] = UNITS.find(([from]) => ms >= from) ?? [1, 'ms']
  return `${ms > 0 && ms < 1 ? ms.toFixed(2) : formatNumber(ms / size)} ${unit}`
}

/** The rows of a table, with these columns padded on the left. */
export const alignRight = (rows: readonly (readonly string[])[], columns: readonly number[]): string[][] => {
  const widthOf = (column: number): number => rows.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0)
  const widths = new Map(columns.map((column) => [column, widthOf(column)]))
  return rows.map((row) => row.map((cell, column) => cell.padStart(widths.get(column) ?? 0)))
}
