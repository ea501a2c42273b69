import type { ImportSettings, SqlValue } from '@dbcluster/protocol'
import { planStatement, quoteIdentifier } from '@dbcluster/sql'
import { createTableFor, readCsv } from '../csv/read-csv.js'
import type { JobContext } from '../jobs.js'
import { openDatabase } from '../open-database.js'
import type { OnNote } from '../text/line-error.js'

/** Rows between two reports of progress. */
const REPORT_ROWS = 50_000

/** Makes a database with one table from a CSV file. @throws DbClusterError as `readCsv` does; `SQL_FORBIDDEN` for a reserved name */
export const loadCsv = (
  from: string,
  { table = 'data', ...settings }: ImportSettings,
  { result, onProgress, onNote }: JobContext & { readonly onNote: OnNote },
): void => {
  // Each of the two passes is half of the work.
  const report = (passes: number): void => onProgress({ phase: 'loading', progress: Math.min(1, passes / 2) })
  const csv = readCsv(from, { ...settings, onNote, onProgress: report })
  const database = openDatabase(result)
  database.exec(`BEGIN; ${planStatement(createTableFor(table, csv)).sql}`)
  const insertOf = (values: readonly string[]) =>
    database.prepare(`INSERT INTO ${quoteIdentifier(table)} VALUES (${values.join(',')})`)
  const insert = insertOf(csv.columns.map(() => '?'))
  let count = 0
  for (const { values } of csv.rows()) {
    if (count++ % REPORT_ROWS === 0) report(1 + count / (csv.rowCount + 1))
    if (!values.some(hasNul)) insert.run(...values)
    else {
      const bound = values.map((value) => (hasNul(value) ? Buffer.from(value) : value))
      insertOf(values.map((value) => (hasNul(value) ? 'CAST(? AS TEXT)' : '?'))).run(...bound)
    }
  }
  database.exec('COMMIT')
  database.close()
}

/** The binding cuts a text off at U+0000. Such a text is bound as bytes. */
const hasNul = (value: SqlValue): value is string => typeof value === 'string' && value.includes('\0')
