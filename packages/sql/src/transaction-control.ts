import { isDbClusterError } from '@dbcluster/protocol'
import { Cursor } from './cursor.js'
import { asciiLower } from './identifier.js'
import { significantTokens } from './lexer.js'
import { splitTokens, startOfStatement } from './split.js'

/** A statement that opens, divides or ends a transaction (https://sqlite.org/lang_transaction.html). */
export type TransactionControl =
  /** `readOnly`: libSQL clients say READONLY of a transaction that must not write. */
  | { readonly kind: 'begin'; readonly immediate: boolean; readonly readOnly?: boolean }
  | { readonly kind: 'commit' | 'rollback' }
  /** Names of savepoints are compared without regard to case. */
  | { readonly kind: 'savepoint' | 'release' | 'rollbackTo'; readonly name: string }

const FIRST_WORDS = /^(?:begin|commit|end|rollback|savepoint|release)\b/i

const CONCURRENT_HINT =
  'SQLite has no BEGIN CONCURRENT. Use BEGIN IMMEDIATE: the writers of a database take turns, so they need no retry after a conflict'

/** What a statement does to a transaction. Undefined for a statement that works in it, or that is not understood: the planner says why. */
export const transactionControl = (sql: string): TransactionControl | undefined => {
  const start = startOfStatement(sql, 0)
  if (!FIRST_WORDS.test(sql.slice(start, start + 10))) return undefined
  const tokens = significantTokens(sql)
  const [range, second] = splitTokens(sql, tokens)
  try {
    return second === undefined ? readControl(new Cursor(sql, tokens, range?.from, range?.end)) : undefined
  } catch (error) {
    if (isDbClusterError(error)) return undefined
    throw error
  }
}

/** Reads a whole statement of this kind. @throws DbClusterError `SQL_ERROR` */
export const readControl = (cursor: Cursor): TransactionControl => {
  const control = readWords(cursor)
  if (!cursor.done) throw cursor.unexpected('is a semicolon missing before it?')
  return control
}

const readWords = (cursor: Cursor): TransactionControl => {
  if (cursor.accept('BEGIN')) {
    if (cursor.keyword() === 'CONCURRENT') throw cursor.unexpected(CONCURRENT_HINT)
    const immediate = cursor.accept('IMMEDIATE') || cursor.accept('EXCLUSIVE')
    if (!immediate) cursor.accept('DEFERRED')
    skipTransaction(cursor)
    return { kind: 'begin', immediate, ...(cursor.accept('READONLY') && { readOnly: true }) }
  }
  if (cursor.accept('SAVEPOINT')) return { kind: 'savepoint', name: asciiLower(cursor.name()) }
  if (cursor.accept('RELEASE')) return { kind: 'release', name: savepointName(cursor) }
  if (cursor.accept('ROLLBACK')) {
    skipTransaction(cursor)
    return cursor.accept('TO') ? { kind: 'rollbackTo', name: savepointName(cursor) } : { kind: 'rollback' }
  }
  if (!cursor.accept('END')) cursor.expect('COMMIT')
  skipTransaction(cursor)
  return { kind: 'commit' }
}

/** SQLite ignores a name behind TRANSACTION. */
const skipTransaction = (cursor: Cursor): void => {
  if (cursor.accept('TRANSACTION') && !cursor.done && !['READONLY', 'TO'].includes(cursor.keyword())) cursor.name()
}

const savepointName = (cursor: Cursor): string => {
  cursor.accept('SAVEPOINT')
  return asciiLower(cursor.name())
}
