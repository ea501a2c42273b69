import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { DatabasePage, UsageResult } from '@dbcluster/protocol'
import {
  createHttpHelper,
  eventually,
  type HttpHelper,
  PLAYS_ALL,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { createClient } from '@libsql/client/http'
import { describeLiveQueries } from '../suites/live-queries.js'
import { allActive, hibernate } from '../support/asleep.js'
import { CommandTerminal, runCommand } from '../support/command.js'
import { errorOf, failure } from '../support/errors.js'
import { nodeAt, placedOn } from '../support/placement.js'
import { replicasOf } from '../support/rqlite-view.js'

const SLEEP_MS = 3_000
/** Three have a replica of a database, and one has none. */
const NODES = [0, 1, 2, 3]
const OUTSIDER = 3
/** Several peeks fall into each idle time. */
const PEEK_PAUSE_MS = SLEEP_MS / 6
const BY_KEY = 'SELECT name FROM users WHERE id = ?'

const store = mkdtempSync(join(tmpdir(), 'dbcluster-usage-'))
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: NODES.length,
    launcher: (index) => [
      'env',
      // One node shows that the counts of several processes add up.
      `DBCLUSTER_HTTP__PROCESSES=${index === 0 || PLAYS_ALL ? 2 : 1}`,
      // Otherwise it would replace a killed node that restarts slowly.
      ...(index === OUTSIDER ? ['DBCLUSTER_DATABASE__MAX_DATABASES=0'] : []),
    ],
    sets: [
      `backup.directory=${store}`,
      `database.hibernation_timeout=${SLEEP_MS}ms`,
      'database.balance=false',
      'http.listen=127.0.0.1:0',
      'http.cors_origins=[https://app.example]',
    ],
    keys: {
      other: { app: 'other', scope: 'admin' },
      reader: { app: 'demo', scope: 'read' },
      onlyShop: { app: 'demo', scope: 'read', databases: ['shop'] },
    },
  })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

const httpAt = (node: number, key = cluster.key): HttpHelper => createHttpHelper(() => nodeAt(cluster, node).url, key)
const everyHttp = (): readonly HttpHelper[] => [...NODES.map((node) => httpAt(node)), cluster.http]
const usageOf = (database: string, node = 0): Promise<UsageResult> => cluster.ask(node, { op: 'usage', database })
const execute = (database: string, sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
const pageOf = async (query: string, key = cluster.key): Promise<DatabasePage> =>
  (await cluster.http.request(`/v1/databases?${query}`, { key })).body as DatabasePage
const namesOn = async (query: string, key?: string): Promise<readonly string[]> =>
  (await pageOf(query, key)).databases.map(({ database }) => database)

const makeUsers = async (database: string): Promise<void> => {
  await execute(database, 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT)')
  await execute(database, "INSERT INTO users VALUES (1, 'Alice'), (2, 'Bob')")
}

/** How the counts of a database change during some work. */
const added = async (database: string, work: () => Promise<unknown>) => {
  const before = await usageOf(database)
  await work()
  const after = await usageOf(database, 3)
  const keys = ['reads', 'writes', 'errors', 'rows_returned', 'rows_changed'] as const
  return Object.fromEntries(keys.map((key) => [key, after[key] - before[key]] as const).filter(([, n]) => n !== 0))
}

describe('usage', () => {
  const database = 'shop'
  const insert = (id: number) => ({ sql: `INSERT INTO users VALUES (${id}, 'secret ${id}')` })
  beforeAll(() => makeUsers(database))

  test('counts each read once: at every node, through the gateway, and over libp2p', async () => {
    const read = async (): Promise<void> => {
      for (const http of everyHttp()) {
        for (const consistency of ['weak', 'strong', 'none']) {
          const reads = Array.from({ length: 10 }, () =>
            http.post('query', { database, sql: BY_KEY, args: [1], consistency }),
          )
          for (const { status } of await Promise.all(reads)) expect(status).toBe(200)
        }
      }
      for (const node of NODES)
        await cluster.ask(node, { op: 'query', database, statement: { sql: BY_KEY, args: [2] } })
    }
    expect(await added(database, read)).toEqual({ reads: 154, rows_returned: 154 })
    await hibernate(cluster, 0, database)
    expect(await added(database, read)).toEqual({ reads: 154, rows_returned: 154 })
  })

  test('counts writes, and the statements of batches and transactions up to the one that fails', async () => {
    const writes = async (): Promise<void> => {
      for (const [at, http] of everyHttp().entries()) await http.post('exec', { database, ...insert(10 + at) })
    }
    expect(await added(database, writes)).toEqual({ writes: 5, rows_changed: 5 })
    const batch = { op: 'batch' as const, database, statements: [insert(20), insert(20), { sql: 'SELECT 1' }] }
    const counts = { reads: 1, writes: 2, errors: 1, rows_returned: 1, rows_changed: 1 }
    expect(await added(database, () => cluster.ask(1, batch))).toEqual(counts)
    for (const reportsFailure of [false, true]) {
      const statements = [insert(30), insert(30), insert(31)]
      const work = () => failure(cluster.ask(2, { op: 'transaction', database, statements, reportsFailure }))
      expect(await added(database, work)).toEqual({ writes: 2, errors: 1 })
    }
  })

  test('counts the statements of a libSQL client, also in an open transaction', async () => {
    const client = createClient({ url: `${cluster.gateway.url}/db/${database}/`, authToken: cluster.key })
    const work = async (): Promise<void> => {
      await client.execute('SELECT 1')
      await client.batch([insert(40).sql, insert(41).sql], 'write')
      const transaction = await client.transaction('write')
      for (const sql of ['SAVEPOINT a', insert(42).sql, 'RELEASE a', 'SELECT 2']) await transaction.execute(sql)
      await transaction.commit()
    }
    expect(await added(database, work)).toEqual({ reads: 2, writes: 3, rows_returned: 2, rows_changed: 3 })
    client.close()
  })

  test('counts failed statements, and nothing for a refused credential or a missing database', async () => {
    const fail = async (): Promise<void> => {
      for (const http of everyHttp()) {
        await http.post('query', { database, sql: "SELECT * FROM nowhere WHERE a = 'secret'" })
        await http.post('exec', { database, sql: "SELEKT 'secret'" })
        await http.post('query', { database, sql: "SELECT 1 WHERE 2 = 'the boys' secret and the girls' '" })
        await http.post('exec', { database, sql: 'UPDATE users SET name = secret' })
      }
    }
    expect(await added(database, fail)).toEqual({ reads: 10, writes: 10, errors: 20 })
    const refused = async (): Promise<void> => {
      expect((await httpAt(0, 'wrong').post('query', { database, sql: 'SELECT 1' })).status).toBe(401)
      const batch = { op: 'batch' as const, database, statements: [insert(50)] }
      expect(await failure(cluster.ask(1, batch, { credential: cluster.keys.reader ?? '' }))).toBe('FORBIDDEN')
    }
    expect(await added(database, refused)).toEqual({})
    expect(await failure(usageOf('missing'))).toBe('DATABASE_NOT_FOUND')
  })

  test('has statements without their values, and their plans while the database sleeps', async () => {
    const update = 'UPDATE users SET name = ? WHERE name = ?'
    const scans = async (): Promise<Record<string, boolean | null>> => {
      await hibernate(cluster, 0, database)
      // A response lacks the plans while the replicas are slow to stop.
      const statements = await eventually('the plans are known', async () => {
        const found = (await usageOf(database, 1)).statements
        return (
          [BY_KEY, update].every((sql) => found.some((one) => one.fingerprint === sql && one.full_scan !== null)) &&
          found
        )
      })
      expect(JSON.stringify(statements)).not.toContain('secret')
      expect((await cluster.ask(0, { op: 'status', database })).status).toBe('hibernating')
      return Object.fromEntries(statements.map(({ fingerprint, full_scan }) => [fingerprint, full_scan]))
    }
    await execute(database, "UPDATE users SET name = 'x' WHERE name = 'secret'")
    await execute(database, 'DELETE FROM users WHERE instr("name", "secret")')
    const quoted = 'DELETE FROM users WHERE instr("name", ?)'
    expect(await scans()).toMatchObject({ [BY_KEY]: false, [update]: true, [quoted]: true, 'SELEKT ?': null })
    await execute(database, 'CREATE INDEX by_name ON users (name)')
    expect(await scans()).toMatchObject({ [update]: false })
  })

  test('has the own time of each statement on every way, and ranks by it', async () => {
    const database = 'timed'
    await makeUsers(database)
    const heavy = (name: string) => ({
      sql: `WITH c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c LIMIT 1000000) SELECT count(*) AS ${name} FROM c`,
    })
    const light = (name: string) => ({ sql: `SELECT name AS ${name} FROM users WHERE id = 1` })
    const write = (name: string) => ({ sql: `UPDATE users AS ${name} SET name = 'x' WHERE id = 1` })
    await hibernate(cluster, 0, database)
    await execute(database, write('waited').sql)
    for (const node of NODES) {
      await httpAt(node).post('query', { database, ...light(`read${node}`) })
      await cluster.ask(node, { op: 'execute', database, statement: write(`write${node}`) })
    }
    await cluster.ask(0, { op: 'batch', database, statements: [light('a'), heavy('heavy_batch')] })
    await cluster.ask(1, { op: 'transaction', database, statements: [write('b'), heavy('heavy_transaction')] })
    const statements = [{ sql: 'SAVEPOINT s' }, light('c'), heavy('heavy_open')]
    await cluster.ask(2, { op: 'interact', database, statements, end: 'rollback' })
    await cluster.ask(OUTSIDER, { op: 'query', database, statement: heavy('heavy_forwarded') })

    const found = (await usageOf(database)).statements
    expect(found.filter(({ own_ms = 0, total_ms }) => own_ms <= 0 || total_ms <= 0)).toEqual([])
    expect(found.slice(0, 4).filter(({ fingerprint }) => !fingerprint.includes('heavy_'))).toEqual([])
    const waited = found.find(({ fingerprint }) => fingerprint.includes('waited'))
    expect(waited?.own_ms).toBeLessThan((waited?.total_ms ?? 0) / 2)
    expect(waited?.plan).toEqual(['SEARCH waited USING INTEGER PRIMARY KEY (rowid=?)'])
    const { body } = await cluster.http.request(`/v1/database/usage?database=${database}&sort=rows`)
    expect((body as UsageResult).statements[0]).toMatchObject({ rows: 2 })
    await cluster.ask(0, { op: 'delete', database })
  })

  test('a comparison of schemas needs both databases in the credential', async () => {
    for (const query of ['database=shop&from=other', 'database=other&from=shop']) {
      const { status } = await cluster.http.request(`/v1/database/diff?${query}`, { key: cluster.keys.onlyShop ?? '' })
      expect(status).toBe(403)
    }
  })

  test('logs a statement that timed out once, with its key and without its values', async () => {
    const sql = "WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT count(*), 'secret' FROM c"
    const operation = { op: 'query', database, statement: { sql } } as const
    expect(await failure(cluster.ask(2, operation, { timeoutMs: 1_500 }))).toBe('TIMEOUT')
    const lines = await eventually('the statement is logged', () => {
      const found = cluster.nodes
        .flatMap(({ output }) => output.split('\n'))
        .filter((line) => line.includes('RECURSIVE'))
      return found.length > 0 ? found : undefined
    })
    expect(lines).toHaveLength(1)
    for (const part of ['A statement was slow', 'key_id', database, 'count(*), ? FROM c'])
      expect(lines[0]).toContain(part)
    expect(lines[0]).not.toContain('secret')
  })

  test('takes no short timeout of a client for a failure of dbcluster', async () => {
    const sql = 'WITH RECURSIVE c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c) SELECT count(*) FROM c'
    const headers = { 'x-timeout-ms': '300' }
    for (const http of everyHttp()) {
      for (const peek of [true, false]) {
        const json = { database, sql, peek }
        const answer = await http.request('/v1/database/query', { method: 'POST', headers, json })
        expect(errorOf(answer).code).toBe('TIMEOUT')
      }
    }
    // This collects the counts of all processes.
    await usageOf(database)
    const { problems } = await cluster.ask(0, { op: 'overview' })
    expect(problems.map(({ condition }) => condition)).not.toContain('DbclusterRequestsFail')
  })
})

describe('peeks', () => {
  const database = 'looked-at'
  const READS = [
    BY_KEY.replace('?', '1'),
    "SELECT name FROM pragma_table_xinfo('users')",
    'SELECT name FROM pragma_table_list',
    "SELECT count(*) FROM pragma_index_list('users')",
    'SELECT sql FROM sqlite_schema',
    'EXPLAIN QUERY PLAN SELECT * FROM users',
  ]
  const look = async (): Promise<void> => {
    for (const http of everyHttp()) {
      const asked = READS.map((sql) => http.post('query', { database, sql, peek: true }))
      const answers = await Promise.all([...asked, http.post('schema', { database, peek: true })])
      expect(answers.filter(({ status }) => status !== 200).map(({ text }) => text)).toEqual([])
    }
    await Promise.all([usageOf(database), pageOf('sort=size')])
  }

  test('create no database', async () => {
    for (const http of everyHttp())
      expect(errorOf(await http.post('query', { database, sql: 'SELECT 1', peek: true })).code).toBe(
        'DATABASE_NOT_FOUND',
      )
  })

  test('keep no database awake, wake none, and do not count', async () => {
    await makeUsers(database)
    const summary = async () => (await pageOf(`search=${database}`)).databases[0]
    const { last_query } = (await summary()) ?? {}
    await eventually(
      'the database falls asleep between peeks',
      async () => {
        await look()
        return (await summary())?.summary === '3 of 3 replicas asleep'
      },
      { everyMs: PEEK_PAUSE_MS },
    )
    for (const untilMs = Date.now() + 2 * SLEEP_MS; Date.now() < untilMs; await pause(PEEK_PAUSE_MS)) await look()
    const after = await summary()
    expect(after).toMatchObject({ status: 'hibernating', awake_because: null, reads: 0, writes: 2, wakes: 1 })
    // The time is computed from an age, so it varies a little. The last peek was more than twice this much later.
    expect(Math.abs(Date.parse(after?.last_query ?? '') - Date.parse(last_query ?? ''))).toBeLessThan(SLEEP_MS)
  })

  test('a wake counts once, and a new database of the same name starts at 0', async () => {
    await cluster.ask(0, { op: 'wake', database })
    await allActive(cluster, 0, database)
    const usage = await usageOf(database)
    expect(usage).toMatchObject({ wakes: 2, writes: 2 })
    expect(usage.seconds_awake).toBeGreaterThan(SLEEP_MS / 1_000)
    await cluster.ask(0, { op: 'delete', database })
    await cluster.ask(0, { op: 'open', database })
    expect(await usageOf(database)).toMatchObject({ writes: 0, wakes: 1, statements: [] })
  })
})

describe('lists and series', () => {
  test('sort by size, and have the data apart from the log', async () => {
    await execute('looked-at', 'CREATE TABLE big AS SELECT zeroblob(2000000) AS content')
    await eventually('the size is measured', async () => (await namesOn('sort=size'))[0] === 'looked-at')
    const [big] = (await pageOf('sort=size')).databases
    expect(big?.data_bytes).toBeGreaterThan(2_000_000)
    expect(big?.data_bytes).toBeLessThan(2_100_000)
    expect(await namesOn('sort=requests')).toEqual(['shop', 'looked-at'])
  })

  test('keep tenants apart', async () => {
    const { other, onlyShop = '' } = cluster.keys
    await httpAt(0, other).post('exec', { database: 'shop', sql: 'CREATE TABLE theirs (a)' })
    expect((await pageOf('', other)).databases).toMatchObject([{ app: 'other', database: 'shop', reads: 0, writes: 1 }])
    expect(await namesOn('sort=time', onlyShop)).toEqual(['shop'])
    for (const path of ['/v1/activity', '/v1/databases?app=other', '/v1/database/usage?database=looked-at'])
      expect(errorOf(await cluster.http.request(path, { key: onlyShop })).code).toBe('FORBIDDEN')
    const { points } = await cluster.ask(1, { op: 'activity', period: 'hour' }, { credential: other ?? '' })
    expect(points.reduce((sum, { requests }) => sum + requests, 0)).toBe(1)
    const ours = (await cluster.ask(1, { op: 'activity', period: 'day' })).points
    expect(ours.some(({ wakes, wake_ms }) => wakes > 0 && wake_ms !== null)).toBe(true)
  })
})

describe('the commands', () => {
  const init = () => ({ directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } })
  const local = (): string[] => ['--data-dir', nodeAt(cluster, 0).dataDir]
  const run = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommand(init(), args)
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    return stdout
  }

  test('db usage and db list --sort', async () => {
    expect(await run('db', 'usage', 'demo_shop', ...local())).toMatch(
      / 308 .* no +SELECT name FROM users WHERE id = \?/,
    )
    const usage = JSON.parse(await run('db', 'usage', 'looked-at', '--json', '--url', cluster.gateway.url))
    expect(usage).toMatchObject({ database: 'looked-at', writes: 1 })
    expect(await run('db', 'list', '--sort', 'requests', ...local())).toMatch(/^DATABASE .* REQUESTS .*\ndemo_shop /)
    expect(await run('db', 'list', '--sort', 'time', '--url', cluster.gateway.url)).toMatch(/^DATABASE .*\nshop /)
  })

  test('top shows the database that is busy now, in a pipe and in a terminal', async () => {
    let isOver = false
    const load = (async () => {
      for (; !isOver; await pause(20)) await httpAt(0).post('query', { database: 'looked-at', sql: 'SELECT 1' })
    })()
    const terminal = new CommandTerminal(init(), ['top', '--interval', '1', ...local()])
    try {
      expect(await run('top', '--interval', '1', '--url', cluster.gateway.url)).toMatch(/READS\/S .*\ndemo_looked-at /)
      await terminal.shows('other_shop')
      terminal.type('s')
      await terminal.shows('Sorted by size')
      terminal.type('q')
      expect(await terminal.ended()).toBe(0)
    } finally {
      terminal.stop()
      isOver = true
      await load
    }
  })
})

describeLiveQueries(() => cluster, OUTSIDER)

test('without a majority, usage names the silent nodes, and a peek names the cause', async () => {
  const database = 'shop'
  await hibernate(cluster, 0, database)
  const [left = 0, ...gone] = await placedOn(cluster, 0, database)
  const silent = gone.map((node) => nodeAt(cluster, node).peerId).sort()
  await Promise.all(gone.map((node) => nodeAt(cluster, node).kill('SIGKILL')))
  expect((await usageOf(database, left)).silent_nodes).toEqual(silent)
  const refused = await eventually('the lease of earlier reads has lost its support', async () =>
    errorOf(await httpAt(left).post('query', { database, sql: 'SELECT 1', peek: true })),
  )
  expect(refused).toMatchObject({
    code: 'DATABASE_UNAVAILABLE',
    details: { missing_nodes: expect.arrayContaining(silent) },
  })
  expect(replicasOf(cluster, database)).toEqual([])
})
