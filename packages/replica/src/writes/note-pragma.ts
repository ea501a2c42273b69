import { DbClusterError } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import { CREATE_KEYS } from '../entries/key-table.js'
import type { Execution } from '../execution.js'
import { knownSchema } from '../lookups/known-schema.js'
import { createMark, markOf, marksIn, ownMarkPrefix } from '../lookups/lost-pragmas.js'
import { firstFailure } from '../results.js'
import { runProgram } from './run-program.js'

/** Callers with a mark in one database. Each mark takes a page. */
const MARKS_MAX = 100

/**
 * Stores a `PRAGMA foreign_keys` that a libSQL client has sent by itself: OFF sets the caller's mark, and ON removes it. Both remove copied marks.
 * @throws DbClusterError `SQL_FORBIDDEN` if too many callers have a mark, or as {@link runProgram} does
 */
export const notePragma = async ({ sizeLimit: _, ...execution }: Execution, isOn: boolean): Promise<void> => {
  const { planner, foreignKeys } = execution
  if (!foreignKeys) return
  const [mark, marks] = [markOf(execution), marksIn(await knownSchema(execution))]
  const copied = [...marks].filter((one) => !one.startsWith(ownMarkPrefix(execution)))
  if (marks.has(mark) !== isOn && copied.length === 0) return
  if (!isOn && marks.size - copied.length >= MARKS_MAX)
    throw new DbClusterError(
      'SQL_FORBIDDEN',
      `${MARKS_MAX} credentials have sent PRAGMA foreign_keys=OFF by itself to this database, and no ON`,
      { hint: 'send the PRAGMA and its writes in one script or batch (docs/libsql.md#migrations)' },
    )
  const texts = [
    ...(isOn ? [mark, ...copied] : copied).map((one) => `DROP INDEX IF EXISTS ${quoteIdentifier(one)}`),
    ...(isOn ? [] : [...CREATE_KEYS, createMark(mark)]),
  ]
  // The planner refuses the node's own names.
  const statements = texts.map((sql) => ({ plan: { ...planner.plan(sql.replaceAll('_dbcluster', 'own')), sql } }))
  const failure = firstFailure(await runProgram(execution, { statements, atomicity: 'transaction', foreignKeys }))
  if (failure !== undefined) throw failure.error
}
