import { DbClusterError } from '@dbcluster/protocol'
import { endOfString } from '@dbcluster/protocol/internal'

/** A shorter text is parsed in milliseconds, whatever it holds. */
const CHECKED_FROM_CHARS = 256 * 1024
/** The smallest objects of a valid request, such as `{"$real":1}`, are longer than this. */
const CHARS_PER_OBJECT_MIN = 8
/** Parsing this many values takes tens of milliseconds. */
const MANY_VALUES = 50_000
/** Twice the named arguments of a statement. An object with 500,000 fields takes a second to parse. */
const FIELDS_MAX = 65_536

/**
 * Estimates the work of parsing a text, which stops this process meanwhile. 8 MB take seconds as empty objects, but milliseconds as one string.
 * @returns whether the text has so many values that its sender should be known first
 * @throws DbClusterError `REQUEST_TOO_LARGE` if it has more objects and lists than any valid request of its size, or too many fields in one object
 */
export const checkDensity = (text: string): boolean => {
  if (text.length < CHECKED_FROM_CHARS) return false
  const objectsMax = Math.floor(text.length / CHARS_PER_OBJECT_MIN)
  let [objects, commas, fields] = [0, 0, 0]
  const outerFields: number[] = []
  for (let at = 0; at < text.length; ) {
    const char = text[at]
    if (char === ',') commas += 1
    else if (char === ':') fields += 1
    else if (char === '[') objects += 1
    else if (char === '}') fields = outerFields.pop() ?? 0
    else if (char === '{') {
      objects += 1
      outerFields.push(fields)
      fields = 0
    }
    if (fields > FIELDS_MAX) throw tooWide()
    if (objects > objectsMax) throw tooDense(objectsMax)
    at = char === '"' ? endOfString(text, at + 1) : at + 1
  }
  return objects + commas > MANY_VALUES
}

const tooDense = (objectsMax: number): DbClusterError =>
  new DbClusterError(
    'REQUEST_TOO_LARGE',
    `the JSON has more than ${objectsMax} objects and lists, the limit for its size`,
    {
      hint: 'to store a JSON document, send it as one string',
    },
  )

const tooWide = (): DbClusterError =>
  new DbClusterError('REQUEST_TOO_LARGE', `the JSON has an object with more than ${FIELDS_MAX} fields, the limit`, {
    hint: 'to store a JSON document, send it as one string',
  })
