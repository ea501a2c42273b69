/**
 * Extracts data versions from the SQL of history entries. `entries/data-version.ts` in `@dbcluster/replica` generates that SQL.
 * If that SQL changes, keep the old patterns here too, because stored entries still contain the old SQL.
 */
import { open } from 'node:fs/promises'
import { DATABASE_HEADER } from '@dbcluster/base'
import type { HistoryRecord } from '@dbcluster/protocol'
import { decodeCommand, type ReplayEntry } from '@dbcluster/rqlite'

const SETS = /^PRAGMA application_id=(\d+)/
/** Matches the end of a transaction that runs with foreign keys off. Such a transaction is sent as a single SQL text. */
const COMMITS = /;PRAGMA application_id=(\d+);COMMIT$/
const BEGINS = ';BEGIN IMMEDIATE;'
const CHECKS = /^SELECT CASE \(SELECT application_id FROM pragma_application_id\) WHEN (-?\d+) /

/** How a history entry changes the data version. */
export interface VersionChange {
  /** Whether the entry is a transaction, which sets the data version only if it commits. */
  readonly isTransaction: boolean
  readonly to: number
  /** Returns the data version that the database must have before this entry. Undefined unless the entry commits an open (interactive) transaction. */
  from(): number | undefined
}

/** Reads the data version of a SQLite file that has no write-ahead log. The header field `application_id` stores it. */
export const dataVersionOf = async (image: string): Promise<number> => {
  const file = await open(image)
  try {
    return (await file.read(Buffer.alloc(4), 0, 4, DATABASE_HEADER.applicationIdAt)).buffer.readInt32BE()
  } finally {
    await file.close()
  }
}

/** Prepares history records for a replay. Drops rolled-back transactions. Adds to each committed transaction the data version that it sets. */
export async function* withVersions(records: AsyncIterable<HistoryRecord>): AsyncGenerator<ReplayEntry> {
  for await (const record of records) {
    const change = record.outcome && changeOf(record)
    if (change?.isTransaction !== true) yield record
    else if (record.outcome?.isRolledBack !== true) yield { dataVersion: change.to, ...record }
  }
}

/** Returns how a history entry changes the data version. Examines only statements that the node added, so that a caller cannot forge a version. */
export const changeOf = ({ command }: HistoryRecord): VersionChange | undefined => {
  const { isTransaction = false, statements: [last] = [] } = decodeCommand(command, { onlyLast: true }) ?? {}
  const sqlAt = (at: number): string => decodeCommand(command)?.statements[at]?.sql ?? ''
  const version = numberIn(last?.sql ?? '', SETS)
  if (version !== undefined) return { isTransaction, to: version, from: () => numberIn(sqlAt(0), CHECKS) }
  const text = last?.sql.startsWith('PRAGMA foreign_keys=') === true ? sqlAt(3) : ''
  const to = numberIn(text, COMMITS)
  const from = () => numberIn(text.slice(text.indexOf(BEGINS) + BEGINS.length), CHECKS)
  return to === undefined ? undefined : { isTransaction: true, to, from }
}

const numberIn = (sql: string, pattern: RegExp): number | undefined => {
  const digits = pattern.exec(sql)?.[1]
  return digits === undefined ? undefined : Number(digits)
}
