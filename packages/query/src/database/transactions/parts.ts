import { DbClusterError, type Statement } from '@dbcluster/protocol'
import { hasPhrase, transactionControl } from '@dbcluster/sql'

/** Statements of a request that travel together. */
export interface Part {
  readonly statements: readonly Statement[]
  /** Whether the transaction is committed if none of them fails. */
  readonly commits: boolean
}

/**
 * Divides the statements of a request into parts: each SAVEPOINT and the like is one by itself.
 * @param commit `with` the last statements, or in a part without statements `after` them
 */
export const partsOf = (statements: readonly Statement[], commit: 'with' | 'after' | undefined): readonly Part[] => {
  const parts: Statement[][] = [[]]
  for (const statement of statements) {
    if (transactionControl(statement.sql) === undefined) parts.at(-1)?.push(statement)
    else parts.push([statement], [])
  }
  if (commit === 'after') parts.push([])
  return parts
    .map((part, at) => ({ statements: part, commits: commit !== undefined && at === parts.length - 1 }))
    .filter((part) => part.statements.length > 0 || part.commits)
}

/** SQLite keeps the rows before the one that failed; here they would be undone. @throws DbClusterError `SQL_FORBIDDEN` */
export const refusePartialFailure = (sql: string): void => {
  if (/^(?:create|explain)\b/i.test(sql) || !(hasPhrase(sql, 'INSERT OR FAIL') || hasPhrase(sql, 'UPDATE OR FAIL')))
    return
  throw new DbClusterError('SQL_FORBIDDEN', 'OR FAIL is not allowed in a transaction that stays open', {
    hint: 'use OR ABORT, which undoes the whole statement, or OR IGNORE, which passes over the row',
  })
}
