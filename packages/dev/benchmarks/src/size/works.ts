import { eventually } from '@dbcluster/testkit'
import { type Client, createClient } from '@libsql/client/http'
import { migrateOne, writeMigration } from '../migrate-command.js'
import { reasonOf } from '../reason.js'
import type { Work } from './cell.js'
import type { CostPart } from './options.js'
import { expectEqual, expectValue, type Subject, USERS } from './subject.js'

/** The write that others are compared with. */
export const BY_KEY = 'UPDATE users SET n = n + 1 WHERE id = ?'
/** In one batch or transaction. */
export const INSERTS = 1_000
const INSERT = 'INSERT INTO events (n) VALUES (?)'
const CORRELATED = 'UPDATE users SET n = (SELECT count(*) FROM tasks WHERE u = users.id)'
const ITEMS_PER_ORDER = 5
const READ_TRANSACTIONS = 10

/** The rows of the table of costs. */
export const WORKS: Record<CostPart, { readonly title: string; create(subject: Subject): Work }> = {
  key: { title: 'write by key', create: ({ db }) => writes(USERS, 1, (id) => db.execute(BY_KEY, [id])) },
  correlated: {
    title: `correlated \`UPDATE\` of ${USERS} rows`,
    create: ({ db }) => writes(5, USERS, () => db.execute(CORRELATED)),
  },
  cascade: { title: '`DELETE` by key with an indexed cascade', create: (subject) => cascade(subject) },
  migrate: { title: '`ADD COLUMN` by `dbcluster migrate`', create: (subject) => addColumn(subject) },
  batch: {
    title: '1,000 inserts in one batch',
    create: (subject) =>
      inserts(subject, INSERTS, () => subject.db.transaction(idsTo(INSERTS).map((id) => [INSERT, [id]]))),
  },
  open: { title: '1,000 inserts in an open transaction', create: (subject) => openInserts(subject, INSERTS) },
  read: { title: 'read transaction, and a write during it', create: (subject) => readTransactions(subject) },
  wake: { title: 'wake', create: (subject) => wake(subject) },
}

/** The numbers from 1 to `count`. */
export const idsTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at + 1)

/** One open transaction of inserts with RETURNING, each in its own request. */
export const openInserts = (subject: Subject, count: number): Work =>
  inserts(subject, count, () =>
    subject.db.transaction(async (transaction) => {
      for (const id of idsTo(count)) {
        const { rows } = await transaction.execute(`${INSERT} RETURNING id`, [id]).catch((cause: unknown) => {
          throw new Error(`ended at insert ${id}: ${reasonOf(cause)}`, { cause })
        })
        expectEqual('the returned id', rows?.[0]?.id, id)
      }
    }),
  )

const inserts = ({ db }: Subject, count: number, run: Work['run']): Work => ({
  prepare: () => db.execute('DELETE FROM events'),
  run,
  check: () => expectValue(db, 'SELECT count(*) FROM events', count),
})

const writes = (
  count: number,
  rows: number,
  write: (id: number) => Promise<{ readonly rowsAffected: number }>,
): Work => ({
  count,
  run: async () => {
    for (const id of idsTo(count)) expectEqual('changed rows', (await write(id)).rowsAffected, rows)
  },
})

const cascade = ({ db }: Subject): Work => ({
  prepare: () =>
    db.transaction([
      'INSERT INTO orders SELECT id, 0 FROM users',
      ...idsTo(ITEMS_PER_ORDER).map(() => 'INSERT INTO items (order_id) SELECT id FROM orders'),
    ]),
  ...writes(USERS, 1, (id) => db.execute('DELETE FROM orders WHERE id = ?', [id])),
  check: () => expectValue(db, 'SELECT count(*) FROM items', 0),
})

/** Each is the first migration of its database. That one costs most, because it also creates the table of migrations. */
const addColumn = ({ cluster, db }: Subject): Work => ({
  prepare: async () => {
    await writeMigration(cluster, '1_column.sql', 'ALTER TABLE plans ADD COLUMN tier TEXT;')
    await db.execute('DROP TABLE IF EXISTS dbcluster_migrations')
    await db.execute('DROP TABLE IF EXISTS plans')
    await db.execute('CREATE TABLE plans (id INTEGER PRIMARY KEY)')
  },
  run: () => migrateOne(cluster, db.name),
  check: () => expectValue(db, 'SELECT count(tier) FROM plans', 0),
})

/** Over libSQL, because the transactions of the SDK begin as writers. */
const readTransactions = (subject: Subject): Work => ({
  count: READ_TRANSACTIONS,
  run: async () => {
    const { node, db, cluster } = subject
    const libsql = createClient({ url: `${node.url}/db/${db.name}/`, authToken: cluster.key })
    const reasons: string[] = []
    for (let done = 0; done < READ_TRANSACTIONS; done += 1)
      await readAroundWrite(libsql, subject).catch((error: unknown) => reasons.push(reasonOf(error)))
    libsql.close()
    if (reasons.length > 0) throw new Error(`${reasons.length} of ${READ_TRANSACTIONS} failed: ${reasons[0]}`)
  },
})

const readAroundWrite = async (libsql: Client, { db }: Subject): Promise<void> => {
  const transaction = await libsql.transaction('read')
  try {
    const read = async () => (await transaction.execute('SELECT sum(n) FROM users')).rows[0]?.[0]
    const first = await read()
    await db.execute(BY_KEY, [1])
    expectEqual('the second read', await read(), first)
    await transaction.commit()
  } finally {
    transaction.close()
  }
}

/** A write, because a read does not always wake a database. */
const wake = ({ cluster, node, db }: Subject): Work => ({
  prepare: async () => {
    await eventually(`${db.name} sleeps`, () => cluster.ask(0, { op: 'hibernate', database: db.name }))
    await eventually(
      'its replica has stopped',
      () => !node.rqliteds().some(({ database }) => database.endsWith(db.name)),
    )
  },
  run: () => db.execute(BY_KEY, [1]),
})
