import { DbClusterError } from '@dbcluster/protocol'
import { type KnownSchema, MAY_BE_RANDOM, RANDOM_ROWS_MAX_BYTES, type StatementPlan } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'

/** The maximum number of attempts per request; a few usually suffice. A rewrite causes a retry if, for example, it supplies too few random values. */
export const ATTEMPTS_MAX = 100

/** The size limit for all random values that the node generates for one request. The values are stored in the request's Raft log entry. */
const REQUEST_RANDOM_MAX_BYTES = 2 * RANDOM_ROWS_MAX_BYTES

/** Matches DDL that may fail because of existing rows. The columns of a later `SELECT *` are uncertain until such DDL has run. */
export const MAY_FAIL_ON_ROWS = /^(?:ALTER|DROP) TABLE$/

/** Whether the rewritten statement relies on a guess, such as a row count. A wrong guess causes an error in this statement or in a later one. */
export const isGuess = (statement: CheckedStatement | undefined): boolean =>
  (statement?.drawnBytes ?? 0) > 0 ||
  (statement?.after?.length ?? 0) > 0 ||
  statement?.fillsPool === true ||
  statement?.isReliedOn === true

/** Whether the rewrite may have to guess something, such as how many rows of an `INSERT … SELECT` need a random default. */
export const mayDraw = ({ kind, isInsert, computed, sql }: StatementPlan): boolean =>
  kind === 'ddl' || (isInsert && computed.length > 0) || MAY_BE_RANDOM.test(sql)

/** Whether a DDL statement changes or drops a nondeterministic column default, such as random(). Later INSERTs then need a different rewrite. */
export const movesDefaults = ({ verb }: StatementPlan, before: KnownSchema, after = before): boolean => {
  const listOf = (schema: KnownSchema): string =>
    JSON.stringify([...schema].flatMap(([name, { defaults }]) => (defaults.length === 0 ? [] : [name, defaults])))
  return (verb === 'ALTER TABLE' || verb === 'DROP TABLE') && listOf(before) !== listOf(after)
}

/** @throws DbClusterError `NONDETERMINISTIC_SQL` if a request has more random bytes than its entry of the log may hold */
export const checkDrawn = (bytes: number): void => {
  if (bytes <= REQUEST_RANDOM_MAX_BYTES) return
  const message = `the rows of the request need more than ${REQUEST_RANDOM_MAX_BYTES / 2 ** 20} MiB of random values`
  throw new DbClusterError('NONDETERMINISTIC_SQL', message, { hint: 'divide its statements among several requests' })
}
