import type { Caller } from '../caller.js'
import { checkOptions } from '../check-options.js'
import { EXPORT_OPTIONS, type ExportOptions } from '../database-options.js'
import { type ExportedFile, openExport } from './open-export.js'

/** {@link openExport} for a method of the SDK. */
export const exportDatabase = async (
  caller: Caller,
  database: string,
  options: ExportOptions = {},
): Promise<ExportedFile['stream']> => {
  checkOptions('export', options, EXPORT_OPTIONS)
  const { format = 'sqlite', table, spreadsheet, requestId, onProgress, signal } = options
  const operation = {
    op: 'export',
    database,
    format,
    ...(table !== undefined && { table }),
    ...(spreadsheet && { spreadsheet }),
  } as const
  return (await openExport(caller.steps(requestId), operation, { onProgress, signal })).stream
}
