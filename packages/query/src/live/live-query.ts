import { createHash } from 'node:crypto'
import {
  DbClusterError,
  encodeMessage,
  LIMITS,
  NARROW_POSITION_LEVEL,
  type Operation,
  type WatchChange,
  type WatchOperation,
} from '@dbcluster/protocol'
import type { SqlPlanner } from '@dbcluster/sql'
import { cursorOf } from './cursor.js'

/** A read that creates no database, wakes none and keeps none awake. */
export type Peek = Extract<Operation, { readonly op: 'query' }>

/** What a request for a live query runs. */
export interface LiveQuery {
  /** Requests with the same key share their runs. */
  readonly key: string
  readonly read: Peek
  /** The size of the statement with its arguments. */
  readonly bytes: number
  /** The event id of a result. @throws DbClusterError `INVALID_REQUEST` for rows that do not fit the cursor */
  idOf(result: WatchChange['result']): string
  /** The key of the request that follows the result with this id. Only a cursor changes it. */
  keyAfter(id: string): string
}

/** Where and for whom a live query runs. */
interface Setting {
  /** That of the database, from `lineageKeyOf`. */
  readonly lineage: string
  /** Whether the credential is a narrow token. */
  readonly isNarrow: boolean
  /** That of the network. */
  readonly level: number
}

/**
 * Checks a request, and binds its cursor.
 * @throws DbClusterError `SQL_TOO_LARGE`; as {@link cursorOf} does
 */
export const liveQueryOf = (
  operation: WatchOperation,
  { lineage, isNarrow, level }: Setting,
  planner: SqlPlanner,
): LiveQuery => {
  const { database, statement, consistency: requested = 'weak', lastEventId = '' } = operation
  const { sql, args } = statement
  // `none` becomes `weak`. A stale replica could miss the last write, and no later run would correct the result.
  const consistency = requested === 'none' ? 'weak' : requested
  const encoded = encodeMessage([sql, args ?? []])
  if (encoded.length > LIMITS.streamStatementBytes) {
    const message = `a live query with its arguments has ${encoded.length} bytes, and the limit is ${LIMITS.streamStatementBytes}`
    throw new DbClusterError('SQL_TOO_LARGE', message, {
      hint: 'put long lists into a table, or the query into a view',
    })
  }
  const cursor = operation.cursor === undefined ? undefined : cursorOf(operation, lineage, planner)
  // Some checks of a narrow token need the schema, so it shares no run of another kind of credential.
  const base = hashOf(JSON.stringify([lineage, consistency, operation.cursor, isNarrow]), encoded)
  const keyAfter = (id: string): string => (cursor === undefined ? base : `${base} ${id}`)
  const bound = cursor?.args ?? args
  return {
    key: keyAfter(lastEventId),
    keyAfter,
    bytes: encoded.length,
    idOf: cursor?.idOf ?? hashOfResult,
    read: {
      op: 'query',
      database,
      statement: bound === undefined ? { sql } : { sql, args: bound },
      consistency,
      json: 'arrays',
      peek: true,
      // The position of the result shows whether it holds until the next write.
      ...((!isNarrow || level >= NARROW_POSITION_LEVEL) && { since: '' }),
    },
  }
}

const hashOfResult = ({ columns, rows }: WatchChange['result']): string =>
  hashOf(JSON.stringify(columns), typeof rows === 'string' ? rows : encodeMessage(rows))

/** 128 bits of SHA-256. @param head is JSON, so its end is unambiguous */
const hashOf = (head: string, rest: string | Uint8Array): string =>
  createHash('sha256').update(head).update(rest).digest('hex').slice(0, 32)
