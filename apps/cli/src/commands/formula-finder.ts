import { isFormula } from '@dbcluster/protocol'

/** Characters of a text that decide whether it is a formula. */
const START_CHARS = 64

/** Finds the texts that a spreadsheet would compute in a plain CSV export, while it passes in parts. Each text stands in quotes there. */
export class FormulaFinder {
  readonly #decoder = new TextDecoder()
  #isInText = false
  /** Whether the last character closed a text. A quote behind it is a doubled one. */
  #hasJustClosed = false
  /** The beginning of the text that is being read; undefined once it has been judged. */
  #start: string | undefined
  count = 0
  first: string | undefined

  add(part: Uint8Array): void {
    for (const [at, piece] of this.#decoder.decode(part, { stream: true }).split('"').entries()) {
      if (at > 0) this.#passQuote()
      if (piece === '') continue
      this.#hasJustClosed = false
      if (this.#start !== undefined && this.#start.length < START_CHARS) this.#start += piece.slice(0, START_CHARS)
    }
  }

  #passQuote(): void {
    if (this.#start !== undefined && isFormula(this.#start)) {
      this.count += 1
      this.first ??= this.#start
    }
    this.#start = this.#isInText || this.#hasJustClosed ? undefined : ''
    this.#hasJustClosed = this.#isInText
    this.#isInText = !this.#isInText
  }
}
