import { asciiLower, asciiUpper, nameOf } from '../identifier.js'
import { significantTokens, tokenAt } from '../lexer.js'
import type { Token, TokenRange, TokenType } from '../token.js'

/** A position in a text, in UTF-16 code units. */
export interface Span {
  readonly start: number
  readonly end: number
}

/** A text with its tokens. An index beyond them gives an empty answer. */
export class Source {
  readonly sql: string
  readonly tokens: readonly Token[]
  #closes: ReadonlyMap<number, number> | undefined

  constructor(sql: string, tokens: readonly Token[] = significantTokens(sql)) {
    this.sql = sql
    this.tokens = tokens
  }

  type(at: number): TokenType | undefined {
    return this.tokens[at]?.type
  }

  /** The token as it is written. */
  text(at: number): string {
    const token = this.tokens[at]
    return token === undefined ? '' : this.sql.slice(token.start, token.end)
  }

  /** The token that begins at an offset. */
  textFrom(offset: number): string {
    return this.sql.slice(offset, tokenAt(this.sql, offset).end)
  }

  /** The token in upper case; empty unless it is a bare word. */
  keyword(at: number): string {
    return this.type(at) === 'word' ? asciiUpper(this.text(at)) : ''
  }

  /** A name or a string without its quotes; empty for other tokens. */
  unquoted(at: number): string {
    const token = this.tokens[at]
    const isName = token?.type === 'word' || token?.type === 'quoted' || token?.type === 'string'
    return isName ? nameOf(this.sql, token) : ''
  }

  /** A name without its quotes, in lower case; empty for strings and other tokens. */
  name(at: number): string {
    return this.type(at) === 'string' ? '' : asciiLower(this.unquoted(at))
  }

  /** The parenthesis that closes the one at `open`; the number of tokens if none does. */
  close(open: number): number {
    this.#closes ??= matchParentheses(this.tokens)
    return this.#closes.get(open) ?? this.tokens.length
  }

  /** From the first to the last of these tokens. */
  span({ from, end }: TokenRange): Span {
    const { length } = this.sql
    return { start: this.tokens[from]?.start ?? length, end: this.tokens[end - 1]?.end ?? length }
  }

  /** The text of these tokens, with the comments between them. */
  slice(range: TokenRange): string {
    const { start, end } = this.span(range)
    return this.sql.slice(start, end)
  }
}

const matchParentheses = (tokens: readonly Token[]): ReadonlyMap<number, number> => {
  const closes = new Map<number, number>()
  const open: number[] = []
  for (const [at, { type }] of tokens.entries()) {
    if (type === 'lparen') open.push(at)
    const opened = type === 'rparen' ? open.pop() : undefined
    if (opened !== undefined) closes.set(opened, at)
  }
  return closes
}
