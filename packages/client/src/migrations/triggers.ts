import { DbClusterError } from '@dbcluster/protocol/client'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { listed } from './compare.js'
import type { CheckedMigration } from './prepare-migration.js'
import { type Definition, folded, quoted } from './table-changes.js'

const TRIGGERS = "SELECT name, tbl_name FROM sqlite_schema WHERE type = 'trigger'"

/** What became of a trigger during the migrations. A view counts as a table. */
interface Trigger {
  /** The names that its table has had. The last one is the latest. */
  readonly tables: string[]
  /** The position of the migration that drops its table, and the line. */
  dropped?: { readonly at: number; readonly line: number }
}

/** The triggers and tables after some migrations. */
interface Schema {
  readonly triggers: Map<string, Trigger>
  /** The tables that the migrations have made, each with its earlier names and the line that gave it its name. */
  readonly made: Map<string, { readonly before: readonly string[]; readonly line: number }>
}

/** A trigger that went with its table, whose name another table has taken. */
interface Lost {
  readonly trigger: string
  readonly table: string
  readonly line: number
  /** The position of the migration that ends the rebuild. */
  readonly endsAt: number
  /** Whether an earlier migration has dropped the table already. */
  readonly isGone: boolean
}

/**
 * Refuses the migration at a position if it rebuilds a table or view without its triggers, alone or with other migrations. SQLite drops them
 * with the old table, and an ORM does not know them. A migration behind the rebuild may create the trigger again if the table is empty,
 * as in a new database.
 * @throws DbClusterError `CONFLICT`
 */
export const checkTriggers = async (
  db: Database,
  { list, at }: { readonly list: readonly CheckedMigration[]; readonly at: number },
  read: PeekOptions,
): Promise<void> => {
  const dropsOf = (position: number): string[] =>
    list[position]?.definitions.flatMap((step) => (step.kind === 'drop' ? step.table : [])) ?? []
  if (dropsOf(at).length === 0 && !makesOneOf(list[at], dropsOf(at - 1))) return
  const { values } = await db.query(TRIGGERS, [], read)
  const before = values.map(([name, table]) => [folded(String(name)), folded(String(table))] as const)
  const comesBack = ({ trigger, endsAt }: Lost): boolean =>
    list
      .slice(endsAt + 1)
      .some(({ definitions }) => definitions.some((one) => one.kind === 'createTrigger' && one.name === trigger))
  const isEmpty = async (table: string): Promise<boolean> =>
    before.some(([, name]) => name === table) &&
    (await db.query(`SELECT 1 FROM ${quoted(table)} LIMIT 1`, [], read)).values.length === 0
  const lost = findLost(list, at, schemaBefore(list, at, before))
  for (const one of lost) {
    const { table, line, endsAt } = one
    if (comesBack(one) && (one.isGone || (await isEmpty(table)))) continue
    const triggers = lost.flatMap((other) => (other.table === table ? other.trigger : []))
    const file = endsAt === at ? 'this file' : list[endsAt]?.file
    throw new DbClusterError('CONFLICT', `it rebuilds ${table}, and would lose its triggers: ${listed(triggers)}`, {
      hint: `repeat each CREATE TRIGGER at the end of ${file}, or begin the file with DROP TRIGGER IF EXISTS. Databases that already have the file then need --accept-changed, in the SDK acceptChanged`,
      details: { line, table, triggers },
    })
  }
}

const makesOneOf = (migration: CheckedMigration | undefined, tables: readonly string[]): boolean =>
  migration?.definitions.some((step) =>
    step.kind === 'rename' ? tables.includes(step.to) : step.kind === 'define' && tables.includes(step.table),
  ) === true

/** The database knows which triggers exist. Only the files know the earlier names of tables, and which rebuild has not ended. */
const schemaBefore = (
  list: readonly CheckedMigration[],
  at: number,
  existing: readonly (readonly [name: string, table: string])[],
): Schema => {
  const schema: Schema = { triggers: new Map(), made: new Map() }
  for (const [position, { definitions }] of list.slice(0, at).entries()) follow(schema, definitions, position)
  const { made } = schema
  const isAwaited = ({ tables, dropped }: Trigger): boolean =>
    dropped?.at === at - 1 && !tables.some((name) => made.has(name))
  const triggers = new Map([...schema.triggers].filter(([, trigger]) => isAwaited(trigger)))
  for (const [name, table] of existing) {
    const known = schema.triggers.get(name)?.tables
    triggers.set(name, { tables: known?.at(-1) === table ? known : [...(made.get(table)?.before ?? []), table] })
  }
  return { triggers, made }
}

/** A rebuild goes on in the next migration, or in any later one that renames a table. Otherwise a new table merely has an old name. */
const findLost = (list: readonly CheckedMigration[], at: number, schema: Schema): readonly Lost[] => {
  const { triggers, made } = schema
  follow(schema, list[at]?.definitions ?? [], at)
  const open = new Map([...triggers].filter(([, { dropped }]) => dropped !== undefined))
  const lost: Lost[] = []
  for (let endsAt = at; open.size > 0 && endsAt < list.length; endsAt++) {
    if (endsAt > at) follow(schema, list[endsAt]?.definitions ?? [], endsAt)
    for (const [trigger, state] of open) {
      const { tables, dropped } = state
      const isGone = dropped?.at !== at
      const table = tables.find((name) => made.has(name))
      if (table !== undefined || isGone) open.delete(trigger)
      if (table === undefined || triggers.get(trigger) !== state) continue
      const { before = [], line = 0 } = made.get(table) ?? {}
      if (endsAt <= at + 1 || before.length > 0)
        lost.push({ trigger, table, endsAt, isGone, line: isGone ? line : (dropped?.line ?? line) })
    }
  }
  return lost
}

const follow = ({ triggers, made }: Schema, definitions: readonly Definition[], at: number): void => {
  for (const step of definitions) {
    if (step.kind === 'dropTrigger') triggers.delete(step.name)
    else if (step.kind === 'createTrigger') triggers.set(step.name, { tables: [step.table] })
    else if (step.kind === 'define') made.set(step.table, made.get(step.table) ?? { before: [], line: step.line })
    else {
      const { table, line } = step
      const before = [...new Set([...(made.get(table)?.before ?? []), table])]
      made.delete(table)
      if (step.kind === 'rename') made.set(step.to, { before, line })
      for (const trigger of triggers.values()) {
        if (trigger.dropped !== undefined || trigger.tables.at(-1) !== table) continue
        if (step.kind === 'rename') trigger.tables.push(step.to)
        else trigger.dropped = { at, line }
      }
    }
  }
}
