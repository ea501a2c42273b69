import { type Budget, SqliteError } from '../engine/view-statements.js'
import type { CommandTexts } from './command-texts.js'
import type { Command, CommandResult, TextResult } from './types.js'

const [BEGIN, COMMIT, ROLLBACK] = [{ sql: 'BEGIN' }, { sql: 'COMMIT' }, { sql: 'ROLLBACK' }]

/**
 * Runs a command as `Execute` and `Request` of rqlite's `db/db.go` do.
 * @param check is called before each text, and throws to end the command
 * @throws ViewFailure
 */
export const runCommand = (
  texts: CommandTexts,
  { statements, transaction, returnsRows }: Command,
  { budget, check }: { readonly budget: Budget; readonly check: () => void },
): Omit<CommandResult, 'changes'> => {
  const results: (TextResult | string)[] = []
  const rollBack = (failure?: string): Omit<CommandResult, 'changes'> => {
    attempt(() => texts.execute(ROLLBACK))
    return { results, failure }
  }
  if (transaction) texts.execute(BEGIN)
  for (const text of statements) {
    if (text.sql === '') continue
    check()
    const isRead = returnsRows && attempt(() => texts.isRead(text.sql))
    if (typeof isRead === 'string') {
      // rqlite goes on after this failure, also in a transaction.
      results.push(isRead)
      continue
    }
    const startedMs = performance.now()
    const result = attempt(() => (isRead ? texts.query(text, budget) : texts.execute(text)))
    results.push(typeof result === 'string' ? result : { timeMs: performance.now() - startedMs, ...result })
    if (typeof result === 'string' && transaction) return rollBack()
  }
  const committed = transaction && attempt(() => texts.execute(COMMIT))
  return typeof committed === 'string' ? rollBack(committed) : { results, failure: undefined }
}

/** @returns SQLite's message if the statement fails */
const attempt = <T extends object | boolean>(run: () => T): T | string => {
  try {
    return run()
  } catch (error) {
    if (error instanceof SqliteError) return error.message
    throw error
  }
}
