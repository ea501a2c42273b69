import type { KnownSchema } from '../determinism/known-schema.js'
import { asciiLower, quoteIdentifier, quoteString } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { tryParse } from '../syntax/parse.js'
import { columnsOf, hasOption } from '../syntax/table-definition.js'
import type { Statement } from './statement.js'

/*
 * Before SQLite 3.51, STRICT does not check generated columns. A newer SQLite then fails to read the table, because of one row. So
 * each such column gets a CHECK. It fails with an error of its own, since OR IGNORE would pass over a CHECK that is only false.
 */

/** What `typeof` may say of a column. A whole REAL can look like an INTEGER in a virtual column. */
const STORAGE_CLASSES: ReadonlyMap<string, string> = new Map([
  ['int', "'integer'"],
  ['integer', "'integer'"],
  ['real', "'real','integer'"],
  ['text', "'text'"],
  ['blob', "'blob'"],
])

const FAILURE = 'dbcluster cannot store '
const PLANTED = new RegExp(`${FAILURE}((?:[^']|'')+)'`)

/** SQLite's words for a failure of such a CHECK. Undefined for other errors. */
export const wrongTypeIn = (message: string): string | undefined => {
  const rest = PLANTED.exec(message)?.[1]
  return rest && `cannot store ${rest.replaceAll("''", "'").replace(/^INTEGER/, 'INT')}`
}

/** Adds a check of its type to each generated column that a statement gives to a STRICT table. */
export const checkGeneratedTypes = (statement: Statement, plan: StatementPlan, schema?: KnownSchema): void => {
  const { tree } = statement
  if (!statement.isBefore('3.51.0') || !isStrict(tableOf(plan, schema))) return
  for (const { node: column, name, typeName: type, generated } of columnsOf(tree)) {
    const classes = STORAGE_CLASSES.get(type)
    if (classes === undefined || !generated) continue
    const found = `typeof(${quoteIdentifier(name)})`
    const where = quoteString(` value in ${type.toUpperCase()} column ${name}`)
    const fails = `json_extract('{}','${FAILURE}'||upper(${found})||${where})`
    const last = { from: column.end - 1, end: column.end }
    statement.replace(last, [last, ` CHECK(CASE WHEN ${found} IN('null',${classes})THEN 1 ELSE ${fails} END)`])
  }
}

/** The definition of the table that a statement creates or alters; empty for other statements. */
const tableOf = ({ verb, sql, target = '' }: StatementPlan, schema: KnownSchema | undefined): string => {
  if (verb !== 'ALTER TABLE') return verb === 'CREATE TABLE' ? sql : ''
  const isTarget = (name: string): boolean => asciiLower(name) === asciiLower(target)
  return schema?.definitions?.find(({ type, name }) => type === 'table' && isTarget(name))?.sql ?? ''
}

const isStrict = (table: string): boolean => {
  const tree = /strict/i.test(table) ? tryParse(table) : undefined
  return tree !== undefined && hasOption(tree, 'strict')
}
