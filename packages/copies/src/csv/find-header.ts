import { DbClusterError } from '@dbcluster/protocol'
import { lineError, type OnNote, shown } from '../text/line-error.js'
import type { CsvRecord } from './records.js'
import {
  isClearHeader,
  isExportHeader,
  looksLikeNames,
  standsAboveValues,
  usualWidth,
  VALUE_SIGN,
  valuesOf,
} from './row-shapes.js'

/** Rows that may stand above the names of the columns. */
const TITLE_ROWS_MAX = 30

/** A column of a table that exists. */
export interface TableColumn {
  readonly name: string
  /** As it was declared. */
  readonly type: string
  /** SQLite computes its values, so it takes none from a file. */
  readonly isGenerated: boolean
  /** It is the primary key, and SQLite cannot assign a value to it. */
  readonly needsValue: boolean
  readonly isNotNull: boolean
}

/** The table that gets the rows of a file. */
export interface TargetTable {
  readonly name: string
  readonly columns: readonly TableColumn[]
}

/** Which field belongs to which column. */
export interface Header {
  /** The row with the names; undefined if the file has none. */
  readonly record: CsvRecord | undefined
  /** The column of each field; empty for a field without a name. */
  readonly names: readonly string[]
}

/** What the search for a header goes by. */
export interface HeaderSearch {
  /** The first rows with a value. There is at least one. */
  readonly sample: readonly [CsvRecord, ...CsvRecord[]]
  /** The user has said where the table begins. */
  readonly isPlaced: boolean
  readonly onNote: OnNote
}

/** Finds the names for the columns of a new table. @throws DbClusterError `FILE_INVALID` */
export const findHeader = ({ sample, isPlaced, onNote }: HeaderSearch): Header => {
  const [first] = sample
  const record = isPlaced ? first : belowTitles(sample)
  if (record !== first) noteTitles(first, record, onNote)
  const header = { record, names: record.fields.map((name) => name.trim()) }
  if (isPlaced || looksLikeNames(record)) return header
  // Columns may have numbers or dates for names. An export has no quotes around its numbers.
  const below = sample.slice(1)
  const hasBareValue = ({ fields, quoted }: CsvRecord): boolean => fields.some((one, at) => one !== '' && !quoted[at])
  if (standsAboveValues(first, below) || (isExportHeader(first) && below.some(hasBareValue))) {
    onNote(`line ${first.line} was taken for the header, although it has values`)
    return header
  }
  onNote(
    `line ${first.line} has values and no names, so it is a row (--skip ${first.line - 1} takes it for the header)`,
  )
  return { record: undefined, names: first.fields.map((_, at) => `column_${at + 1}`) }
}

const belowTitles = (sample: HeaderSearch['sample']): CsvRecord => {
  const [first] = sample
  const width = widthOf(sample)
  const top = sample.slice(0, TITLE_ROWS_MAX + 1)
  const fullAt = top.findIndex((record) => isFull(record, width) && !isLabelled(record))
  if (fullAt === 0) return first
  const full = top[fullAt]
  if (full !== undefined && isClearHeader(full, sample.slice(fullAt + 1))) return full
  const wide = top.find((record) => isFull(record, width) || !isTitle(record, width))
  if (wide === first || (wide !== undefined && wide !== sample.at(-1) && looksLikeNames(wide))) return wide
  throw lineError(
    first.line,
    `the row ${listOf(first.fields)} does not name all ${width} columns, and no row below it does`,
    'give each column a name, or say how many lines stand above the names (--skip)',
  )
}

/**
 * Finds the row that names columns of a table, in any order and spelling. Without one, the fields go to the columns in their order.
 * @throws DbClusterError `INVALID_VALUE` with the names of both
 */
export const matchHeader = ({ sample, isPlaced, onNote }: HeaderSearch, table: TargetTable): Header => {
  const [first] = sample
  const width = widthOf(sample)
  const top = isPlaced ? [first] : sample.slice(0, TITLE_ROWS_MAX + 1)
  const record = top.find(
    (one) => namesColumns(one, table) && (isPlaced || !isTitle(one, width)) && (one === first || width > 1),
  )
  if (record === undefined) return inOrder({ sample, isPlaced, onNote }, table)
  if (record !== first) noteTitles(first, record, onNote)
  return headerOf(record, table, onNote)
}

/** Whether each name in a row is that of another column of the table. */
export const namesColumns = (record: CsvRecord, table: TargetTable): boolean => {
  const columns = valuesOf(record).map((name) => columnOf(name, table))
  return !columns.includes(undefined) && new Set(columns).size === columns.length
}

/** The header of a row that {@link namesColumns}. */
export const headerOf = (record: CsvRecord, table: TargetTable, onNote: OnNote): Header => {
  const names = record.fields.map((name) => columnOf(name, table)?.name ?? '')
  for (const [at, name] of names.entries()) {
    const written = record.fields[at]?.trim() ?? ''
    if (written.toLowerCase() !== name.toLowerCase())
      onNote(`${shown(written)} was taken for the column ${shown(name)}`)
  }
  return { record, names }
}

const inOrder = ({ sample, isPlaced, onNote }: HeaderSearch, table: TargetTable): Header => {
  const [first] = sample
  const names = table.columns.filter(({ isGenerated }) => !isGenerated).map(({ name }) => name)
  const mismatch = ({ line }: CsvRecord, cause: string, hint: string): DbClusterError =>
    new DbClusterError('INVALID_VALUE', `line ${line}: ${cause}: ${listOf(names)}`, {
      hint: `nothing was imported: ${hint}`,
      details: { line },
    })
  const width = widthOf(sample)
  const wide = sample.find((record) => isFull(record, width) || !isTitle(record, width)) ?? first
  const isHeader =
    looksLikeNames(wide) &&
    (resemblesColumns(wide, table) || standsAboveValues(wide, sample.slice(sample.indexOf(wide) + 1)))
  if (isHeader && !isPlaced) {
    const unknown = valuesOf(wide).filter((name) => columnOf(name, table) === undefined)
    throw mismatch(
      wide,
      `the header names ${unknown.length === 0 ? 'a column twice' : listOf(unknown)}, and ${table.name} has the columns`,
      `correct the names in the file. --skip ${wide.line} passes over this line, and takes the fields in the order of the columns; --skip 0 takes it for a row`,
    )
  }
  if (first.fields.length < names.length || first.fields.slice(names.length).some((field) => field.trim() !== '')) {
    const cause = `the file has ${first.fields.length} fields in a row, and ${table.name} has ${names.length} columns`
    throw mismatch(first, cause, 'write the names of the columns into the first line of the file')
  }
  if (isPlaced ? isHeader : looksLikeNames(first))
    onNote(
      `line ${first.line} does not name the columns of ${table.name}, so it is a row: ${listOf(first.fields)} (--skip)`,
    )
  return { record: undefined, names }
}

/** A name without case, accents, spaces and punctuation. */
const plainName = (name: string): string =>
  name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, '')

const columnOf = (name: string, { columns }: TargetTable): TableColumn | undefined => {
  const exact = columns.find((column) =>
    [name, name.trim()].some((one) => one.toLowerCase() === column.name.toLowerCase()),
  )
  const plain = plainName(name)
  if (exact !== undefined || plain === '') return exact
  const similar = columns.filter((column) => plainName(column.name) === plain)
  return similar.length === 1 ? similar[0] : undefined
}

/** Whether a field is the name of a column, or half of them are nearly that, as `Full name` is for `name`. */
const resemblesColumns = (record: CsvRecord, table: TargetTable): boolean => {
  const values = valuesOf(record)
  const columns = table.columns.map(({ name }) => plainName(name)).filter(({ length }) => length > 2)
  const isNear = (name: string): boolean =>
    name.length > 2 && columns.some((column) => name.includes(column) || column.includes(name))
  const near = values.filter((value) => !VALUE_SIGN.test(value) && isNear(plainName(value)))
  return values.some((value) => columnOf(value, table) !== undefined) || near.length * 2 >= values.length
}

const listOf = (texts: readonly string[]): string =>
  `${texts.slice(0, 20).map(shown).join(', ')}${texts.length > 20 ? ', …' : ''}`

/** How many columns have values. Titles stand at the top, so the lower rows decide. */
const widthOf = (sample: readonly CsvRecord[]): number => {
  const fields = usualWidth(sample.slice(Math.floor(sample.length / 2)))
  return Math.max(...sample.filter((one) => one.fields.length === fields).map((one) => valuesOf(one).length))
}

/** Whether a row can name each column. pandas and R give the first one no name. */
const isFull = (record: CsvRecord, width: number): boolean =>
  new Set(valuesOf(record)).size + (record.fields[0] === '' ? 1 : 0) >= width

const isTitle = (record: CsvRecord, width: number): boolean =>
  valuesOf(record).length * 2 <= width || (record.fields.length < width && /^\s*#/.test(record.fields[0] ?? ''))

/** As `Account:,Main`, which reports have above their table. */
const isLabelled = ({ fields }: CsvRecord): boolean => fields.findLastIndex((field) => /:\s*$/.test(field)) === 0

const noteTitles = (first: CsvRecord, { line }: CsvRecord, onNote: OnNote): void =>
  onNote(
    `the header is in line ${line}; the lines above it, from ${shown(valuesOf(first)[0] ?? '')} on, were left out (--skip)`,
  )
