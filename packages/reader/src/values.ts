import { isWhole, isWholeReal, type SqlArgument } from '@dbcluster/protocol'
import { ReadFailure } from './read-failure.js'
import type { ReadStatement } from './types.js'

/** What SQLite's binding takes as a parameter. */
type BoundValue = null | number | bigint | string | Uint8Array

/**
 * A value as the binding must be given it. It binds every number as a REAL, so whole numbers go as bigints: `5 / 2` is 2.
 * Whole numbers beyond 2^53 are bigints in our API, so such a number is a REAL; and so is -0.
 */
const toBound = (value: SqlArgument): BoundValue => {
  if (typeof value === 'string' && value.includes('\0')) {
    throw new ReadFailure('unsupported', 'an argument holds the character U+0000')
  }
  if (isWhole(value)) return BigInt(value)
  return isWholeReal(value) ? value.$real : value
}

/** A statement's text, with all else that decides on its rewrite. */
export const variantOf = ({ sql, realArguments: args }: Pick<ReadStatement, 'sql' | 'realArguments'>): string => {
  if (args === undefined) return `\0${sql}`
  return args.hasPattern || args.reals.length > 0 ? `${args.hasPattern} ${args.reals}\0${sql}` : sql
}

/** Whether a name lacks its prefix. The binding then guesses it, but refuses each statement that has both `:a` and `@a`. */
export const hasBareNames = ({ named = {} }: Pick<ReadStatement, 'named'>): boolean =>
  Object.keys(named).some((name) => !/^[:@$?]/.test(name))

/**
 * Arguments in the order in which the binding takes them: the named ones as one object, then the others.
 * @throws ReadFailure `unsupported`
 */
export const boundArguments = ({ params, named }: Pick<ReadStatement, 'params' | 'named'>): readonly unknown[] => {
  const values = params.map(toBound)
  if (named === undefined) return values
  return [Object.fromEntries(Object.entries(named).map(([name, value]) => [name, toBound(value)])), ...values]
}
