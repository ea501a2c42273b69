import { UNDO } from '@dbcluster/replica'
import type { CommandStatement } from '@dbcluster/rqlite'
import { APPLICATION_ID_TABLE, isRead, originalDefinition, planStatement, splitStatements } from '@dbcluster/sql'

/** Matches the internal statements that a node adds to a request and forbids to callers. Internal reads are left to `onlyReads`. */
const OWN = new RegExp(
  `^(?:BEGIN|COMMIT|ROLLBACK|PRAGMA (?:(?:temp\\.)?journal_size_limit|application_id|foreign_keys)=|CREATE TEMP TABLE |CREATE TABLE ${APPLICATION_ID_TABLE}\\(|CREATE \\w+ IF NOT EXISTS _dbcluster_|(?:REPLACE INTO|INSERT INTO|DELETE FROM) (?:temp\\.)?_dbcluster_)`,
)
/** Matches the PRAGMA that precedes each of the caller's statements when the node joins several statements into one SQL text. */
const CLOCK = /^PRAGMA journal_size_limit=/
const SETS_APPLICATION_ID = `DROP TABLE IF EXISTS ${APPLICATION_ID_TABLE}`
/** Matches statements that may either read or write, and so must be parsed. For all others, the first word shows whether they write. */
const MAY_READ = /^(?:WITH|PRAGMA)\b/i
const READS = /^(?:SELECT|VALUES|EXPLAIN)\b/i

/**
 * Extracts the callers' writes from a Raft log entry that has no note. (A note is an SQL comment that lists those writes.)
 * Statements that the node added are left out. DDL is returned as the caller wrote it, and other writes as the node rewrote them.
 * Returns an empty list for the entry of a trial, because a trial commits nothing.
 */
export const unnotedWrites = (statements: readonly CommandStatement[]): readonly CommandStatement[] => {
  if (statements.at(-1)?.sql === UNDO.sql) return []
  const texts = statements.map(({ sql }) => (sql.includes(';') ? splitStatements(sql).map((one) => one.sql) : [sql]))
  const has = (sql: string): boolean => texts.some((parts) => parts.includes(sql))
  if (has('BEGIN IMMEDIATE') && !has('COMMIT')) return []
  return statements.flatMap(({ args }, at) => writesAmong(texts[at] ?? []).map((sql) => ({ sql, args })))
}

/**
 * Returns the caller's writes among the statements of one SQL text. Everything between a write and the next `CLOCK` PRAGMA is skipped,
 * because the node added those statements to recreate triggers or indexes.
 */
const writesAmong = (parts: readonly string[]): readonly string[] => {
  const writes: string[] = []
  let isExpected = true
  for (const sql of parts) {
    isExpected ||= CLOCK.test(sql)
    if (!isExpected || OWN.test(sql) || onlyReads(sql)) continue
    writes.push(asWritten(sql))
    isExpected = false
  }
  return writes
}

const asWritten = (sql: string): string => {
  if (sql === SETS_APPLICATION_ID) return 'PRAGMA application_id = ?'
  return /^(?:CREATE|ALTER)\b/i.test(sql) ? originalDefinition(sql) : sql
}

const onlyReads = (sql: string): boolean => {
  if (!MAY_READ.test(sql)) return READS.test(sql)
  try {
    return isRead(planStatement(sql, { sqlMaxBytes: Number.POSITIVE_INFINITY }))
  } catch {
    // Treat SQL that cannot be parsed as a write, because showing a read does less harm than hiding a write.
    return false
  }
}
