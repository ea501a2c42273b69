import { Deadline } from '@dbcluster/base'
import type { InteractResult, Operation } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { leasedRead } from '../src/server/leased-read.js'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { CREDENTIAL, createWorld, recordOf, testReader, type World } from './support/world.js'

const database = 'users'
const ON = recordOf('app_users')
const OFF = { ...ON, decree: { ...ON.decree, foreignKeys: false } }
const READS = [
  'PRAGMA main."foreign_keys"',
  'SELECT * FROM pragma_foreign_keys',
  'WITH c AS (SELECT * FROM main.pragma_foreign_keys()) SELECT * FROM c',
]
const ZERO = { columns: ['foreign_keys'], rows: [[0]] }
const query = (sql: string): Operation => ({ op: 'query', database, statement: { sql } })

let rqlited: TestReplica
let world: World
beforeAll(async () => {
  rqlited = await startReplica({ foreignKeys: false })
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [OFF] })
  await world.result({ op: 'execute', database, statement: { sql: 'CREATE TABLE t (a)' } })
})
afterAll(() => rqlited.stop())

test.each(READS)('%s gives 0, in the node and under a lease', async (sql) => {
  expect(await world.result(query(sql))).toEqual(ZERO)
  const lease = await world.service.grant({ credential: CREDENTIAL, database, requests: 0, proven: true })
  const time = { deadline: new Deadline(60_000), timeoutMs: 60_000 }
  const read = { operation: query(sql), released: new AbortController().signal, startedMs: 0, time }
  const answer = lease && (await leasedRead({ ...world.components, reader: testReader() }, { lease, ...read }))
  time.deadline.end()
  expect(answer).toHaveProperty('result', ZERO)
})

test.each(['batch', 'transaction', 'interact'] as const)('so it does among reads and writes: %s', async (op) => {
  for (const first of ['SELECT 1', 'INSERT INTO t VALUES (1)', 'PRAGMA foreign_keys = OFF']) {
    const statements = [first, ...READS].map((sql) => ({ sql }))
    const operation = op === 'interact' ? ({ op, end: 'commit' } as const) : { op }
    const { results } = await world.result<InteractResult>({ ...operation, database, statements })
    expect(results.slice(1)).toMatchObject(READS.map(() => ZERO))
  }
})

test('switching them on is refused', async () => {
  await expect(world.result(query('PRAGMA foreign_keys = ON'))).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
})

test('no view can show the setting of the connection instead', async () => {
  const statement = { sql: 'CREATE VIEW v AS SELECT * FROM pragma_foreign_keys' }
  expect(await world.ask({ op: 'execute', database, statement })).toMatchObject({ ok: false })
})

test('the request that creates the database gets 0 too', async () => {
  const fresh = createWorld({ replicas: { app_users: rqlited.replica } })
  const ask = async () => ({ record: fresh.records.set(OFF.name, OFF).get(OFF.name), created: true })
  Object.assign(fresh.components.coordinator, { ask })
  expect(await fresh.result(query('PRAGMA foreign_keys'))).toEqual(ZERO)
})
