import { statSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { createTableFor, readCsv } from '@dbcluster/copies/files'
import { DbClusterError, type ImportSettings } from '@dbcluster/protocol'
import { inFile, printNotes } from '../terminal/import-report.js'
import { ProgressLine } from '../terminal/progress-line.js'
import { formatCount } from '../terminal/units.js'
import { addRows } from './add-rows.js'
import type { CommandContext } from './dot-command.js'
import { findImportTarget } from './import-target.js'
import { withPlainFile } from './plain-file.js'

const USAGE = '[--skip N] [--separator C] [--encoding E] [--decimal C] FILE TABLE'

/**
 * `.import FILE TABLE`: adds all rows of a CSV file to a table, or none.
 * @throws DbClusterError with the file, the line and the cause
 */
export const importCsv = async ({ shell, signal }: CommandContext, args: readonly string[]): Promise<void> => {
  const { file, table, settings } = readArguments(args)
  const { database, notes: screen } = shell
  shell.keys.refuse('.import')
  if (shell.isInTransaction) {
    throw new DbClusterError('CONFLICT', 'a transaction is open, and ROLLBACK would not undo .import', {
      hint: 'COMMIT or ROLLBACK first',
    })
  }
  const into = await findImportTarget(database, table)
  const likelySeparator = shell.results.settings.separator
  const notes: string[] = []
  const onNote = (note: string): void => void notes.push(note)
  const progress = new ProgressLine(screen)
  try {
    const rows = await withPlainFile(file, async (path) => {
      // Many programs write no header for a query without rows.
      if (statSync(path).size === 0) {
        onNote('the file is empty')
        return 0
      }
      const onChecked = (share: number): void => progress.show(`${file}: checking, ${Math.floor(100 * share)} %`)
      const csv = readCsv(path, { ...settings, likelySeparator, into, mayResume: true, onNote, onProgress: onChecked })
      const create = into === undefined ? createTableFor(table, csv) : undefined
      const all = formatCount(csv.rowCount, 'row')
      const onProgress = (sent: number): void =>
        progress.show(
          sent < csv.rowCount
            ? `${file}: sending ${all}, ${Math.floor((100 * sent) / csv.rowCount)} %`
            : `${file}: adding ${all} to ${table}`,
        )
      return await addRows(csv, { database, table, create, target: into, signal, onProgress })
    })
    if (shell.interactive) notes.push(`${formatCount(rows, 'row')} added to ${table}`)
  } catch (thrown) {
    throw inFile(file, thrown)
  } finally {
    progress.clear()
    printNotes(screen, file, notes)
  }
}

const readArguments = (args: readonly string[]): { file: string; table: string; settings: ImportSettings } => {
  try {
    const text = { type: 'string' } as const
    // People who know sqlite3 type --csv; there is no other format here.
    const options = { skip: text, separator: text, encoding: text, decimal: text, csv: { type: 'boolean' } } as const
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true })
    const [file, table, more] = positionals
    const { skip, separator, encoding, decimal } = values
    const isValid = /^\d+$/.test(skip ?? '0') && (decimal === undefined || decimal === '.' || decimal === ',')
    if (file !== undefined && table !== undefined && more === undefined && isValid)
      return {
        file,
        table,
        settings: { separator, encoding, decimal, skip: skip === undefined ? undefined : Number(skip) },
      }
  } catch {}
  throw new DbClusterError('INVALID_REQUEST', `.import ${args.join(' ')} is not understood`, {
    hint: `write .import ${USAGE}`,
  })
}
