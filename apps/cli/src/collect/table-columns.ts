/** The column that has the name of each row's database. */
export const DATABASE_COLUMN = 'database'

/** SQLite's limit of 2,000 columns, less {@link DATABASE_COLUMN}. */
export const COLUMNS_MAX = 1_999

/**
 * Returns the names that the columns of a result get in the table. A name that is taken gets a number, as in SQLite's
 * `CREATE TABLE AS`: `id`, `id:1`. Refusing such a result would let one database with a column `database` stop a `SELECT *`.
 */
export const tableColumns = (columns: readonly string[]): readonly string[] => {
  const given = new Set(columns.map(folded))
  const taken = new Set([DATABASE_COLUMN])
  return columns.map((column) => {
    let name = column
    for (let number = 1; taken.has(folded(name)) || (name !== column && given.has(folded(name))); number++)
      name = `${column}:${number}`
    taken.add(folded(name))
    return name
  })
}

/** SQLite ignores the case of ASCII letters only. */
const folded = (name: string): string => name.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
