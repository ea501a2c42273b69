import { Cursor } from './cursor.js'
import { significantTokens, tokenAt } from './lexer.js'
import type { Token, TokenRange } from './token.js'

/** One statement of a longer text. */
export interface StatementSpan {
  /** From its first to its last token: without the semicolon and what surrounds it. */
  readonly sql: string
  readonly start: number
  readonly end: number
}

/**
 * Splits a text into its statements, empty ones dropped. Semicolons in strings, identifiers, comments, trigger bodies
 * and the arguments of a virtual table's module do not split. Never throws; what is broken fails when it is planned.
 */
export const splitStatements = (sql: string): readonly StatementSpan[] => {
  const tokens = significantTokens(sql)
  return splitTokens(sql, tokens).map((range) => spanOf(sql, tokens, range))
}

/**
 * The first statement behind `from` that a semicolon ends; undefined when the text ends before. For texts that arrive in
 * pieces, or are too long for a list of their tokens.
 */
export const firstStatement = (sql: string, from = 0): StatementSpan | undefined => {
  const ends = new StatementEnds(sql)
  let first: number | undefined
  let last = from
  for (let start = from; start < sql.length; ) {
    const { type, end } = tokenAt(sql, start)
    const token = { type, start, end }
    start = end
    if (type === 'space' || type === 'comment') continue
    const isEnd = ends.isEnd(token)
    if (isEnd && first !== undefined) return { sql: sql.slice(first, last), start: first, end: last }
    if (isEnd) continue
    first ??= token.start
    last = end
  }
  return undefined
}

/**
 * Where the next statement begins: behind white space, comments and lone semicolons. A comment that may go on behind the end
 * of the text is not passed.
 */
export const startOfStatement = (sql: string, from: number): number => {
  for (let start = from; start < sql.length; ) {
    const { type, end } = tokenAt(sql, start)
    const isPassed = type === 'comment' ? !isOpenComment(sql, start, end) : type === 'space' || type === 'semicolon'
    if (!isPassed) return start
    start = end
  }
  return sql.length
}

const isOpenComment = (sql: string, start: number, end: number): boolean =>
  end === sql.length && (sql[start] === '-' || sql.indexOf('*/', start + 2) < 0)

/** A text that grows, for example while it is typed line by line. */
export interface FinishedStatements {
  readonly statements: readonly StatementSpan[]
  /** What comes after them: the beginning of a statement or of a comment, or nothing. */
  readonly rest: string
}

/** Takes the statements that a semicolon ends off the beginning of a text. */
export const splitFinished = (sql: string): FinishedStatements => {
  const statements: StatementSpan[] = []
  for (let next = firstStatement(sql); next !== undefined; next = firstStatement(sql, next.end)) statements.push(next)
  return { statements, rest: sql.slice(startOfStatement(sql, statements.at(-1)?.end ?? 0)) }
}

/** The text of one range. */
const spanOf = (sql: string, tokens: readonly Token[], range: TokenRange): StatementSpan => {
  const start = tokens[range.from]?.start ?? 0
  const end = tokens[range.end - 1]?.end ?? start
  return { sql: sql.slice(start, end), start, end }
}

/** Like {@link splitStatements}, on significant tokens. */
export const splitTokens = (sql: string, tokens: readonly Token[]): readonly TokenRange[] => {
  const ends = new StatementEnds(sql)
  const ranges: TokenRange[] = []
  let from = 0
  for (const [at, token] of tokens.entries()) {
    if (!ends.isEnd(token)) continue
    if (at > from) ranges.push({ from, end: at })
    from = at + 1
  }
  if (tokens.length > from) ranges.push({ from, end: tokens.length })
  return ranges
}

/** `EXPLAIN QUERY PLAN CREATE TEMP TRIGGER`: this many tokens show whether a statement may contain semicolons. */
const HEAD_TOKENS = 6

/** Tells which semicolons end a statement, while the significant tokens of a text pass by. */
class StatementEnds {
  readonly #sql: string
  #head: Token[] = []
  #depth = 0
  #body: 'none' | 'trigger' | 'module' | undefined
  /** The two tokens before. */
  #before: Token | undefined
  #beforeThat: Token | undefined

  constructor(sql: string) {
    this.#sql = sql
  }

  isEnd(token: Token): boolean {
    if (token.type === 'semicolon' && this.#isOutside()) {
      this.#head = []
      this.#depth = 0
      this.#body = undefined
      return true
    }
    if (this.#head.length < HEAD_TOKENS) this.#head.push(token)
    if (token.type === 'lparen') this.#depth++
    else if (token.type === 'rparen') this.#depth--
    this.#beforeThat = this.#before
    this.#before = token
    return false
  }

  #isOutside(): boolean {
    this.#body ??= bodyOf(new Cursor(this.#sql, this.#head))
    if (this.#body === 'none') return true
    if (this.#body === 'module') return this.#depth <= 0
    const before = this.#before
    return (
      before !== undefined && this.#beforeThat?.type === 'semicolon' && new Cursor(this.#sql, [before]).accept('END')
    )
  }
}

/**
 * Which statements may contain semicolons: triggers, whose body ends with the first `END` that follows a semicolon
 * (the grammar's only position for it, so `CASE … END` is no matter), and virtual tables, in whose arguments any token
 * may stand between balanced parentheses (https://sqlite.org/src/file/src/parse.y).
 */
const bodyOf = (cursor: Cursor): 'none' | 'trigger' | 'module' => {
  if (cursor.accept('EXPLAIN')) cursor.accept('QUERY', 'PLAN')
  if (!cursor.accept('CREATE')) return 'none'
  if (cursor.accept('VIRTUAL', 'TABLE')) return 'module'
  if (!cursor.accept('TEMP')) cursor.accept('TEMPORARY')
  return cursor.accept('TRIGGER') ? 'trigger' : 'none'
}
