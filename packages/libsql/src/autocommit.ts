import { type DbClusterError, isDbClusterError, isStatementRefusal } from '@dbcluster/protocol'
import type { Connection } from './connection.js'
import { hasFailed, type Outcome, type Statement } from './executor.js'
import { DONE } from './progress.js'

/*
 * Statements outside of a transaction, in as few requests as possible. Both functions may stop early, but not before the first
 * statement: the caller goes on with those that have no outcome.
 */

/** Runs each statement by itself, up to the first refusal by a node. */
export const untilRefusal = async (
  connection: Connection,
  statements: readonly Statement[],
): Promise<readonly Outcome[]> => {
  try {
    // Only a transaction can do without foreign keys.
    const isPlain = connection.session.foreignKeys || statements.every(({ isRead }) => isRead)
    return await (isPlain ? connection.executor.each(statements) : connection.together(statements.slice(0, 1)))
  } catch (thrown) {
    const { at, error } = refusalIn(thrown)
    const before = at === 0 ? [] : await untilRefusal(connection, statements.slice(0, at))
    return before.length < at ? before : [...before, { error }]
  }
}

/** Runs statements in order, up to the first failure. */
export const untilFailure = async (
  connection: Connection,
  statements: readonly Statement[],
): Promise<readonly Outcome[]> => {
  if (statements.length === 1) return untilRefusal(connection, statements)
  const outcomes = await connection.together(statements).catch((thrown: unknown) => {
    if (isOfCommit(thrown)) return undefined
    const { at, error } = refusalIn(thrown)
    return [...statements.slice(0, at).map(() => DONE), { error }]
  })
  if (outcomes === undefined || isOfLostRows(outcomes[statements.length - 1]))
    return untilFailure(connection, statements.slice(0, statements.length >> 1))
  const last = outcomes.at(-1)
  if (last === undefined || !hasFailed(last)) return outcomes
  const at = outcomes.length - 1
  // The failure has undone those before it. They run once more without it, and others may have written meanwhile.
  const before = at === 0 ? [] : await untilFailure(connection, statements.slice(0, at))
  if (before.some(hasFailed) || before.length < at) return before
  // By itself, a read may use what is refused among writes, such as sqlite_version().
  const failed = statements.slice(at, at + 1)
  return [...before, ...(failed[0]?.isRead === true ? await untilRefusal(connection, failed) : [last])]
}

/** A deferred foreign key fails the commit. The error does not say which statement is at fault. */
const isOfCommit = (thrown: unknown): boolean =>
  isDbClusterError(thrown) && thrown.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' && thrown.statementIndex === undefined

/** A node may judge a DROP TABLE at the end of the transaction. The last statement then fails in its place. */
const isOfLostRows = (last: Outcome | undefined): boolean =>
  last !== undefined &&
  hasFailed(last) &&
  last.error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' &&
  last.error.message.startsWith('DROP TABLE')

/** A node runs nothing of a request in which it refuses one statement. @throws any other error */
const refusalIn = (thrown: unknown): { readonly at: number; readonly error: DbClusterError } => {
  if (!isDbClusterError(thrown) || !isStatementRefusal(thrown) || thrown.statementIndex === undefined) throw thrown
  return { at: thrown.statementIndex, error: thrown }
}
