import { createHash } from 'node:crypto'
import type { KnownSchema } from '@dbcluster/sql'
import { PRAGMA_MARK_PREFIX } from '@dbcluster/sql/internal'
import type { Execution } from '../execution.js'

/*
 * Some clients send `PRAGMA foreign_keys=OFF` on a connection that they close, and write on other connections. Nothing identifies those
 * writes, so they keep their foreign keys, but must not fire their actions. Such a caller has a mark in the database: an empty hidden
 * index. So the mark outlasts a sleep and a change of the leader, and a write finds it in the cached schema.
 */

const MARKS = new WeakMap<KnownSchema, ReadonlySet<string>>()

/** Begins the marks that count in a database. A copy also has those of its source. */
export const ownMarkPrefix = (clusterId: string): string => `${PRAGMA_MARK_PREFIX}${clusterId}_`

/** The name of a caller's mark. It has a hash, because a subject may be personal data. */
export const markOf = ({ caller, clusterId }: Pick<Execution, 'caller' | 'clusterId'>): string =>
  ownMarkPrefix(clusterId) + createHash('sha256').update(caller).digest('hex').slice(0, 32)

/** The marks of all callers. */
export const marksIn = (schema: KnownSchema): ReadonlySet<string> => {
  let marks = MARKS.get(schema)
  if (marks === undefined) {
    marks = new Set(schema.definitions?.flatMap(({ name }) => (name.startsWith(PRAGMA_MARK_PREFIX) ? name : [])))
    MARKS.set(schema, marks)
  }
  return marks
}

/** Whether foreign keys count, although the caller's last `PRAGMA foreign_keys` was an OFF that none of its writes has used. */
export const mayExpectNoKeys = (execution: Execution, schema: KnownSchema): boolean => {
  const marks = marksIn(schema)
  return execution.foreignKeys && marks.size > 0 && marks.has(markOf(execution))
}
