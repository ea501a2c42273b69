import { DatabaseSync } from '@photostructure/sqlite'
import type { Played, Result, Seen } from './play.js'
import { DUMP, REFUSED, RESET, SCHEMA } from './scripts.js'

/** Errors that plain SQLite gives too. */
const OF_SQLITE = /^(?:SQLITE_CONSTRAINT|SQLITE_ERROR$|SQL_ERROR$)/
const OF_REFUSAL = /^(?:BLOCKED|SQL_FORBIDDEN|NONDETERMINISTIC_SQL|INVALID_VALUE|SQL_INPUT_ERROR)$/
/** A commit with one of these errors has applied nothing. After any other error it may have. */
const NOT_APPLIED = /^(?:rollback$|SQLITE_|SQL_ERROR$|TRANSACTION_CLOSED$|TRANSACTION_NOT_FOUND$|STREAM_EXPIRED$)/

const isRefusal = ({ sql, code = '' }: Seen): boolean => REFUSED.includes(sql) && OF_REFUSAL.test(code)
const isOfServer = (seen: Seen): boolean => seen.code !== undefined && !OF_SQLITE.test(seen.code) && !isRefusal(seen)

/**
 * Judges a run by plain SQLite. There must be an order of the transactions in which each one, run alone, sees what its application
 * saw, and in which the committed ones leave the rows that the database has.
 * @returns what is wrong
 */
export const judge = (played: readonly Played[], rows: string): readonly string[] => {
  const faults = played.flatMap((one) => {
    const endedAt = one.seen.findIndex(isOfServer)
    const goesOn = one.end === 'ok' || one.seen.slice(endedAt).some(({ code }) => code === undefined)
    return endedAt >= 0 && goesOn ? [`a transaction went on after the server ended it: ${JSON.stringify(one)}`] : []
  })
  if (faults.length > 0 || hasOrder(played, rows)) return faults
  return [`no order of whole transactions gives ${rows}:\n${played.map((one) => JSON.stringify(one)).join('\n')}`]
}

const hasOrder = (played: readonly Played[], rows: string): boolean => {
  const sqlite = new DatabaseSync(':memory:', { returnArrays: true })
  const dump = (): string => String(rowsOf(sqlite, DUMP)[0]?.[0])
  /** Puts the database into the state that these transactions leave. @returns whether the last one agrees with what was seen */
  const replay = (committed: readonly Played[], last: Played, commits: boolean): boolean => {
    for (const sql of RESET) sqlite.exec(sql)
    for (const one of committed) runAlone(sqlite, one, true)
    return runAlone(sqlite, last, commits)
  }
  const tried = new Set<string>()
  const search = (committed: readonly Played[], left: readonly Played[], now: string): boolean => {
    if (left.length === 0) return now === rows
    const key = `${left.map((one) => played.indexOf(one))} ${now}`
    if (tried.has(key)) return false
    tried.add(key)
    return left.some((next) =>
      fatesOf(next).some((commits) => {
        if (!replay(committed, next, commits)) return false
        const others = left.filter((one) => one !== next)
        return search(commits ? [...committed, next] : committed, others, dump())
      }),
    )
  }
  try {
    for (const sql of [...SCHEMA, ...RESET]) sqlite.exec(sql)
    return search([], played, dump())
  } finally {
    sqlite.close()
  }
}

/** Whether a transaction may have been committed, and whether it may be absent. */
const fatesOf = ({ end }: Played): readonly boolean[] => {
  if (end === 'ok') return [true]
  return NOT_APPLIED.test(end) ? [false] : [false, true]
}

type Sqlite = InstanceType<typeof DatabaseSync>

/** @returns whether SQLite gives what the application saw */
const runAlone = (sqlite: Sqlite, { script, seen, end }: Played, commits: boolean): boolean => {
  // Of a request that got no answer, only the statements are known.
  const isBlind = script.kind === 'at once' && end !== 'ok' && commits
  const steps: readonly Seen[] = isBlind ? script.statements.map((sql) => ({ sql })) : seen
  sqlite.exec('BEGIN')
  try {
    for (const step of steps) {
      if (isRefusal(step)) continue
      // Only a server's error or SQLite's own rollback closes a transaction. A failed statement does not.
      if (isOfServer(step)) return !commits && (step.code !== 'TRANSACTION_CLOSED' || !sqlite.isTransaction)
      if (!sqlite.isTransaction || !agrees(run(sqlite, step.sql), step)) return false
    }
    if (end === 'TRANSACTION_CLOSED') return !sqlite.isTransaction
    return !commits || (sqlite.isTransaction && run(sqlite, 'COMMIT') !== undefined)
  } finally {
    if (sqlite.isTransaction) sqlite.exec('ROLLBACK')
  }
}

const agrees = (own: Result | undefined, { result, code }: Seen): boolean => {
  if (code !== undefined || own === undefined) return code !== undefined && own === undefined
  return result === undefined || JSON.stringify(own) === JSON.stringify(result)
}

/** Undefined if the statement fails. */
const run = (sqlite: Sqlite, sql: string): Result | undefined => {
  try {
    const rows = rowsOf(sqlite, sql)
    return { rows, changes: /INSERT|UPDATE/.test(sql) ? Number(rowsOf(sqlite, 'SELECT changes()')[0]?.[0]) : 0 }
  } catch {
    return undefined
  }
}

const rowsOf = (sqlite: Sqlite, sql: string): unknown[][] => sqlite.prepare(sql).all() as unknown as unknown[][]
