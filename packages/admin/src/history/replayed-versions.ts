/** The data versions (`database/writes/data-version.ts`) in a history. Its entries are stored, so later releases must read these forms. */
import { open } from 'node:fs/promises'
import type { HistoryRecord } from '@dbcluster/protocol'
import { decodeCommand, type ReplayEntry } from '@dbcluster/rqlite'

/** In the header of a SQLite file. */
const VERSION_AT = 68

const SETS = /^PRAGMA application_id=(\d+)/
/** The end of a transaction without foreign keys, which is one text. */
const COMMITS = /;PRAGMA application_id=(\d+);COMMIT$/
const BEGINS = ';BEGIN IMMEDIATE;'
const CHECKS = /^SELECT CASE \(SELECT application_id FROM pragma_application_id\) WHEN (-?\d+) /

/** What an entry does with the version. */
interface VersionChange {
  /** It sets the version only if it commits. */
  readonly isTransaction: boolean
  readonly to: number
  /** The version without which it fails. Only the commit of an open transaction has one. */
  from(): number | undefined
}

/** Leaves out the transactions that were rolled back, and adds to those that were committed the version that they must reach. */
export async function* withVersions(records: AsyncIterable<HistoryRecord>): AsyncGenerator<ReplayEntry> {
  for await (const record of records) {
    const change = record.outcome && changeOf(record)
    if (change?.isTransaction !== true) yield record
    else if (record.outcome?.isRolledBack !== true) yield { dataVersion: change.to, ...record }
  }
}

/**
 * Release 0.3.0 stored the image of a sleeping database with the version 0. This gives it the version that the next commit checks.
 * @param records those after the image
 * @returns warnings for the user
 */
export const recoverVersion = async (
  image: string,
  records: AsyncIterable<HistoryRecord>,
): Promise<readonly string[]> => {
  const file = await open(image, 'r+')
  try {
    const { buffer } = await file.read(Buffer.alloc(4), 0, 4, VERSION_AT)
    const found = buffer.readInt32BE() === 0 ? await firstCheck(records) : undefined
    if (found === undefined || found.version === 0) return []
    buffer.writeInt32BE(found.version)
    await file.write(buffer, 0, 4, VERSION_AT)
    const { outcome, index } = found.record
    return outcome
      ? []
      : [`the outcome of the transaction at index ${index} is not stored: the replay assumes that it had no conflict`]
  } finally {
    await file.close()
  }
}

interface Check {
  readonly version: number
  readonly record: HistoryRecord
}

/** The check of a version that no record has set, up to the first write that surely took effect. A known commit goes before a guess. */
const firstCheck = async (records: AsyncIterable<HistoryRecord>): Promise<Check | undefined> => {
  const later = new Set<number>()
  let found: Check | undefined
  for await (const record of records) {
    const change = changeOf(record)
    if (change === undefined || record.outcome?.isRolledBack === true) continue
    const isSure = !change.isTransaction || record.outcome !== undefined
    const version = change.from()
    if (version !== undefined && !later.has(version) && (isSure || found === undefined)) found = { version, record }
    if (isSure) break
    later.add(change.to)
  }
  return found
}

/** It reads only places at which a caller has no text. */
const changeOf = ({ command }: HistoryRecord): VersionChange | undefined => {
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
