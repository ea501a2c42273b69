import { parseArgs } from 'node:util'
import type { Database } from '@dbcluster/client'
import { DbClusterError, isDbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { type CsvRow, csvBatches } from './csv-batches.js'
import type { CommandContext } from './dot-command.js'
import { findImportTarget, type ImportTarget } from './import-target.js'

/**
 * `.import [--skip N] FILE TABLE`: adds the rows of a CSV file in order, thousands with each statement.
 * @throws DbClusterError for the first row that cannot be added; those before it stay in the table
 */
export const importCsv = async ({ shell, signal }: CommandContext, args: readonly string[]): Promise<void> => {
  const { file, table, skip } = readArguments(args)
  const { database, notes } = shell
  if (shell.isInTransaction) {
    throw new DbClusterError('CONFLICT', 'a transaction is open, and ROLLBACK would not undo .import', {
      hint: 'COMMIT or ROLLBACK first',
    })
  }
  let target: ImportTarget | undefined
  /** Rows of the file that were added or passed over. */
  let done = 0
  let added = 0
  const onAdded = (count: number): void => {
    done += count
    added += count
    if (notes.isTTY === true) notes.write(`\r${added.toLocaleString('en')} rows added`)
  }
  try {
    for await (const batch of csvBatches(file)) {
      target ??= await findImportTarget(database, table, batch[0] ?? [])
      const passedOver = Math.min(batch.length, Math.max(0, Math.max(skip, target.hasHeader ? 1 : 0) - done))
      done += passedOver
      await addRows(batch.slice(passedOver), { database, insert: target.insert, signal, onAdded })
    }
  } catch (thrown) {
    if (target === undefined) throw thrown
    const { code, message, hint } = toDbClusterError(thrown)
    // What is no CSV has its line in the message.
    const where = isDbClusterError(thrown) ? `row ${done + 1} of ${file}` : file
    throw new DbClusterError(code, `${where}: ${message}`, {
      hint: `${hint === undefined ? '' : `${hint}. `}${added.toLocaleString('en')} rows were added; go on with .import --skip ${done}`,
      cause: thrown,
    })
  } finally {
    if (notes.isTTY === true && added > 0) notes.write('\n')
  }
}

interface AddInit {
  readonly database: Database
  readonly insert: string
  readonly signal: AbortSignal
  readonly onAdded: (count: number) => void
}

/** SQLite does not tell which of many rows it refuses. Statements with fewer rows find it, and add those before it. */
const addRows = async (rows: readonly CsvRow[], init: AddInit): Promise<void> => {
  if (rows.length === 0) return
  try {
    await init.database.execute(init.insert, [JSON.stringify(rows)], { signal: init.signal })
    init.onAdded(rows.length)
  } catch (thrown) {
    if (rows.length === 1 || toDbClusterError(thrown).status !== 400) throw thrown
    const half = Math.ceil(rows.length / 2)
    await addRows(rows.slice(0, half), init)
    await addRows(rows.slice(half), init)
  }
}

const readArguments = (args: readonly string[]) => {
  const usage = 'write .import FILE TABLE, or .import --skip ROWS FILE TABLE'
  try {
    // People who know sqlite3 type --csv; there is no other format here.
    const options = { skip: { type: 'string', default: '0' }, csv: { type: 'boolean' } } as const
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
    const [file, table, more] = positionals
    const skip = Number(values.skip)
    if (file !== undefined && table !== undefined && more === undefined && skip >= 0) return { file, table, skip }
  } catch {}
  throw new DbClusterError('INVALID_REQUEST', `.import ${args.join(' ')} is not understood`, { hint: usage })
}
