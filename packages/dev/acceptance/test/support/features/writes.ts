import { prepareMigrations } from '@dbcluster/client'
import { pick } from '../chance.js'
import { commit, isFilled, type State } from './state.js'
import type { Call, Clients, Scene, Step } from './step.js'

/** What the SDK and libSQL clients get for a statement that SQLite refuses. */
const SQL_ERRORS = ['SQL_ERROR', 'SQLITE_ERROR', 'SQLITE_CONSTRAINT']
const READ_ONLY = ['DATABASE_READ_ONLY', 'SQLITE_READONLY']
const OLDEST = '(SELECT min(id) FROM customers)'

/** The tables and first rows of every database. */
export const firstScript = (stamp: number): readonly string[] => [
  'CREATE TABLE customers (id INTEGER PRIMARY KEY, name TEXT, paid INTEGER DEFAULT 0 CHECK (paid >= 0))',
  'CREATE TABLE orders (id INTEGER PRIMARY KEY, customer INTEGER REFERENCES customers ON DELETE CASCADE)',
  'CREATE TABLE refunds (of_order INTEGER)',
  'CREATE TRIGGER refund AFTER DELETE ON orders BEGIN INSERT INTO refunds VALUES (old.id); END',
  `INSERT INTO customers (name) VALUES ('ann ${stamp}'), ('bob ${stamp}')`,
  'INSERT INTO orders (customer) VALUES (1), (2)',
]

/** Most of these give other rows if they run twice, or in another order. */
const changeOfRows = ({ chance, stamp }: Scene): string =>
  chance.happens(0.08)
    ? pick(chance, ['UPDATE customers SET paid = -1', 'INSERT INTO orders (customer) VALUES (-1)'])
    : pick(chance, [
        `INSERT INTO customers (name) VALUES ('eve ${stamp}')`,
        'INSERT INTO orders (customer) SELECT max(id) FROM customers',
        `UPDATE customers SET paid = paid + ${stamp} WHERE id = ${OLDEST}`,
        `REPLACE INTO customers (id, name) VALUES (${OLDEST}, 'max ${stamp}')`,
        `DELETE FROM customers WHERE id = ${OLDEST}`,
      ])

const changeOfSchema = ({ chance, stamp }: Scene): string =>
  pick(chance, [
    `ALTER TABLE orders ADD COLUMN c${stamp} DEFAULT ${stamp}`,
    `CREATE INDEX i${stamp} ON customers (name)`,
    'CREATE TABLE archive AS SELECT id, name FROM customers',
    'DROP TABLE IF EXISTS archive',
  ])

const severalChanges = (scene: Scene): readonly string[] => [
  `INSERT INTO customers (name) VALUES ('joe ${scene.stamp}')`,
  changeOfRows(scene),
  scene.chance.happens(0.2) ? changeOfSchema(scene) : changeOfRows(scene),
]

const allOrNothing = (state: State, statements: readonly string[]): Omit<Call, 'send'> => {
  const after = commit(state, statements)
  return {
    text: statements.join('; '),
    refusals: [...(state.settings.read_only ? READ_ONLY : []), ...(after === undefined ? SQL_ERRORS : [])],
    after: [after],
  }
}

const write =
  (
    choose: (scene: Scene) => string | readonly string[],
    send: (clients: Clients, ...statements: string[]) => Promise<unknown>,
  ): Step['plan'] =>
  (scene) => {
    if (!isFilled(scene.state)) return undefined
    const statements = [choose(scene)].flat()
    return { ...allOrNothing(scene.state, statements), send: (clients) => send(clients, ...statements) }
  }

/** One statement that changes rows. */
export const execute = write(changeOfRows, ({ db }, sql) => db.execute(sql))

/** One statement that changes the schema. */
export const alter = write(changeOfSchema, ({ db }, sql) => db.execute(sql))

/** A transaction in one request. */
export const transaction = write(severalChanges, ({ db }, ...statements) => db.transaction(statements))

/** A write that the SDK repeats after a lost response. The time limit ends a call whose responses are all lost. */
export const keyed = write(
  (scene) => (scene.chance.happens(0.5) ? changeOfRows(scene) : severalChanges(scene)),
  ({ db }, ...statements) => {
    const options = { idempotencyKey: true, timeoutMs: 5_000 }
    return statements.length === 1 ? db.execute(statements.join(), [], options) : db.transaction(statements, options)
  },
)

/** A libSQL transaction with one request for each statement. */
export const interact = write(severalChanges, async ({ libsql }, ...statements) => {
  const open = await libsql.transaction('write')
  try {
    for (const sql of statements) await open.execute(sql)
    await open.commit()
  } finally {
    open.close()
  }
})

/** Gives an empty database its tables. */
export const fill: Step['plan'] = ({ state, stamp }) => {
  if (state === undefined || isFilled(state)) return undefined
  const script = firstScript(stamp)
  return { ...allOrNothing(state, script), text: '', send: ({ db }) => db.transaction(script) }
}

/** Statements that succeed or fail each on its own. */
export const batch: Step['plan'] = (scene) => {
  if (!isFilled(scene.state)) return undefined
  const statements = severalChanges(scene)
  let { state } = scene
  const commits = statements.map((sql) => {
    const next = commit(state, [sql])
    state = next ?? state
    return next
  })
  return {
    text: statements.join('; '),
    refusals: state.settings.read_only ? READ_ONLY : [],
    after: [state],
    partly: commits.filter(isFilled),
    send: async ({ db }) => {
      for (const [at, result] of (await db.batch(statements)).results.entries()) {
        if ('error' in result && commits[at] !== undefined) throw result.error
        if (!('error' in result) && commits[at] === undefined) throw new Error(`SQLite refuses ${statements[at]}`)
      }
    },
  }
}

const migration = (at: number) => ({
  name: `${at + 1}_step`,
  sql: `CREATE INDEX m${at} ON orders (customer); DELETE FROM customers WHERE id = ${OLDEST}; UPDATE customers SET paid = paid + 1`,
})

/** Applies a list of migrations, of which the database lacks the last. */
export const migrate: Step['plan'] = ({ state }) => {
  if (!isFilled(state)) return undefined
  const ledger = 'CREATE TABLE IF NOT EXISTS dbcluster_migrations (name)'
  const applied = state.script.filter((sql) => sql === ledger).map((_, at) => migration(at))
  const next = migration(applied.length)
  return {
    ...allOrNothing(state, [ledger, `INSERT INTO dbcluster_migrations VALUES ('${next.name}')`, next.sql]),
    text: next.name,
    send: async ({ db }) => (await prepareMigrations([...applied, next])).apply(db),
  }
}
