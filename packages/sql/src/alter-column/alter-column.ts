import { afterDefinition, redefine } from '../determinism/known-definitions.js'
import { type KnownSchema, knownSchemaOf, withDefinitions } from '../determinism/known-schema.js'
import { originalDefinition } from '../determinism/original-definition.js'
import type { SchemaRow } from '../determinism/schema-row.js'
import type { Dialect } from '../dialect/dialect.js'
import { asciiLower, quoteIdentifier, quoteString, sameName } from '../identifier.js'
import { type PlanLimits, planStatement, type StatementPlan } from '../plan.js'
import { refusal } from '../refusals.js'
import { childrenOf, descendants, operandsOf } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { asStored } from '../syntax/stored-text.js'
import { alterationOf, columnsOf } from '../syntax/table-definition.js'
import { isVectorIndex } from '../vectors/vector-index.js'
import { changeOf, columnIn, obstacleTo, type TableColumn } from './column-change.js'
import { conversionOf } from './conversion.js'
import { checkDefinitions, type Refusal, refuseIf, refuseLosses } from './failures.js'
import { foreignColumnIn, replaceText, withColumn } from './table-text.js'

/** Each ALTER COLUMN sends the text of its table several times. This limits them together, for one request. */
const REQUEST_MAX_CHARS = 16 * 2 ** 20

/** What {@link alterColumn} works with. */
export interface AlterColumnContext {
  readonly schema: KnownSchema
  readonly dialect: Dialect
  readonly limits?: PlanLimits
  /** The length of the SQL for earlier ALTER COLUMN statements of the request. @default 0 */
  readonly usedChars?: number
  /** The table with its indexes and triggers, if an earlier attempt has found others than expected. */
  readonly definitions?: readonly SchemaRow[] | undefined
  /** As for `redefine`. */
  readonly triggers?: readonly SchemaRow[] | undefined
}

/** What runs instead of an ALTER COLUMN, which SQLite does not have. */
export interface AlteredColumn {
  /** Its text is the first statement. It fails if the node has guessed the table wrong. */
  readonly plan: StatementPlan
  /** The other statements. All must be one transaction. */
  readonly after: readonly string[]
  /** For the statements behind it in the same request. */
  readonly schema: KnownSchema
  /** Statements that make the same change in an empty copy of the schema. */
  readonly onCopy: readonly string[]
  /** For the context of the next one. */
  readonly usedChars: number
}

/** Whether a statement is libSQL's `ALTER TABLE … ALTER COLUMN … TO`. */
export const altersColumn = ({ verb, sql, explain }: StatementPlan): boolean =>
  verb === 'ALTER TABLE' && !explain && alterationOf(parse(sql)).action === 'redefineColumn'

/**
 * Gives a column a new definition in place, so that no row of another table is touched. Unlike libSQL, it makes the rows and indexes fit.
 * @param plan with the definition in its stored form
 * @throws DbClusterError `NONDETERMINISTIC_SQL` as `redefine` does; `SQL_TOO_LARGE`. Other refusals are statements that fail
 */
export const alterColumn = (plan: StatementPlan, context: AlterColumnContext): AlteredColumn => {
  const altered = statementsFor(plan, context)
  const usedChars = [altered.plan.sql, ...altered.after].reduce((sum, sql) => sum + sql.length, context.usedChars ?? 0)
  if (usedChars <= REQUEST_MAX_CHARS) return { ...altered, usedChars }
  const message = `the ALTER COLUMN statements of the request need more than ${REQUEST_MAX_CHARS / 2 ** 20} MiB of SQL`
  throw refusal(
    'SQL_TOO_LARGE',
    message,
    'each one repeats the definition of its table: divide them among several requests',
  )
}

const statementsFor = (plan: StatementPlan, context: AlterColumnContext): Omit<AlteredColumn, 'usedChars'> => {
  const { schema, limits, triggers } = context
  const name = plan.target ?? ''
  const isOwn = ({ table }: SchemaRow): boolean => sameName(table, name)
  const all = schema.definitions ?? []
  const own = context.definitions ?? all.filter(isOwn).map((one) => ({ ...one, sql: asStored(one.sql) }))
  const first = { ...plan, sql: checkDefinitions(name, own) }
  const columns = columnsFor(plan, own, context)
  if (!('old' in columns)) return { plan: first, after: [refuseIf('1', columns)], schema, onCopy: [] }

  const { old, next } = columns
  const { converts, reorders, movesDefault, fillsDefault } = changeOf(old, next)
  const changed = own.map((one) => (one.type === 'table' ? { ...one, sql: next.tree.sql } : one))
  const others = all.filter((one) => !isOwn(one))
  const edited = withDefinitions([...schema, ...knownSchemaOf(changed)], [...others, ...changed])
  // The node updates rows without the owner's triggers. It creates them again in their order.
  const paused = converts || reorders || movesDefault ? own.filter(({ type }) => type === 'trigger') : []
  const [table, column] = [`main.${quoteIdentifier(name)}`, quoteIdentifier(old.name)]
  const storing = (value: string): string => `UPDATE OR ABORT ${table} SET ${column}=${value}`
  const store = storing(column)
  const reindex = `REINDEX ${table}`
  const renewed = converts ? context.dialect.afterReindex(planStatement(reindex), edited) : []
  const conversion = converts ? conversionOf(next.tree.sql, old.name) : undefined
  // Behind the edit, SQLite takes `IS NULL` for false without looking.
  const nulls = refuseIf(hasRow(table, `typeof(${column})='null'`), ['nulls', `${name}.${old.name}`])
  const rewrites = converts || reorders || fillsDefault
  const statements = [
    ...(next.notNull && !old.notNull && !fillsDefault ? [nulls] : []),
    ...(conversion ? [checkChildren(old, next), refuseLosses(conversion, `${name}.${old.name}`)] : []),
    ...paused.map((trigger) => `DROP TRIGGER ${quoteIdentifier(trigger.name)}`),
    ...(movesDefault && !fillsDefault ? [old.defaults.length === 0 ? `${store} WHERE ${column} IS NULL` : store] : []),
    ...replaceText(next.tree, old.tree.sql),
    // An update must find the old entries of each index. It then converts the values, and checks all that depends on them.
    ...(rewrites ? [reindex, ...(fillsDefault ? [nulls] : []), storing(conversion?.value ?? column)] : []),
    ...(converts && columnsOf(next.tree).some(({ generated }) => generated) ? [reindex] : []),
    ...checkRows(next, table),
    ...checkParents(old, next),
    ...renewed.map(({ sql }) => sql),
    ...paused.map(({ sql }) => checked(sql, 'CREATE TRIGGER', limits).sql),
  ]
  const redefined = redefine(schema, plan, { triggers, limits, expected: renewed.reduce(afterDefinition, edited) })
  const after = [...statements, ...redefined.after]
  return { plan: first, after, schema: redefined.schema, onCopy: replaceText(next.tree) }
}

/** The column before and after the statement, or why it cannot change. */
const columnsFor = (
  { sql, target = '' }: StatementPlan,
  own: readonly SchemaRow[],
  { dialect, limits }: AlterColumnContext,
): { readonly old: TableColumn; readonly next: TableColumn } | Refusal => {
  const row = own.find(({ type }) => type === 'table' || type === 'view')
  if (row === undefined) return ['noTable', target]
  const [alter, tree] = [parse(sql), parse(row.sql)]
  if (tree.root.kind !== 'createTable')
    return ['notOrdinary', `${row.type === 'view' ? 'view' : 'virtual table'} "${row.name}"`]
  const { column } = alterationOf(alter)
  const [name, [defined]] = [alter.nameOf(column), columnsOf(alter)]
  const old = columnIn(tree, name)
  if (old === undefined || defined === undefined) return ['noColumn', `"${alter.writtenName(column)}"`]
  if (asciiLower(defined.name) !== name) return ['renames', `"${old.name}" to "${defined.name}"`]
  const text = checked(withColumn(old, alter.slice(defined.node)), 'CREATE TABLE', limits)
  const columnOf = (plan: StatementPlan): TableColumn => columnIn(parse(plan.sql), name) as TableColumn
  const next = columnOf(text)
  const foreign = foreignColumnIn(next.tree)
  if (foreign !== undefined) return ['noColumn', foreign]
  const vectors = own.find((index) => !sameName(old.type, next.type) && indexesVectors(index, name))
  if (vectors !== undefined) return ['vectors', vectors.name]
  // The stored form of an expression depends on the types of its columns.
  const stored = changeOf(old, next).converts ? columnOf(dialect.rewrite({ plan: text }).plan) : next
  return obstacleTo(old, stored) ?? { old, next: stored }
}

const indexesVectors = ({ sql }: SchemaRow, name: string): boolean => {
  const tree = isVectorIndex(sql) ? parse(sql) : undefined
  return tree?.all('column').some((one) => tree.nameOf(one) === name) === true
}

/** Texts that an error has brought may be the tenant's, so they go through every check again. */
const checked = (sql: string, verb: string, limits: PlanLimits | undefined): StatementPlan => {
  const plan = planStatement(sql, { isStored: true, ...limits })
  if (plan.verb === verb) return plan
  throw refusal('SQL_FORBIDDEN', 'the table or one of its triggers cannot be stored again', 'rebuild the table')
}

const hasRow = (table: string, condition = '1'): string => `EXISTS(SELECT 1 FROM ${table} WHERE ${condition})`

/** Fails if a row breaks a CHECK of the column. */
const checkRows = ({ tree, node }: TableColumn, table: string): readonly string[] =>
  childrenOf(node, 'check')
    .flatMap(operandsOf)
    .map((condition) => {
      // The comments around it may belong to its stored form.
      const text = tree.slice({ from: condition.from - 1, end: condition.end + 1 })
      return refuseIf(hasRow(table, `NOT${text}`), ['check', originalDefinition(text).slice(1, -1).trim()])
    })

/** With foreign keys on, fails if a row has no parent under a new REFERENCES of the column. */
const checkParents = (old: TableColumn, next: TableColumn): readonly string[] => {
  const known = parentsOf(old)
  if (parentsOf(next).every((parent) => known.includes(parent))) return []
  const name = old.tree.writtenName(old.tree.root)
  const [table, column] = [quoteString(name), quoteIdentifier(old.name)]
  const own = `SELECT id FROM temp.pragma_foreign_key_list(${table})GROUP BY id HAVING count(*)=1 AND "from"=${quoteString(old.name)}COLLATE NOCASE`
  const orphans = hasRow(`temp.pragma_foreign_key_check(${table})`, `fkid IN(${own})`)
  // That check fails while the parent lacks its unique index, which a migration may add later. A column without values needs none.
  const needsCheck = `${hasRow('temp.pragma_foreign_keys', 'foreign_keys')}AND ${hasRow(quoteIdentifier(name), `${column} NOT NULL`)}`
  return [refuseIf(`CASE WHEN ${needsCheck}THEN ${orphans}END`, ['orphans', `${name}.${old.name}`])]
}

/** The table and the column of each REFERENCES. */
const parentsOf = ({ tree, node }: TableColumn): readonly string[] =>
  childrenOf(node, 'references').map((clause) =>
    JSON.stringify(descendants(clause).flatMap((part) => (part.kind === 'name' ? tree.nameOf(part) : []))),
  )

/** Fails if the conversion could run an ON UPDATE action, which would change the rows of children. */
const checkChildren = (old: TableColumn, next: TableColumn): string => {
  const table = old.tree.writtenName(old.tree.root)
  const changing = [old, ...columnsOf(old.tree).filter(({ generated }) => generated)]
  const names = changing.map(({ name }) => quoteString(asciiLower(name)))
  const refers = `ifnull(lower(k."to")IN(${names}),${Number(changeOf(old, next).isInKey)})`
  const keys = 'temp.pragma_foreign_keys AS p,sqlite_schema AS s,temp.pragma_foreign_key_list(s.name)AS k'
  const acts = `p.foreign_keys AND s.type='table' AND k."table"=${quoteString(table)}COLLATE NOCASE AND k.on_update<>'NO ACTION' AND ${refers}`
  return refuseIf(`${hasRow(keys, acts)}AND ${hasRow(quoteIdentifier(table))}`, ['children', `${table}.${old.name}`])
}
