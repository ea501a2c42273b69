import type { Caller } from '../caller.js'
import { checkOptions, type OptionNames } from '../check-options.js'
import type { ExportOptions } from '../database-options.js'
import { fieldsFrom, optionNames } from '../options.js'
import { type ExportedFile, openExport } from './open-export.js'
import { reportTo } from './run-job.js'

const EXPORT_OPTIONS: OptionNames<ExportOptions> = optionNames('export', { onProgress: '', signal: '', requestId: '' })

/** Checks the options of the SDK's export method, calls {@link openExport}, and returns the file as a stream. */
export const exportDatabase = async (
  caller: Caller,
  database: string,
  options: ExportOptions = {},
): Promise<ExportedFile['stream']> => {
  checkOptions('export', options, EXPORT_OPTIONS)
  const { requestId, onProgress, signal } = options
  const operation = { op: 'export', database, format: 'sqlite', ...fieldsFrom('export', options) } as const
  return (await openExport(caller.steps(requestId), operation, { onProgress: reportTo(onProgress), signal })).stream
}
