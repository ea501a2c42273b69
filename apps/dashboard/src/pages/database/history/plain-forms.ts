/**
 * Short forms of what `migrate` and the grid of rows send. Any caller can send the same SQL, so nothing here trusts a mark or a
 * comment: a statement is shortened only if all its tokens match, and if it has changed exactly one row.
 */
import type { HistoryEntry } from '@dbcluster/client'
import { type Token, tokenize } from '@dbcluster/sql'

/** Comments count, so they prevent a match. The nodes cut long statements, and a cut inside of a comment would hide the rest. */
const withoutSpaces = (sql: string): readonly Token[] => [...tokenize(sql)].filter(({ type }) => type !== 'space')

/** The tokens of a statement, with `?` for each value. It is the same whether or not the history shows values. */
const shapeOf = (sql: string): string =>
  withoutSpaces(sql)
    .map(({ type, start, end }) => (['string', 'number', 'variable'].includes(type) ? '?' : sql.slice(start, end)))
    .join(' ')

// The statements of `run` in packages/client/src/migrations/ledger.ts, with and without foreign keys.
const ORPHANS = '(SELECT count(*) FROM pragma_foreign_key_check)'
const CREATE = shapeOf(`CREATE TABLE IF NOT EXISTS dbcluster_migrations (
  name TEXT PRIMARY KEY, sha256 TEXT NOT NULL, applied_at TEXT NOT NULL) WITHOUT ROWID`)
// Without foreign keys, the nodes write the arguments into the SQL, and a number gets parentheses.
const CLAIMS = ['? THEN ?', `? THEN ${ORPHANS}`, `(?) THEN ${ORPHANS}`].map((branch) =>
  shapeOf(`INSERT INTO dbcluster_migrations (name, sha256, applied_at)
    VALUES (?, CASE (SELECT count(*) FROM dbcluster_migrations) WHEN ${branch} END, strftime(?, ?))`),
)
const FINISHES = ['?', `CASE WHEN ${ORPHANS} <= CAST(sha256 AS INTEGER) THEN ? END`].map((hash) =>
  shapeOf(`UPDATE dbcluster_migrations SET sha256 = ${hash} WHERE name = ?`),
)

/** A migration without its bookkeeping. */
export interface Migration {
  /** As a SQL literal. Undefined unless the history shows values. */
  readonly name: string | undefined
  /** All writes between the bookkeeping, also those that look like it. */
  readonly writes: readonly HistoryEntry[]
}

/** Recognizes the complete writes of one applied migration. */
export const migrationIn = (writes: readonly HistoryEntry[]): Migration | undefined => {
  const [create, claim, ...own] = writes
  const finish = own.pop()
  if (create === undefined || claim === undefined || finish === undefined || own.length === 0) return undefined
  const isWhole = writes.every(
    ({ position, caller, outcome }) =>
      position === create.position && caller === create.caller && outcome === 'applied',
  )
  if (!isWhole || claim.rows !== 1 || finish.rows !== 1 || shapeOf(create.sql) !== CREATE) return undefined
  if (!CLAIMS.includes(shapeOf(claim.sql)) || !FINISHES.includes(shapeOf(finish.sql))) return undefined
  const name = textOf(tokensOf(claim.sql)[NAME_AT], Object.values(claim.args ?? []).at(0))
  const finished = textOf(tokensOf(finish.sql).at(-1), Object.values(finish.args ?? []).at(-1))
  return name !== null && name === finished ? { name, writes: own } : undefined
}

/** The text that a token stands for. Null if that is not certain, as for a numbered parameter. */
const textOf = (token: string | undefined, argument: string | undefined): string | null | undefined =>
  token === '?' ? argument : token?.startsWith("'") ? token : null

/** The position of the migration's name among the tokens of its INSERT. */
const NAME_AT = 12

const tokensOf = (sql: string): readonly string[] => withoutSpaces(sql).map(({ start, end }) => sql.slice(start, end))

// The statements of `updateRow` and `deleteRow`, with `"` for each quoted name.
const SET = String.raw`" = (?:\?|CAST \( \? AS REAL \))`
const KEY = String.raw`(?:rowid|_rowid_|oid|" \. ") = \?`
const ROW_EDIT = new RegExp(
  String.raw`^((?:UPDATE " SET ${SET}(?: , ${SET})*|DELETE FROM ") WHERE ${KEY}(?: AND ${KEY})*)(?: AND " \. " IS \? COLLATE BINARY)+$`,
)

/**
 * The edit or deletion of one row, such as `UPDATE orders SET note = 'new' WHERE rowid = 7`. It has its arguments in place, and
 * lacks only the conditions that the row was unchanged. Undefined for any other write.
 */
export const plainRowEdit = ({ sql, args = [], outcome, rows }: HistoryEntry): string | undefined => {
  if (outcome !== 'applied' || rows !== 1 || !Array.isArray(args)) return undefined
  const tokens = tokensOf(sql)
  const [, kept] = ROW_EDIT.exec(tokens.map((text) => (/^".*"$/s.test(text) ? '"' : text)).join(' ')) ?? []
  if (kept === undefined) return undefined
  const values = args.values()
  return tokens
    .slice(0, kept.split(' ').length)
    .map((text, at) => {
      const isSpaced = !/^[.,()]$/.test(text) && !/^[.(]?$/.test(tokens[at - 1] ?? '')
      const plain = text === '?' ? (values.next().value ?? '?') : text.replace(/^"([a-z_]\w*)"$/i, '$1')
      return isSpaced ? ` ${plain}` : plain
    })
    .join('')
}
