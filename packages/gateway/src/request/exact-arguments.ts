import { Slices } from '@dbcluster/base'
import { DbClusterError, endOfString, isInt64 } from '@dbcluster/protocol'

/** A quote, a bracket, or a number that may need a tag. Below 16 digits, only a fraction that begins with 0 or 9 can round to a whole number. */
const TOKEN = /["[\]{}]|(?<![\d.eE+-])-?(?:\d{16}|\d+(?:\.[09]|(?:\.\d+)?[eE]))[\d.eE+-]*/g
/** https://www.rfc-editor.org/rfc/rfc8259#section-6 */
const NUMBER = /^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
/** No 64-bit integer has more characters. `BigInt()` takes time quadratic in the length. */
export const INTEGER_MAX_CHARS = 20
/** Each integer of this length has at most 64 bits. */
const FITTING_MAX_CHARS = 18
/** Tokens between two chances for a pause. */
const STEP_TOKENS = 4_096
/** Long integers that are no valid arguments. A valid request has a few at most, and each is slow to parse. */
const STRAYS_MAX = 10_000
/** The key `args` in its quotes. JSON may write each letter as an escape. */
const ARGS = /"(?:a|\\u0061)(?:r|\\u0072)(?:g|\\u0067)(?:s|\\u0073)"\s*:\s*[[{]/y

/**
 * Tags the arguments in a JSON text that `JSON.parse` would change. `4.0` and `4e0` become `{"$real":"4.0"}` and `{"$real":"4e0"}`, and a
 * long integer becomes `{"$int":"…"}`. Numbers outside of `args` stay as they are. A text that is no JSON stays invalid.
 */
export const tagExactArguments = (text: string): string => {
  const steps = tagInSteps(text)
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

/** The same for a text with many values. It lets the event loop run meanwhile. @throws DbClusterError `INVALID_VALUE` */
export const tagInSlices = async (text: string): Promise<string> => {
  const [steps, slices] = [tagInSteps(text), new Slices()]
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
    if (step.value > STRAYS_MAX) {
      throw new DbClusterError('INVALID_VALUE', `more than ${STRAYS_MAX} long integers are no valid arguments`, {
        hint: 'send values in args. SQLite integers have 64 bits; send a larger one as a text',
      })
    }
    if (slices.isOver) await slices.next()
  }
}

/** Yields how many long integers it has left without a tag so far. */
function* tagInSteps(text: string): Generator<number, string, undefined> {
  const pieces: string[] = []
  let [tagged, copied, tokens, strays] = ['', 0, 0, 0]
  /** 1 among the values of `args`, more within one of them, and 0 elsewhere. */
  let depth = 0
  TOKEN.lastIndex = 0
  for (let found = TOKEN.exec(text); found !== null; found = TOKEN.exec(text)) {
    if (++tokens % STEP_TOKENS === 0) {
      // One join of all pieces would hold the event loop.
      tagged += pieces.splice(0).join('')
      // Other requests use the same expression meanwhile.
      const { lastIndex } = TOKEN
      yield strays
      TOKEN.lastIndex = lastIndex
    }
    const [token] = found
    if (token === '"') {
      ARGS.lastIndex = found.index
      const opens = depth === 0 && ARGS.test(text)
      if (opens) depth = 1
      TOKEN.lastIndex = opens ? ARGS.lastIndex : endOfString(text, found.index + 1)
    } else if (token.length === 1) {
      if (depth > 0) depth += token === '[' || token === '{' ? 1 : -1
    } else {
      const tag = depth === 1 ? tagOf(token) : undefined
      if (tag === undefined) {
        if (!/[.eE]/.test(token)) strays += 1
        continue
      }
      pieces.push(text.slice(copied, found.index), tag, token, '"}')
      copied = TOKEN.lastIndex
    }
  }
  return copied === 0 ? text : tagged + pieces.join('') + text.slice(copied)
}

/** @returns what precedes the number in its tagged form, if it needs one */
const tagOf = (token: string): string | undefined => {
  const [isNumber, fraction, exponent] = NUMBER.exec(token) ?? []
  if (isNumber === undefined) return undefined
  if (fraction !== undefined || exponent !== undefined)
    return Number.isSafeInteger(Number(token)) ? '{"$real":"' : undefined
  if (token.length <= FITTING_MAX_CHARS || (token.length <= INTEGER_MAX_CHARS && isInt64(BigInt(token))))
    return '{"$int":"'
  return isWrittenDouble(token) ? '{"$real":"' : undefined
}

/** JavaScript and Go write a double below 1e21 without an exponent. Other integers beyond 64 bits would lose digits as a REAL. */
export const isWrittenDouble = (digits: string): boolean => {
  const [mantissa = '', exponent] = Number(digits).toExponential().replace('.', '').split('e')
  return exponent !== undefined && mantissa.padEnd(digits.length, '0') === digits
}
