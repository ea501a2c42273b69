import { lineError, type OnNote, shown } from '../text/line-error.js'
import { ColumnSurvey } from './column-survey.js'
import type { Header } from './find-header.js'
import { MARKS, readNumber } from './numbers.js'
import { type CsvRecord, isBlank } from './records.js'
import { isExportHeader } from './row-shapes.js'

/** What a first pass over the rows has found. */
export interface Survey {
  readonly columns: readonly ColumnSurvey[]
  /** Rows with a value. */
  readonly rows: number
  readonly firstRow: CsvRecord | undefined
  /** The line of a last row that has the sums of the others. */
  readonly totalsLine: number | undefined
  /** The first line that has as many fields as the header, all of them empty. */
  readonly emptyRowLine: number | undefined
  /** Whether a row with a value follows that line. */
  readonly hasGap: boolean
}

const TOTALS = /^(?:(?:grand |sub)?totals?|totale|totaal|sum(?:me|a)?|somme|gesamt\w*|итого|合计|合計)\s*:?$/i

/** Whether a row has no value. In a file with one column, `""` is one. */
export const isEmptyRow = (record: CsvRecord, { names }: Header): boolean =>
  isBlank(record) && !(names.length === 1 && record.fields.length === 1 && record.quoted[0] === true)

/** Whether a row repeats the header, as in files that were joined. Each of them may have had a byte order mark. */
export const repeatsHeader = ({ fields }: CsvRecord, { record }: Header): boolean =>
  record !== undefined &&
  fields.length > 1 &&
  fields.every((field, at) => field.replace(/^\ufeff"(.*)"$/, '$1').trim() === record.fields[at]?.trim())

/** Checks the number of fields in each row, and finds out what the columns hold. @throws DbClusterError `FILE_INVALID` */
export const surveyRows = (records: Iterable<CsvRecord>, header: Header, onNote: OnNote): Survey => {
  const columns = header.names.map(() => new ColumnSurvey(header.names.length))
  let rows = 0
  let [firstRow, last]: (CsvRecord | undefined)[] = []
  let [emptyRowLine, repeatedLine]: (number | undefined)[] = []
  const add = ({ fields, quoted, line }: CsvRecord): void => {
    rows += 1
    for (const [at, column] of columns.entries()) column.add(fields[at] ?? '', quoted[at] === true, line)
  }
  for (const record of records) {
    if (isEmptyRow(record, header)) {
      if (record.fields.length === columns.length) emptyRowLine ??= record.line
    } else if (repeatsHeader(record, header)) repeatedLine ??= record.line
    else {
      firstRow ??= record
      checkWidth(record, firstRow, header)
      if (last !== undefined) add(last)
      last = record
    }
  }
  // All rows of an export are rows of its table.
  const isExported = isExportHeader(header.record) && last?.fields.some((one, at) => one !== '' && !last.quoted[at])
  const totalsLine = last !== undefined && !isExported && hasTotals(last, columns) ? last.line : undefined
  if (last !== undefined && totalsLine === undefined) add(last)
  if (totalsLine !== undefined) onNote(`line ${totalsLine} has the sums of the rows above it, and was left out`)
  if (repeatedLine !== undefined) onNote(`line ${repeatedLine} repeats the header; such lines were left out`)
  if (firstRow !== undefined && firstRow.fields.length > columns.length)
    onNote(`each row ends with an empty field that has no column, which was left out`)
  return { columns, rows, firstRow, totalsLine, emptyRowLine, hasGap: (emptyRowLine ?? Infinity) < (last?.line ?? 0) }
}

/** Fields beyond the header must be empty, and be in every row. In a single row they mean that a value was split. */
const checkWidth = (record: CsvRecord, first: CsvRecord, { names, record: header }: Header): void => {
  const { length } = record.fields
  if (length === names.length && first.fields.length <= names.length) return
  const isShort = names.slice(length).some((name) => name !== '')
  const isLong = record.fields.slice(names.length).some((field) => field.trim() !== '')
  const isUneven = length !== first.fields.length && Math.max(length, first.fields.length) > names.length
  if (!isShort && !isLong && !isUneven) return
  const { line, fields } = !isShort && !isLong && length < first.fields.length ? first : record
  const expected = header === undefined ? 'the first row has' : `the header in line ${header.line} has`
  throw lineError(
    line,
    `the row that begins with ${shown(fields[0] ?? '')} has ${fields.length} ${fields.length === 1 ? 'field' : 'fields'}, and ${expected} ${names.length}`,
    'correct or delete this line; a value with the separator or a line break in it needs quotes. --separator names the separator, and --skip the number of lines above the header',
  )
}

/** Whether a row has a label such as `Total`, and otherwise only numbers, of which one is the sum of its column. */
const hasTotals = ({ fields }: CsvRecord, columns: readonly ColumnSurvey[]): boolean => {
  const [label, ...others] = fields.map((field, at) => ({ text: field.trim(), at })).filter(({ text }) => text !== '')
  const isSum = ({ text, at }: (typeof others)[number]): boolean =>
    MARKS.some((mark) => {
      const { numbers = 0, readings } = columns[at] ?? {}
      const sum = Number(readNumber(text, mark)?.plain)
      return numbers > 1 && sum !== 0 && Math.abs(sum - (readings?.[mark].sum ?? 0)) <= Math.abs(sum) * 1e-9
    })
  const isNumber = ({ text }: (typeof others)[number]): boolean => MARKS.some((mark) => readNumber(text, mark))
  return TOTALS.test(label?.text ?? '') && others.every(isNumber) && others.some(isSum)
}

/** Refuses a second header row, which would turn columns of numbers into text. @throws DbClusterError `FILE_INVALID` */
export const refuseUnitsRow = ({ columns, firstRow }: Survey, { names }: Header): void => {
  if (firstRow === undefined || columns.length < 2) return
  const filled = columns.filter(({ first }) => first.value?.line === firstRow.line)
  const [unit] = filled
  const isUnit = ({ texts, numbers, first }: ColumnSurvey): boolean =>
    texts === 1 && numbers > 1 && first.text?.line === firstRow.line
  if (unit === undefined || !filled.every(isUnit)) return
  throw lineError(
    firstRow.line,
    `the row has only labels or units, such as ${shown(unit.first.text?.text ?? '')} above the numbers of ${shown(names[columns.indexOf(unit)] ?? '')}`,
    'delete this line. If it has the names of the columns, say how many lines stand above it (--skip)',
  )
}
