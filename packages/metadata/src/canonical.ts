import { compareText } from '@dbcluster/protocol'

type Fields = Readonly<Record<string, unknown>>

/**
 * One text per value, the same on every node: JSON with keys sorted by code unit and absent properties left out, so
 * that neither insertion order nor `undefined` shows. For plain data (what a schema of the protocol let through).
 */
export const canonicalText = (value: unknown): string => {
  if (typeof value === 'string') return quoted(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null'
  if (Array.isArray(value)) return `[${value.map(canonicalText).join(',')}]`
  let fields = ''
  for (const key of sortedKeys(value)) {
    const field = (value as Fields)[key]
    if (field !== undefined) fields += `${fields === '' ? '' : ','}${quoted(key)}:${canonicalText(field)}`
  }
  return `{${fields}}`
}

/** For the few keys of an object, an insertion sort takes a fraction of the time of `Array.sort`. */
const sortedKeys = (value: object): readonly string[] => {
  const keys = Object.keys(value)
  for (let next = 1; next < keys.length; next += 1) {
    const key = keys[next] as string
    let at = next
    for (; at > 0 && (keys[at - 1] as string) > key; at -= 1) keys[at] = keys[at - 1] as string
    keys[at] = key
  }
  return keys
}

/** Texts that JSON writes as they are. Nearly all are such, and the test costs less than `JSON.stringify`. */
const PLAIN = /^[\w./+: -]*$/

const quoted = (text: string): string => (PLAIN.test(text) ? `"${text}"` : JSON.stringify(text))

/** The order of two values' canonical texts. Equal values, by far the most frequent case, never become texts. */
export const compareCanonical = (a: unknown, b: unknown): number =>
  isCopy(a, b) ? 0 : compareText(canonicalText(a), canonicalText(b))

/** Whether two values plainly have the same content; `false` may also mean that only the texts can tell. */
const isCopy = (a: unknown, b: unknown): boolean => {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (Array.isArray(a) !== Array.isArray(b)) return false
  const keys = Object.keys(a)
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && isCopy((a as Fields)[key], (b as Fields)[key]))
  )
}
