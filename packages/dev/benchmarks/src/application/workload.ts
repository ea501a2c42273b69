/** What an issue tracker sends to its database. */

import { any, DIALECTS, PAGE, type Statement, USERS } from './reads.js'

/** One database of one system. */
export interface Database {
  /** @returns the number of rows in the result */
  one(statement: Statement): Promise<number>
  /** Each statement is a request of its own, where the system has open transactions. */
  transaction(statements: readonly Statement[]): Promise<void>
  /** The text in the first value of a result. */
  text(sql: string): Promise<string>
}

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

const DECK = (Object.keys(KINDS) as Kind[]).flatMap((kind) => new Array<Kind>(KINDS[kind]).fill(kind))
const TOTALS = "SELECT (SELECT count(*) FROM comments) || ' ' || sum(replies) FROM issues"

/** Sends requests to one system, and checks its rows. */
export class Workload {
  readonly #issues: number
  readonly #reads: (typeof DIALECTS)[keyof typeof DIALECTS]
  readonly #acknowledged = { comments: 0, replies: 0 }

  constructor({ issues }: Shape, dialect: keyof typeof DIALECTS) {
    this.#issues = issues
    this.#reads = DIALECTS[dialect]
  }

  /** @throws Error if the request fails, or a read has too few rows */
  async send(kind: Kind, database: Database): Promise<void> {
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
      case 'mixed':
        return this.send(DECK[any(DECK.length) - 1] as Kind, database)
      case 'insert':
        await read(database, [insert(id)], 1)
        break
      case 'update':
        await read(database, [update(id)], 1)
        break
      case 'transaction':
        await database.transaction([...DIALECTS.plain.key(id), insert(id), update(id)])
    }
    if (kind !== 'update') this.#acknowledged.comments += 1
    if (kind !== 'insert') this.#acknowledged.replies += 1
  }

  /** @throws Error unless the databases have exactly the acknowledged writes */
  async check(databases: readonly Database[]): Promise<void> {
    const found = { comments: -COMMENTS_PER_ISSUE * this.#issues * databases.length, replies: 0 }
    for (const database of databases) {
      const [comments, replies] = (await database.text(TOTALS)).split(' ')
      found.comments += Number(comments)
      found.replies += Number(replies)
    }
    const [rows, writes] = [JSON.stringify(found), JSON.stringify(this.#acknowledged)]
    if (rows !== writes) throw new Error(`the rows have ${rows}, but ${writes} were acknowledged`)
  }
}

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
