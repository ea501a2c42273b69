import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { significantTokens } from '../lexer.js'
import type { Token } from '../token.js'
import { adopt, KEYWORDS, mayBeName, runGrammar, type Terminal } from './grammar.js'
import type { Node } from './node.js'
import { Source } from './source.js'
import { atOnce, type Steps } from './steps.js'
import { terminalsOf } from './terminals.js'
import { Tree } from './tree.js'

/**
 * Parses one statement by SQLite's grammar, with libSQL's `ALTER COLUMN` and with `LIMIT` in UPDATE and DELETE. Semicolons may stand
 * around it. It takes linear time.
 * @throws DbClusterError `SQL_ERROR` for a syntax error; `SQL_TOO_LARGE` for nesting beyond `DEPTH_MAX`
 */
export const parse = (sql: string, tokens?: readonly Token[]): Tree => {
  const known = sql.length < LONG_FROM_CHARS ? undefined : LAST.tree?.deref()
  return known?.sql === sql ? known : atOnce(parsing(sql, tokens))
}

/** Several checks in a row parse the same text. The tree of a long one is too large to keep, so the garbage collector may take it. */
const LAST: { tree?: WeakRef<Tree> } = {}
const LONG_FROM_CHARS = 4_096

/** The steps of {@link parse}. */
export function* parsing(sql: string, given: readonly Token[] = significantTokens(sql)): Steps<Tree> {
  const isCode = ({ type }: Token): boolean => type !== 'semicolon'
  const tokens = given.slice(Math.max(0, given.findIndex(isCode)), given.findLastIndex(isCode) + 1)
  const source = new Source(sql, tokens)
  const terminals = terminalsOf(source)
  const oldColumn = passAlterColumn(terminals)
  const hasTail = splitOffTail(terminals)
  yield
  const found = yield* runGrammar(terminals)
  if ('unexpected' in found) throw unexpected(source, found.unexpected.from)
  const [root, tail] = found
  if (root === undefined || (tail !== undefined && !hasTail)) throw unexpected(source, root?.end ?? 0)
  for (const clause of tail?.children.slice(1) ?? []) adopt(root, clause)
  if (oldColumn !== undefined) adopt(root, oldColumn)
  const tree = new Tree(sql, tokens, root)
  if (sql.length >= LONG_FROM_CHARS) LAST.tree = new WeakRef(tree)
  return tree
}

/** As {@link parse}, for a text that nobody has checked. @returns undefined if it is not one statement */
export const tryParse = (sql: string): Tree | undefined => {
  try {
    return parse(sql)
  } catch (error) {
    if (isDbClusterError(error)) return undefined
    throw error
  }
}

/**
 * Lets the grammar read `ALTER TABLE t ALTER COLUMN old TO definition` as `ADD COLUMN definition`.
 * @returns the node of the old name
 */
const passAlterColumn = (terminals: Terminal[]): Node | undefined => {
  const symbolAt = (at: number): string | undefined => terminals[at]?.symbol
  const action = symbolAt(3) === 'DOT' ? 5 : 3
  const old = symbolAt(action + 1) === 'COLUMNKW' ? action + 2 : action + 1
  if (symbolAt(0) !== 'ALTER' || symbolAt(action) !== 'ALTER' || symbolAt(old + 1) !== 'TO') return undefined
  if (!mayBeName(symbolAt(old))) return undefined
  const count = old + 2 - action
  terminals.splice(action, count, { symbol: 'ADD', from: action, count }, added('COLUMNKW', action + count))
  return { kind: 'name', from: old, end: old + 1, children: [], parent: undefined }
}

const VERBS: ReadonlySet<string> = new Set(['ALTER', 'CREATE', 'DELETE', 'INTO', 'SELECT', 'UPDATE', 'VALUES'])

/** Lets the grammar read the ORDER BY and LIMIT of an UPDATE or DELETE as those of a second statement, `SELECT NULL`. */
const splitOffTail = (terminals: Terminal[]): boolean => {
  let depth = 0
  let verb: string | undefined
  for (const [at, { symbol, from }] of terminals.entries()) {
    if (symbol === 'LP') depth += 1
    else if (symbol === 'RP') depth -= 1
    else if (depth > 0) continue
    else if (verb === undefined && VERBS.has(symbol)) verb = symbol
    else if (symbol === 'SEMI' || (verb !== undefined && verb !== 'UPDATE' && verb !== 'DELETE')) return false
    else if (verb !== undefined && (symbol === 'ORDER' || symbol === 'LIMIT')) {
      terminals.splice(at, 0, added('SEMI', from), added('SELECT', from), added('NULL', from))
      return true
    }
  }
  return false
}

const added = (symbol: string, from: number): Terminal => ({ symbol, from, count: 0 })

/** Longest token that an error shows. */
const SHOWN_CHARS = 200

/** The message is exactly SQLite's, because applications compare it. */
const unexpected = (source: Source, at: number): DbClusterError => {
  const token = source.tokens[at]
  const offset = token?.start ?? source.tokens.at(-1)?.end ?? 0
  const message =
    token === undefined
      ? 'incomplete input'
      : `near "${source
          .text(at)
          .slice(0, SHOWN_CHARS)
          .replace(/[\ud800-\udbff]$/, '')}": syntax error`
  const hint = token === undefined ? ENDS_EARLY : hintFor(source.keyword(at))
  return new DbClusterError('SQL_ERROR', message, { hint, details: { offset } })
}

const ENDS_EARLY = 'the statement ends too early: is a parenthesis left open, or the END of a trigger or CASE missing?'

/** Whether {@link parse} has found a syntax error. */
export const isSyntaxError = (error: unknown): error is DbClusterError =>
  isDbClusterError(error) && error.code === 'SQL_ERROR' && /: syntax error$|^incomplete input$/.test(error.message)

const hintFor = (keyword: string): string => {
  if (keyword === 'DO')
    return 'write WHERE true before the ON CONFLICT of an INSERT … SELECT, or it is read as part of a join'
  if (KEYWORDS.has(keyword)) return `check what stands before ${keyword}. If it is a name, write it in double quotes`
  return 'check the statement at this place, and what stands right before it'
}
