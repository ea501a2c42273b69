import { createHash } from 'node:crypto'
import { memoized } from '@dbcluster/base'
import { KEYS_TABLE, type KnownSchema, PRAGMA_MARK_PREFIX, quoteIdentifier } from '@dbcluster/sql'
import { CREATE_KEYS } from '../entries/key-table.js'
import type { Execution } from '../execution.js'

/*
 * Some clients send `PRAGMA foreign_keys=OFF` on a connection that they close, and write on other connections. Nothing identifies those
 * writes, so they keep their foreign keys, but must not fire their actions. Such a caller has a mark in the database: an empty hidden
 * index. So the mark outlasts a sleep and a change of the leader, and a write finds it in the cached schema.
 */

/** Which cluster of a database it is. The id of a seed is known before the cluster exists. */
export type MarkScope = Pick<Execution, 'clusterId' | 'seed'>

/** Begins the marks that count in a database. A copy also has those of its source. */
export const ownMarkPrefix = ({ clusterId, seed }: MarkScope): string => prefixOf(seed ?? clusterId)

const prefixOf = (id: string): string => `${PRAGMA_MARK_PREFIX}${id}_`

/** The statement that stores a mark. The table of keys must exist. */
export const createMark = (mark: string): string =>
  `CREATE INDEX IF NOT EXISTS ${quoteIdentifier(mark)} ON ${KEYS_TABLE}(expires_at) WHERE 0`

/** A query for names among which are the marks of a database. */
export const LIST_MARKS = `SELECT name FROM pragma_index_list('${KEYS_TABLE}')`

/** The statements that give a seed the marks of the database that it replaces. @param names the result of {@link LIST_MARKS} there */
export const carriedMarks = (names: readonly string[], from: MarkScope, seed: string): readonly string[] => {
  const prefix = ownMarkPrefix(from)
  const marks = names.flatMap((name) => (name.startsWith(prefix) ? prefixOf(seed) + name.slice(prefix.length) : []))
  return marks.length === 0 ? [] : [...CREATE_KEYS, ...marks.map(createMark)]
}

/** The name of a caller's mark. It has a hash, because a subject may be personal data. */
export const markOf = (execution: MarkScope & Pick<Execution, 'caller'>): string =>
  ownMarkPrefix(execution) + createHash('sha256').update(execution.caller).digest('hex').slice(0, 32)

/** The marks of all callers. */
export const marksIn = memoized(
  (schema: KnownSchema): ReadonlySet<string> =>
    new Set(schema.definitions?.flatMap(({ name }) => (name.startsWith(PRAGMA_MARK_PREFIX) ? name : []))),
)

/** Whether foreign keys count, although the caller's last `PRAGMA foreign_keys` was an OFF that none of its writes has used. */
export const mayExpectNoKeys = (execution: Execution, schema: KnownSchema): boolean => {
  const marks = marksIn(schema)
  return execution.foreignKeys && marks.size > 0 && marks.has(markOf(execution))
}
