import { Cursor } from './cursor.js'
import { asciiLower } from './identifier.js'
import { significantTokens } from './lexer.js'
import { refusal, shown } from './refusals.js'

/** A PRAGMA as it was written. Names are unquoted and in lower case. */
export interface Pragma {
  /** `main` if it names none. */
  readonly schema: string
  readonly name: string
  /** Unquoted. `(x)` and `= x` are the same to SQLite. */
  readonly argument: string | undefined
  /** Where the name begins in the text. */
  readonly offset: number
}

/** Reads the rest of a PRAGMA, whose keyword has been passed. @throws DbClusterError `SQL_ERROR` */
export const parsePragma = (cursor: Cursor): Pragma => {
  const { schema = 'main', name, offset } = cursor.qualifiedName()
  const argument = cursor.done ? undefined : readArgument(cursor)
  if (!cursor.done) throw cursor.unexpected('a PRAGMA ends after its argument')
  return { schema: asciiLower(schema), name: asciiLower(name), argument, offset }
}

/** The PRAGMA that the text of a plan is; undefined for another statement. */
export const pragmaOf = (sql: string): Pragma | undefined => {
  const cursor = new Cursor(sql, significantTokens(sql))
  return cursor.accept('PRAGMA') ? parsePragma(cursor) : undefined
}

const readArgument = (cursor: Cursor): string => {
  const parenthesized = cursor.isType('lparen')
  const assigned = cursor.isType('operator') && ['=', '=='].includes(cursor.text())
  if (!parenthesized && !assigned) throw cursor.unexpected('a PRAGMA takes one argument: (name)')
  cursor.advance()
  const sign = cursor.isType('operator') && ['-', '+'].includes(cursor.text()) ? take(cursor) : ''
  const value = cursor.isType('number') ? take(cursor) : cursor.name()
  if (parenthesized && !cursor.isType('rparen')) throw cursor.unexpected('expected ")"')
  if (parenthesized) cursor.advance()
  return sign === '-' ? `-${value}` : value
}

const take = (cursor: Cursor): string => {
  const text = cursor.text()
  cursor.advance()
  return text
}

/**
 * Whether the argument switches a setting on. SQLite takes every word that it does not know for OFF, so a typing error would switch
 * foreign keys off. Here it is an error.
 * @throws DbClusterError `SQL_ERROR`
 */
export const switchesOn = ({ name, argument = '', offset }: Pragma): boolean => {
  const value = asciiLower(argument)
  if (/^(?:off|no|false|0+)$/.test(value)) return false
  if (/^(?:on|yes|true|\d{1,2})$/.test(value)) return true
  throw refusal('SQL_ERROR', `PRAGMA ${name} takes ON or OFF, not ${shown(argument)}`, 'write ON or OFF', offset)
}
