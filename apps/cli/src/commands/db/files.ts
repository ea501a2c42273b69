import { createReadStream, rmSync } from 'node:fs'
import { type FileHandle, open, rename, rm, stat } from 'node:fs/promises'
import { extname, resolve } from 'node:path'
import { addAbortSignal } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ExportFormat } from '@dbcluster/client'
import {
  DbClusterError,
  type ImportSettings,
  importSettingsOf,
  settingsOfFileName,
  toDbClusterError,
} from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { openDatabase } from '../../shell/open-database.js'
import { describeFormulas, FormulaFinder } from '../../terminal/formula-finder.js'
import { describeOrphans, inFile, printNotes } from '../../terminal/import-report.js'
import { databaseOptions, integerOption, noWakeOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { resultJson } from '../../terminal/result-json.js'
import { formatBytes, formatCount } from '../../terminal/units.js'
import { untilInterrupted } from '../../terminal/until-interrupted.js'

/** The file name that means standard input or output. */
const STANDARD = '-'

const FORMATS: Readonly<Record<string, ExportFormat>> = {
  '.sqlite': 'sqlite',
  '.sqlite3': 'sqlite',
  '.db': 'sqlite',
  '.sql': 'sql',
  '.csv': 'csv',
}

interface ExportOptions extends JsonOptions {
  readonly format?: ExportFormat
  readonly table?: string
  readonly spreadsheet?: true
}

interface ImportOptions extends JsonOptions, ImportSettings {
  readonly replace?: true
  readonly wake: boolean
}

/** `dbcluster db export` and `db import`. */
export const addFileCommands = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('export'))
    .description('write a database to a file, as it is at one moment')
    .argument('<name>', 'name of the database, such as users')
    .argument(
      '<file>',
      `the file; "${STANDARD}" is standard output. An existing file is replaced once the new one is complete`,
    )
    .addOption(
      new Option(
        '--format <format>',
        'default: by the ending of the file (.sqlite, .db, .sql, .csv), else sqlite',
      ).choices(['sqlite', 'sql', 'csv']),
    )
    .option('--table <name>', 'the table to write as csv')
    .option('--spreadsheet', 'csv for a spreadsheet: a text such as =1+1 or 007 gets an apostrophe, and stays a text')
    .option('--json', 'print the result as JSON')
    .action((name: string, file: string, options: ExportOptions) => exportFile(name, file, { ...init, ...options }))

  databaseOptions(db.command('import'))
    .description('make a database from a file; all of it arrives, or nothing')
    .argument('<name>', 'name of the database, such as users')
    .argument(
      '<file>',
      `a SQLite file, a backup, SQL text such as a dump, or CSV, also compressed with gzip; "${STANDARD}" is standard input`,
    )
    .option(
      '--replace',
      'the file takes the place of the database of this name, if there is one; what others write to that during the import is lost',
    )
    .addOption(
      new Option('--format <format>', 'of a text file (default: by its ending and its content)').choices([
        'sql',
        'csv',
      ]),
    )
    .option('--encoding <name>', 'of a text file, such as utf-8, windows-1251 or shift_jis (default: found)')
    .option('--table <name>', 'csv: the name of the table (default: that of the file)')
    .option('--separator <character>', 'csv: what stands between two fields, such as ";" or tab (default: found)')
    .option('--skip <lines>', 'csv: how many lines stand above the header (default: found)', integerOption(0, 2 ** 31))
    .addOption(
      new Option('--decimal <mark>', 'csv: what stands before the fraction of a number (default: found)').choices([
        '.',
        ',',
      ]),
    )
    .addOption(noWakeOption())
    .option('--json', 'print the result as JSON')
    .action((name: string, file: string, options: ImportOptions) => importFile(name, file, { ...init, ...options }))
}

const exportFile = (given: string, file: string, init: ProcessInit & ExportOptions): Promise<void> =>
  withDatabase(given, init, async ({ client, name }) => {
    const { format = FORMATS[extname(file).toLowerCase()] ?? 'sqlite', table, spreadsheet = false, json } = init
    const database = await openDatabase(client, name)
    const progress = new ProgressLine(process.stderr)
    const path = resolve(init.directory, file)
    if (format === 'csv' && table === undefined)
      throw new DbClusterError('INVALID_REQUEST', 'a CSV file has one table', { hint: 'add --table NAME' })
    const part = file === STANDARD ? undefined : await openPart(path)
    let bytes = 0
    let total = 0
    const formulas = format === 'csv' && !spreadsheet ? new FormulaFinder() : undefined
    try {
      const stream = await database.export({
        format,
        spreadsheet,
        ...(table === undefined ? {} : { table }),
        onProgress: (status) => {
          total = status.bytes ?? 0
          progress.showStatus(name, status)
        },
      })
      const content = async function* (): AsyncGenerator<Uint8Array, void, undefined> {
        for await (const part of stream) {
          yield part
          bytes += part.length
          formulas?.add(part)
          progress.showStatus(name, { phase: 'receiving', bytes, progress: bytes / total })
        }
      }
      if (part === undefined) return await pipeline(content, process.stdout, { end: false })
      await pipeline(content, part.createWriteStream({ flush: true }))
      await rename(partOf(path), path)
    } finally {
      progress.clear()
      if (formulas?.first !== undefined)
        printNotes(process.stderr, file === STANDARD ? 'standard output' : file, [
          `${describeFormulas(formulas)}; --spreadsheet writes a file in which texts stay texts`,
        ])
      await part?.close()
      if (part !== undefined) await rm(partOf(path), { force: true })
    }
    const text =
      json === true ? JSON.stringify({ database: name, file, bytes }) : `${name} is in ${file}, ${formatBytes(bytes)}`
    process.stdout.write(`${text}\n`)
  })

/** The temporary path that an export is written to. The file is renamed when it is complete. */
const partOf = (path: string): string => `${path}.part`

/** Opens the temporary file before the export begins, so that the user learns at once if it cannot be written. */
const openPart = async (path: string): Promise<FileHandle> => {
  const hint = 'name a file in a directory that exists and that you may write to'
  const found = await stat(path).catch(() => undefined)
  if (found?.isDirectory()) throw new DbClusterError('INVALID_REQUEST', `${path} is a directory`, { hint })
  // Remove the temporary file at exit, even after Ctrl-C.
  process.once('exit', () => rmSync(partOf(path), { force: true }))
  process.once('SIGINT', () => process.exit(130))
  return await open(partOf(path), 'w', 0o600).catch((cause: unknown) => {
    throw new DbClusterError('INVALID_REQUEST', `${path} cannot be written: ${toDbClusterError(cause).message}`, {
      hint,
      cause,
    })
  })
}

const importFile = (given: string, file: string, init: ProcessInit & ImportOptions): Promise<void> =>
  withDatabase(given, init, async ({ client, name }) => {
    const path = resolve(init.directory, file)
    const size = file === STANDARD ? undefined : await sizeOf(path)
    const progress = new ProgressLine(process.stderr)
    const shown = file === STANDARD ? 'standard input' : file
    try {
      const result = await untilInterrupted((signal) =>
        client.databases.import(
          name,
          addAbortSignal(signal, size === undefined ? process.stdin : createReadStream(path)),
          {
            signal,
            ...(init.format !== 'sql' && settingsOfFileName(file)),
            ...importSettingsOf(init),
            replace: init.replace === true,
            wake: init.wake,
            bytes: size,
            onProgress: (status) =>
              progress.showStatus(name, status.phase === 'receiving' ? { ...status, phase: 'sending' } : status),
          },
        ),
      )
      progress.clear()
      const { tables, rows, leftOut, orphans = [], notes = [] } = result
      if (init.json !== true) printNotes(process.stderr, shown, [...notes, ...orphans.map(describeOrphans)])
      const text =
        init.json === true
          ? resultJson({ database: name, ...result })
          : `${name} was made: ${formatCount(rows, 'row')} in ${formatCount(tables, 'table')}`
      process.stdout.write(`${text}\n`)
      if (init.json !== true && leftOut !== undefined)
        process.stdout.write(`internal tables left out: ${leftOut.join(', ')}\n`)
    } catch (thrown) {
      throw inFile(shown, thrown, 'last')
    } finally {
      progress.clear()
    }
  })

/**
 * Refuses a SQLite file that has a write-ahead log or an active journal beside it.
 * On its own, such a SQLite file may lack committed changes or contain uncommitted ones.
 * @throws DbClusterError `FILE_INVALID`
 */
const refuseCompanions = async (path: string): Promise<void> => {
  for (const companion of [`${path}-wal`, `${path}-journal`]) {
    const head = await readHead(companion)
    // Ignore a file that is missing or begins with zeros. SQLite zeroes a journal's header to mark its transaction as finished.
    if (head.every((byte) => byte === 0)) continue
    throw new DbClusterError('FILE_INVALID', `${path} is incomplete: ${companion} has changes that belong to it`, {
      hint: `copy the database with: sqlite3 '${path}' ".backup 'copy.sqlite'" and import copy.sqlite`,
    })
  }
}

const readHead = async (path: string): Promise<Uint8Array> => {
  const file = await open(path).catch(() => undefined)
  if (file === undefined) return new Uint8Array()
  const { buffer, bytesRead } = await file.read(new Uint8Array(8), 0, 8, 0)
  await file.close()
  return buffer.subarray(0, bytesRead)
}

const sizeOf = async (path: string): Promise<number> => {
  const hint = 'name a SQLite file, or a file with SQL text or CSV'
  const found = await stat(path).catch((cause: unknown) => {
    throw new DbClusterError('INVALID_REQUEST', `${path} cannot be read`, { hint, cause })
  })
  if (found.isDirectory()) throw new DbClusterError('INVALID_REQUEST', `${path} is a directory`, { hint })
  await refuseCompanions(path)
  return found.size
}
