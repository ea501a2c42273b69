import { DbClusterError } from '@dbcluster/protocol/client'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import type { CheckedMigration } from './prepare-migration.js'
import { folded, type Reference } from './table-changes.js'

const REFERENCES = `SELECT s.name, k."table", k.on_delete FROM sqlite_schema AS s, pragma_foreign_key_list(s.name) AS k
  WHERE s.type = 'table'`

/**
 * Whether a migration runs with foreign keys in a database. It does, unless it switches them off or drops a table that a foreign key
 * refers to at that moment.
 * @throws DbClusterError `SQLITE_CONSTRAINT_FOREIGNKEY` if it needs them both off and on
 */
export const keepsForeignKeys = async (
  db: Database,
  migration: CheckedMigration,
  read: PeekOptions,
): Promise<boolean> => {
  if (migration.foreignKeys) return true
  const { values } = await db.query(REFERENCES, [], read)
  const references = values.map(([child, parent, action]) => ({
    child: folded(String(child)),
    parent: folded(String(parent)),
    cascades: /^(?:CASCADE|SET)/.test(String(action)),
  }))
  const { dropsParent, lostCascade } = follow(migration, references)
  if (migration.keysDependOnSchema && !dropsParent) return true
  if (lostCascade === undefined) return false
  const { parent, child, line } = lostCascade
  throw new DbClusterError(
    'SQLITE_CONSTRAINT_FOREIGNKEY',
    `foreign keys are off in this file, so new rows of ${parent} could inherit the rows of ${child} that this DELETE leaves`,
    { hint: `move the DELETE to a file of its own, or delete the rows of ${child} too`, details: { line } },
  )
}

type Cascade = Reference & { readonly line: number }

/** The count of orphans at the end of the file finds a cascade that did not happen, unless a new parent has taken the old key. */
const follow = ({ changes }: CheckedMigration, before: readonly Reference[]) => {
  let references = before
  let dropsParent = false
  let lostCascade: Cascade | undefined
  const awaited: Cascade[] = []
  const cleaned = new Set(changes.flatMap(({ kind, table }) => (/delete|empty|update/.test(kind) ? table : [])))
  for (const change of changes) {
    const { kind, table, line } = change
    if (kind === 'define') references = [...references, ...change.references]
    else if (kind === 'rename') {
      const renamed = (name: string): string => (name === table ? change.to : name)
      references = references.map((one) => ({ ...one, child: renamed(one.child), parent: renamed(one.parent) }))
    } else if (kind === 'drop') {
      dropsParent ||= references.some(({ parent }) => parent === table)
      references = references.filter(({ child }) => child !== table)
    } else if (kind === 'insert') lostCascade ??= awaited.find(({ parent }) => parent === table)
    else if (kind !== 'update' && change.expectsKeys) {
      const own = references.filter(
        ({ parent, child, cascades }) => parent === table && cascades && !cleaned.has(child),
      )
      awaited.push(...own.map((one) => ({ line, ...one })))
    }
  }
  return { dropsParent, lostCascade }
}
