import { DbClusterError, endOfString, LIMITS } from '@dbcluster/protocol'

/** A shorter text is parsed in milliseconds, whatever it holds. */
const CHECKED_FROM_CHARS = 256 * 1024
/** The smallest objects of a valid request, such as `{"$real":1}`, are longer than this. */
const CHARS_PER_OBJECT_MIN = 8
/** Parsing this many values takes tens of milliseconds. */
const MANY_VALUES = 50_000
/** Twice the named arguments of a statement. 500,000 fields with different names take a second to parse. */
const NAMES_MAX = 65_536

/** The commas of the largest valid request. libSQL has up to three for each argument, and ten for each step. */
const COMMAS_MAX = {
  api: LIMITS.argumentsPerRequest + 5 * LIMITS.statementsPerRequest,
  libsql: 3 * LIMITS.argumentsPerRequest + 10 * LIMITS.libsqlSteps,
} as const

/** The protocol of a JSON text. */
export type JsonProtocol = keyof typeof COMMAS_MAX

/**
 * Estimates the work of parsing a text, which stops this process meanwhile. 8 MB take seconds as empty objects, but milliseconds as one string.
 * @returns whether the text has so many values that its sender should be known first
 * @throws DbClusterError `REQUEST_TOO_LARGE` if it has more objects and lists than any valid request of its size, or too many values or names
 */
export const checkDensity = (text: string, protocol: JsonProtocol): boolean => {
  if (text.length < CHECKED_FROM_CHARS) return false
  const [objectsMax, commasMax] = [Math.floor(text.length / CHARS_PER_OBJECT_MIN), COMMAS_MAX[protocol]]
  const names = new Set<string>()
  let [objects, commas] = [0, 0]
  let [stringFrom, stringEnd] = [0, 0]
  for (let at = 0; at < text.length; at++) {
    const char = text[at]
    if (char === '"') {
      stringFrom = at
      stringEnd = endOfString(text, at + 1)
      at = stringEnd - 1
    } else if (char === ',') {
      commas += 1
      if (commas > commasMax) throw tooManyValues(commasMax)
    } else if (char === '{' || char === '[') {
      objects += 1
      if (objects > objectsMax) throw tooLarge(`${objectsMax} objects and lists, the limit for its size`)
    } else if (char === ':' && stringEnd > stringFrom) {
      names.add(text.slice(stringFrom, stringEnd))
      stringFrom = stringEnd
      if (names.size > NAMES_MAX) throw tooLarge(`${NAMES_MAX} different names of fields`)
    }
  }
  return objects + commas > MANY_VALUES
}

const tooLarge = (limit: string, hint = 'to store a JSON document, send it as one string'): DbClusterError =>
  new DbClusterError('REQUEST_TOO_LARGE', `the JSON has more than ${limit}`, { hint })

const tooManyValues = (max: number): DbClusterError =>
  tooLarge(
    `${max} values, and a request may have ${LIMITS.argumentsPerRequest} arguments`,
    'send fewer statements at once, or send many rows as one JSON text and read it with json_each(?)',
  )
