import type { RowsResult, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'

/** Larger values reach the limit with fewer rows, which is cheaper for CI. */
const BYTES = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? 128 : 16
/** As many as fit the limit. */
const ROWS = 2 ** 23 / BYTES
const TIME_LIMIT_MS = 300_000

let rqlited: TestReplica
let world: World
beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const run = <T>(op: 'execute' | 'query', sql: string): Promise<T> =>
  world.result({ op, database: 'users', statement: { sql } }, { timeoutMs: TIME_LIMIT_MS })
const execute = (sql: string): Promise<WriteResult> => run('execute', sql)

test(
  'a table gets a random value in each row up to the limit, and a clear error beyond it',
  async () => {
    await execute('CREATE TABLE t(id INTEGER PRIMARY KEY, token)')
    await execute(
      `INSERT INTO t(id) WITH c(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM c LIMIT ${ROWS + 1}) SELECT i FROM c`,
    )
    await expect(execute(`UPDATE t SET token = randomblob(${BYTES})`)).rejects.toMatchObject({
      code: 'NONDETERMINISTIC_SQL',
      message: expect.stringContaining('the limit is 8 MiB'),
    })
    expect(await execute(`UPDATE t SET token = randomblob(${BYTES}) WHERE id > 0`)).toMatchObject({
      rowsAffected: ROWS,
    })
    expect((await run<RowsResult>('query', 'SELECT count(DISTINCT token) FROM t')).rows).toEqual([[ROWS]])
  },
  TIME_LIMIT_MS,
)
