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
/** No valid request has a longer list. */
const ITEMS_MAX = 250_000

/**
 * Estimates the work of parsing a text, which stops this process meanwhile. 8 MB take seconds as empty objects, but milliseconds as one string.
 * @returns whether the text has so many values that its sender should be known first
 * @throws DbClusterError `REQUEST_TOO_LARGE` if it has more objects and lists than any valid request of its size, or too many entries in one of them
 */
export const checkDensity = (text: string): boolean => {
  if (text.length < CHECKED_FROM_CHARS) return false
  const objectsMax = Math.floor(text.length / CHARS_PER_OBJECT_MIN)
  let [objects, commas] = [0, 0]
  // The commas that the innermost object or list may still have, and the same for those around it.
  let commasLeft = ITEMS_MAX
  const outer: number[] = []
  for (let at = 0; at < text.length; ) {
    const char = text[at]
    if (char === ',') {
      commas += 1
      commasLeft -= 1
      if (commasLeft < 0) throw tooWide()
    } else if (char === '{' || char === '[') {
      objects += 1
      outer.push(commasLeft)
      commasLeft = (char === '{' ? FIELDS_MAX : ITEMS_MAX) - 1
    } else if (char === '}' || char === ']') commasLeft = outer.pop() ?? 0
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
  new DbClusterError(
    'REQUEST_TOO_LARGE',
    `the JSON has an object with more than ${FIELDS_MAX} fields, or a list with more than ${ITEMS_MAX} items`,
    {
      hint: 'to store a JSON document, send it as one string',
    },
  )
