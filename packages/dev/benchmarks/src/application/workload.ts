/** What an issue tracker sends to its database. */

import { errorTraits } from '@dbcluster/protocol'
import { eventually } from '@dbcluster/testkit'
import { inGroups } from '../throughput/clusters.js'
import { Ledger, type WriteKind } from './ledger.js'
import { any, DIALECTS, PAGE, type Statement, USERS } from './reads.js'

/** One database of one system. */
export interface Database {
  /** @returns the number of rows in the result */
  one(statement: Statement): Promise<number>
  /** Each statement is a request of its own, where the system has open transactions. */
  transaction(statements: readonly Statement[]): Promise<void>
  /** The text in the first value of a result, from each server that has its own way to read. */
  texts(sql: string): Promise<readonly string[]>
}

/** The failure of a transaction whose commit was never sent. */
export class Uncommitted extends Error {
  readonly code: string | undefined

  constructor(cause: NodeJS.ErrnoException) {
    super(cause.message, { cause })
    this.code = cause.code
  }
}

/** Whether a server says with this error code that it has applied nothing, and that the client may try again. */
export const isRefusal = (code: string): boolean => errorTraits(code).retryable

/** The size of each database. */
export interface Shape {
  readonly issues: number
  readonly tables: number
}

const ISSUES_PER_PROJECT = 100
const COMMENTS_PER_ISSUE = 3
const OWN_TABLES = 3

/** The statements that make and fill a database. @param key the definition of a column that numbers its rows */
export const schemaOf = ({ issues, tables }: Shape, key = 'INTEGER PRIMARY KEY'): readonly string[] => {
  const rows = (count: number, select: string): string =>
    `WITH RECURSIVE c(x) AS (SELECT 0 UNION ALL SELECT x + 1 FROM c WHERE x + 1 < ${count}) SELECT ${select} FROM c`
  const [author, now] = ['author INTEGER NOT NULL REFERENCES users (id)', 'TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP']
  return [
    `CREATE TABLE users (id ${key}, name TEXT NOT NULL)`,
    `CREATE TABLE issues (id ${key}, project INTEGER NOT NULL, ${author}, title TEXT NOT NULL, state INTEGER NOT NULL DEFAULT 0, replies INTEGER NOT NULL DEFAULT 0, changed ${now})`,
    `CREATE TABLE comments (id ${key}, issue INTEGER NOT NULL REFERENCES issues (id) ON DELETE CASCADE, ${author}, body TEXT NOT NULL, created ${now})`,
    'CREATE INDEX by_project ON issues (project, id)',
    'CREATE INDEX by_issue ON comments (issue)',
    ...Array.from({ length: Math.max(0, tables - OWN_TABLES) }, (_, at) => [
      `CREATE TABLE other_${at} (id ${key}, ${author}, name TEXT NOT NULL, note TEXT, amount INTEGER NOT NULL DEFAULT 0, created ${now})`,
      `CREATE INDEX other_${at}_by_author ON other_${at} (author)`,
    ]).flat(),
    `INSERT INTO users (name) ${rows(USERS, "'user ' || x")}`,
    `INSERT INTO issues (project, author, title, state) ${rows(issues, `1 + x / ${ISSUES_PER_PROJECT}, 1 + x % ${USERS}, 'the title of issue ' || x, x % 3`)}`,
    `INSERT INTO comments (issue, author, body) ${rows(COMMENTS_PER_ISSUE * issues, `1 + x % ${issues}, 1 + x % ${USERS}, 'the text of comment ' || x`)}`,
  ]
}

/** Each kind of request, with its share of the mixed load in percent. */
export const KINDS = { key: 30, list: 25, join: 25, count: 10, insert: 4, update: 3, transaction: 3, mixed: 0 } as const
export type Kind = keyof typeof KINDS
type SingleKind = Exclude<Kind, 'mixed'>

const DECK = (Object.keys(KINDS) as Kind[]).flatMap((kind) => new Array<Kind>(KINDS[kind]).fill(kind))
const TOTALS = "SELECT (SELECT count(*) FROM comments) || ' ' || sum(replies) FROM issues"

/** Sends requests to one system, and checks its rows. */
export class Workload {
  readonly #issues: number
  readonly #reads: (typeof DIALECTS)[keyof typeof DIALECTS]
  readonly #ledgers = new Map<Database, Ledger>()

  constructor({ issues }: Shape, dialect: keyof typeof DIALECTS) {
    this.#issues = issues
    this.#reads = DIALECTS[dialect]
  }

  /** @returns the error code, if the request fails. @throws Error for a failure without a code, such as a result with too few rows */
  async send(wanted: Kind, database: Database): Promise<string | undefined> {
    const kind = wanted === 'mixed' ? (DECK[any(DECK.length) - 1] as SingleKind) : wanted
    if (isWrite(kind) && !this.#ledgers.has(database)) this.#ledgers.set(database, new Ledger())
    const count = (outcome: 'acknowledged' | 'unknown'): void => {
      if (isWrite(kind)) (this.#ledgers.get(database) as Ledger)[outcome][kind] += 1
    }
    try {
      await this.#request(kind, database)
      return void count('acknowledged')
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code === undefined) throw error
      if (!isRefusal(code) && !(error instanceof Uncommitted)) count('unknown')
      return code
    }
  }

  /** Reads each database that a write was sent to. @returns their number, and a line for each one with other rows than its writes allow */
  async check(
    databases: readonly Database[],
  ): Promise<{ readonly checked: number; readonly faults: readonly string[] }> {
    const faults: string[] = []
    await inGroups([...this.#ledgers], async ([database, ledger]) => {
      for (const text of new Set(await eventually('the rows are read', () => database.texts(TOTALS)))) {
        const [all = Number.NaN, replies = Number.NaN] = text.split(' ').map(Number)
        const comments = all - COMMENTS_PER_ISSUE * this.#issues
        if (ledger.explains(comments, replies)) continue
        const number = databases.indexOf(database) + 1
        faults.push(
          `database ${number} has ${comments} new comments and ${replies} replies after ${JSON.stringify(ledger)}`,
        )
      }
    })
    return { checked: this.#ledgers.size, faults }
  }

  #request(kind: SingleKind, database: Database): Promise<void> {
    const [id, project] = [any(this.#issues), any(this.#issues / ISSUES_PER_PROJECT)]
    switch (kind) {
      case 'key':
        return read(database, this.#reads.key(id), 1)
      case 'list':
        return read(database, this.#reads.list(project), PAGE)
      case 'join':
        return read(database, this.#reads.join(id), COMMENTS_PER_ISSUE)
      case 'count':
        return read(database, this.#reads.count(project), 3)
      case 'insert':
        return read(database, [insert(id)], 1)
      case 'update':
        return read(database, [update(id)], 1)
      case 'transaction':
        return database.transaction([...DIALECTS.plain.key(id), insert(id), update(id)])
    }
  }
}

const isWrite = (kind: Kind): kind is WriteKind => kind === 'insert' || kind === 'update' || kind === 'transaction'

const insert = (id: number): Statement => [
  'INSERT INTO comments (issue, author, body) VALUES (?, ?, ?) RETURNING id, created',
  id,
  any(USERS),
  'a new comment',
]

const update = (id: number): Statement => [
  'UPDATE issues SET replies = replies + 1, changed = CURRENT_TIMESTAMP WHERE id = ? RETURNING id, replies',
  id,
]

const read = async (database: Database, statements: readonly Statement[], firstRows: number): Promise<void> => {
  for (const [at, statement] of statements.entries()) {
    const rows = await database.one(statement)
    if (rows < (at === 0 ? firstRows : 1)) throw new Error(`only ${rows} rows: ${statement.join(', ')}`)
  }
}
