import { asUuid7 } from '@dbcluster/base/portable'
import type { SqlValue } from '@dbcluster/protocol'
import { toHex } from '@exodus/bytes/hex.js'
import { argumentValues, type BoundPlan } from '../bind.js'
import type { PlanLimits } from '../plan.js'
import type { Source } from '../syntax/source.js'
import type { KnownSchema } from './known-schema.js'
import { nowFormOf, timeText } from './now.js'
import type { Policy } from './policy.js'
import { refuse } from './volatile.js'
import type { Sources, VolatileParameters } from './volatile-parameters.js'

/** What the statements before, in the same transaction, have surely set on every replica. */
export interface ConnectionPast {
  readonly changes: boolean
  readonly lastInsertRowid: boolean
}

/** At the beginning of a transaction nothing is known of the connection. */
export const NO_PAST: ConnectionPast = { changes: false, lastInsertRowid: false }

/** Where the values come from that replace what replicas would evaluate apart. */
export interface DeterminismContext {
  /** The statement's one moment, in milliseconds of Unix time. */
  readonly nowMs: number
  /** Random bytes that nobody can foresee, as many as asked for. */
  readonly randomBytes: (count: number) => Uint8Array
  /** The database's tables, as the statement will find them. */
  readonly schema: KnownSchema
  /** @default NO_PAST */
  readonly past?: ConnectionPast
  /** Bounds for the statement after it was rewritten. */
  readonly limits?: PlanLimits
  /** Rows that get random values where each row needs its own. A statement with more rows fails. @default 10,000 */
  readonly randomRows?: number
  /** Instead of `randomRows`: as many rows as have values of this size together. */
  readonly randomGuessBytes?: number | undefined
  /** More rows for some parts of the statement, by the numbering that `shortageIn` has named. */
  readonly randomNeeds?: ReadonlyMap<number, number> | undefined
  /** Leaves `random()` and its like to SQLite, for a statement that runs on a private view only. @default false */
  readonly keepsRandom?: boolean | undefined
}

/** Largest sum of bytes that `randomblob` calls of one statement are replaced by: they travel as literals. */
export const RANDOM_BLOB_MAX_BYTES = 64 * 1024

/** The policy for a write, and for reads that stand among writes: one moment, one random value at each position. Calls that run for
 * several rows must be gone already. */
export const writePolicy = (
  source: Source,
  { plan, args }: BoundPlan,
  context: DeterminismContext,
  slots?: VolatileParameters,
): Policy => {
  const { past = NO_PAST, keepsRandom = false } = context
  const usesRequest = (): void => {
    if (slots !== undefined) slots.isReusable = false
  }
  const values = lazily(() => {
    usesRequest()
    return argumentValues(plan, args)
  })
  const parameters = new Map(plan.parameters.uses.map(({ start, parameter }) => [start, parameter]))
  const parameterAt = (token: number): number => parameters.get(source.tokens[token]?.start ?? -1) ?? 0
  const valueAt = (token: number): SqlValue => values()[parameterAt(token) - 1] ?? null
  const written = new Map<number | string, string>()
  let blobBytes = 0
  /** @param key a call's token, or a form of the time */
  const once = (key: number | string, value: () => string): string => {
    const sql = written.get(key) ?? value()
    written.set(key, sql)
    return sql
  }
  const sqlOf = (fill: (sources: Sources) => string | bigint | Uint8Array): string =>
    slots?.add(fill) ?? literalOf(fill(context))
  const now = (keyword: string): string => once(keyword, () => sqlOf(({ nowMs }) => timeText(keyword, nowMs)))
  return {
    now,
    lateNow: () => now('now'),
    // The sum keeps ORDER BY from taking it for a column's number.
    random: (token) =>
      keepsRandom
        ? 'random()'
        : once(token, () => `(0+${sqlOf(({ randomBytes }) => BigInt(randomInteger(randomBytes(8))))})`),
    randomBlob: (token, size, offset) =>
      once(token, () => {
        if (size === undefined) return refuse('randomblob() of a size that is no plain number', BLOB_HINT, offset)
        if (keepsRandom) return `randomblob(${size})`
        const bytes = Math.max(1, size)
        blobBytes += bytes
        if (blobBytes > RANDOM_BLOB_MAX_BYTES) return refuse('randomblob() is too large', BLOB_HINT, offset)
        return sqlOf(({ randomBytes }) => randomBytes(bytes))
      }),
    uuid: (token, _, name) =>
      keepsRandom
        ? `${name}()`
        : once(token, () =>
            sqlOf(({ randomBytes, nowMs }) => {
              const uuid = randomUuid(randomBytes(16))
              return name === 'uuid7' ? asUuid7(uuid, nowMs) : uuid
            }),
          ),
    connection: (name, _, offset) => {
      usesRequest()
      if (name === 'changes' ? past.changes : past.lastInsertRowid) return
      refuse(`${name}() depends on earlier statements of the replica's connection`, CONNECTION_HINT, offset)
    },
    replica: (name, offset) => {
      // Only the order of its rows differs, which would decide the rowids of a write.
      if (name === 'pragma_table_list' && plan.kind === 'read') return
      refuse(`${name} differs between replicas`, 'read it in a query, and pass the value as a parameter', offset)
    },
    parameterForm: (token) => nowFormOf(valueAt(token)),
    parameterInteger: (token) => {
      const value = valueAt(token)
      return typeof value === 'number' && Number.isInteger(value) ? value : undefined
    },
    parameterAgain: (token) => `?${parameterAt(token)}`,
  }
}

const BLOB_HINT = `write randomblob(16), at most ${RANDOM_BLOB_MAX_BYTES} bytes in a statement, or pass a parameter`
const CONNECTION_HINT =
  'use it in a transaction behind INSERT … VALUES that has no OR IGNORE or ON CONFLICT and was not rolled back, or take the id from RETURNING'

/** As `random()`: 64 bits, the smallest excepted. */
export const randomInteger = (bytes: Uint8Array): string => {
  const value = new DataView(bytes.buffer, bytes.byteOffset, 8).getBigInt64(0)
  return String(value < 0n ? value + 1n : value)
}

/** As libSQL's `uuid()`: version 4, in lower case. */
export const randomUuid = (bytes: Uint8Array): string => {
  const hex = toHex(bytes.subarray(0, 16))
  const variant = (8 + ((bytes[8] ?? 0) >> 6)).toString(16)
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20)}`
}

const literalOf = (value: string | bigint | Uint8Array): string => {
  if (typeof value === 'bigint') return value < 0n ? `(${value})` : String(value)
  return typeof value === 'string' ? `'${value}'` : `X'${toHex(value).toUpperCase()}'`
}

const lazily = <T>(make: () => T): (() => T) => {
  let made: { readonly value: T } | undefined
  return () => {
    made ??= { value: make() }
    return made.value
  }
}
