import { StringDecoder } from 'node:string_decoder'
import { lineError, shown } from '../text/line-error.js'
import { piecesOf, type TextSource } from '../text/text-file.js'

/** The longest row. A longer one most likely has an unclosed quote. */
const ROW_MAX_CHARS = 32 * 1024 * 1024
/** A table of SQLite has at most 2,000 columns. Spreadsheets may write empty fields for all of their 16,384. */
const FIELDS_MAX = 16_384
const QUOTING = 'write a quote inside a field twice (""), and put that field in quotes'

/** One row of a CSV file, as it is written. */
export interface CsvRecord {
  /** The line on which it begins. */
  readonly line: number
  readonly fields: readonly string[]
  /** Whether each field stands in quotes. */
  readonly quoted: readonly boolean[]
  readonly endsWithCrlf: boolean
}

/** How a file is divided into rows and fields. */
export interface Dialect {
  readonly separator: string
  /** Lines at the beginning that are passed over. They need not be CSV. */
  readonly skip: number
}

/** A row, and the offset behind its line end. */
type Found = readonly [record: CsvRecord, end: number]

/**
 * The rows of a CSV file (RFC 4180). Any line end counts. A quote inside an unquoted field is a character, and spaces around a
 * quoted field are ignored.
 * @throws DbClusterError `FILE_INVALID` with the line
 */
export function* recordsOf(source: TextSource, { separator, skip }: Dialect): Generator<CsvRecord, void, undefined> {
  const pieces = piecesOf(source)
  const scanner = new Scanner(separator)
  const decoder = new StringDecoder()
  try {
    for (let [text, line, isWhole] = ['', 1, false]; !isWhole; ) {
      // The text doubles while a row is incomplete, so each character is scanned only a few times.
      for (const wanted = Math.min(2 * text.length, ROW_MAX_CHARS); !isWhole && text.length <= wanted; ) {
        const piece = pieces.next()
        isWhole = piece.done === true
        if (piece.done !== true) text += decoder.write(piece.value)
      }
      let at = 0
      while (at < text.length) {
        const found = scanner.recordAt({ text, isWhole, hasQuotes: line > skip }, at, line)
        if (found === undefined) break
        const [record, end] = found
        if (line > skip) yield record
        line += 1 + lineEndsIn(record)
        at = end
      }
      text = text.slice(at)
      if (text.length > ROW_MAX_CHARS)
        throw lineError(line, `the row has more than ${ROW_MAX_CHARS} characters`, 'is a quote left open?')
    }
  } finally {
    pieces.return()
  }
}

/** Whether a row has no value. Spreadsheets write an empty row as separators, and DOS ends a file with U+001A. */
export const isBlank = ({ fields }: CsvRecord): boolean =>
  fields.every((field) => field.trim() === '' || field === '\x1a')

const lineEndsIn = ({ fields, quoted }: Pick<CsvRecord, 'fields' | 'quoted'>): number => {
  let ends = 0
  for (let at = 0; at < fields.length; at++) if (quoted[at]) ends += fields[at]?.match(/\r\n?|\n/g)?.length ?? 0
  return ends
}

interface Window {
  readonly text: string
  /** Whether the file ends with this text. */
  readonly isWhole: boolean
  readonly hasQuotes: boolean
}

class Scanner {
  readonly #separator: string
  readonly #unquoted: RegExp

  constructor(separator: string) {
    this.#separator = separator
    this.#unquoted = new RegExp(`[^\\u${separator.charCodeAt(0).toString(16).padStart(4, '0')}\\r\\n]*`, 'y')
  }

  /** @returns undefined if the row may go on behind the text */
  recordAt({ text, isWhole, hasQuotes }: Window, from: number, line: number): Found | undefined {
    const [fields, quoted]: [string[], boolean[]] = [[], []]
    const lineNow = (): number => line + lineEndsIn({ fields, quoted })
    for (let at = from; ; at += 1) {
      const open = this.#afterSpaces(text, at)
      const isQuoted = hasQuotes && text[open] === '"'
      if (isQuoted) {
        let close = text.indexOf('"', open + 1)
        while (close >= 0 && text[close + 1] === '"') close = text.indexOf('"', close + 2)
        if (close < 0 && !isWhole) return undefined
        if (close < 0)
          throw lineError(lineNow(), `the quote before ${shown(text.slice(open + 1))} is not closed`, QUOTING)
        at = this.#afterSpaces(text, close + 1)
        if (at < text.length && !`${this.#separator}\r\n`.includes(text.charAt(at)))
          throw lineError(
            lineNow(),
            `the field ${shown(text.slice(open + 1, close))} goes on behind its closing quote`,
            QUOTING,
          )
        fields.push(text.slice(open + 1, close).replaceAll('""', '"'))
      } else {
        this.#unquoted.lastIndex = at
        this.#unquoted.test(text)
        fields.push(text.slice(at, this.#unquoted.lastIndex))
        at = this.#unquoted.lastIndex
      }
      quoted.push(isQuoted)
      if (fields.length > FIELDS_MAX)
        throw lineError(line, `the row has more than ${FIELDS_MAX} fields`, 'remove columns')
      if (text[at] === this.#separator) continue
      if (at + 1 >= text.length && !isWhole) return undefined
      const endsWithCrlf = text.startsWith('\r\n', at)
      return [{ line, fields, quoted, endsWithCrlf }, at + (endsWithCrlf ? 2 : 1)]
    }
  }

  #afterSpaces(text: string, from: number): number {
    let at = from
    while (text[at] === ' ' && this.#separator !== ' ') at += 1
    return at
  }
}
