import { DbClusterError } from '@dbcluster/protocol/client'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { listed } from './compare.js'
import { isGivenUp } from './lost-indexes.js'
import type { CheckedMigration } from './prepare-migration.js'
import { type Definition, folded, type IndexKey, quoted } from './table-changes.js'

const PARTS =
  "SELECT type || ' ' || name, tbl_name FROM sqlite_schema WHERE type IN ('trigger', 'index') AND sql NOT NULL"

/** What became of a trigger or an index during the migrations. A view counts as a table. */
interface Part {
  /** The names that its table has had. The last one is the latest. */
  readonly tables: string[]
  /** Of an index that a migration has created. */
  readonly key?: IndexKey | undefined
  /** The position of the migration that drops its table, and the line. */
  dropped?: { readonly at: number; readonly line: number }
}

/** A table that the migrations have made. */
interface Made {
  /** Its earlier names. */
  readonly before: readonly string[]
  /** The line that gave it its name. */
  readonly line: number
  /** All that has defined, filled or indexed it. */
  readonly definitions: Definition[]
}

/** The parts and tables after some migrations. */
interface Schema {
  readonly parts: Map<string, Part>
  readonly made: Map<string, Made>
}

/** A part that went with its table, whose name another table has taken. */
interface Lost extends Pick<Part, 'key'>, Pick<Made, 'definitions' | 'line'> {
  readonly part: string
  readonly table: string
  /** The position of the migration that ends the rebuild. */
  readonly endsAt: number
  /** Whether an earlier migration has dropped the table already. */
  readonly isGone: boolean
}

/**
 * Refuses the migration at a position if it rebuilds a table or view without its triggers or indexes, alone or with other migrations. SQLite
 * drops them with the old table, and an ORM knows only its own indexes. A migration behind the rebuild may create an index again,
 * and a trigger if the table is empty, as in a new database.
 * @throws DbClusterError `CONFLICT`
 */
export const checkRebuilds = async (
  db: Database,
  { list, at }: { readonly list: readonly CheckedMigration[]; readonly at: number },
  read: PeekOptions,
): Promise<void> => {
  const dropsOf = (position: number): string[] =>
    list[position]?.definitions.flatMap((step) => (step.kind === 'drop' ? step.table : [])) ?? []
  if (dropsOf(at).length === 0 && !makesOneOf(list[at], dropsOf(at - 1))) return
  const { values } = await db.query(PARTS, [], read)
  const before = values.map(([part, table]) => [folded(String(part)), folded(String(table))] as const)
  const isEmpty = async (table: string): Promise<boolean> =>
    before.some(([, name]) => name === table) &&
    (await db.query(`SELECT 1 FROM ${quoted(table)} LIMIT 1`, [], read)).values.length === 0
  const isHarmless = async (one: Lost): Promise<boolean> => {
    const comesBack = list
      .slice(one.endsAt + 1)
      .some(({ definitions }) => definitions.some((step) => step.kind === 'createPart' && step.part === one.part))
    const [name] = namesOf([one], 'index')
    if (name === undefined) return comesBack && (one.isGone || (await isEmpty(one.table)))
    return comesBack || (await isGivenUp(db, { name, key: one.key, definitions: one.definitions }, read))
  }
  const lost: Lost[] = []
  for (const one of findLost(list, at, schemaBefore(list, at, before))) if (!(await isHarmless(one))) lost.push(one)
  if (lost[0] === undefined) return
  const { table, line, endsAt } = lost[0]
  const own = lost.filter((other) => other.table === table)
  const [triggers, indexes] = [namesOf(own, 'trigger'), namesOf(own, 'index')]
  const kinds = [
    { word: 'TRIGGER', text: `triggers: ${listed(triggers)}`, names: triggers },
    { word: 'INDEX', text: `indexes: ${listed(indexes)}`, names: indexes },
  ].filter(({ names }) => names.length > 0)
  const each = (text: (kind: (typeof kinds)[number]) => string): string => kinds.map(text).join(' and ')
  const file = endsAt === at ? 'this file' : list[endsAt]?.file
  throw new DbClusterError('CONFLICT', `it rebuilds ${table}, and would lose ${each(({ text }) => `its ${text}`)}`, {
    hint: `repeat each ${each(({ word }) => `CREATE ${word}`)} at the end of ${file}, or begin the file with ${each(({ word }) => `DROP ${word} IF EXISTS`)}. Databases that already have the file then need --accept-changed, in the SDK acceptChanged`,
    details: { line, table, triggers, indexes },
  })
}

const namesOf = (lost: readonly Lost[], type: 'index' | 'trigger'): string[] =>
  lost.flatMap(({ part }) => (part.startsWith(type) ? part.slice(type.length + 1) : []))

const makesOneOf = (migration: CheckedMigration | undefined, tables: readonly string[]): boolean =>
  migration?.definitions.some((step) =>
    step.kind === 'rename' ? tables.includes(step.to) : step.kind === 'define' && tables.includes(step.table),
  ) === true

/** The database knows which parts exist. Only the files know the earlier names of tables, and which rebuild has not ended. */
const schemaBefore = (
  list: readonly CheckedMigration[],
  at: number,
  existing: readonly (readonly [part: string, table: string])[],
): Schema => {
  const schema: Schema = { parts: new Map(), made: new Map() }
  for (const [position, { definitions }] of list.slice(0, at).entries()) follow(schema, definitions, position)
  const { made } = schema
  const isAwaited = ({ tables, dropped }: Part): boolean =>
    dropped?.at === at - 1 && !tables.some((name) => made.has(name))
  const parts = new Map([...schema.parts].filter(([, part]) => isAwaited(part)))
  for (const [name, table] of existing) {
    const { tables, key } = schema.parts.get(name) ?? {}
    parts.set(name, { key, tables: tables?.at(-1) === table ? tables : [...(made.get(table)?.before ?? []), table] })
  }
  return { parts, made }
}

/** A rebuild goes on in the next migration, or in any later one that renames a table. Otherwise a new table merely has an old name. */
const findLost = (list: readonly CheckedMigration[], at: number, schema: Schema): readonly Lost[] => {
  const { parts, made } = schema
  follow(schema, list[at]?.definitions ?? [], at)
  const open = new Map([...parts].filter(([, { dropped }]) => dropped !== undefined))
  const lost: Lost[] = []
  for (let endsAt = at; open.size > 0 && endsAt < list.length; endsAt++) {
    if (endsAt > at) follow(schema, list[endsAt]?.definitions ?? [], endsAt)
    for (const [part, state] of open) {
      const { tables, dropped, key } = state
      const isGone = dropped?.at !== at
      const table = tables.find((name) => made.has(name))
      if (table !== undefined || isGone) open.delete(part)
      if (table === undefined || parts.get(part) !== state) continue
      const { before = [], line = 0, definitions = [] } = made.get(table) ?? {}
      if (endsAt <= at + 1 || before.length > 0)
        lost.push({ part, key, table, definitions, endsAt, isGone, line: isGone ? line : (dropped?.line ?? line) })
    }
  }
  return lost
}

const follow = ({ parts, made }: Schema, steps: readonly Definition[], at: number): void => {
  for (const step of steps) {
    if (step.kind === 'dropPart') parts.delete(step.part)
    else if (step.kind === 'drop' || step.kind === 'rename') {
      const { table, line } = step
      const { before = [], definitions = [] } = made.get(table) ?? {}
      made.delete(table)
      if (step.kind === 'rename') made.set(step.to, { before: [...new Set([...before, table])], line, definitions })
      for (const part of parts.values()) {
        if (part.dropped !== undefined || part.tables.at(-1) !== table) continue
        if (step.kind === 'rename') part.tables.push(step.to)
        else part.dropped = { at, line }
      }
    } else {
      if (step.kind === 'createPart') {
        // IF NOT EXISTS does nothing while the old table has a part of that name.
        const other = parts.get(step.part)
        if (step.ifMissing && other !== undefined && other.dropped === undefined) continue
        parts.set(step.part, { tables: [step.table], key: step.key })
      } else if (step.kind === 'define' && !made.has(step.table))
        made.set(step.table, { before: [], line: step.line, definitions: [] })
      made.get(step.table)?.definitions.push(step)
    }
  }
}
