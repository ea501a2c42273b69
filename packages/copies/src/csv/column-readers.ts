import type { SqlValue } from '@dbcluster/protocol'
import { lineError, type OnNote, shown } from '../text/line-error.js'
import {
  BLOB_LITERAL,
  type ColumnSurvey,
  isExportedNumber,
  isHex,
  MISSING,
  type Sample,
  TRUTH,
} from './column-survey.js'
import type { TableColumn } from './find-header.js'
import type { Merge } from './find-merges.js'
import { type DecimalMark, MARKS, numberValue, readNumber } from './numbers.js'

/** How the fields of one column become values. */
export interface ColumnReader {
  /** The type that a new column gets; empty if its values have several. */
  readonly type: string
  /** An INTEGER is a bigint, and a REAL is a number. */
  read(field: string, isQuoted: boolean): SqlValue
}

/** What holds for all columns of a file. */
export interface FileTraits {
  /** Exactly the texts stand in quotes, as in an export. */
  readonly quotesTexts: boolean
  /** Each value stands in quotes. An export of texts has that form, and so has the file of a program that also quotes numbers. */
  readonly quotesAll: boolean
  /** An empty field without quotes is NULL among texts too. */
  readonly hasNulls: boolean
  /** The mark that the user has named. */
  readonly decimal: DecimalMark | undefined
  /** The mark that the separator and the other columns suggest. */
  readonly likelyDecimal: DecimalMark | undefined
  readonly onNote: OnNote
}

/** One column of a file. */
export interface SurveyedColumn {
  readonly name: string
  readonly survey: ColumnSurvey
}

/** Chooses the type of a new column. It is a number only if that damages none of its values. */
export const readerOfNew = (column: SurveyedColumn, file: FileTraits, merge: Merge | undefined): ColumnReader => {
  const { numbers, months, texts, blobs, first, forms, readings } = column.survey
  const asText = (sample: Sample | undefined, why: string): ColumnReader => {
    if (sample !== undefined) file.onNote(`${about(column, sample)} ${why}, so the column is TEXT`)
    return textReader(column, file, 'TEXT')
  }
  if (merge !== undefined) return asText(merge.sample, merge.why)
  if (file.quotesTexts && (forms.has('hex') || !forms.has('digits'))) return exportedReader(column, file, false)
  if (first.value === undefined) return textReader(column, { ...file, hasNulls: true }, 'TEXT')
  if (blobs > 0) return textReader(column, file, numbers + texts === 0 ? 'BLOB' : '')
  if (numbers === 0 || texts > 0) return asText(numbers >= texts ? first.text : undefined, 'is not a number')
  if (first.code !== undefined) return asText(first.code, 'would change as a number')
  if (months === numbers && file.decimal === undefined) return asText(first.value, 'looks like a year and a month')
  const mark = markOf(column.survey, file)
  if (mark === undefined) return asText(undecided(column.survey, file), 'has no certain decimal mark (--decimal)')
  const { fraction, grouped } = readings[mark]
  // Without a fraction, such digits may be a telephone number or an address.
  if (grouped !== undefined && fraction === undefined && file.decimal === undefined)
    return asText(grouped, 'may be a number with thousands, or not (--decimal)')
  if (file.quotesAll && file.decimal === undefined)
    file.onNote(
      `${about(column, first.value)} was read as a number, because all values have quotes; for TEXT, create the table first`,
    )
  return numberReader(column, file, { mark, type: fraction === undefined ? 'INTEGER' : 'REAL' })
}

/** The decimal mark of a column whose fields may become numbers. @param target undefined for a new column */
export const markOfNumbers = (
  { survey }: SurveyedColumn,
  target: TableColumn | undefined,
  file: FileTraits,
): DecimalMark | undefined => {
  if (target !== undefined)
    return TEXT_TYPE.test(target.type) || ANY_TYPE.test(target.type) ? undefined : markOf(survey, file)
  if (file.quotesTexts) return '.'
  return survey.texts + survey.blobs > 0 || survey.first.code !== undefined ? undefined : markOf(survey, file)
}

const INTEGER_TYPE = /^(?:UNSIGNED )?(?:BIG ?|SMALL|TINY|MEDIUM)?INT(?:EGER|\d+)?\b|^NUM|^DEC|MONEY/i
const REAL_TYPE = /REAL|FLOA|DOUB/i
const TEXT_TYPE = /CHAR|CLOB|TEXT/i
const ANY_TYPE = /^$|BLOB|^ANY$/i
/** A number with a currency, a unit or other signs around it: `$5`, `EUR 5,20`, `(5)`, `5 kg`. */
const DISGUISED_NUMBER = /^\P{Nd}{0,4}\p{Nd}[\p{Nd}.,．'’\s]*\P{Nd}{0,8}$/u

/** Reads values for a column that exists. @throws DbClusterError `FILE_INVALID` for a value that it would change or misread */
export const readerOfExisting = (
  column: SurveyedColumn,
  { target, merge }: { readonly target: TableColumn; readonly merge: Merge | undefined },
  file: FileTraits,
): ColumnReader => {
  const { survey } = column
  const { type, needsValue, isNotNull } = target
  const { empty, text, leadingZero, respelled, truth, beyondReal, beyondInteger } = survey.first
  const refuse = ({ line, text }: Sample, cause: string, hint: string): Error =>
    lineError(line, `${shown(text)} in the column ${shown(column.name)} ${cause}`, hint)
  if (needsValue && empty !== undefined && !file.hasNulls)
    throw refuse(empty, 'is no key', 'give the row a key. SQLite assigns only an INTEGER PRIMARY KEY, or a default')
  const asText = (kind: string): ColumnReader =>
    textReader(column, { ...file, hasNulls: file.hasNulls && !isNotNull }, kind)
  if (TEXT_TYPE.test(type)) return asText(file.quotesTexts ? '' : 'TEXT')
  if (ANY_TYPE.test(type)) return file.quotesTexts ? exportedReader(column, file, /BLOB/i.test(type)) : asText('')
  const rounded = REAL_TYPE.test(type) ? beyondReal : beyondInteger
  if (rounded !== undefined) throw refuse(rounded, `has more digits than ${type} keeps`, 'declare the column as TEXT')
  const isStrict = INTEGER_TYPE.test(type) || REAL_TYPE.test(type)
  if (isStrict && text !== undefined) {
    // SQLite lets such a column hold dates or words. Among numbers, a text is a mistake.
    const holdsTexts = survey.numbers === 0 && !DISGUISED_NUMBER.test(text.text)
    if (file.quotesTexts ? survey.forms.has('hex') : !holdsTexts)
      throw refuse(text, 'is not a number', 'correct or empty the field, or declare the column as TEXT')
    file.onNote(`${about(column, text)} is not a number, and was stored as text`)
  }
  if (leadingZero !== undefined)
    file.onNote(`${about(column, leadingZero)} loses its leading zeros, because the column is ${type} and not TEXT`)
  if (respelled !== undefined)
    file.onNote(`${about(column, respelled)} becomes a number, because the column is ${type} and not TEXT`)
  if (merge !== undefined)
    file.onNote(`${about(column, merge.sample)} ${merge.why}, because the column is ${type} and not TEXT`)
  if (truth !== undefined && /^BOOL/i.test(type) && !file.quotesTexts) return truthReader(column, truth, file)
  const mark = markOf(survey, file)
  if (mark !== undefined && (isStrict || text === undefined)) return numberReader(column, file, { mark, type })
  const unclear = undecided(survey, file)
  if (isStrict && unclear !== undefined)
    throw refuse(
      unclear,
      'has no certain decimal mark',
      'write all numbers alike, and name their mark, "." or "," (--decimal)',
    )
  return textReader(column, { ...file, hasNulls: true }, '')
}

const about = ({ name }: SurveyedColumn, { line, text }: Sample): string =>
  `line ${line}: ${shown(text)} in the column ${shown(name)}`

/** The decimal mark that all numbers of a column fit, if it is certain. */
const markOf = ({ readings, first }: ColumnSurvey, { decimal, likelyDecimal }: FileTraits): DecimalMark | undefined => {
  const fitting = (decimal === undefined ? MARKS : [decimal]).filter((mark) => readings[mark].misfit === undefined)
  if (fitting.length < 2 || first.ambiguous === undefined) return fitting[0]
  // In a file with decimal points, `1,234` may still be from a spreadsheet that writes a decimal comma.
  return likelyDecimal !== undefined && first.ambiguous.text.includes(likelyDecimal) ? likelyDecimal : undefined
}

/** The number for which {@link markOf} has found no mark. */
const undecided = ({ readings, first }: ColumnSurvey, { decimal }: FileTraits): Sample | undefined => {
  const misfits = (decimal === undefined ? MARKS : [decimal]).flatMap((mark) => readings[mark].misfit ?? [])
  return misfits.sort((one, other) => other.line - one.line)[0] ?? first.ambiguous
}

/** Names and types of columns that hold dates: `birthday`, `joined`, `paid_at`, `DATETIME`. */
const DATE_NAME = /dat[eu]|day|time|since|until|(?:ed|[_ ]at|[_ ]on)\b/i

/** A spreadsheet writes a date without a format as the days since 1899. These are the years from 1927 to 2064. */
const noteDayNumbers = (column: SurveyedColumn, type: string, onNote: OnNote): void => {
  const { numbers, texts, readings, first } = column.survey
  if (first.value === undefined || texts > 0 || !DATE_NAME.test(`${column.name} ${type}`)) return
  const means = MARKS.filter((mark) => readings[mark].misfit === undefined).map((mark) => readings[mark].sum / numbers)
  const isDay = (days: number): boolean => days >= 10_000 && days < 60_000
  if (means.some(isDay) && isDay(Number.parseInt(first.value.text, 10)))
    onNote(
      `${about(column, first.value)} may be a spreadsheet's number for a day; date('1899-12-30', n || ' days') converts it`,
    )
}

const numberReader = (
  column: SurveyedColumn,
  { decimal, onNote }: FileTraits,
  { mark, type }: { readonly mark: DecimalMark; readonly type: string },
): ColumnReader => {
  const { readings, first } = column.survey
  const guess = readings[mark].grouped ?? (mark === ',' ? readings[mark].fraction : undefined)
  if (guess !== undefined && decimal === undefined)
    onNote(`${about(column, guess)} was read as ${Number(readNumber(guess.text, mark)?.plain)} (--decimal)`)
  noteDayNumbers(column, type, onNote)
  if (first.missing !== undefined) onNote(`${about(column, first.missing)} was read as NULL`)
  if (first.shortened !== undefined)
    onNote(`${about(column, first.shortened)} may be a long number whose last digits a spreadsheet has cut off`)
  return {
    type,
    read: (field, isQuoted) => {
      const text = field.trim()
      const number = readNumber(text, mark)
      if (number !== undefined) return numberValue(number)
      return text === '' || MISSING.test(text) ? null : (blobOf(text, isQuoted) ?? field)
    },
  }
}

/** The text `TRUE` would be false in a condition. */
const truthReader = (column: SurveyedColumn, sample: Sample, file: FileTraits): ColumnReader => {
  file.onNote(`${about(column, sample)} is a boolean; TRUE was read as 1, and FALSE as 0`)
  const { type, read } = textReader(column, { ...file, hasNulls: true }, '')
  return {
    type,
    read: (field, isQuoted) => (TRUTH.test(field.trim()) ? BigInt(/t/i.test(field)) : read(field, isQuoted)),
  }
}

/** Values that people take for dates or numbers, and SQLite does not. */
const LOOKALIKES: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [
    /^(?:\d{1,2}[./-]\d{1,2}[./-](?:\d\d){1,2}|\d{4}[./]\d{1,2}[./]\d{1,2}|\d{1,2}[ -]\p{L}{3,9}[ -]\d{2,4}|\p{L}{3,9} \d{1,2}, \d{4})(?: \d\d?:.*)?$/u,
    "SQLite's date functions need a date such as 2024-03-15",
  ],
  [
    /^-?[$€£¥]\s?-?\d[\d.,]*$|^-?\d[\d.,]*(?:\s?[$€£¥%]|\s\p{L}{1,3})$/u,
    'SQLite cannot calculate with a number that has a unit',
  ],
]

/** @param type but for `TEXT`, a blob in the syntax of SQL is a blob */
const textReader = (column: SurveyedColumn, { hasNulls, onNote }: FileTraits, type: string): ColumnReader => {
  const { value, invisible } = column.survey.first
  const [, advice] = LOOKALIKES.find(([pattern]) => pattern.test(value?.text ?? '')) ?? []
  if (value !== undefined && advice !== undefined) onNote(`${about(column, value)} was kept as text; ${advice}`)
  noteDayNumbers(column, type, onNote)
  if (invisible !== undefined)
    onNote(`${about(column, invisible)} was kept with its outer spaces, no-break spaces or separate accents`)
  return {
    type,
    read: (field, isQuoted) => {
      if (field === '') return !isQuoted && (hasNulls || type === 'BLOB') ? null : field
      return (type === 'TEXT' ? undefined : blobOf(field, isQuoted)) ?? field
    },
  }
}

const blobOf = (text: string, isQuoted: boolean): Uint8Array | undefined =>
  !isQuoted && text.length % 2 === 1 && BLOB_LITERAL.test(text) ? Buffer.from(text.slice(2, -1), 'hex') : undefined

/** Each value has the type that its form shows. Only the digits of a blob can look like an integer: then the column decides. */
const exportedReader = (column: SurveyedColumn, { onNote }: FileTraits, isDeclaredBlob: boolean): ColumnReader => {
  const { forms, first } = column.survey
  const areBlobs = (isDeclaredBlob || forms.has('hex')) && !forms.has('notHex') && !forms.has('quoted')
  if (forms.has('hex') && !isDeclaredBlob && first.text !== undefined)
    onNote(
      `line ${first.text.line}: hexadecimal digits without quotes in the column ${shown(column.name)} were read as blobs`,
    )
  const types = Object.entries({
    TEXT: forms.has('quoted') || forms.has('quotedEmpty'),
    INTEGER: forms.has('integer'),
    REAL: forms.has('real'),
    BLOB: forms.has('hex') || forms.has('literal'),
  }).flatMap(([type, isThere]) => (isThere ? [type] : []))
  const hasHex = isDeclaredBlob || forms.has('hex')
  return {
    type: areBlobs ? 'BLOB' : types.length > 1 ? '' : (types[0] ?? ''),
    read: (field, isQuoted) => {
      if (isQuoted) return areBlobs ? new Uint8Array() : field
      if (field === '') return null
      if (!areBlobs && isExportedNumber(field)) return field.includes('.') ? Number(field) : BigInt(field)
      return hasHex && isHex(field) ? Buffer.from(field, 'hex') : (blobOf(field, false) ?? field)
    },
  }
}
