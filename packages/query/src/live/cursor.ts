import { createHash } from 'node:crypto'
import {
  DbClusterError,
  LIMITS,
  normalizeInteger,
  valuesOf,
  type WatchChange,
  type WatchOperation,
} from '@dbcluster/protocol'
import type { SqlPlanner } from '@dbcluster/sql'

type Position = number | bigint | string

/** The cursor of one request. Its event ids are `LINEAGE.POSITION`, so any node can continue the feed. */
export interface Cursor {
  /** The arguments of the statement, with `after`. */
  readonly args: Record<string, unknown>
  /** The id of the position after these rows. @throws DbClusterError `INVALID_REQUEST` if the feed would miss or repeat rows */
  readonly idOf: (result: WatchChange['result']) => string
}

const EXAMPLE = 'write the query as in SELECT id, … FROM changes WHERE id > :after ORDER BY id LIMIT 1000'

/**
 * Binds `:after` to the position in `lastEventId`, else to the argument `after`, else to 0.
 * @throws DbClusterError `INVALID_REQUEST`, `INVALID_VALUE`; `CONFLICT` for the id of another lineage
 */
export const cursorOf = (operation: WatchOperation, lineage: string, planner: SqlPlanner): Cursor => {
  const { statement, cursor: column = '', lastEventId } = operation
  const { sql, args = {} } = statement
  if (![...planner.plan(sql).parameters.names.keys()].some((name) => name.slice(1) === 'after'))
    throw refusal('a query with a cursor needs the parameter :after')
  if (Array.isArray(args) && args.length > 0)
    throw refusal('a query with a cursor takes named arguments', 'pass args as an object, such as {"after": 0}')
  const named: Record<string, unknown> = Array.isArray(args) ? {} : args
  const tag = createHash('sha256').update(lineage).digest('hex').slice(0, 8)
  const after = lastEventId === undefined ? (named.after ?? 0) : positionIn(lastEventId, tag)
  if (!isPosition(after))
    throw refusal('the argument after is neither a number nor a text', 'pass a value of the cursor')
  return {
    args: { ...named, after },
    idOf: (result) => {
      const id = `${tag}.${textOf(lastPosition(result, column, after))}`
      if (id.length <= LIMITS.eventIdChars) return id
      throw refusal(`a value of the cursor is too long for an event id of ${LIMITS.eventIdChars} characters`)
    },
  }
}

const lastPosition = (result: WatchChange['result'], column: string, after: Position): Position => {
  const { columns, rows } = valuesOf(result)
  const [at, name] = [columns.lastIndexOf(column), JSON.stringify(column.slice(0, 60))]
  if (at < 0)
    throw refusal(`the cursor ${name} is not a column of the result, which has ${columns.join(', ').slice(0, 200)}`)
  let last = after
  for (const { [at]: value } of rows) {
    if (!isPosition(value)) throw refusal(`the cursor ${name} has a value that is neither a number nor a text`)
    // Texts are only checked for inequality, because only SQLite knows their collation.
    const rises =
      typeof value === 'string' || typeof last === 'string' ? value !== last && value !== after : value > last
    if (!rises)
      throw refusal(
        `the cursor ${name} does not rise: ${String(value).slice(0, 60)} follows ${String(last).slice(0, 60)}`,
      )
    last = value
  }
  return last
}

const isPosition = (value: unknown): value is Position =>
  typeof value === 'string' || typeof value === 'bigint' || Number.isFinite(value)

const textOf = (position: Position): string => {
  if (typeof position === 'string') return `t${Buffer.from(position).toString('base64url')}`
  return Number.isInteger(position) && !Number.isSafeInteger(position)
    ? Number(position).toExponential()
    : String(position)
}

const positionIn = (id: string, tag: string): Position => {
  const [, idTag, text, integer, real] =
    /^([0-9a-f]{8})\.(?:t([\w-]*)|(-?\d{1,19})|(-?\d+(?:\.\d+)?(?:e[+-]\d+)?))$/.exec(id) ?? []
  if (idTag === undefined) {
    throw new DbClusterError(
      'INVALID_VALUE',
      `${JSON.stringify(id.slice(0, 60))} is no event id of a query with a cursor`,
      {
        hint: 'send the id of the last event unchanged. To begin at a value, pass it as the argument after',
      },
    )
  }
  // After a restore or replacement, the same position may refer to other rows. Continuing could silently skip rows.
  if (idTag !== tag) {
    throw new DbClusterError('CONFLICT', 'the database was restored or replaced after the last event of this feed', {
      hint: 'read the present state, and begin a new feed without the last event id',
      details: { replaced: true },
    })
  }
  if (text !== undefined) return Buffer.from(text, 'base64url').toString()
  return integer === undefined ? Number(real) : normalizeInteger(BigInt(integer))
}

const refusal = (message: string, hint = EXAMPLE): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })
