import { actorOf, MetadataTable } from '@dbcluster/metadata'
import type { InteractResult, Operation, RowsResult, SettingValues, StatementResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { CREDENTIAL, createWorld, HERE, recordOf, type World } from '@dbcluster/query/test-world'
import { USED_BYTES } from '@dbcluster/replica'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { readChange } from '../src/index.js'

const database = 'users'
const LIMIT = 200_000
const FULL = { code: 'DATABASE_FULL' }

let rqlited: TestReplica
let world: World
let changes = 0

/** Replaces all settings. Each call is another write, as the changes of a node are. */
const set = (values: SettingValues): void => {
  changes += 1
  const table = new MetadataTable({ actor: actorOf(HERE, String(changes)) })
  table.merge([recordOf('app_users')])
  world.records.set('app_users', table.putSettings('app_users', values) ?? recordOf('app_users'))
}
const execute = (sql: string): Promise<unknown> => world.result({ op: 'execute', database, statement: { sql } })
const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
const together = async (op: 'batch' | 'transaction', ...sqls: readonly string[]): Promise<StatementResult[]> =>
  (await world.result<{ results: StatementResult[] }>({ op, database, statements: statementsOf(sqls) })).results
const numberOf = async (sql: string): Promise<number> =>
  Number((await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows[0]?.[0])
const count = (): Promise<number> => numberOf('SELECT count(*) FROM t')
const insert = (bytes: number): string => `INSERT INTO t (data) VALUES (zeroblob(${bytes}))`

/** A caller with one open transaction. */
const open = (first: { readonly foreignKeys?: false } = {}) => {
  let named: object = first
  return async (sqls: readonly string[], end?: 'commit'): Promise<InteractResult> => {
    const operation = { op: 'interact', database, statements: statementsOf(sqls), ...named } as const
    const answer = await world.result<InteractResult>({ ...operation, ...(end && { end }) })
    named = { transaction: answer.transaction }
    return answer
  }
}

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})
beforeEach(async () => {
  set({})
  const drops = ['child', 'other', 't'].map((table) => `DROP TABLE IF EXISTS ${table}`)
  await together('transaction', ...drops, 'CREATE TABLE t (id INTEGER PRIMARY KEY, data)', insert(100_000))
  set({ max_size: LIMIT })
})

describe('max_size', () => {
  test('a full database refuses an insert and takes a delete, which makes room', async () => {
    await expect(execute(insert(60_000))).resolves.toEqual({ rowsAffected: 1, lastInsertId: 2 })
    await expect(execute(insert(60_000))).rejects.toMatchObject({ ...FULL, details: { max_size: LIMIT } })
    await expect(execute('DELETE FROM t WHERE id = 2')).resolves.toMatchObject({ rowsAffected: 1 })
    await expect(execute(`${insert(60_000)} RETURNING id`)).resolves.toMatchObject({ rows: [[2]], rowsAffected: 1 })
    expect(await numberOf(USED_BYTES)).toBeLessThanOrEqual(LIMIT)
  })

  test.each([
    insert(5_000_000),
    `${insert(150_000)} RETURNING id`,
    'INSERT INTO t (data) SELECT data FROM t',
    'UPDATE t SET data = zeroblob(300000)',
    'CREATE INDEX by_data ON t (data)',
    'CREATE TABLE other AS SELECT * FROM t',
  ])('%s fails alone, in a batch and in a transaction', async (sql) => {
    const before = await numberOf(USED_BYTES)
    await expect(execute(sql)).rejects.toMatchObject(FULL)
    await expect(together('transaction', insert(1), sql, 'SELECT 1')).rejects.toMatchObject({
      ...FULL,
      statement_index: 1,
    })
    expect(await together('batch', sql, insert(1), 'SELECT changes()')).toMatchObject([
      { error: FULL },
      { rowsAffected: 1 },
      { rows: [[1]] },
    ])
    expect([await count(), await numberOf(USED_BYTES)]).toEqual([2, before])
  })

  test('the rows that triggers add count, also those of a deletion', async () => {
    await execute('CREATE TABLE other (data)')
    for (const verb of ['INSERT', 'DELETE'])
      await execute(
        `CREATE TRIGGER on_${verb} AFTER ${verb} ON t BEGIN INSERT INTO other VALUES (zeroblob(3000000)); END`,
      )
    await expect(execute(insert(1))).rejects.toMatchObject(FULL)
    await expect(execute('DELETE FROM t')).rejects.toMatchObject(FULL)
  })

  test('a table with the name of a function of the check changes nothing', async () => {
    // A node refuses this definition, but a file may have it.
    await rqlited.replica.client.execute([{ sql: 'CREATE TABLE pragma_page_count (page_count)' }])
    await expect(execute(insert(150_000))).rejects.toMatchObject(FULL)
    await rqlited.replica.client.execute([{ sql: 'DROP TABLE pragma_page_count' }])
  })

  test('a refused insert does not take the other writes of its group with it', async () => {
    const outcomes = await Promise.allSettled([insert(1), 'DELETE FROM t WHERE id = 1', insert(300_000)].map(execute))
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { value: { rowsAffected: 1 } }, { reason: FULL }])
    expect(await numberOf('SELECT sum(length(data)) FROM t')).toBe(1)
  })

  test('idempotency keys take none of it: a full database takes keyed updates', async () => {
    const keyed = (sql: string, idempotencyKey: string) =>
      world.result({ op: 'execute', database, statement: { sql }, idempotencyKey })
    // The schema gets a second page with the table of the keys.
    const [used, padding] = ["SELECT unused FROM dbstat WHERE name = 'sqlite_schema'", "CREATE VIEW pad AS SELECT '"]
    await execute(`${padding}${'x'.repeat((await numberOf(used)) - 150)}'`)
    await execute(insert(9_000))
    set({ max_size: await numberOf(USED_BYTES) })
    const update = 'UPDATE t SET data = data WHERE id = 1'
    for (let round = 0; round < 8; round += 1)
      await Promise.all(Array.from({ length: 50 }, (_, at) => keyed(update, `${round} ${at}`)))
    await execute(update)
    expect(await open()([update], 'commit')).not.toHaveProperty('failure')
    await expect(keyed(insert(9_000), 'more')).rejects.toMatchObject(FULL)
    // A node that reads the size again must not take the keys for data above the limit.
    set({ max_size: 1 })
    await expect(execute('UPDATE t SET data = zeroblob(109000) WHERE id = 1')).rejects.toMatchObject(FULL)
    await execute('DROP VIEW pad')
  })

  test('above its limit, a database takes only writes that do not make it larger', async () => {
    await together('transaction', insert(40_000), insert(40_000))
    set({ max_size: 20_000 })
    await expect(execute(insert(1))).rejects.toMatchObject(FULL)
    await expect(execute('UPDATE t SET data = zeroblob(150000) WHERE id = 1')).rejects.toMatchObject(FULL)
    await together('transaction', 'DELETE FROM t WHERE id = 2', insert(1))
    for (const sql of ['UPDATE t SET data = NULL WHERE id = 3', 'DELETE FROM t WHERE id = 4', 'VACUUM', 'DROP TABLE t'])
      await execute(sql)
  })

  test('a database that has grown while its limit was lifted can be emptied row by row', async () => {
    await execute(insert(1))
    set({ max_size: 0 })
    await execute(insert(3_000_000))
    set({ max_size: LIMIT })
    for (const sql of ['DELETE FROM t WHERE id = 2', 'UPDATE t SET data = NULL WHERE id = 1']) await execute(sql)
    await expect(execute(insert(1))).rejects.toMatchObject(FULL)
  })

  test.each([{}, { foreignKeys: false } as const])('an open transaction goes on after a refusal: %j', async (first) => {
    const send = open(first)
    expect(await send([insert(1), insert(150_000), insert(1)])).toMatchObject({
      results: [{ rowsAffected: 1 }],
      failure: { ...FULL, statement_index: 1 },
    })
    expect(await send([insert(50_000)])).not.toHaveProperty('failure')
    set({ max_size: 130_000 })
    expect(await send([], 'commit')).toMatchObject({ failure: FULL })
    set({ max_size: LIMIT })
    expect(await send([], 'commit')).toEqual({ results: [] })
    expect(await count()).toBe(3)
  })

  test('a transaction without foreign keys fails whole', async () => {
    const statements = statementsOf([insert(1), 'CREATE TABLE other AS SELECT * FROM t'])
    await expect(world.result({ op: 'transaction', database, statements, foreignKeys: false })).rejects.toMatchObject(
      FULL,
    )
    expect(await count()).toBe(1)
  })

  test("SQLite's own failures stay as they are (I13)", async () => {
    await execute('CREATE TABLE child (t REFERENCES t DEFERRABLE INITIALLY DEFERRED)')
    const sqls = [
      'INSERT INTO child VALUES (9)',
      ...['FAIL', 'ROLLBACK'].map((how) => `INSERT OR ${how} INTO t (id) VALUES (NULL), (1)`),
    ]
    expect(await together('batch', ...sqls, 'INSERT INTO child VALUES (1)')).toMatchObject([
      { error: { code: 'SQLITE_CONSTRAINT_FOREIGNKEY' } },
      { error: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY' } },
      { error: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY' } },
      { rowsAffected: 1 },
    ])
    expect([await count(), await numberOf('SELECT count(*) FROM child')]).toEqual([2, 1])
  })
})

describe('read_only and protected', () => {
  const replace: readonly Operation[] = [{ op: 'import', database, replace: true }]

  test('a read-only database refuses writes, also the commit of an earlier transaction', async () => {
    const send = open()
    await send([insert(1)])
    set({ read_only: true })
    expect(await send([], 'commit')).toMatchObject({ failure: { code: 'DATABASE_READ_ONLY' } })
    const writes: readonly Operation[] = [
      { op: 'execute', database, statement: { sql: 'PRAGMA user_version = 1' } },
      { op: 'batch', database, statements: statementsOf(['SELECT 1', 'DELETE FROM t']) },
      { op: 'dropTable', database, table: 't' },
      { op: 'import', database },
    ]
    for (const operation of [...writes, ...replace])
      await expect(world.result(operation)).rejects.toMatchObject({ code: 'DATABASE_READ_ONLY' })
    expect(await together('transaction', 'SELECT count(*) FROM t')).toMatchObject([{ rows: [[1]] }])
    set({})
    await send([], 'commit')
  })

  test('a protected database is not replaced', async () => {
    set({ protected: true })
    for (const operation of replace)
      await expect(world.result(operation)).rejects.toMatchObject({ code: 'DATABASE_PROTECTED' })
    await execute(insert(1))
  })
})

describe('integer_arguments', () => {
  const whole = { $real: 42 }
  const statement = { sql: 'SELECT CAST(? AS TEXT), typeof(?), ?', args: [whole, -0, 1.5] }
  const statements = [statement]

  test.each<Operation>([
    { op: 'query', database, statement },
    { op: 'batch', database, statements },
    { op: 'transaction', database, statements: [statement, { sql: insert(1) }] },
    { op: 'interact', database, statements, end: 'commit' },
  ])('decides how $op binds a whole REAL', async (operation) => {
    const row = async (): Promise<unknown> => {
      const result = await world.result<RowsResult & { results?: RowsResult[] }>(operation)
      return (result.results?.[0] ?? result).rows[0]
    }
    expect(await row()).toEqual(['42.0', 'real', 1.5])
    set({ integer_arguments: true })
    expect(await row()).toEqual(['42', 'real', 1.5])
  })

  test('reaches serving processes with their leases', async () => {
    set({ integer_arguments: true })
    const lease = await world.service.grant({ credential: CREDENTIAL, database, requests: 0, proven: true })
    expect(lease).toMatchObject({ integerArguments: true })
  })

  test('lets an upsert find the key that an earlier release stored', async () => {
    await together('transaction', 'CREATE TABLE other (k TEXT PRIMARY KEY, n)', 'INSERT INTO other VALUES (42, 1)')
    set({ integer_arguments: true })
    const upsert = { sql: 'INSERT INTO other VALUES (:k, 1) ON CONFLICT DO UPDATE SET n = n + 1', args: { k: whole } }
    await world.result({ op: 'execute', database, statement: upsert })
    const { transaction = '' } = await world.result<InteractResult>({ op: 'interact', database, statements: [upsert] })
    await world.result({ op: 'interact', database, transaction, statements: [upsert], end: 'commit' })
    expect(await together('batch', 'SELECT * FROM other')).toMatchObject([{ rows: [['42', 4]] }])
  })
})

describe('a change', () => {
  test('takes an admin key, and the audit log has it without the texts of labels', async () => {
    const writer = createWorld({ records: [recordOf('app_users')], principal: { scope: 'write' } })
    const change = {
      op: 'changeSettings',
      database,
      max_size: 0,
      integer_arguments: true,
      labels: { owner: 'Alice' },
    } as const
    await expect(writer.result(change)).rejects.toMatchObject({ code: 'FORBIDDEN' })
    expect(writer.audited).toMatchObject([
      {
        action: 'changeSettings',
        outcome: 'refused',
        settings: '{"max_size":0,"integer_arguments":true,"labels":["owner"]}',
      },
    ])
  })

  test('has durations and sizes as the configuration writes them', () => {
    const change = { hibernation_timeout: '1m30s', max_size: '1.5KiB', read_only: false, labels: null }
    expect(readChange(change, { old: 'x' })).toEqual({
      hibernation_timeout: 90_000,
      max_size: 1_536,
      read_only: null,
      'labels.old': null,
    })
    expect(readChange({ hibernation_timeout: 0, max_size: '4096' }, {})).toEqual({
      hibernation_timeout: 0,
      max_size: 4_096,
    })
  })

  test.each([
    ['2030-01-31T13:00+01:00', '2030-01-31T12:00:00.000Z'],
    ['1d12h', '2030-01-02T12:00:00.000Z'],
    ['90m', '2030-01-01T01:30:00.000Z'],
  ])('reads the expiry %s', (expires_at, time) =>
    expect(readChange({ expires_at }, {}, Date.UTC(2030, 0))).toEqual({ expires_at: Date.parse(time) }),
  )

  test.each([
    '2029-12-31T23:59:59Z',
    '0',
    '2030-02-30T00:00Z',
    '2030-02-01T25:00Z',
    '2030-02-01T12:00',
    '3651d',
    '2',
    '',
  ])('refuses the expiry "%s", and names it', (expires_at) =>
    expect(() => readChange({ expires_at }, {}, Date.UTC(2030, 0))).toThrow(`expires_at cannot be "${expires_at}"`),
  )

  test.each([
    ...[30, '-1s', '25d', '600h', '0.1ms'].map((hibernation_timeout) => ({ hibernation_timeout })),
    ...[-1, 1.5, 1e30, '10 MB', '0.1B', ''].map((max_size) => ({ max_size })),
    ...[{ '': 'x' }, { 'a b': 'x' }, { a: 'x'.repeat(129) }, { a: '\u001b[2J' }].map((labels) => ({ labels })),
  ])('%j is refused', (change) => {
    expect(() => readChange(change, {})).toThrow(expect.objectContaining({ code: 'INVALID_VALUE' }))
  })
})
