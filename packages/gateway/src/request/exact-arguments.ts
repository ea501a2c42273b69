import { isInt64 } from '@dbcluster/protocol'
import { endOfString } from '@dbcluster/protocol/internal'

/** A quote, a bracket, or a number that may need a tag. Below 16 digits, only a fraction that begins with 0 or 9 can round to a whole number. */
const TOKEN = /["[\]{}]|(?<![\d.eE+-])-?(?:\d{16}|\d+(?:\.[09]|(?:\.\d+)?[eE]))[\d.eE+-]*/g
/** https://www.rfc-editor.org/rfc/rfc8259#section-6 */
const NUMBER = /^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/
/** No 64-bit integer has more characters. `BigInt()` takes time quadratic in the length. */
export const INTEGER_MAX_CHARS = 20
/** The key `args` in its quotes. JSON may write each letter as an escape. */
const ARGS = /"(?:a|\\u0061)(?:r|\\u0072)(?:g|\\u0067)(?:s|\\u0073)"\s*:\s*[[{]/y

/**
 * Tags the arguments in a JSON text that `JSON.parse` would change. `4.0` and `4e0` become `{"$real":"4.0"}` and `{"$real":"4e0"}`, and a
 * long integer becomes `{"$int":"…"}`. Numbers outside of `args` stay as they are. A text that is no JSON stays invalid.
 */
export const tagExactArguments = (text: string): string => {
  let [tagged, copied] = ['', 0]
  /** 1 among the values of `args`, more within one of them, and 0 elsewhere. */
  let depth = 0
  TOKEN.lastIndex = 0
  for (let found = TOKEN.exec(text); found !== null; found = TOKEN.exec(text)) {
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
      if (tag === undefined) continue
      tagged += `${text.slice(copied, found.index)}{"${tag}":"${token}"}`
      copied = TOKEN.lastIndex
    }
  }
  return copied === 0 ? text : tagged + text.slice(copied)
}

const tagOf = (token: string): '$real' | '$int' | undefined => {
  const [isNumber, fraction, exponent] = NUMBER.exec(token) ?? []
  if (isNumber === undefined) return undefined
  const isSafe = Number.isSafeInteger(Number(token))
  if (fraction !== undefined || exponent !== undefined) return isSafe ? '$real' : undefined
  return !isSafe && token.length <= INTEGER_MAX_CHARS && isInt64(BigInt(token)) ? '$int' : undefined
}
