import { UNDO } from '@dbcluster/replica'
import type { CommandStatement } from '@dbcluster/rqlite'
import { APPLICATION_ID_TABLE, isRead, originalDefinition, planStatement, splitStatements } from '@dbcluster/sql'

/** Matches the statements that the node adds to a caller's write. Callers may not send such statements. Added reads are not matched. */
const OWN = new RegExp(
  `^(?:BEGIN|COMMIT|ROLLBACK|PRAGMA (?:(?:temp\\.)?journal_size_limit|application_id|foreign_keys)=|CREATE TEMP TABLE |CREATE TABLE ${APPLICATION_ID_TABLE}\\(|CREATE \\w+ IF NOT EXISTS _dbcluster_|(?:REPLACE INTO|INSERT INTO|DELETE FROM) (?:temp\\.)?_dbcluster_)`,
)
/** Matches a separator PRAGMA. When the node joins a caller's statements into one SQL text, it puts this PRAGMA before each statement. */
const CLOCK = /^PRAGMA journal_size_limit=/
const SETS_APPLICATION_ID = `DROP TABLE IF EXISTS ${APPLICATION_ID_TABLE}`
/** Matches statements whose first word does not show whether they write. These statements must be parsed. */
const MAY_READ = /^(?:WITH|PRAGMA)\b/i
const READS = /^(?:SELECT|VALUES|EXPLAIN)\b/i

/**
 * Extracts the callers' writes from a Raft log entry without a note. A note is the SQL comment that normally lists those writes.
 * DDL is returned in the caller's original form. Other writes are returned in the node's rewritten form.
 */
export const unnotedWrites = (statements: readonly CommandStatement[]): readonly CommandStatement[] => {
  // An entry that ends in a rollback has no writes. The node sends such entries to get results without committing.
  if (statements.at(-1)?.sql === UNDO.sql) return []
  const texts = statements.map(({ sql }) => (sql.includes(';') ? splitStatements(sql).map((one) => one.sql) : [sql]))
  const has = (sql: string): boolean => texts.some((parts) => parts.includes(sql))
  if (has('BEGIN IMMEDIATE') && !has('COMMIT')) return []
  return statements.flatMap(({ args }, at) => writesAmong(texts[at] ?? []).map((sql) => ({ sql, args })))
}

/**
 * Picks the caller's writes from the statements of one SQL text. After a write, the node may have added statements that recreate triggers
 * or indexes. To omit those, this function skips ahead to the next separator (`CLOCK`) after each write.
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
    // If parsing fails, assume that the statement writes. Showing a read in the history does less harm than hiding a write.
    return false
  }
}
