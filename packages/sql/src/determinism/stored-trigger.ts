import type { TokenRange } from '../split.js'
import { readClock } from './clock.js'
import { completeInsert } from './complete-insert.js'
import { applyEdits } from './edits.js'
import { added, withoutGuards } from './guards.js'
import { insertShapeOf } from './insert-shape.js'
import type { KnownSchema } from './known-schema.js'
import { guardRowids } from './last-rowid.js'
import type { Policy } from './policy.js'
import { rewrite } from './rewrite.js'
import { type Source, sourceOf, textAt } from './source.js'
import { refuse, strictPolicy } from './volatile.js'

/**
 * A trigger as replicas store it. It reads the connection's clock, names the defaults that replicas cannot evaluate, and guards
 * the rowids that it computes. So it depends on the tables that it writes.
 * @param sql as its owner wrote it, or as it was stored for other tables
 * @throws DbClusterError `NONDETERMINISTIC_SQL`
 */
export const storedTrigger = (sql: string, schema: KnownSchema): string => {
  const source = sourceOf(withoutGuards(sql))
  // Refuses what the owner wrote. After that, random values can only come from defaults of other tables.
  rewrite(source, triggerPolicy(source), { from: 0, end: source.tokens.length })
  const completed = withOmittedDefaults(source, schema)
  const refuseDefault = (): never =>
    refuse(
      `the trigger ${source.text(definedName(source))} inserts into a table without a value for a column whose DEFAULT is random`,
      'name that column in the INSERT of the trigger, and give it a value, such as one of NEW',
    )
  const policy = { ...triggerPolicy(completed), random: refuseDefault, randomBlob: refuseDefault }
  return withGuardedRowids(rewrite(completed, policy, { from: 0, end: completed.tokens.length }), schema)
}

/** The table or view that a trigger or an index is on, in lower case. */
export const tableOfTrigger = (source: Source): string => {
  const on = source.tokens.findIndex((_, at) => source.keyword(at) === 'ON')
  return source.identifier(source.type(on + 2) === 'dot' ? on + 3 : on + 1)
}

/** The token of the name in CREATE TRIGGER or CREATE VIEW. */
export const definedName = (source: Source): number => {
  const at = source.keyword(2) === 'IF' ? 5 : 2
  return source.type(at + 1) === 'dot' ? at + 2 : at
}

const TRIGGER_HINT = 'write the value in the statement that fires the trigger, which can read it as NEW.column'

const triggerPolicy = (source: Source): Policy =>
  strictPolicy('a trigger', TRIGGER_HINT, {
    now: (keyword, offset) => readClock('trigger', keyword, textAt(source, offset)),
    lateNow: () => readClock('trigger', 'now'),
    added,
    connection: (name, token, offset) => {
      if (followsWrite(source, token, name)) return
      const hint = 'use NEW.rowid, or let it follow an INSERT … VALUES in the trigger itself'
      refuse(`${name}() depends on earlier statements of the connection`, hint, offset)
    },
  })

/** The row's own rowid is safe to pass on: the statement that gave it to the row was checked. */
const withGuardedRowids = (sql: string, schema: KnownSchema): string => {
  const source = sourceOf(sql)
  const own = schema.get(tableOfTrigger(source))?.rowidNames ?? []
  const isSafe = ({ from, end }: TokenRange): boolean =>
    end - from === 3 && ['new', 'old'].includes(source.name(from)) && own.includes(source.name(from + 2))
  return guardRowids({ source, schema, isSafe }, bodyOf(source))
}

/** Whether a statement of the trigger's body before this token surely sets what the function returns. */
const followsWrite = (source: Source, token: number, name: string): boolean =>
  bodyOf(source).some((range) => {
    if (range.end > token) return false
    const shape = insertShapeOf(source, range)
    if (name === 'changes') return shape !== undefined || ['UPDATE', 'DELETE'].includes(source.keyword(range.from))
    return shape !== undefined && shape.orClause === '' && !shape.upsert && shape.rows.kind !== 'select'
  })

/** The statements between BEGIN and END. */
const bodyOf = (source: Source): readonly TokenRange[] => {
  const ranges: TokenRange[] = []
  let from = 0
  // The trigger itself may be called begin.
  while (from < source.tokens.length && source.keyword(from) !== 'ON') from++
  while (from < source.tokens.length && !isBodyBegin(source, from)) from++
  from += 1
  for (let at = from; at < source.tokens.length; at++) {
    if (source.type(at) !== 'semicolon') continue
    ranges.push({ from, end: at })
    from = at + 1
  }
  return ranges
}

const isBodyBegin = (source: Source, at: number): boolean =>
  source.keyword(at) === 'BEGIN' &&
  ['SELECT', 'VALUES', 'INSERT', 'REPLACE', 'UPDATE', 'DELETE', 'WITH'].includes(source.keyword(at + 1))

/** Replicas cannot evaluate defaults that differ by time. Within a trigger they can: there they read the clock. */
const withOmittedDefaults = (source: Source, schema: KnownSchema): Source => {
  const edits = bodyOf(source)
    .flatMap((range) => completeInsert({ source, schema }, range))
    // Only DEFAULT VALUES would be replaced, and SQLite refuses it in a trigger.
    .filter(({ start, end }) => start === end)
    .map((edit) => ({ ...edit, text: added(edit.text) }))
  return edits.length === 0 ? source : sourceOf(applyEdits(source.sql, edits))
}
