import { isFormula, type SqlValue } from '@dbcluster/protocol'
import { withoutControls } from './text-width.js'
import { formatCount } from './units.js'

/** How many characters to keep from the start of a text value. They are enough to decide whether the value is a formula. */
const START_CHARS = 64

/** Formats a warning that says how many values a spreadsheet would treat as formulas, with the first value as an example. */
export const describeFormulas = ({ count, first }: FormulaFinder): string =>
  `a spreadsheet would compute ${formatCount(count, 'text')} as a formula, such as ${JSON.stringify(first)}`

/** Formats the warning about spreadsheet formulas in a query's CSV output. The text ends with a line break. */
export const formulaWarning = (finder: FormulaFinder): string =>
  `CSV: ${withoutControls(describeFormulas(finder))}; import such columns as text\n`

/** Finds text values in CSV output that a spreadsheet would evaluate as formulas, such as `=1+1`. */
export class FormulaFinder {
  readonly #decoder = new TextDecoder()
  #isInText = false
  /** Whether the last character was a closing quote. If another quote follows, the two are an escaped quote. */
  #hasJustClosed = false
  /** The first characters of the quoted value that is being read. Undefined once the value has been checked. */
  #start: string | undefined
  count = 0
  first: string | undefined

  /** Checks the text values of a query result for formulas. */
  addRows(rows: readonly (readonly SqlValue[])[]): void {
    for (const row of rows) for (const value of row) if (typeof value === 'string') this.#judge(value)
  }

  /** Checks the next chunk of a CSV export, in which every text is quoted. */
  add(part: Uint8Array): void {
    for (const [at, piece] of this.#decoder.decode(part, { stream: true }).split('"').entries()) {
      if (at > 0) this.#passQuote()
      if (piece === '') continue
      this.#hasJustClosed = false
      if (this.#start !== undefined && this.#start.length < START_CHARS) this.#start += piece.slice(0, START_CHARS)
    }
  }

  #judge(text: string): void {
    if (!isFormula(text)) return
    this.count += 1
    this.first ??= text.slice(0, START_CHARS)
  }

  #passQuote(): void {
    if (this.#start !== undefined) this.#judge(this.#start)
    this.#start = this.#isInText || this.#hasJustClosed ? undefined : ''
    this.#hasJustClosed = this.#isInText
    this.#isInText = !this.#isInText
  }
}
