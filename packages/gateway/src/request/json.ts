import { DbClusterError, isDbClusterError, isInt64, normalizeInteger, parseJsonExactly } from '@dbcluster/protocol'
import { parse } from 'lossless-json'
import { INTEGER_MAX_CHARS, isWrittenDouble, tagExactArguments } from './exact-arguments.js'

/**
 * Parses a request's JSON. Integers beyond ±(2^53-1) become bigints instead of being rounded, and an argument such as `4.0` stays a REAL.
 * @param tagged the text with its arguments tagged, if the caller needs that too
 * @throws DbClusterError `INVALID_JSON` with the position of the syntax error
 */
export const parseJson = (text: string, tagged = tagExactArguments(text)): unknown => {
  if (!/\S/.test(text)) throw new DbClusterError('INVALID_JSON', 'the body is empty', { hint: 'send a JSON object' })
  try {
    return parseJsonExactly(tagged, toInteger)
  } catch (error) {
    if (isDbClusterError(error)) throw error
    throw invalidJson(text, text.length > LOCATED_MAX_CHARS ? error : (locateSyntaxError(text) ?? error))
  }
}

/** For a longer text, the gateway does not search for the position of a syntax error: that takes a second for 10 MB. */
const LOCATED_MAX_CHARS = 1024 * 1024

/** Parses the text again with a parser that always reports the position of an error. `JSON.parse` does not. */
const locateSyntaxError = (text: string): unknown => {
  try {
    parse(text)
    return undefined
  } catch (error) {
    return error
  }
}

const toInteger = (digits: string): number | bigint => {
  const whole = digits.length <= INTEGER_MAX_CHARS ? BigInt(digits) : undefined
  if (whole !== undefined && isInt64(whole)) return normalizeInteger(whole)
  if (isWrittenDouble(digits)) return Number(digits)
  // A later check refuses an argument that is out of range, and its error names the argument.
  if (whole !== undefined) return whole
  throw new DbClusterError('INVALID_VALUE', `an integer of ${digits.length} characters has more than 64 bits`, {
    hint: 'SQLite integers have 64 bits; send a text, or write the number with an exponent to round it to a REAL',
  })
}

const invalidJson = (text: string, error: unknown): DbClusterError => {
  const message = error instanceof Error ? error.message : ''
  if (error instanceof RangeError) {
    return new DbClusterError('INVALID_JSON', 'the body is JSON nested too deeply', { hint: 'send a JSON object' })
  }
  const position = Math.min(Number(/position (\d+)/.exec(message)?.[1] ?? text.length), text.length)
  const before = text.slice(0, position)
  const line = before.split('\n').length
  const column = position - before.lastIndexOf('\n')
  return new DbClusterError(
    'INVALID_JSON',
    `the body is not JSON: line ${line}, column ${column} (position ${position})`,
    {
      hint: position >= text.length ? 'the text ends too early: a brace, bracket or quote is missing' : HINT,
      details: { position, line, column },
    },
  )
}

const HINT = 'check quotes, commas and braces there; JSON has double quotes and no comments'

/** libSQL sends integers as strings, so `JSON.parse` loses nothing. {@link parseJson} only explains a syntax error. */
export const parseLibsqlJson = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return parseJson(text)
  }
}
