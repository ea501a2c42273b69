import { isDeepStrictEqual } from 'node:util'
import type { Consistency } from '@dbcluster/protocol'

/** One statement, and what a right answer to it holds. */
export interface Question {
  readonly sql: string
  readonly args: readonly (string | number)[]
  readonly kind: 'read' | 'insert'
  readonly consistency: Consistency
  /** @param outcome the returned rows; without rows, the number of rows that an insert added */
  readonly isRight: (outcome: unknown) => boolean
}

export const ROWS = 1_000
const RESULT_ROWS = 100
/** Every fifth request of `mix` is an insert, and every twentieth of `mix5`. */
const INSERT_EVERY = { mix: 5, mix5: 20 } as const

export const TABLES = [
  'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL, age INTEGER NOT NULL)',
  'CREATE TABLE events (id INTEGER PRIMARY KEY, name TEXT NOT NULL, age INTEGER NOT NULL)',
] as const

const userOf = (id: number): readonly unknown[] => [id, `name ${id}`, id % 50]

const USERS = Array.from({ length: ROWS }, (_, at) => userOf(at + 1))

/** Fills `users`. A node would first try a recursive query, and start a process for that. */
export const FILL = `INSERT INTO users (id, name, age) VALUES ${USERS.map(([id, name, age]) => `(${id},'${name}',${age})`)}`

const read = (
  sql: string,
  args: Question['args'],
  expected: () => unknown,
  consistency: Consistency = 'weak',
): Question => ({ sql, args, kind: 'read', consistency, isRight: (rows) => isDeepStrictEqual(rows, expected()) })

const byKey = (id: number, consistency: Consistency = 'weak'): Question =>
  read('SELECT id, name, age FROM users WHERE id = ?', [id], () => [userOf(id)], consistency)

const insert = (id: number): Question => ({
  sql: 'INSERT INTO events (name, age) VALUES (?, ?)',
  args: [`event ${id}`, id],
  kind: 'insert',
  consistency: 'weak',
  isRight: (added) => added === 1,
})

/** An insert that returns one row: the new id, and then `others`. */
const returning = (id: number, sql: string, others: readonly unknown[]): Question => ({
  ...insert(id),
  sql,
  isRight: (rows) => {
    const newId = (rows as readonly (readonly unknown[])[] | undefined)?.[0]?.[0]
    return Number.isInteger(newId) && isDeepStrictEqual(rows, [[newId, ...others]])
  },
})

/** The statement that Drizzle sends for `insert(events).values(…).returning()`. */
const ORM_INSERT = 'insert into "events" ("id", "name", "age") values (null, ?, ?) returning "id", "name", "age"'

/** It costs SQLite about as much as a read by key, but runs in a reader process. */
const JOIN = 'SELECT a.id, b.name, b.age FROM users AS a JOIN users AS b ON b.id = a.id WHERE a.id = ?'

/** What the load asks, with a number from 1 to {@link ROWS}. */
export const WORKLOADS = {
  key: { title: 'read by key', ask: (id: number): Question => byKey(id) },
  scan: {
    title: 'read that scans 1,000 rows',
    ask: (id: number): Question =>
      read('SELECT id, name, age FROM users WHERE name = ?', [`name ${id}`], () => [userOf(id)]),
  },
  rows: {
    title: 'read that returns 100 rows',
    ask: (id: number): Question => {
      const first = 1 + (id % (ROWS - RESULT_ROWS))
      const expected = (): unknown => Array.from({ length: RESULT_ROWS }, (_, at) => userOf(first + at))
      return read(`SELECT id, name, age FROM users WHERE id >= ? ORDER BY id LIMIT ${RESULT_ROWS}`, [first], expected)
    },
  },
  join: {
    title: 'read with a join',
    ask: (id: number): Question => read(JOIN, [id], () => [userOf(id)]),
  },
  strong: { title: 'read by key, strong', ask: (id: number): Question => byKey(id, 'strong') },
  insert: { title: 'insert', ask: insert },
  returning: {
    title: 'insert, RETURNING id',
    ask: (id: number): Question => returning(id, `${insert(id).sql} RETURNING id`, []),
  },
  orm: { title: 'insert of an ORM', ask: (id: number): Question => returning(id, ORM_INSERT, insert(id).args) },
  mix: {
    title: '80 % read by key, 20 % insert',
    ask: (id: number): Question => (id % INSERT_EVERY.mix === 0 ? insert(id) : byKey(id)),
  },
  mix5: {
    title: '95 % read by key, 5 % insert',
    ask: (id: number): Question => (id % INSERT_EVERY.mix5 === 0 ? insert(id) : byKey(id)),
  },
} as const

export type WorkloadName = keyof typeof WORKLOADS
