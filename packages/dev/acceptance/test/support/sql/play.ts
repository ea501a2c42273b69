import { chanceFrom } from '../chance.js'
import { compare, type Mismatch } from './compare.js'
import type { Address, Connection, Exchange } from './connection.js'
import { httpConnection } from './http-connection.js'
import { libsqlConnection } from './libsql-connection.js'
import type { PlainSqlite } from './plain-sqlite.js'
import { bindStatement, type Failure, isFailure, type Statement } from './statement.js'

/** How the statements of a scenario are sent. */
export interface Way {
  readonly api: 'HTTP' | 'libSQL'
  readonly node: 'leader' | 'follower'
  readonly mode: 'alone' | 'batch' | 'transaction' | 'open transaction'
}

/** Statements that travel together: in one batch, or in one transaction. */
export type Group = readonly Statement[]

/** What a play needs. */
export interface Stage {
  readonly address: Address
  readonly plain: PlainSqlite
  /** The documented refusal that this error is, if any. */
  readonly refusalOf: (failure: Failure) => string | undefined
}

/** A statement whose answer is not SQLite's. */
export interface Difference extends Mismatch {
  readonly statement: Statement
}

/** What a play has found. */
export interface Played {
  /** For each statement: `same result`, `same error`, `refused: …` or `different`. */
  readonly verdicts: ReadonlyMap<Statement, string>
  readonly differences: readonly Difference[]
}

const CONTROL = /^(?:BEGIN|COMMIT|ROLLBACK)/
const DEFINITION = /^(?:CREATE (?:TABLE|VIEW)|ALTER|DROP)/
const WITHOUT_QUERY = /^(?:CREATE TABLE \w+ \(|ALTER|DROP)/
const USES_STATE = /changes\(\)|last_insert_rowid\(\)/

/** Divides a scenario into groups. */
export const groupsOf = (statements: readonly Statement[], seed: number): readonly Group[] => {
  const chance = chanceFrom(seed)
  const rest = [...statements]
  const groups: Group[] = []
  while (rest.length > 0) {
    const size = chance.integer(4, 20)
    // A node tries a request in a process of its own if a query in it follows a definition. So most groups end with theirs.
    const end = rest.findIndex(({ sql }, at) => DEFINITION.test(sql) && !WITHOUT_QUERY.test(rest[at + 1]?.sql ?? ''))
    groups.push(rest.splice(0, end >= 0 && chance.happens(0.95) ? Math.min(size, end + 1) : size))
  }
  return groups
}

/**
 * Sends statements to an empty database, and runs what the product did with them on plain SQLite. It goes on after a
 * difference, unless the two databases may differ from then on.
 */
export const play = async (groups: readonly Group[], way: Way, stage: Stage): Promise<Played> => {
  const connection = (way.api === 'HTTP' ? httpConnection : libsqlConnection)(stage.address)
  const verdicts = new Map<Statement, string>()
  const differences: Difference[] = []
  let lastRowid = 0n
  // After a statement that was undone, SQLite's `last_insert_rowid()` can name a row that never existed.
  let isStateDefined = true

  const judge = ({ statement, outcome }: Exchange): string | undefined => {
    const refusal = isFailure(outcome) ? stage.refusalOf(outcome) : undefined
    if (refusal !== undefined) return `refused: ${refusal}`
    if (USES_STATE.test(statement.sql) && !isStateDefined) return undefined
    const { sql, args } = bindStatement(statement)
    const expected = stage.plain.run({ sql, args: args.map(connection.carried) })
    if (isFailure(expected) || sql === 'ROLLBACK') isStateDefined = false
    else if (expected.rowid !== 0n) [isStateDefined, lastRowid] = [true, expected.rowid]
    if (outcome === undefined) return undefined
    const hasSameMessage = isFailure(outcome) && isFailure(expected) && outcome.message === expected.message
    // `packages/sql/SPEC.md` states that the code can differ for an ALTER TABLE that fails on existing rows.
    if (hasSameMessage && sql.startsWith('ALTER')) return 'same error'
    // For a statement that inserts no row, an API reports 0 or, as SQLite does, the rowid of an earlier insert.
    const hasOldRowid =
      !isFailure(expected) && expected.rowid === 0n && !isFailure(outcome) && outcome.rowid === lastRowid
    const mismatches = compare(sql, [hasOldRowid ? { ...outcome, rowid: 0n } : outcome, expected], connection)
    differences.push(...mismatches.map((mismatch) => ({ ...mismatch, statement })))
    if (mismatches.length > 0) return 'different'
    return isFailure(outcome) ? 'same error' : 'same result'
  }

  for (const group of groups) {
    const sendable = group.filter(({ sql }) => connection.keepsState || !USES_STATE.test(sql))
    for (const exchange of await send(connection, sendable, way)) {
      const verdict = judge(exchange)
      if (verdict !== undefined && !CONTROL.test(exchange.statement.sql)) verdicts.set(exchange.statement, verdict)
      if (differences.some(({ splits }) => splits)) return { verdicts, differences }
    }
  }
  return { verdicts, differences }
}

const send = async (connection: Connection, group: Group, { mode }: Way): Promise<readonly Exchange[]> => {
  if (group.length === 0) return []
  if (mode === 'batch') return connection.batch(group)
  if (mode === 'transaction') return inTransactions(connection, group)
  if (mode === 'open transaction') return inOpenTransaction(connection, group)
  const exchanges: Exchange[] = []
  for (const statement of group) exchanges.push(...(await connection.alone(statement)))
  return exchanges
}

/** A statement that fails undoes those before it. They are sent again, and then those behind it. */
const inTransactions = async (connection: Connection, group: Group): Promise<readonly Exchange[]> => {
  if (group.length === 0) return []
  const exchanges = await connection.transaction(group)
  const at = group.indexOf(exchanges.find(({ outcome }) => isFailure(outcome))?.statement as Statement)
  if (at >= 0) {
    const before = await inTransactions(connection, group.slice(0, at))
    return [...exchanges, ...before, ...(await inTransactions(connection, group.slice(at + 1)))]
  }
  return hasFailedCommit(exchanges) ? [...exchanges, ...(await connection.batch(group))] : exchanges
}

/** The length of a statement decides whether a request ends behind it, so that a shorter scenario keeps its requests. */
const inOpenTransaction = async (connection: Connection, group: Group): Promise<readonly Exchange[]> => {
  const parts: Statement[][] = [[]]
  for (const statement of group) {
    parts.at(-1)?.push(statement)
    if (statement.sql.length % 2 === 0) parts.push([])
  }
  const requests = parts.filter(({ length }) => length > 0)
  // Some transactions are rolled back. Their statements then run again, since later ones need their tables.
  const end = group.length === 5 ? 'ROLLBACK' : 'COMMIT'
  const exchanges = await connection.open(requests, end)
  return end === 'ROLLBACK' || hasFailedCommit(exchanges)
    ? [...exchanges, ...(await connection.batch(group))]
    : exchanges
}

/** A deferred foreign key fails the commit. */
const hasFailedCommit = (exchanges: readonly Exchange[]): boolean =>
  exchanges.some(({ statement, outcome }) => statement.sql === 'COMMIT' && isFailure(outcome))
