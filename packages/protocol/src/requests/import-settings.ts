import type { ImportSettings, SentImportSettings } from '../operations/files.js'

const IMPORT_SETTINGS = ['format', 'encoding', 'table', 'separator', 'skip', 'decimal'] as const

/** The settings that are given. */
export const importSettingsOf = (given: ImportSettings): SentImportSettings =>
  Object.fromEntries(IMPORT_SETTINGS.flatMap((name) => (given[name] === undefined ? [] : [[name, given[name]]])))

/** What the name of a file says: `Sales 2024.csv.gz` is CSV for the table `Sales_2024`. */
export const settingsOfFileName = (name: string): ImportSettings => {
  const [, stem] = /([^/\\]*)\.(?:csv|tsv)(?:\.gz)?$/i.exec(name) ?? []
  if (stem === undefined) return {}
  const table = stem
    .normalize()
    .match(/[\p{L}\p{N}]+/gu)
    ?.join('_')
  // SQLite keeps names that begin with sqlite_ for itself.
  return { format: 'csv', table: /^sqlite_/i.test(table ?? '') ? undefined : table }
}
