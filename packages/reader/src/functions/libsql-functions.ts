import { randomUUID } from 'node:crypto'
import { asUuid7, vectorBytes } from '@dbcluster/base/portable'
import type { DatabaseSyncInstance } from '@photostructure/sqlite'
import { createEvaluator } from '../evaluate.js'
import type { Value } from '../wasm/c-api.js'
import { createRegexpTest } from './regexp.js'
import { uuidBytes, uuidText, uuidTimeMs } from './uuids.js'
import { cosineDistance, distanceOfValues, euclideanDistance, vectorText } from './vectors.js'

/** A scalar function of SQL. */
export interface ScalarFunction {
  readonly name: string
  /** Its `length` is the number of its arguments. The message of what it throws is the error of the statement. */
  readonly compute: (...values: Value[]) => Value
  readonly isDeterministic: boolean
}

// These keep only caches of a fixed size, which all connections of a process share.
const evaluate = createEvaluator()
const isMatch = createRegexpTest()

/** A value as SQLite's C functions read a text: up to the first U+0000. */
const textOf = (value: Exclude<Value, null>): string => {
  if (typeof value === 'string' || typeof value === 'bigint') return String(value)
  if (typeof value === 'number') return String(evaluate('SELECT CAST(CAST(? AS REAL) AS TEXT)', value))
  const end = value.indexOf(0)
  return Buffer.from(value.buffer, value.byteOffset, end < 0 ? value.length : end).toString()
}

const regexp = (pattern: Value, text: Value): Value =>
  pattern === null || text === null ? null : BigInt(isMatch(textOf(pattern), textOf(text)))

/** The binding takes an empty array without any memory for NULL. */
const vector = (value: Value): Value => {
  const bytes = vectorBytes(value)
  return bytes.length > 0 ? bytes : new Uint8Array(1).subarray(0, 0)
}

const pure = (name: string, compute: ScalarFunction['compute']): ScalarFunction => ({
  name,
  compute,
  isDeterministic: true,
})

/** The functions of libSQL that SQLite lacks, and that reads and private views have. */
export const LIBSQL_FUNCTIONS: readonly ScalarFunction[] = [
  pure('regexp', regexp),
  ...['uuid', 'uuid4', 'gen_random_uuid'].map((name) => ({
    name,
    compute: () => randomUUID(),
    isDeterministic: false,
  })),
  { name: 'uuid7', compute: () => asUuid7(randomUUID(), Date.now()), isDeterministic: false },
  pure('uuid_str', uuidText),
  pure('uuid_blob', uuidBytes),
  pure('uuid7_timestamp_ms', uuidTimeMs),
  pure('vector', vector),
  pure('vector32', vector),
  pure('vector_extract', vectorText),
  pure('vector_distance_cos', distanceOfValues(cosineDistance)),
  pure('vector_distance_l2', distanceOfValues(euclideanDistance)),
]

/** Gives a connection the functions of libSQL that reads have: `regexp`, and those for UUIDs and vectors. */
export const addLibsqlFunctions = (database: DatabaseSyncInstance): void => {
  for (const { name, compute, isDeterministic } of LIBSQL_FUNCTIONS)
    database.function(name, { deterministic: isDeterministic, useBigIntArguments: true }, compute)
}
