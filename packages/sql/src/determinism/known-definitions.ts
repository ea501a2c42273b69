import { asciiLower, quoteIdentifier, quoteString, sameName } from '../identifier.js'
import { type PlanLimits, planStatement, type StatementPlan } from '../plan.js'
import { applyEdits } from '../syntax/edits.js'
import { child } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { Source } from '../syntax/source.js'
import { asStored, withAddedColumn } from '../syntax/stored-text.js'
import { alterationOf, tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { ExtendedMap } from './extended-map.js'
import { type KnownSchema, ROWID_NAMES, tablesAfter, withDefinitions } from './known-schema.js'
import { otherTriggersSql } from './marker.js'
import type { SchemaRow } from './schema-row.js'
import { checkSchemaChars } from './schema-size.js'
import { storedTrigger } from './stored-trigger.js'
import { refuse } from './volatile.js'

/** What a definition leads to. */
export interface Redefinition {
  /** For the statements behind it in the same request. */
  readonly schema: KnownSchema
  /** Statements that store triggers again whose tables have changed. They must run with the definition, as one transaction. */
  readonly after: readonly string[]
}

interface RedefineOptions {
  readonly triggers?: readonly SchemaRow[] | undefined
  readonly limits?: PlanLimits | undefined
  readonly expected?: KnownSchema
}

/** The schema after a definition, for the statements behind it in the same request. */
export const afterDefinition = (schema: KnownSchema, plan: StatementPlan): KnownSchema => {
  if (plan.kind !== 'ddl' || plan.target === undefined) return schema
  const [tables, definitions] = [tablesAfter(schema, plan), definitionsAfter(schema.definitions ?? [], plan)]
  // Other tables are a new map already.
  return Object.assign(tables === schema ? new ExtendedMap(schema) : tables, { definitions })
}

/**
 * As {@link afterDefinition}, and keeps triggers in step with the tables that they write.
 * @param triggers all triggers after the definition, if an earlier attempt has found others than expected
 * @param expected the schema after the definition, if the caller has computed it
 * @throws DbClusterError `NONDETERMINISTIC_SQL` if a trigger could no longer fire
 */
export const redefine = (
  before: KnownSchema,
  plan: StatementPlan,
  { triggers, limits, expected = afterDefinition(before, plan) }: RedefineOptions = {},
): Redefinition => {
  const changed = changedTable(plan)
  if (changed === undefined) return { schema: expected, after: [] }
  const found = triggers ?? (expected.definitions ?? []).filter(isTrigger)
  if (triggers === undefined && found.length === 0) return { schema: expected, after: [] }
  const mention = mentionOf(changed)
  const renewed = found.flatMap((trigger) =>
    mention.test(trigger.sql) ? (renew(trigger, before, expected) ?? []) : trigger,
  )
  // This fails, and its error has the real texts.
  if (renewed.length < found.length) return { schema: expected, after: [`SELECT ${otherTriggersSql(ALL_TRIGGERS)}`] }
  // Triggers fire in an order that follows from their creation. So the later ones of the same table are created again too.
  const tables = new Set<string>()
  const moved = renewed.filter((trigger, at) => {
    if (trigger !== found[at]) tables.add(asciiLower(trigger.table))
    return tables.size > 0 && tables.has(asciiLower(trigger.table))
  })
  if (triggers === undefined && moved.length === 0) return { schema: expected, after: [] }
  const [others, isMoved] = [(expected.definitions ?? []).filter((one) => !isTrigger(one)), new Set(moved)]
  const schema = withDefinitions(expected, [...others, ...renewed.filter((one) => !isMoved.has(one)), ...moved])
  if (moved.length === 0) return { schema, after: [] }
  // Defaults and errors are texts of the tenant's too, so each trigger goes through every check again.
  const replacements = moved.flatMap(({ name, sql }) => {
    const checked = planStatement(sql, { isStored: true, ...limits })
    if (checked.verb !== 'CREATE TRIGGER') refuse(`the trigger ${name} cannot be stored again`, 'drop it first')
    return [`DROP TRIGGER ${quoteIdentifier(name)}`, checked.sql]
  })
  return { schema, after: [checkTriggers(found, tables), ...replacements] }
}

/** A trigger in its form for the new tables; undefined if only its real text can show whether it has one. */
const renew = (trigger: SchemaRow, before: KnownSchema, after: KnownSchema): SchemaRow | undefined => {
  try {
    const sql = storedTrigger(trigger.sql, after)
    return sql === trigger.sql ? trigger : { ...trigger, sql }
  } catch (error) {
    if (trigger.isEstimate === true) return undefined
    if (canBeStored(trigger, before)) throw error
    // An earlier release accepted it. That is no fault of this definition.
    return trigger
  }
}

const canBeStored = ({ sql }: SchemaRow, schema: KnownSchema): boolean => {
  try {
    storedTrigger(sql, schema)
    return true
  } catch {
    return false
  }
}

const ALL_TRIGGERS = "(SELECT * FROM sqlite_schema WHERE type='trigger' ORDER BY rowid)"

/** Fails unless these tables have exactly these triggers. The error has all triggers that there are. */
const checkTriggers = (triggers: readonly SchemaRow[], tables: ReadonlySet<string>): string => {
  const texts = triggers.filter(({ table }) => tables.has(asciiLower(table))).map(({ sql }) => sql)
  const found = `SELECT group_concat(sql,';')FROM ${ALL_TRIGGERS}WHERE lower(tbl_name)IN(${[...tables].map(quoteString)})`
  return `SELECT CASE(${found})WHEN ${quoteString(texts.join(';'))}THEN 0 ELSE ${otherTriggersSql(ALL_TRIGGERS)}END`
}

/** The name under which triggers find other columns or defaults than before. A renamed column changes in them too. */
const changedTable = ({ kind, verb, target, sql }: StatementPlan): string | undefined => {
  if (kind !== 'ddl' || target === undefined) return undefined
  if (verb !== 'ALTER TABLE') return /^CREATE (?:TABLE|VIEW|VIRTUAL)/.test(verb) ? asciiLower(target) : undefined
  const tree = parse(sql)
  const { action, to } = alterationOf(tree)
  // Under a name of the rowid, a column hides the key by which triggers tell rows apart.
  if (action === 'renameColumn' && !ROWID_NAMES.includes(tree.nameOf(to))) return undefined
  return action === 'renameTable' ? tree.nameOf(to) : asciiLower(target)
}

const definitionsAfter = (known: readonly SchemaRow[], plan: StatementPlan): readonly SchemaRow[] => {
  const { verb, target: name = '', sql } = plan
  const type = verb.split(' ').at(-1)?.toLowerCase() ?? ''
  const isIt = (one: SchemaRow): boolean => one.type === type && sameName(one.name, name)
  if (verb === 'ALTER TABLE') return afterAlter(known, asciiLower(name), parse(sql))
  const isOnIt = (one: SchemaRow): boolean => (type === 'table' || type === 'view') && sameName(one.table, name)
  if (verb.startsWith('DROP')) return known.filter((one) => !isIt(one) && !isOnIt(one))
  if (known.some(isIt)) return known
  if (type === 'table') return [...known, { type, name, table: name, sql }]
  const tree = parse(sql)
  const table = type === 'view' ? name : tree.nameOf(tableUnder(tree))
  if (type === 'index') return [...known, { type, name, table, sql }]
  // SQLite stores the text from the name on.
  const from = (child(tree.root, 'objectName')?.end ?? 0) - 1
  return [...known, { type, name, table, sql: `${verb} ${tree.slice({ from, end: tree.root.end })}` }]
}

/** Each ADD COLUMN parses the text of its table. A longer text stays as it was, which costs an ALTER COLUMN one more attempt. */
const FOLLOWED_MAX_CHARS = 8 * 1024

/** A RENAME changes every token with the old name. SQLite knows which of them are meant, so this is only what is to be expected. */
const afterAlter = (known: readonly SchemaRow[], table: string, alter: Tree): readonly SchemaRow[] => {
  const { action, column, to } = alterationOf(alter)
  const isAddedTo = (one: SchemaRow): boolean =>
    one.type === 'table' && sameName(one.name, table) && one.sql.length <= FOLLOWED_MAX_CHARS
  if (action === 'addColumn')
    return known.map((one) => (isAddedTo(one) ? { ...one, sql: withAddedColumn(asStored(one.sql), alter) } : one))
  if (to === undefined) return known
  const isTable = column === undefined
  const old = isTable ? table : alter.nameOf(column)
  const name = alter.writtenName(to)
  const [mention, quoted] = [mentionOf(table), quoteIdentifier(name)]
  let addedChars = 0
  return known.map((one) => {
    if (!mention.test(one.sql)) return one
    const source = new Source(one.sql)
    const edits = source.tokens.flatMap(({ type, start, end }, token) => {
      const isBare = !isTable && type === 'word' && alter.type(to.from) === 'word'
      return source.name(token) === old ? [{ start, end, text: isBare ? name : quoted }] : []
    })
    // A long name in many places could fill the memory before the whole schema is checked.
    addedChars += edits.length * (name.length - old.length)
    checkSchemaChars(addedChars)
    const renamed = (own: string): string => (isTable && asciiLower(own) === table ? name : own)
    const names = { name: one.type === 'table' ? renamed(one.name) : one.name, table: renamed(one.table) }
    return { type: one.type, sql: applyEdits(one.sql, edits), isEstimate: true, ...names }
  })
}

const isTrigger = ({ type }: SchemaRow): boolean => type === 'trigger'

/** Enough to tell names apart. */
const MENTION_MAX_CHARS = 64

/** A cheap test for texts that may have a name. It looks for the name's first word, because quotes within a name may be doubled. */
const mentionOf = (name: string): RegExp => {
  const word = /\w+/.exec(name)?.[0] ?? ''
  const isWhole = word.length <= MENTION_MAX_CHARS
  return new RegExp(word && `\\b${word.slice(0, MENTION_MAX_CHARS)}${isWhole ? '\\b' : ''}`, 'i')
}
