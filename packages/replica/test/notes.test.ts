import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { DataOperation, InteractResult, Statement } from '@dbcluster/protocol'
import { notedDatabase } from '@dbcluster/query/test-notes'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

type Noted = ReturnType<typeof notedDatabase>
type Given = string | Statement

let rqlited: TestReplica
let node: Noted

const database = 'users'
const statementOf = (given: Given) => (typeof given === 'string' ? { sql: given } : given)
const execute = (given: Given) => ({ op: 'execute', database, statement: statementOf(given) }) as DataOperation
const several = (op: string, given: readonly Given[], more = {}) =>
  ({ op, database, statements: given.map(statementOf), ...more }) as DataOperation
const batch = (...given: Given[]) => several('batch', given)
const transaction = (...given: Given[]) => several('transaction', given)
const migration = (...given: Given[]) => several('transaction', given, { foreignKeys: false })

/** Sends each statement as a request of one open transaction, and commits. */
const interact = async (on: Noted, given: readonly Given[], first = {}): Promise<unknown> => {
  const answers: unknown[] = []
  let named = first
  for (const one of given) {
    const { transaction, results, failure } = (await on.run(several('interact', [one], named))) as InteractResult
    answers.push(results, failure?.code)
    if (transaction === undefined) return answers
    named = { transaction }
  }
  return [...answers, await on.run(several('interact', [], { ...named, end: 'commit' }))]
}

const caller = 'key:k1'
const applied = (sql: string, rows: number, more = {}) => ({ caller, sql, outcome: 'applied', rows, ...more })
const failed = (sql: string, error: string, more = {}) => ({
  caller,
  sql,
  outcome: 'failed',
  rows: null,
  error,
  ...more,
})
const rolledBack = (sql: string) => ({ caller, sql, outcome: 'rolled_back', rows: null })

const DUPLICATE = "INSERT INTO t (name) VALUES ('a')"
const UNIQUE = 'SQLITE_CONSTRAINT_UNIQUE'

const reset = async (): Promise<void> => {
  await node.run(
    migration(
      'DROP VIEW IF EXISTS v',
      ...['child', 't', 'made', 'copied'].map((table) => `DROP TABLE IF EXISTS ${table}`),
      'CREATE TABLE t (id INTEGER PRIMARY KEY, name UNIQUE, n, at DEFAULT CURRENT_TIMESTAMP)',
      'CREATE TABLE child (parent REFERENCES t DEFERRABLE INITIALLY DEFERRED)',
      "INSERT INTO t (name) VALUES ('a'), ('b'), ('c')",
    ),
  )
  node.entries.length = 0
}

beforeAll(async () => {
  rqlited = await startReplica()
  node = notedDatabase(rqlited.replica, { keepsHistory: true })
})
beforeEach(reset)
afterAll(async () => {
  node.close()
  await rqlited.stop()
})

describe('the history shows the caller, the statement as it was written, and its rows', () => {
  test('of single writes, also if the node has rewritten them', async () => {
    const writes: readonly (readonly [string, number])[] = [
      ["INSERT INTO t (name) VALUES ('é😀 */'), ('e')", 2],
      ["UPDATE t SET n = random(), at = datetime('now') WHERE id < 3", 2],
      ['DELETE FROM t WHERE id > 3 RETURNING *', 2],
      ["INSERT INTO t (name) VALUES ('f') RETURNING id, name", 1],
      ['CREATE TABLE made (at DEFAULT CURRENT_TIMESTAMP)', 0],
      ['CREATE TRIGGER copy AFTER DELETE ON t BEGIN INSERT INTO made (rowid) VALUES (NULL); END', 0],
      ['ALTER TABLE made RENAME COLUMN at TO since', 0],
      ['PRAGMA application_id = 0', 0],
      ['VACUUM', 0],
    ]
    for (const [sql] of writes) await node.run(execute(`${sql}; -- the end`))
    expect(await node.history()).toEqual(writes.map(([sql, rows]) => applied(sql, rows)))
  })

  test('with the arguments that the caller gave', async () => {
    const positional = 'UPDATE t SET n = coalesce(?, ?, ?, ?4, ?4, ?, ?, random()) WHERE id = ?'
    const named = 'INSERT INTO t (name, n) VALUES (:name, @n)'
    await node.run(
      execute({ sql: positional, args: [null, Uint8Array.of(0, 255), "it's", "x'00'", -Infinity, 1.5, 2n ** 60n] }),
    )
    await node.run(execute({ sql: named, args: { n: 7, name: 'z' } }))
    const args = ['NULL', "x'00ff'", "'it''s'", "'x''00'''", '-9e999', '1.5', '1152921504606846976']
    expect(await node.history()).toEqual([
      applied(positional, 0, { args }),
      applied(named, 1, { args: { name: "'z'", n: '7' } }),
    ])
  })

  test('of each caller in a group, and only once if the group has failed', async () => {
    await node.run(execute('DROP TABLE child')).then(() => node.history())
    const subjects = ['key:k1', 'jwt */ DROP TABLE t; --', 'key:k1']
    const update = 'UPDATE t SET n = 1'
    const together = (sqls: readonly string[]) =>
      Promise.all(sqls.map((sql, at) => node.run(execute(sql), { subject: subjects[at] })))
    await together([update, update, update])
    expect(node.entries).toHaveLength(1)
    expect(await node.history()).toEqual(subjects.map((caller) => applied(update, 3, { caller })))
    const clash = "UPDATE t SET name = 'a'"
    await together([update, clash, update])
    expect(node.entries).toHaveLength(2)
    expect(await node.history()).toEqual([
      applied(update, 3),
      failed(clash, UNIQUE, { caller: subjects[1] }),
      applied(update, 3),
    ])
  })

  test('of a batch, without its reads', async () => {
    await node.run(batch('SELECT 1', DUPLICATE, 'SELECT * FROM t', 'DELETE FROM t'))
    expect(await node.history()).toEqual([failed(DUPLICATE, UNIQUE), applied('DELETE FROM t', 3)])
  })

  test.each([
    ['a transaction', transaction],
    ['a transaction without foreign keys', migration],
  ])('of %s, and that a failure has rolled it back', async (_, operation) => {
    const [first, last] = ['UPDATE t SET n = 1', 'DELETE FROM t WHERE id = 2']
    await node.run(operation(first, DUPLICATE, last))
    await node.run(operation(first, last))
    expect(await node.history()).toEqual([
      rolledBack(first),
      failed(DUPLICATE, UNIQUE),
      rolledBack(last),
      applied(first, 3),
      applied(last, 1),
    ])
  })

  test('of a transaction that an assertion or a deferred foreign key has rolled back', async () => {
    const orphan = 'INSERT INTO child VALUES (99)'
    await node.run(transaction('DELETE FROM t', { sql: 'SELECT 0', assert: true }))
    await node.run(transaction(orphan))
    expect(await node.history()).toEqual([rolledBack('DELETE FROM t'), rolledBack(orphan)])
  })

  test('of a transaction without foreign keys, whose arguments are in its text', async () => {
    const statement = { sql: 'UPDATE t SET n = ?', args: ['x'] }
    await node.run(migration(statement))
    expect(await node.history()).toEqual([applied("UPDATE t SET n =  'x' ", 3)])
    await node.run(migration(statement))
    expect(await node.history({})).toEqual([applied(statement.sql, 3)])
  })

  test('of a write in a batch that the node has replaced by a failure', async () => {
    const sql = 'DELETE FROM t WHERE id = ? RETURNING missing'
    await node.run(batch({ sql, args: [1] }, 'DELETE FROM child'))
    expect(await node.history()).toEqual([failed(sql, 'SQL_ERROR'), applied('DELETE FROM child', 0)])
  })

  test('of writes under a size limit', async () => {
    const limited = notedDatabase(rqlited.replica, { keepsHistory: true, maxSizeBytes: 200_000 })
    const large = 'UPDATE t SET n = zeroblob(300000)'
    await limited.run(batch(large, 'DELETE FROM t WHERE id = 1'))
    await limited.run(transaction('DELETE FROM child', large))
    const full = failed(large, 'DATABASE_FULL')
    expect(await limited.history()).toEqual([
      full,
      applied('DELETE FROM t WHERE id = 1', 1),
      rolledBack('DELETE FROM child'),
      full,
    ])
  })

  test('of a write that had too few random values at first', async () => {
    const sql = 'UPDATE t SET n = randomblob(2000) || random()'
    await node.run(batch(...Array.from({ length: 100 }, () => 'INSERT INTO t (n) VALUES (1)')))
    await node.history()
    await node.run(execute(sql))
    const writes = await node.history()
    expect(writes.at(-1)).toEqual(applied(sql, 103))
    expect(new Set(writes.slice(0, -1).map(({ outcome }) => outcome))).toEqual(new Set(['rolled_back']))
  })
})

describe('trials', () => {
  const steps = ['UPDATE t SET n = 1', 'SELECT * FROM t', DUPLICATE, 'DELETE FROM t WHERE id = 1']
  const committed = [applied('UPDATE t SET n = 1', 3), applied('DELETE FROM t WHERE id = 1', 1)]
  const kept = async () => (await node.databases.annotate(node.entries)).map(({ index }) => index)

  test('of an open transaction are left out', async () => {
    await interact(node, steps)
    expect(await kept()).toEqual([5])
    expect(await node.history()).toEqual(committed)
  })

  test('that set foreign keys, or end their own transaction, are kept and not shown', async () => {
    await interact(node, ["INSERT OR ROLLBACK INTO t (name) VALUES ('a')"])
    expect(await kept()).toEqual([2])
    expect(await node.history()).toEqual([])
    await interact(node, steps, { foreignKeys: false })
    expect(await kept()).toEqual([1, 2, 3, 4, 5])
    expect(await node.history()).toEqual(committed)
  })
})

describe('every way to write', () => {
  const writeAll = async (on: Noted): Promise<readonly unknown[]> => {
    const answers: unknown[] = []
    for (const operation of [
      execute('CREATE TABLE made (a /* inner */, b DEFAULT 1) -- trailing'),
      execute('CREATE VIEW v AS SELECT a + 1 FROM made /* unclosed'),
      execute('CREATE INDEX by_a ON made (a) WHERE a > 1;'),
      execute('ALTER TABLE made ADD COLUMN c TEXT'),
      execute('CREATE TABLE copied AS SELECT 1 + 1'),
      execute('INSERT INTO made (a) VALUES (1) RETURNING a + 1'),
      execute('SELECT 1 + 1'),
      batch('UPDATE made SET a = 2', 'DELETE FROM missing', 'SELECT a * 2 FROM made'),
      transaction('UPDATE made SET a = 3', 'SELECT * FROM v'),
      migration('UPDATE made SET a = 4', 'CREATE INDEX by_b ON made (b)'),
      { op: 'dropTable', database, table: 'child' } as const,
    ])
      answers.push(await on.run(operation))
    answers.push(await interact(on, ['UPDATE made SET a = 5 RETURNING a']))
    answers.push(await interact(on, ['UPDATE made SET a = 6'], { foreignKeys: false }))
    return [...answers, await on.run(batch('SELECT sql FROM sqlite_schema ORDER BY name', 'SELECT * FROM made'))]
  }

  test.each([0, 10_000_000])(
    'gives and stores the same with and without notes (size limit %d)',
    async (maxSizeBytes) => {
      const noting = notedDatabase(rqlited.replica, { keepsHistory: true, maxSizeBytes })
      const plain = notedDatabase(rqlited.replica, { keepsHistory: false, maxSizeBytes })
      const answers = await writeAll(noting)
      expect(answers.filter((answer) => typeof answer === 'string')).toEqual([])
      await reset()
      expect(await writeAll(plain)).toEqual(answers)
      expect(plain.entries.filter(({ command }) => Buffer.from(command).includes('/*dbcluster1'))).toEqual([])
      // Entries without a note show the same statements, as they were sent.
      const noted = await noting.history()
      const start = ({ sql }: { readonly sql: string }): string => sql.split(' RETURNING')[0] ?? ''
      expect(noted).toHaveLength(14)
      expect((await plain.history()).map((write) => ({ ...write, sql: start(write) }))).toEqual(
        noted.map((write) => ({ caller: null, sql: start(write), outcome: 'unknown', rows: null })),
      )
    },
  )
})

test('a forwarded write has its caller in the Raft log of rqlited', async () => {
  const world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  await world.result(execute('DELETE FROM t'), { hops: 1, principal: { subject: 'key:far' } })
  await world.service.drain()
  const log = await readFile(join(dirname(rqlited.replica.file), 'raft.db'), 'latin1')
  const notes = [...log.matchAll(/\/\*dbcluster1 ([\w-]+)\*\//g)].map(([, text = '']) => Buffer.from(text, 'base64url'))
  expect(notes.some((note) => note.includes('"key:far"'))).toBe(true)
})
