import type { CsvRecord } from './records.js'

/** Numbers, dates and mail addresses have these characters, and most names do not. */
export const VALUE_SIGN = /[\d@]/
const VALUE = /^[-+]?[\d.,:/ -]*\d$|^\S+@\S+\.\w+$/
/** Tables often have a column for each year or month. */
const PERIOD = /^(?:19|20)\d\d(?:-\d\d)?$/
/** Words that stand for a missing number. */
const NO_VALUE = /^(?:null|n\/?a|nan|none|\\N)$/i

/** Whether a field is a number, a date or a mail address. */
export const isValue = (field: string): boolean => field.length < 400 && VALUE.test(field)

/** The fields that are not empty. */
export const valuesOf = ({ fields }: CsvRecord): readonly string[] => fields.filter((field) => field.trim() !== '')

/** The number of fields that most of these rows have; of two such numbers, the larger. */
export const usualWidth = (records: readonly CsvRecord[]): number => {
  const widths = records.map(({ fields }) => fields.length)
  const count = (width: number): number => widths.filter((other) => other === width).length
  return [...new Set(widths)].sort((one, other) => count(other) - count(one) || other - one)[0] ?? 0
}

/** Whether each field of a row could be the name of a column. */
export const looksLikeNames = ({ fields }: CsvRecord): boolean =>
  !fields.some((field, at) => isValue(field.trim()) && !(at > 0 && PERIOD.test(field.trim())))

/** Whether a row has a word above a column that has only values otherwise. */
export const standsAboveValues = ({ fields }: CsvRecord, below: readonly CsvRecord[]): boolean =>
  fields.some((field, at) => {
    const values = below.map((record) => record.fields[at]?.trim() ?? '').filter((value) => value !== '')
    const isWord = /\p{L}/u.test(field) && !VALUE_SIGN.test(field) && !NO_VALUE.test(field.trim())
    return isWord && values.length > 0 && values.every(isValue)
  })

/** Whether the rows below it show that a row is their header. */
export const isClearHeader = (record: CsvRecord, below: readonly CsvRecord[]): boolean =>
  looksLikeNames(record) && standsAboveValues(record, below)

/** Whether a row is written as the header of an export: each field in quotes, and CRLF at its end. */
export const isExportHeader = (record: CsvRecord | undefined): boolean =>
  record?.endsWithCrlf === true && !record.quoted.includes(false)
