import type { Finding } from './check-schema.js'
import type { KeyPath } from './key-path.js'

/** No schema has deeper values, and anchors can form a circle. */
const DEPTH_MAX = 5

/**
 * Finds values that were not UTF-8. Node.js replaces such bytes with U+FFFD, in files, variables and arguments alike.
 * A path with that character would name another directory. The message has no value, because that may be a secret.
 */
export const checkEncoding = (value: unknown, path: KeyPath = []): readonly Finding[] => {
  if (typeof value === 'string' && value.includes('\ufffd')) {
    const message = 'found text that is not UTF-8, but perhaps Latin-1 or Windows-1252; save it as UTF-8'
    return [{ code: 'WRONG_VALUE', path, part: 'value', message }]
  }
  if (typeof value !== 'object' || value === null || path.length >= DEPTH_MAX) return []
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value)
  return entries.flatMap(([key, inner]) => checkEncoding(inner, [...path, key]))
}
