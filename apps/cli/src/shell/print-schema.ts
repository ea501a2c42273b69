import { table } from '../terminal/table.js'
import { widthOf } from '../terminal/text-width.js'
import type { CommandContext } from './dot-command.js'

const TABLES = `SELECT name FROM sqlite_schema
  WHERE type IN ('table', 'view') AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' AND name LIKE ? ORDER BY name`

const DEFINITIONS = `SELECT sql FROM sqlite_schema
  WHERE sql IS NOT NULL AND tbl_name LIKE ? ORDER BY tbl_name, type <> 'table', rowid`

/** Prints the names of tables and views: side by side on a terminal, else one on each line. */
export const printTables = async ({ shell, signal }: CommandContext, pattern = '%'): Promise<void> => {
  const { values } = await shell.database.query(TABLES, [pattern], { signal })
  const names = values.map(([name]) => String(name))
  const widest = Math.max(...names.map(widthOf)) + 2
  const { width } = shell.results
  const perLine = width === undefined ? 1 : Math.max(1, Math.floor(width / widest))
  const lines = Array.from({ length: Math.ceil(names.length / perLine) }, (_, line) =>
    Array.from({ length: perLine }, (_, at) => names[line * perLine + at] ?? ''),
  )
  shell.results.print(table(lines))
}

/** Prints the SQL of everything in the schema, or of what belongs to one table. */
export const printDefinitions = async ({ shell, signal }: CommandContext, name = '%'): Promise<void> => {
  const { values } = await shell.database.query(DEFINITIONS, [name], { signal })
  shell.results.print(values.map(([sql]) => `${sql};`).join('\n'))
}
