import { DbClusterError } from '@dbcluster/protocol'
import { firstStatement, originalDefinition, significantTokens, startOfStatement } from '@dbcluster/sql'
import { failureOf } from '../failure-of.js'
import type { JobContext } from '../jobs.js'
import { openDatabase } from '../open-database.js'
import { fillingNulls } from '../schema/altered-columns.js'
import type { OnNote } from '../text/line-error.js'
import { lineAt, TextFile, type TextSource } from '../text/text-file.js'
import { DumpScript } from './text/dump-script.js'
import { literalRowsAt } from './text/literal-rows.js'
import { at, StatementFailure } from './text/row-batch.js'
import { SpacedWords } from './text/spaced-words.js'
import { STATEMENT_MAX_BYTES, TextWindow } from './text/text-window.js'

/** Memory for pages. Rows in the order of their keys need none of it; unique keys in no order touch many pages. */
const CACHE_KIB = 16 * 1024
/** Bytes between two reports of progress. */
const REPORT_BYTES = 1024 * 1024

/**
 * Makes a database from SQL text.
 * @returns the names of the internal tables that it skipped
 * @throws DbClusterError with the line of the statement that failed
 */
export const loadSqlText = (from: TextSource, context: JobContext, onNote: OnNote): readonly string[] => {
  const file = new TextFile(from)
  const spaced = new SpacedWords(from)
  try {
    const skipped = run(file, context, { spaced, onNote })
    const note = spaced.describe()
    if (note !== undefined) onNote(note)
    return skipped
  } catch (error) {
    throw error instanceof StatementFailure ? withLine(error, from, spaced.describe()) : error
  } finally {
    file.close()
  }
}

const run = (
  file: TextFile,
  { result, onProgress }: JobContext,
  { spaced, onNote }: { readonly spaced: SpacedWords; readonly onNote: OnNote },
): readonly string[] => {
  // The statements come from a tenant and pass the usual checks. The limit on attached files is a second defence.
  const database = openDatabase(result, { defensive: false, limits: { attach: 0 } })
  // Without this, a database without tables would be an empty file, which rqlited does not open.
  database.exec(`PRAGMA cache_size = -${CACHE_KIB}; BEGIN; PRAGMA user_version = 0`)
  const script = new DumpScript(database, STATEMENT_MAX_BYTES, onNote)
  const window = new TextWindow(file)
  let reported = -REPORT_BYTES
  do {
    if (file.bytesRead - reported < REPORT_BYTES) continue
    reported = file.bytesRead
    onProgress({ phase: 'loading', progress: reported / Math.max(1, file.size) })
  } while (window.advance(runStatements(window, script, spaced)))
  at(window.offsetOf(0), () => {
    const hasRest = significantTokens(window.text).length > 0
    const offset = window.offsetOf(0)
    script.finish(hasRest ? spaced.search(window.sql(0, window.text.length), offset).trim() : '', offset)
    database.exec('COMMIT')
  })
  database.close()
  return script.skippedTables
}

/** Runs all statements that are in the window as a whole. @returns where the next one begins */
const runStatements = (window: TextWindow, script: DumpScript, spaced: SpacedWords): number => {
  let lastHead = ''
  let from = 0
  for (;;) {
    const start = startOfStatement(window.text, from)
    const offset = window.offsetOf(start)
    const rows = literalRowsAt(window.text, start, lastHead)
    if (rows !== undefined) {
      if (rows.head !== lastHead) spaced.search(window.sql(start, rows.start), offset)
      lastHead = rows.head
      const values = window.sql(rows.start, rows.end)
      at(offset, () => script.insert(rows.head, values, offset))
      from = rows.end + 1
      continue
    }
    const statement = firstStatement(window.text, start)
    if (statement === undefined) return start
    at(offset, () => script.statement(spaced.search(window.sql(statement.start, statement.end), offset), offset))
    from = statement.end
  }
}

const CORRECT_LINE = 'nothing was imported: correct or delete this statement in the file, and import it again'

/** Adds the line number to an error. Lines are counted only after a failure. @param space what may have caused it */
const withLine = ({ offset, cause }: StatementFailure, from: TextSource, space: string | undefined): DbClusterError => {
  const { code, message, hint, details } = failureOf(cause)
  const within = details?.offset
  const line = lineAt(from, offset + (typeof within === 'number' ? within : 0))
  // The position in the statement is part of the line.
  const text = `line ${line}: ${originalDefinition(message).replace(/ \(at character \d+\)$/, '')}`
  // The advice for a query does not help with a file.
  const isAboutSql = code === 'INTERNAL' || code.startsWith('SQL')
  const [, table, column = ''] = /^NOT NULL constraint failed: (.+?)\.(.+)$/s.exec(message) ?? []
  const ofNull =
    table === undefined
      ? ''
      : `. If libSQL's ALTER COLUMN has added the NOT NULL, run ${fillingNulls(table, column)} there`
  return new DbClusterError(
    code === 'INTERNAL' ? 'SQL_ERROR' : code,
    isAboutSql && space ? `${text}. ${space}` : text,
    {
      hint: isAboutSql ? CORRECT_LINE + ofNull : hint,
      details: { line },
    },
  )
}
