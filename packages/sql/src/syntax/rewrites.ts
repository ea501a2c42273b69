import { DbClusterError } from '@dbcluster/protocol'
import type { TokenRange } from '../token.js'
import type { Source } from './source.js'
import { storedPiece } from './stored-form.js'

/** Replacement SQL: a sequence of new strings and of token ranges from the original statement. */
export type Template = readonly (string | TokenRange)[]

/** Builds a template. Token ranges of the original statement are put in parentheses. Strings and other templates are inserted unchanged. */
export const sql = (texts: TemplateStringsArray, ...values: readonly (string | TokenRange | Template)[]): Template =>
  texts.flatMap((text, at) => {
    const value = values[at] ?? []
    if (typeof value === 'string') return [text, value]
    return 'from' in value ? [text, '(', value, ')'] : [text, ...value]
  })

/** Joins several templates or token ranges into one template, with a separator between them. */
export const joined = (items: readonly (TokenRange | Template)[], separator = ','): Template =>
  items.flatMap((item, at) => sql`${at === 0 ? '' : separator}${item}`)

interface Rewrite extends TokenRange {
  readonly template: Template
  /** The sequence number of this rewrite, assigned by `add`. A rewrite can contain only rewrites with lower numbers. */
  readonly order: number
}

/** The replacements in one statement. They may be nested, and inner ones must be added first. */
export class Rewrites {
  readonly #source: Source
  readonly #byStart = new Map<number, Rewrite[]>()
  #count = 0
  #charsLeft: number

  /** Starts with no replacements. @param charsMax the limit on the total length of all generated text */
  constructor(source: Source, charsMax: number) {
    this.#source = source
    this.#charsLeft = charsMax
  }

  get count(): number {
    return this.#count
  }

  add({ from, end }: TokenRange, template: Template): void {
    const earlier = this.#byStart.get(from) ?? []
    this.#byStart.set(from, [{ from, end, template, order: this.#count++ }, ...earlier])
  }

  /** Whether a replacement begins in this range. */
  touches({ from, end }: TokenRange): boolean {
    for (let at = from; at < end; at++) if (this.#byStart.has(at)) return true
    return false
  }

  /**
   * The statement with all replacements.
   * @param isStored true if the SQL will be stored in the schema. The result then has markers that let `withoutRewrites` restore the original
   * @throws DbClusterError `SQL_TOO_LARGE`
   */
  text(isStored: boolean): string {
    return this.#range({ from: 0, end: this.#source.tokens.length }, this.#count, isStored)
  }

  #range({ from, end }: TokenRange, before: number, isStored: boolean): string {
    let text = ''
    let copied = this.#startOf(from)
    for (let at = from; at < end; at++) {
      const rewrite = this.#byStart.get(at)?.find((one) => one.order < before && one.end <= end)
      if (rewrite === undefined) continue
      text += this.#counted(this.#source.sql.slice(copied, this.#startOf(at)))
      text += isStored ? this.#stored(rewrite) : this.#plain(rewrite.template, rewrite.order)
      at = rewrite.end - 1
      copied = this.#endOf(rewrite.end)
    }
    return text + this.#counted(this.#source.sql.slice(copied, this.#endOf(end)))
  }

  #plain(template: Template, order: number): string {
    return template
      .map((part) => (typeof part === 'string' ? this.#counted(part) : this.#range(part, order, false)))
      .join('')
  }

  /** Renders a rewrite for storage in the schema. Replaced text is saved in SQL comments, so that the original statement can be restored. */
  #stored({ from, end, template, order }: Rewrite): string {
    const operands = template
      .filter((part) => typeof part !== 'string')
      .filter((part) => part.from >= from && part.end <= end)
      .sort((a, b) => a.from - b.from || b.end - a.end)
    let text = ''
    let written = 0
    let copied = this.#startOf(from)
    const addPiece = (upTo: number, replacedEnd: number): void => {
      const piece = this.#plain(template.slice(written, upTo), order)
      const replaced = this.#source.sql.slice(copied, replacedEnd)
      if (piece !== '' || replaced !== '') text += storedPiece(piece, replaced)
    }
    // Operands are the parts of the original SQL that the rewrite reuses, such as `x` when `f(x)` becomes `g(x)`.
    // An operand in its original order needs no saving in a comment. A moved or repeated operand is treated as generated SQL.
    for (const operand of operands) {
      const at = this.#startOf(operand.from) < copied ? -1 : template.indexOf(operand, written)
      if (at < 0) continue
      addPiece(at, this.#startOf(operand.from))
      text += this.#range(operand, order, true)
      written = at + 1
      copied = this.#endOf(operand.end)
    }
    addPiece(template.length, this.#endOf(end))
    return text
  }

  #startOf(from: number): number {
    return this.#source.tokens[from]?.start ?? this.#source.sql.length
  }

  #endOf(end: number): number {
    return this.#source.tokens[end - 1]?.end ?? 0
  }

  #counted(text: string): string {
    this.#charsLeft -= text.length
    if (this.#charsLeft >= 0) return text
    throw new DbClusterError(
      'SQL_TOO_LARGE',
      "the statement becomes too long in the form that rqlited's SQLite needs",
      {
        hint: 'nest fewer calls such as floor() and mod() within each other, or split the statement into several',
      },
    )
  }
}
