import { statSync } from 'node:fs'
import { needsApostrophe, type SqlValue } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import { findEncoding } from '../text/find-encoding.js'
import { refuseForeignFile } from '../text/foreign-file.js'
import { lineError, shown } from '../text/line-error.js'
import { specialSpaceIn } from '../text/special-space.js'
import { type FileTraits, markOfNumbers, readerOfExisting, readerOfNew } from './column-readers.js'
import type { CsvInit } from './find-dialect.js'
import type { Header } from './find-header.js'
import { findMerges } from './find-merges.js'
import { locateRows } from './locate-rows.js'
import { type DecimalMark, MARKS } from './numbers.js'
import { type CsvRecord, type Dialect, recordsOf } from './records.js'
import { isEmptyRow, refuseUnitsRow, repeatsHeader, type Survey, surveyRows } from './survey-rows.js'

/** SQLite's limit (https://sqlite.org/limits.html#max_column). */
const COLUMNS_MAX = 2_000
/** Characters between two reports of progress. */
const REPORT_CHARS = 1024 * 1024

/** One row for the table. An INTEGER is a bigint, and a REAL is a number. */
export interface CsvRow {
  readonly line: number
  readonly values: readonly SqlValue[]
}

/** A CSV file that has been checked from its first line to its last. */
export interface CsvTable {
  readonly columns: readonly { readonly name: string; readonly type: string; readonly hasEmpty: boolean }[]
  /** How many rows have a value. */
  readonly rowCount: number
  /** Reads the file again. */
  rows(): Generator<CsvRow, void, undefined>
}

/**
 * Reads a CSV file as spreadsheets and other programs write it. It reports each guess to `onNote`.
 * @throws DbClusterError `FILE_INVALID` or `INVALID_VALUE`, with the line and the cause
 */
export const readCsv = (path: string, init: CsvInit): CsvTable => {
  const { into, onNote } = init
  refuseForeignFile(path)
  const source = findEncoding(path, { encoding: init.encoding, keepsBytes: false, onNote })
  const { dialect, header } = locateRows(source, init)
  const records = (): Iterable<CsvRecord> => rowsBelow(recordsOf(source, dialect), header)
  const survey = surveyRows(withProgress(records(), statSync(path).size, init), header, onNote)
  const { isExport, ...file } = traitsOf(survey, { header, dialect, init })
  if (into === undefined && !file.quotesTexts) refuseUnitsRow(survey, header)
  const unguard = isExport && source.start === 3 ? withoutApostrophe : (field: string) => field
  const named = namedColumns(survey, header, init)
  const targetOf = (column: { readonly name: string }) => into?.columns.find(({ name }) => name === column.name)
  const numeric = named.flatMap((column) => {
    const mark = markOfNumbers(column, targetOf(column), file)
    return mark === undefined ? [] : [{ ...column, mark }]
  })
  const merges = findMerges(records, numeric, { isTyped: file.quotesTexts, totalsLine: survey.totalsLine })
  const columns = named.flatMap((column) => {
    const [target, merge] = [targetOf(column), merges.get(column.at)]
    if (target?.isGenerated === true) return []
    const reader =
      target === undefined ? readerOfNew(column, file, merge) : readerOfExisting(column, { target, merge }, file)
    return [{ ...column, ...reader, name: unguard(column.name), hasEmpty: column.survey.first.empty !== undefined }]
  })
  // An export writes a row of NULLs as a spreadsheet writes an empty row.
  const keepsEmptyRows = isExport && header.record?.endsWithCrlf === true && survey.emptyRowLine !== undefined
  if (keepsEmptyRows) onNote(`line ${survey.emptyRowLine} has no values; such lines are rows, as in an export`)
  else if (header.names.length === 1 && survey.hasGap)
    onNote(`line ${survey.emptyRowLine} is empty; such lines were left out, and "" would be an empty value`)
  return {
    columns: columns.map(({ name, type, hasEmpty }) => ({ name, type, hasEmpty })),
    rowCount: survey.rows,
    *rows() {
      for (const record of records()) {
        const { line, fields, quoted } = record
        const isKept = isEmptyRow(record, header)
          ? keepsEmptyRows && fields.length === header.names.length
          : line !== survey.totalsLine && !repeatsHeader(record, header)
        if (isKept)
          yield { line, values: columns.map(({ at, read }) => read(unguard(fields[at] ?? ''), quoted[at] === true)) }
      }
    },
  }
}

/** The statement that creates a table for the rows of a file. */
export const createTableFor = (table: string, { columns }: CsvTable): string =>
  `CREATE TABLE ${quoteIdentifier(table)}(${columns.map(({ name, type }) => `${quoteIdentifier(name)} ${type}`.trim()).join(', ')})`

/** It takes a character for a byte, which is near enough for display. */
function* withProgress(records: Iterable<CsvRecord>, bytes: number, { onProgress }: CsvInit): Generator<CsvRecord> {
  let [chars, reported] = [0, 0]
  for (const record of records) {
    yield record
    for (const { length } of record.fields) chars += length + 1
    if (chars - reported < REPORT_CHARS) continue
    reported = chars
    onProgress?.(Math.min(1, chars / bytes))
  }
}

/** The rows below the header. If the header has a space after each separator, that space belongs to no value. */
function* rowsBelow(records: Iterable<CsvRecord>, { record: header }: Header): Generator<CsvRecord, void, undefined> {
  const isPadded =
    header !== undefined && header.fields.length > 1 && header.fields.slice(1).every((name) => name.startsWith(' '))
  for (const record of records) {
    if (record.line <= (header?.line ?? 0)) continue
    yield isPadded
      ? { ...record, fields: record.fields.map((field, at) => (record.quoted[at] ? field : field.trim())) }
      : record
  }
}

const traitsOf = (
  { columns }: Survey,
  { header, dialect, init }: { readonly header: Header; readonly dialect: Dialect; readonly init: CsvInit },
): FileTraits & { readonly isExport: boolean } => {
  const has = (...forms: readonly Parameters<(typeof columns)[number]['forms']['has']>[0][]): boolean =>
    columns.some((column) => forms.some((form) => column.forms.has(form)))
  const isExport = dialect.separator === ',' && header.record?.quoted.includes(false) === false && !has('bare')
  // A column shows its mark if its numbers fit only that one.
  const isShown = (mark: DecimalMark): boolean =>
    columns.some(({ texts, readings }) => {
      const other = readings[mark === '.' ? ',' : '.']
      return texts === 0 && readings[mark].misfit === undefined && other.misfit !== undefined
    })
  const [shownMark, second] = MARKS.filter(isShown)
  const usual = dialect.separator === ';' ? undefined : '.'
  // Some programs put every field in quotes.
  const quotesTexts = isExport && has('integer', 'real', 'hex', 'literal', 'digits')
  return {
    isExport,
    quotesTexts,
    quotesAll: isExport && !quotesTexts && header.record?.endsWithCrlf === true,
    hasNulls: isExport || has('quotedEmpty'),
    decimal: init.decimal,
    likelyDecimal: dialect.separator !== ',' && shownMark !== undefined && second === undefined ? shownMark : usual,
    onNote: init.onNote,
  }
}

/** The fields that go into the table, each with a name of its own. */
const namedColumns = ({ columns }: Survey, { names, record }: Header, { into, onNote }: CsvInit) => {
  const taken = new Set<string>()
  const named = columns.flatMap((survey, at) => {
    const written = names[at] ?? ''
    const { value } = survey.first
    if (written === '' && value === undefined) return []
    if (written === '' && value !== undefined && into !== undefined)
      throw lineError(
        value.line,
        `${shown(value.text)} is in field ${at + 1}, which has no name in the header`,
        'give it the name of a column, or delete it',
      )
    let name = written || `column_${at + 1}`
    while (taken.has(name.toLowerCase())) name = `${name}_${at + 1}`
    taken.add(name.toLowerCase())
    if (name !== written)
      onNote(`field ${at + 1} has no name of its own in the header, so its column is ${shown(name)}`)
    const space = into === undefined ? specialSpaceIn(name) : undefined
    if (space !== undefined) onNote(`the name of the column ${shown(name)} has ${space}, which queries must have too`)
    return [{ at, name, survey }]
  })
  if (named.length > COLUMNS_MAX)
    throw lineError(
      record?.line ?? 1,
      `the file has ${named.length} columns, and a table has at most ${COLUMNS_MAX}`,
      'remove columns',
    )
  const [only] = named
  if (named.length === 1 && into === undefined && /[\s:]/.test(only?.name ?? ''))
    onNote(`no separator was found, so the table has the one column ${shown(only?.name ?? '')} (--separator)`)
  return named
}

/** Takes away what the export for spreadsheets has put before a text. */
const withoutApostrophe = (field: string): string =>
  field.startsWith("'") && needsApostrophe(field) ? field.slice(1) : field
