import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'

const [TURNS, WRITES] = [20, 5]
const INSERT = {
  sql: 'INSERT INTO notes (text) VALUES (?) RETURNING id, created',
  args: [{ type: 'text', value: 'a' }],
}
const UPDATE = { sql: 'UPDATE notes SET created = CURRENT_TIMESTAMP WHERE id = 1 RETURNING id' }
const READ = { sql: 'SELECT text FROM notes WHERE id = 1' }

const directory = mkdtempSync(join(tmpdir(), 'dbcluster-calls-'))
const file = join(directory, 'calls.json')
let cluster: TestCluster

/** Sends statements in one request of libSQL's protocol. @returns the baton */
const send = async (
  statements: readonly object[],
  { baton = null as unknown, closes = true } = {},
): Promise<unknown> => {
  const requests = [...statements.map((stmt) => ({ type: 'execute', stmt })), ...(closes ? [{ type: 'close' }] : [])]
  const response = await fetch(`${cluster.nodes[0]?.url}/db/counted/v2/pipeline`, {
    method: 'POST',
    headers: { authorization: `Bearer ${cluster.key}` },
    body: JSON.stringify({ baton, requests }),
  })
  const body = (await response.json()) as { baton: unknown; results: { type: string }[] }
  expect(body.results.map(({ type }) => type)).toEqual(requests.map(() => 'ok'))
  return body.baton
}

const transaction = async (): Promise<void> => {
  let baton = await send([{ sql: 'BEGIN IMMEDIATE' }, READ], { closes: false })
  for (const statement of [INSERT, UPDATE]) baton = await send([statement], { baton, closes: false })
  await send([{ sql: 'COMMIT' }], { baton })
}

const countCalls = async (write: () => Promise<unknown>, writes: number): Promise<number> => {
  for (let count = 0; count < writes; count += 1) await write()
  rmSync(file, { force: true })
  process.kill(cluster.nodes[0]?.pid as number, 'SIGURG')
  await eventually('the node has counted', async () => existsSync(file))
  const counts: readonly [string, number][] = JSON.parse(readFileSync(file, 'utf8'))
  return counts.reduce((sum, [, ofFunction]) => sum + Math.floor(ofFunction / writes), 0)
}

beforeAll(async () => {
  const counter = new URL(`support/count-calls.mjs?${new URLSearchParams({ file })}`, import.meta.url)
  cluster = await startTestCluster({
    nodes: 1,
    gateway: false,
    // Optimized code counts fewer calls. With the usual budget, a busy machine would move some transactions to a process.
    launcher: () => ['sh', '-c', `exec "$0" --no-opt --import="${counter}" "$@"`],
    sets: [
      'database.replication_factor=1',
      'http.listen=127.0.0.1:0',
      'http.processes=1',
      'log.level=info',
      'sql.read_budget=10ms',
    ],
  })
  await send([
    { sql: 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text TEXT, created TEXT DEFAULT CURRENT_TIMESTAMP)' },
  ])
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(directory, { recursive: true })
})

test.each([
  ['an insert', 1336, () => send([INSERT])],
  ['an open transaction', 5134, transaction],
])('the calls of our functions and libraries for %s are at most a fifth more than %d', async (_, recorded, write) => {
  await countCalls(write, 20)
  // Timers add calls to a turn, the more the busier the machine is.
  let calls = Number.POSITIVE_INFINITY
  for (let turn = 0; turn < TURNS; turn += 1) calls = Math.min(calls, await countCalls(write, WRITES))
  expect(calls).toBeGreaterThan(recorded / 2)
  expect(calls).toBeLessThanOrEqual(1.2 * recorded)
})
