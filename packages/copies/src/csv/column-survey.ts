import { type DecimalMark, fitsInteger, isCode, losesDigits, MARKS, readNumber } from './numbers.js'
import { Spellings } from './spellings.js'

/** A value that a message can point to. */
export interface Sample {
  readonly line: number
  readonly text: string
}

/** What the values of a column are with one decimal mark. */
interface Reading {
  /** The first number that needs the other mark. */
  misfit: Sample | undefined
  /** The first number that has a fraction or an exponent. */
  fraction: Sample | undefined
  /** The first number with separators between its thousands. */
  grouped: Sample | undefined
  sum: number
  readonly spellings: Spellings
}

/** How MySQL, PostgreSQL and R write NULL. Among texts, these are texts. */
export const MISSING = /^(?:NULL|\\N|NA)$/
/** How spreadsheets write a boolean. */
export const TRUTH = /^(?:true|false)$/i
/** A blob as SQL has it. The shell and the form for spreadsheets write it so. */
export const BLOB_LITERAL = /^[xX]'[\da-fA-F]*'$/
/** A blob as a plain export has it, if the number of its digits is even. */
export const isHex = (text: string): boolean => text.length % 2 === 0 && /^[\dA-F]+$/.test(text)
/** A number as an export has it. */
export const isExportedNumber = (text: string): boolean =>
  /^-?(?:0|[1-9]\d{0,18})$/.test(text) ? fitsInteger(text) : /^-?(?:0|[1-9]\d*)\.\d+(?:e[-+]\d+)?$/.test(text)

const SMALL_INTEGER = /^(?:0|-?[1-9]\d{0,14})$/
/** Differences that a reader of the text does not see: spaces around it, no-break spaces, and accents as characters of their own. */
const INVISIBLE = /^\s|\s$|\u00a0|[a-z][\u0300-\u036f]/i

/** As `2024.10`, which a REAL would show as `2024.1`. */
const MONTH = /^(?:19|20)\d\d\.(?:0[1-9]|1[0-2])$/
/** The spellings of numbers that the columns of a file keep together, for each decimal mark. */
const SPELLINGS_MAX = 500_000

const reading = (columnCount: number): Reading => ({
  ...{ misfit: undefined, fraction: undefined, grouped: undefined, sum: 0 },
  spellings: new Spellings(SPELLINGS_MAX / columnCount),
})

/** What one column of a file holds. All values are seen before the first one is converted, because the last one may decide the type. */
export class ColumnSurvey {
  readonly readings: Readonly<Record<DecimalMark, Reading>>
  numbers = 0
  /** The numbers that look like a year and a month. */
  months = 0
  texts = 0
  blobs = 0
  /** The first sample of each kind. */
  readonly first: {
    value?: Sample
    empty?: Sample
    text?: Sample
    missing?: Sample
    /** A number with both marks, and not the same one: `1,234`. */
    ambiguous?: Sample
    code?: Sample
    leadingZero?: Sample
    /** A code such as `+4930123` or `12E3`, whose number has another spelling. */
    respelled?: Sample
    /** As `4.00638E+12`, which a spreadsheet makes of a long number. */
    shortened?: Sample
    /** TRUE or FALSE. */
    truth?: Sample
    /** A number that a REAL would round. */
    beyondReal?: Sample
    /** An integer with more than 64 bits, or another number that a REAL would round. */
    beyondInteger?: Sample
    invisible?: Sample
  } = {}
  /** The forms of its fields. An export puts each text in quotes, so it has no `bare` one. */
  readonly forms = new Set<
    'quoted' | 'quotedEmpty' | 'integer' | 'real' | 'literal' | 'hex' | 'digits' | 'notHex' | 'bare'
  >()

  /** @param columnCount of its file */
  constructor(columnCount: number) {
    this.readings = { '.': reading(columnCount), ',': reading(columnCount) }
  }

  add(field: string, isQuoted: boolean, line: number): void {
    this.#addForm(field, isQuoted)
    const text = field.trim()
    if (text === '') {
      this.first.empty ??= { line, text }
      return
    }
    this.first.value ??= { line, text }
    if (SMALL_INTEGER.test(text)) {
      this.numbers += 1
      for (const mark of MARKS) {
        this.readings[mark].sum += Number(text)
        this.readings[mark].spellings.addInteger()
      }
    } else if (MISSING.test(text)) this.first.missing ??= { line, text }
    else if (!isQuoted && BLOB_LITERAL.test(text)) this.blobs += 1
    else if (!this.#addNumber({ line, text })) {
      this.texts += 1
      this.first.text ??= { line, text }
      if (TRUTH.test(text)) this.first.truth ??= { line, text }
      if (this.first.invisible === undefined && INVISIBLE.test(field)) this.first.invisible = { line, text: field }
    }
  }

  #addForm(field: string, isQuoted: boolean): void {
    const { forms } = this
    if (isQuoted) forms.add(field === '' ? 'quotedEmpty' : 'quoted')
    if (isQuoted || field === '' || forms.has('bare')) return
    if (isExportedNumber(field)) forms.add(field.includes('.') ? 'real' : 'integer')
    else if (isHex(field)) forms.add(/[A-F]/.test(field) ? 'hex' : 'digits')
    else forms.add(BLOB_LITERAL.test(field) ? 'literal' : 'bare')
    if (!forms.has('notHex') && !isHex(field)) forms.add('notHex')
  }

  /** @returns whether it is a number with one of the marks */
  #addNumber(sample: Sample): boolean {
    const { text } = sample
    const [point, comma] = [readNumber(text, '.'), readNumber(text, ',')]
    const number = point ?? comma
    if (number === undefined) return false
    this.numbers += 1
    for (const mark of MARKS) {
      const [read, found] = [mark === '.' ? point : comma, this.readings[mark]]
      if (read === undefined) found.misfit ??= sample
      else found.spellings.add(read)
      if (read?.isWhole === false) found.fraction ??= sample
      if (read?.isGrouped === true) found.grouped ??= sample
      found.sum += Number(read?.plain ?? 0)
    }
    const { first } = this
    if (MONTH.test(text)) this.months += 1
    if (point !== undefined && comma !== undefined && point.plain !== comma.plain) first.ambiguous ??= sample
    if (/^\d[.,]\d{1,5}E\+1[1-9]$/.test(text)) first.shortened ??= sample
    if (!isCode(text, number)) return true
    first.code ??= sample
    if (/^0\d/.test(text)) first.leadingZero ??= sample
    else if (/^\+|^\d+e/i.test(text)) first.respelled ??= sample
    if (!number.isWhole) {
      if (losesDigits(number.plain)) {
        first.beyondReal ??= sample
        first.beyondInteger ??= sample
      }
      return true
    }
    if (!Number.isSafeInteger(Number(number.plain))) first.beyondReal ??= sample
    if (!fitsInteger(number.plain)) first.beyondInteger ??= sample
    return true
  }
}
