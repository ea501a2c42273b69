import type { SqlValue } from '@dbcluster/protocol'
import { widthOf } from '../terminal/text-width.js'

/** Texts are not cut to less than this. */
const TEXT_MIN_WIDTH = 5

/** A column as a grid shows it. */
export interface GridColumn {
  readonly width: number
  /** Whether it holds numbers, and nothing else but NULL. */
  readonly isNumeric: boolean
}

/** What the widths follow from. */
export interface ColumnsInit {
  readonly names: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  /** The same rows as texts. */
  readonly cells: readonly (readonly string[])[]
  /** Cells of the terminal that all columns have together. */
  readonly room: number
}

/**
 * Chooses the widths of columns: as wide as their texts, or narrower, the widest first, until all fit. Numbers are never cut.
 * @returns undefined if they do not fit
 */
export const chooseColumns = ({ names, rows, cells, room }: ColumnsInit): readonly GridColumn[] | undefined => {
  const columns = names.map((name, at) => {
    const widest = cells.reduce((most, row) => Math.max(most, widthOf(row[at] ?? '')), 0)
    const isNumeric = holdsNumbers(rows, at)
    return { wanted: Math.max(widest, widthOf(name)), least: isNumeric ? widest : TEXT_MIN_WIDTH, isNumeric }
  })
  const withLimit = (limit: number): readonly GridColumn[] =>
    columns.map(({ wanted, least, isNumeric }) => ({ width: Math.min(wanted, Math.max(limit, least)), isNumeric }))
  const fits = (chosen: readonly GridColumn[]): boolean => chosen.reduce((sum, { width }) => sum + width, 0) <= room
  if (fits(withLimit(Infinity))) return withLimit(Infinity)
  let limit = room
  while (limit > TEXT_MIN_WIDTH && !fits(withLimit(limit))) limit--
  const narrow = withLimit(limit)
  return fits(narrow) ? narrow : undefined
}

const holdsNumbers = (rows: readonly (readonly SqlValue[])[], at: number): boolean => {
  const values = rows.flatMap((row) => row[at] ?? [])
  return values.length > 0 && values.every((value) => typeof value === 'number' || typeof value === 'bigint')
}
