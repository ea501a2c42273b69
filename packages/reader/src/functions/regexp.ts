import { LruMap } from '@dbcluster/base'
import { RE2JS } from 're2js'

/** A match takes time in proportion to the length of the text, times the instructions of the pattern. */
const PATTERN_MAX_CHARS = 4_096
const INSTRUCTIONS_MAX = 10_000
/** Compiled patterns that a process keeps. Each may cache up to 8 MiB of states. */
const KEPT_MAX = 8

/** `\uXXXX` and `{,n}`, which libSQL has and RE2 lacks. Other escapes are matched only to pass over them. */
const SPELLINGS = /\\u([\da-fA-F]{4})|\\.|\{,(?=\d+\})/gs

/**
 * Makes a test of whether a text contains a match. Patterns have the syntax of RE2 (https://github.com/google/re2/wiki/Syntax), which
 * never backtracks. As in libSQL, a dot matches a line break too.
 * The test throws an Error for a pattern that is wrong or too large.
 */
export const createRegexpTest = (): ((pattern: string, text: string) => boolean) => {
  const kept = new LruMap<RE2JS>(KEPT_MAX)
  return (pattern, text) => {
    let compiled = kept.get(pattern)
    if (compiled === undefined) {
      compiled = compile(pattern)
      kept.set(pattern, compiled)
    }
    return compiled.test(text)
  }
}

const compile = (pattern: string): RE2JS => {
  if (pattern.length > PATTERN_MAX_CHARS) throw tooLarge(`${pattern.length} characters`, PATTERN_MAX_CHARS)
  const compiled = parse(
    pattern.replace(SPELLINGS, (found, code) => (found === '{,' ? '{0,' : code === undefined ? found : `\\x{${code}}`)),
  )
  const size = compiled.programSize()
  if (size > INSTRUCTIONS_MAX) throw tooLarge(`${size} steps with its repetitions written out`, INSTRUCTIONS_MAX)
  return compiled
}

const parse = (pattern: string): RE2JS => {
  try {
    return RE2JS.compile(pattern, RE2JS.DOTALL)
  } catch (error) {
    const reason = (error as Error).message.replace(/^error parsing regexp: /, '')
    throw new Error(`REGEXP: ${reason}. Write the pattern in the syntax of RE2, without backreferences and lookaround`)
  }
}

const tooLarge = (size: string, limit: number): Error =>
  new Error(`REGEXP: the pattern has ${size}, and the limit is ${limit}. Divide it among several conditions`)
