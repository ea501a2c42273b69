import type { RowsResult, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, expect, test } from '@jest/globals'

/** Reads at once, so that rqlited opens several connections, each of which remembers a schema. */
const READS_AT_ONCE = 4

let rqlited: TestReplica
let world: World

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
})
afterAll(() => rqlited.stop())

const database = 'users'
/** What SQLite can answer from the schema that its connection remembers, and the rows for the table below. */
const PRAGMAS = [
  ['table_info', 'child', 2],
  ['table_xinfo', 'child', 2],
  ['table_list', 'child', 1],
  ['foreign_key_list', 'child', 1],
  ['index_list', 'child', 1],
  ['index_info', 'by_name', 1],
  ['index_xinfo', 'by_name', 2],
] as const
const CREATE = ['CREATE TABLE child (name, parent REFERENCES child(name))', 'CREATE INDEX by_name ON child (name)']
const DROP = 'DROP TABLE child'

const change = async (...statements: readonly string[]): Promise<readonly WriteResult[]> => {
  const operation = { op: 'transaction', database, statements: statements.map((sql) => ({ sql })) } as const
  return (await world.result<{ results: WriteResult[] }>(operation)).results
}
const countRows = async (sql: string): Promise<number> =>
  (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows.length

test.each(PRAGMAS)('PRAGMA %s(%s) is true right after a change, on every connection', async (name, argument, rows) => {
  const forms = [`PRAGMA ${name}(${argument})`, `SELECT * FROM pragma_${name}('${argument}')`]
  const reads = Array.from({ length: READS_AT_ONCE }, () => forms).flat()
  const count = (): Promise<readonly number[]> => Promise.all(reads.map(countRows))
  for (let round = 0; round < 2; round += 1) {
    expect(await count()).toEqual(reads.map(() => 0))
    await change(...CREATE)
    expect(await count()).toEqual(reads.map(() => rows))
    await change(DROP)
  }
})

test('a PRAGMA sees what its own transaction has made', async () => {
  const pragmas = PRAGMAS.map(([name, argument]) => `PRAGMA ${name}(${argument})`)
  const results = await change(...CREATE, ...pragmas, DROP)
  expect(results.slice(2, -1).map((result) => result.rows?.length)).toEqual(PRAGMAS.map(([, , rows]) => rows))
})
