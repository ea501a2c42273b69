import { DbClusterError } from '@dbcluster/protocol/client'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { listed } from './compare.js'
import type { CheckedMigration } from './prepare-migration.js'
import { folded, quoted } from './table-changes.js'

const TRIGGERS = "SELECT name, tbl_name FROM sqlite_schema WHERE type = 'trigger'"

/** What became of a trigger during a migration. A view counts as a table. */
interface Trigger {
  /** The names that its table has had. The last one is the latest. */
  readonly tables: string[]
  /** The line that drops its table. */
  droppedAt?: number
}

/**
 * Refuses a migration that rebuilds a table or view without its triggers. SQLite drops them with the old table, and an ORM does not know them.
 * The migrations that follow come behind it in the list. One of them may create the trigger again if the table is empty, as in a new database
 * @throws DbClusterError `CONFLICT`
 */
export const checkTriggers = async (
  db: Database,
  [migration, ...later]: readonly [CheckedMigration, ...CheckedMigration[]],
  read: PeekOptions,
): Promise<void> => {
  if (!migration.definitions.some(({ kind }) => kind === 'drop')) return
  const { values } = await db.query(TRIGGERS, [], read)
  const before = values.map(([name, table]) => [folded(String(name)), folded(String(table))] as const)
  const comesBack = (trigger: string): boolean =>
    later.some(({ definitions }) => definitions.some((one) => one.kind === 'createTrigger' && one.name === trigger))
  const isEmpty = async (table: string): Promise<boolean> =>
    before.some(([, name]) => name === table) &&
    (await db.query(`SELECT 1 FROM ${quoted(table)} LIMIT 1`, [], read)).values.length === 0
  const lost = findLost(migration, before)
  for (const { trigger, table, line } of lost) {
    if (comesBack(trigger) && (await isEmpty(table))) continue
    const triggers = lost.flatMap((one) => (one.table === table ? one.trigger : []))
    throw new DbClusterError('CONFLICT', `it rebuilds ${table}, and would lose its triggers: ${listed(triggers)}`, {
      hint: 'repeat each CREATE TRIGGER at the end of this file, or begin the file with DROP TRIGGER IF EXISTS. Databases that already have the file then need --accept-changed, in the SDK acceptChanged',
      details: { line, table, triggers },
    })
  }
}

/** A trigger is lost if it went with its table, and another table has that name at the end. */
const findLost = ({ definitions }: CheckedMigration, before: readonly (readonly [string, string])[]) => {
  const triggers = new Map<string, Trigger>(before.map(([name, table]) => [name, { tables: [table] }]))
  const made = new Set<string>()
  for (const step of definitions) {
    if (step.kind === 'dropTrigger') triggers.delete(step.name)
    else if (step.kind === 'createTrigger') triggers.set(step.name, { tables: [step.table] })
    else if (step.kind === 'define') made.add(step.table)
    else {
      made.delete(step.table)
      if (step.kind === 'rename') made.add(step.to)
      for (const trigger of triggers.values()) {
        if (trigger.droppedAt !== undefined || trigger.tables.at(-1) !== step.table) continue
        if (step.kind === 'rename') trigger.tables.push(step.to)
        else trigger.droppedAt = step.line
      }
    }
  }
  return [...triggers].flatMap(([trigger, { tables, droppedAt: line }]) => {
    const table = tables.find((name) => made.has(name))
    return line === undefined || table === undefined ? [] : { trigger, table, line }
  })
}
