const UNITS = [
  [86_400_000, 'd'],
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1_000, 's'],
] as const

/** Formats a number, such as `0.4` or `12,500`. Only numbers below 10 get a decimal digit. */
export const formatNumber = (value: number): string =>
  value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 })

/** Formats a duration with a suitable unit, such as `0.08 ms`, `3.4 s` or `12 h`. */
export const formatDuration = (ms: number): string => {
  const [size, unit] = UNITS.find(([from]) => ms >= from) ?? [1, 'ms']
  return `${ms > 0 && ms < 1 ? ms.toFixed(2) : formatNumber(ms / size)} ${unit}`
}

/** Right-aligns the given columns of a table by padding their cells on the left. */
export const alignRight = (rows: readonly (readonly string[])[], columns: readonly number[]): string[][] => {
  const widthOf = (column: number): number => rows.reduce((most, row) => Math.max(most, row[column]?.length ?? 0), 0)
  const widths = new Map(columns.map((column) => [column, widthOf(column)]))
  return rows.map((row) => row.map((cell, column) => cell.padStart(widths.get(column) ?? 0)))
}
