import { type DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import { isRead, type SqlPlanner, transactionControl } from '@dbcluster/sql'
import type { Statement } from './executor.js'
import { readArguments } from './values.js'
import type { WireCondition, WireStatement } from './wire.js'

/** One statement of a batch, and when it runs. */
export type Step = { readonly condition: WireCondition | null | undefined; readonly wantsRows: boolean } & (
  | { readonly kind: 'statement'; readonly statement: Statement }
  /** SAVEPOINT, RELEASE or ROLLBACK TO: a statement where a transaction is open. */
  | { readonly kind: 'savepoint'; readonly statement: Statement }
  | { readonly kind: 'begin'; readonly immediate: boolean }
  | { readonly kind: 'commit' | 'rollback' }
  /** PRAGMA foreign_keys = OFF or ON. */
  | { readonly kind: 'foreignKeys'; readonly on: boolean }
  /** It is refused before it is sent. */
  | { readonly kind: 'fault'; readonly error: DbClusterError }
)

const FOREIGN_KEYS = /^\s*pragma\s+foreign_keys\s*[=(]\s*(on|yes|true|1|off|no|false|0)\s*\)?\s*;?\s*$/i

/** Makes a step of a statement and its text. */
export const stepOf = (
  planner: SqlPlanner,
  sql: string,
  given: WireStatement,
  condition?: WireCondition | null,
): Step => {
  const wantsRows = given.want_rows !== false
  const control = transactionControl(sql)
  if (control !== undefined) {
    if (!('name' in control)) return { condition, wantsRows, ...control }
    return { condition, wantsRows, kind: 'savepoint', statement: { sql, args: [], isRead: true } }
  }
  const [, value] = FOREIGN_KEYS.exec(sql) ?? []
  if (value !== undefined) return { condition, wantsRows, kind: 'foreignKeys', on: /^(?:on|yes|true|1)$/i.test(value) }
  try {
    const statement = { sql, args: readArguments(given), isRead: isRead(planner.plan(sql)) }
    return { condition, wantsRows, kind: 'statement', statement }
  } catch (error) {
    if (!isDbClusterError(error)) throw error
    return { condition, wantsRows, kind: 'fault', error }
  }
}
