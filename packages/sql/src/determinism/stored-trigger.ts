import { applyEdits } from '../syntax/edits.js'
import { insertShapeOf } from '../syntax/insert-shape.js'
import { childrenOf, type Node } from '../syntax/node.js'
import { parse } from '../syntax/parse.js'
import { tableUnder } from '../syntax/table-definition.js'
import type { Tree } from '../syntax/tree.js'
import { readClock } from './clock.js'
import { completeInsert } from './complete-insert.js'
import { added, withoutGuards } from './guards.js'
import type { KnownSchema } from './known-schema.js'
import { guardRowids } from './last-rowid.js'
import type { Policy } from './policy.js'
import { rewrite } from './rewrite.js'
import { withPoolValues } from './trigger-random.js'
import { refuse, strictPolicy } from './volatile.js'

/**
 * A trigger as replicas store it. It reads the connection's clock and the pool of random values, names the defaults that replicas cannot evaluate, and guards
 * the rowids that it computes. So it depends on the tables that it writes.
 * @param sql as its owner wrote it, or as it was stored for other tables
 * @throws DbClusterError `NONDETERMINISTIC_SQL`
 */
export const storedTrigger = (sql: string, schema: KnownSchema): string => {
  const tree = parse(withoutGuards(sql))
  // Refuses what the owner wrote, at its own positions.
  rewrite(tree, triggerPolicy(tree))
  const completed = withOmittedDefaults(tree, schema)
  return withGuardedRowids(withPoolValues(rewrite(completed, triggerPolicy(completed)), schema), schema)
}

const TRIGGER_HINT = 'write the value in the statement that fires the trigger, which can read it as NEW.column'

const triggerPolicy = (tree: Tree): Policy => {
  const asWritten = (from: number): string => tree.slice({ from, end: tree.close(from + 1) + 1 })
  return strictPolicy('a trigger', TRIGGER_HINT, {
    now: (keyword, offset) => readClock('trigger', keyword, tree.textFrom(offset)),
    lateNow: () => readClock('trigger', 'now'),
    added,
    random: asWritten,
    randomBlob: asWritten,
    uuid: asWritten,
    connection: (name, token, offset) => {
      if (followsWrite(tree, token, name)) return
      const hint = 'use NEW.rowid, or let it follow an INSERT … VALUES in the trigger itself'
      refuse(`${name}() depends on earlier statements of the connection`, hint, offset)
    },
  })
}

/** The row's own rowid is safe to pass on: the statement that gave it to the row was checked. */
const withGuardedRowids = (sql: string, schema: KnownSchema): string => {
  const tree = parse(sql)
  const own = schema.get(tree.nameOf(tableUnder(tree)))?.rowidNames ?? []
  const isSafe = (value: Node): boolean =>
    value.kind === 'column' && /^(?:new|old)$/.test(tree.qualifierOf(value)) && own.includes(tree.nameOf(value))
  return guardRowids({ tree, schema, isSafe })
}

/** Whether a statement of the trigger's body before this token sets what the function returns. `earlier-rowid.ts` has the exceptions. */
const followsWrite = (tree: Tree, token: number, name: string): boolean =>
  (name === 'changes' ? childrenOf(tree.root, 'insert', 'update', 'delete') : plainInsertsOf(tree)).some(
    ({ end }) => end <= token,
  )

/** The statements `INSERT INTO … VALUES` of a trigger that have no clause for conflicts. */
export const plainInsertsOf = (tree: Tree): readonly Node[] =>
  childrenOf(tree.root, 'insert').filter((statement) => {
    const shape = insertShapeOf(tree, statement)
    return shape?.kind === 'values' && !shape.isUpsert && tree.keyword(statement.from + 1) === 'INTO'
  })

/** Replicas cannot evaluate defaults that differ by time. Within a trigger they can: there they read the clock. */
const withOmittedDefaults = (tree: Tree, schema: KnownSchema): Tree => {
  const edits = childrenOf(tree.root, 'insert')
    .flatMap((statement) => completeInsert({ tree, schema }, statement))
    .map((edit) => ({ ...edit, text: added(edit.text) }))
  return edits.length === 0 ? tree : parse(applyEdits(tree.sql, edits))
}
