import { DbClusterError, type Statement } from '@dbcluster/protocol'
import { hasPhrase, transactionControl } from '@dbcluster/sql'

/** Divides the statements of a request into parts that run together. Each SAVEPOINT, RELEASE or ROLLBACK TO is a part of its own. */
export const partsOf = (statements: readonly Statement[]): readonly (readonly Statement[])[] => {
  const parts: Statement[][] = [[]]
  for (const statement of statements) {
    if (transactionControl(statement.sql) === undefined) parts.at(-1)?.push(statement)
    else parts.push([statement], [])
  }
  return parts.filter((part) => part.length > 0)
}

/**
 * Refuses `OR FAIL`. SQLite would keep the rows changed before the failure, but an open transaction undoes the whole statement.
 * @throws DbClusterError `SQL_FORBIDDEN`
 */
export const refusePartialFailure = (sql: string): void => {
  if (/^(?:create|explain)\b/i.test(sql) || !(hasPhrase(sql, 'INSERT OR FAIL') || hasPhrase(sql, 'UPDATE OR FAIL')))
    return
  throw new DbClusterError('SQL_FORBIDDEN', 'OR FAIL is not allowed in a transaction that stays open', {
    hint: 'use OR ABORT, which undoes the whole statement, or OR IGNORE, which passes over the row',
  })
}
