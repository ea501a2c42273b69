import { asciiLower } from '../identifier.js'
import type { StatementPlan } from '../plan.js'
import { tryParse } from '../syntax/parse.js'
import { withoutGuards } from './guards.js'
import type { KnownSchema } from './known-schema.js'
import type { SchemaRow } from './schema-row.js'
import { plainInsertsOf } from './stored-trigger.js'
import { reachedFrom, writeGraphOf } from './write-graph.js'

/*
 * A trigger may call last_insert_rowid() after an insert of its own. But that insert sets no rowid in a view, in a table without rowids, or if
 * it is ignored. `OR IGNORE` of an outer statement ignores it too, so no check of the trigger's definition can exclude that.
 */

/** The tables whose writes can reach a trigger with the call. Names are in lower case. */
interface Reach {
  readonly ifIgnoring: ReadonlySet<string>
  readonly always: ReadonlySet<string>
}

const CALL = /last_insert_rowid/i
const IGNORES = /\bignore\b/i

/** Null for a schema without such a trigger, as most are. */
const REACHES = new WeakMap<readonly SchemaRow[], Reach | null>()

/** Whether a statement may fire a trigger that sees the `last_insert_rowid()` from before the statement. */
export const showsEarlierRowid = ({ kind, verb, target, sql }: StatementPlan, schema: KnownSchema): boolean => {
  const { definitions } = schema
  if (definitions === undefined || (kind !== 'write' && verb !== 'DROP TABLE')) return false
  let reach = REACHES.get(definitions)
  if (reach === undefined) {
    reach = reachOf(definitions, schema)
    REACHES.set(definitions, reach)
  }
  return reach !== null && (IGNORES.test(sql) ? reach.ifIgnoring : reach.always).has(asciiLower(target ?? ''))
}

const reachOf = (definitions: readonly SchemaRow[], schema: KnownSchema): Reach | null => {
  const triggers = definitions.filter(({ type }) => type === 'trigger')
  const callers = triggers.filter(({ sql }) => CALL.test(sql))
  if (callers.length === 0) return null
  const mayIgnore = triggers.some(({ sql }) => IGNORES.test(sql))
  const { causes } = writeGraphOf(definitions)
  const reaching = (ends: readonly SchemaRow[]): ReadonlySet<string> =>
    reachedFrom(
      ends.map(({ table }) => asciiLower(table)),
      causes,
    )
  return {
    ifIgnoring: reaching(callers),
    always: reaching(callers.filter(({ sql }) => mayIgnore || !setsRowidFirst(sql, schema))),
  }
}

/** Whether a trigger inserts a row with a rowid before its first call, unless an outer statement ignores that row. */
const setsRowidFirst = (sql: string, schema: KnownSchema): boolean => {
  const tree = tryParse(withoutGuards(sql))
  if (tree === undefined) return false
  const set = plainInsertsOf(tree).find((insert) => schema.get(tree.nameOf(insert))?.surelyInserts === true)
  return tree.all('call').every((call) => !CALL.test(tree.nameOf(call)) || (set !== undefined && set.end <= call.from))
}
