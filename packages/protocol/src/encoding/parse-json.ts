/** What has at least 16 digits may be no safe integer. A text with such a number in it is only parsed more slowly. */
const LONG_INTEGER = /[[,:]\s*-?\d{16}/
const LONG_INTEGERS = /([[,:]\s*)(-?\d{16,})(?=\s*[,\]}])/g
const INTEGER_MIN_CHARS = 17

/**
 * JSON.parse that rounds no integer: `toInteger` makes the value from the digits of each integer that a double may not hold.
 * Those become `{"$int":"…"}` first, in the text; an object of that form is an integer anyway.
 * @throws SyntaxError when the text is not JSON, and what `toInteger` throws
 */
export const parseJsonExactly = (text: string, toInteger: (digits: string) => unknown): unknown => {
  const tagged = tagLongIntegers(text)
  if (tagged === text) return JSON.parse(text)
  // A reviver would take ten times as long.
  const revive = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) {
      for (let at = 0; at < value.length; at++) value[at] = revive(value[at])
      return value
    }
    const digits = taggedDigits(value)
    if (digits !== undefined) return toInteger(digits)
    const fields = value as Record<string, unknown>
    for (const name of Object.keys(fields)) fields[name] = revive(fields[name])
    return fields
  }
  return revive(JSON.parse(tagged))
}

const taggedDigits = (value: object): string | undefined => {
  if (!('$int' in value)) return undefined
  const { $int: digits } = value
  return typeof digits === 'string' && /^-?\d+$/.test(digits) && Object.keys(value).length === 1 ? digits : undefined
}

/** Writes `{"$int":"…"}` for each integer of a JSON text that a double may not hold. */
export const tagLongIntegers = (text: string): string => {
  if (!hasLongInteger(text)) return text
  let tagged = ''
  let copied = 0
  for (let at = 0; at < text.length; ) {
    const quote = text.indexOf('"', at)
    const end = quote < 0 ? text.length : quote
    if (end - at >= INTEGER_MIN_CHARS) {
      tagged += text.slice(copied, at) + text.slice(at, end).replace(LONG_INTEGERS, '$1{"$int":"$2"}')
      copied = end
    }
    at = quote < 0 ? end : endOfString(text, quote + 1)
  }
  return tagged + text.slice(copied)
}

/** How a blob begins in JSON. Within a text of the tenant, its quotes have backslashes. */
const BLOB = '{"$blob":"'

/** Skips blobs: for one of 5 MB, the regular expression would take 8 ms. */
const hasLongInteger = (text: string): boolean => {
  let from = 0
  for (let blob = text.indexOf(BLOB); blob >= 0; blob = text.indexOf(BLOB, from)) {
    if (LONG_INTEGER.test(text.slice(from, blob))) return true
    from = text.indexOf('"', blob + BLOB.length)
    if (from < 0) return false
  }
  return LONG_INTEGER.test(text.slice(from))
}

/** The position behind the quote that ends a string. */
export const endOfString = (text: string, start: number): number => {
  for (let from = start; ; ) {
    const quote = text.indexOf('"', from)
    if (quote < 0) return text.length
    let backslashes = 0
    while (text[quote - 1 - backslashes] === '\\') backslashes += 1
    if (backslashes % 2 === 0) return quote + 1
    from = quote + 1
  }
}
