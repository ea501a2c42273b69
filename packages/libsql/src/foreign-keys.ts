import { type DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { KEYS_TABLE, PRAGMA_MARK_PREFIX } from '@dbcluster/sql'
import { untilRefusal } from './autocommit.js'
import type { Connection } from './connection.js'
import { hasFailed, type Outcome } from './executor.js'
import { DONE } from './progress.js'
import type { Step } from './steps.js'

/*
 * `PRAGMA foreign_keys=OFF` applies to one stream, but many clients close that stream and write on the next one. So the leader learns of
 * an OFF that no write follows. It then refuses the credential's writes that would fire an action, until an ON or until the stream writes.
 */

const ANY_MARK = `SELECT 1 FROM pragma_index_list('${KEYS_TABLE}') WHERE name GLOB '${PRAGMA_MARK_PREFIX}*' LIMIT 1`

/** Whether a step writes, or begins a transaction. */
export const mayWrite = (step: Step): boolean =>
  step.kind === 'begin' || step.kind === 'savepoint' || (step.kind === 'statement' && !step.statement.isRead)

/** Fails if the leader cannot keep the PRAGMA. @param rest the steps of its request, from the PRAGMA on */
export const switchKeysOff = async (connection: Connection, rest: readonly Step[]): Promise<Outcome> => {
  if (!rest.some((step) => mayWrite(step) || (step.kind === 'foreignKeys' && step.on))) {
    try {
      await report(connection, false)
      connection.session.isReported = true
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      if (isRefusal(error)) return { error }
      // No write can fire an action there.
      if (!/^DATABASE_(?:NOT_FOUND|READ_ONLY)$/.test(error.code)) throw thrown
    }
  }
  connection.session.foreignKeys = false
  return DONE
}

/**
 * An ON after the stream's own OFF returns to the database's setting, and cannot fail: clients send it after a migration that has
 * committed. Any other ON goes to a node, which refuses it if the database has foreign keys off.
 */
export const switchKeysOn = async (connection: Connection): Promise<Outcome> => {
  if (connection.session.foreignKeys) {
    const [outcome] = await untilRefusal(connection, [{ sql: 'PRAGMA foreign_keys=ON', args: [], isRead: true }])
    if (outcome !== undefined && hasFailed(outcome)) return outcome
    // Many ORMs send the ON on each connection, and a request to the leader would wake the database.
    if (!(await mayHaveMark(connection))) return DONE
  }
  connection.session.foreignKeys = true
  await withdrawPragma(connection)
  return DONE
}

/** Ends the leader's refusals. If that fails, they go on, and their hint says how to end them. */
export const withdrawPragma = async (connection: Connection): Promise<void> => {
  connection.session.isReported = false
  await report(connection, true).catch(() => undefined)
}

/** Whether the leader may know of an OFF. A narrow token cannot read that, but its OFF was refused. */
const mayHaveMark = async ({ executor }: Connection): Promise<boolean> => {
  const read = executor.each([{ sql: ANY_MARK, args: [], isRead: true }])
  const [outcome = DONE] = await read.catch((thrown: unknown) => [{ error: toDbClusterError(thrown) }])
  return hasFailed(outcome) ? !isRefusal(outcome.error) : (outcome.rows?.length ?? 0) > 0
}

const isRefusal = ({ code }: DbClusterError): boolean => /^(?:SQL_)?FORBIDDEN$/.test(code)

const report = ({ executor }: Connection, foreignKeys: boolean): Promise<unknown> =>
  executor.interact({ transaction: undefined, immediate: false, foreignKeys, statements: [], end: 'rollback' })
