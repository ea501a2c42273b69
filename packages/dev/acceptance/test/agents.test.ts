import { execFileSync } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createClient } from '@dbcluster/client'
import { appProgram, eventually, ofAnySize, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { allActive, hibernate } from './support/asleep.js'
import { runCommand } from './support/command.js'
import { makeRowsSoon, rowsAt, writeSoon } from './support/rows.js'
import { raftStateOf, replicasOf } from './support/rqlite-view.js'

let cluster: TestCluster
let store: string
let reader: Agent
let brancher: Agent
/** The branch that one test writes, and the next one promotes. */
let work: string
const clients: Client[] = []

const database = 'shop'
const ALL = 'SELECT n FROM rows'
const NUMBERS = 'WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c)'
const variables = () => ({ DBCLUSTER_URL: cluster.nodes[0]?.url ?? '', DBCLUSTER_API_KEY: cluster.key })
const sdk = () => createClient({ url: variables().DBCLUSTER_URL, apiKey: cluster.key })

type Agent = Awaited<ReturnType<typeof connect>>
const connect = async (...args: string[]) => {
  const client = new Client({ name: 'test', version: '1' })
  clients.push(client)
  await client.connect(
    new StdioClientTransport({
      command: process.execPath,
      args: [appProgram('cli'), 'mcp', ...args],
      env: variables(),
    }),
  )
  const call = async (name: string, input: Record<string, unknown>, options?: Parameters<Client['callTool']>[1]) => {
    const { content, isError = false } = await client.callTool({ name, arguments: input }, options)
    const result = JSON.parse(content[0]?.type === 'text' ? content[0].text : '')
    expect(isError).toBe('error' in result)
    return result
  }
  const data = async (...given: Parameters<typeof call>) => {
    const { error, untrusted_data } = await call(...given)
    expect(error).toBeUndefined()
    return untrusted_data
  }
  return { call, data, close: () => client.close(), tools: (await client.listTools()).tools }
}

/** Calls a tool in a process of its own, as LangChain's adapter does. */
const callAlone = async (name: string, input: Record<string, unknown>, ...args: string[]) => {
  const { call, close } = await connect('--mode', 'branch', ...args)
  return call(name, input).finally(close)
}

beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-agents-'))
  cluster = await startTestCluster(
    ofAnySize({ gateway: false, sets: ['http.listen=127.0.0.1:0', `backup.directory=${store}`] }),
  )
  await makeRowsSoon(cluster, database, [1, 2])
  reader = await connect()
  brancher = await connect('--mode', 'branch')
})
afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()))
  await cluster?.stop()
  await rm(store, { recursive: true })
})

test('by default an agent with an admin key reads, and neither writes nor creates', async () => {
  const { call, data, tools } = reader
  expect(tools.map(({ name, annotations }) => annotations?.readOnlyHint && name)).toEqual([
    'list',
    'schema',
    'query',
    'history',
    'compare',
  ])
  for (const name of ['write', 'branch', 'promote', 'restore'])
    await expect(call(name, { database })).rejects.toThrow('--mode branch')
  for (const sql of ['DELETE FROM rows RETURNING n', 'SELECT 1; DELETE FROM rows', 'PRAGMA user_version = 1'])
    expect(await call('query', { database, sql })).toHaveProperty('error.next_step')
  expect((await call('schema', { database: 'new' })).error.code).toBe('DATABASE_NOT_FOUND')
  expect((await call('query', { database: 'new', sql: ALL })).error.code).toBe('DATABASE_NOT_FOUND')
  expect((await call('query', { database: 'new', sql: ALL, peek: false })).error.code).toBe('INVALID_REQUEST')
  expect((await data('list', {})).databases).toEqual([database])
  expect((await data('schema', { database })).tables).toMatchObject([{ name: 'rows' }])
  expect(await data('query', { database, sql: ALL })).toEqual({ columns: ['n'], rows: [[1], [2]] })
})

test('results are exact, bounded, and marked as data', async () => {
  const args = [{ $int: '9007199254740993' }, { $blob: 'AAE=' }, '"}']
  expect((await reader.data('query', { database, sql: 'SELECT ?, ?, ?', args })).rows).toEqual([args])
  const many = await reader.call('query', { database, sql: `${NUMBERS} SELECT n FROM c LIMIT 500` })
  expect(many).toMatchObject({ truncated: expect.stringContaining('100 of 500 rows'), notice: expect.any(String) })
  const wide = await reader.call('query', { database, sql: `${NUMBERS} SELECT hex(zeroblob(5000)) FROM c LIMIT 50` })
  expect(wide.untrusted_data.rows[0]).toEqual([{ $truncated: '0'.repeat(4_096), length: 10_000 }])
  expect(JSON.stringify(wide).length).toBeLessThan(50_000)
})

/** The reader processes of this cluster that have computed for a second. */
const busyReaders = (): readonly string[] => {
  const lines = execFileSync('ps', ['-eww', '-o', 'pid=,ppid=,times=,args='], { encoding: 'utf8' }).split('\n')
  const processes = lines.map((line) => line.trim().split(/ +/))
  const parents = new Map(processes.map(([pid, parent]) => [Number(pid), Number(parent)]))
  const isOwn = (pid = 0): boolean => pid === process.pid || (pid > 1 && isOwn(parents.get(pid)))
  return processes.flatMap(([pid = '', , seconds, ...args]) =>
    seconds !== '0' && args.join().includes('reader') && isOwn(Number(pid)) ? pid : [],
  )
}

test('a long query reports progress, and its cancellation ends it on the node', async () => {
  const controller = new AbortController()
  const reports: unknown[] = []
  const options = { signal: controller.signal, onprogress: (report: unknown) => void reports.push(report) }
  const endless = reader.call('query', { database, sql: `${NUMBERS} SELECT count(*) FROM c` }, options)
  await eventually('the query runs', () => reports.length > 0 && busyReaders().length > 0, { everyMs: 200 })
  controller.abort()
  await expect(endless).rejects.toThrow()
  await eventually('it ends before its timeout', () => busyReaders().length === 0, { everyMs: 200, limitMs: 5_000 })
})

test('in the mode branch, each conversation writes to its own branch that expires, and the original stays', async () => {
  const { call, data } = brancher
  const [{ branch }, other] = await Promise.all(
    ['3', 'no_such_column'].map((n) => call('write', { database, queries: [`INSERT INTO rows VALUES (${n})`] })),
  )
  work = branch.name
  const rowsOf = async (name: string) => (await data('query', { database: name, sql: ALL })).rows.flat()
  expect(await rowsOf(database)).toEqual([1, 2])
  expect(other.error.code).toBe('SQL_ERROR')
  await data('write', { database: other.branch.name, queries: ['INSERT INTO rows VALUES (8)'] })
  await data('write', { database: work, queries: ['INSERT INTO rows VALUES (4)', 'CREATE TABLE notes (body)'] })
  expect([await rowsOf(work), await rowsOf(other.branch.name)]).toEqual([
    [1, 2, 3, 4],
    [1, 2, 8],
  ])
  await cluster.ask(0, { op: 'delete', database: other.branch.name })
  expect((await cluster.ask(0, { op: 'settings', database: branch.name })).expires_at).toEqual(expect.any(String))

  for (const name of ['promote', 'restore'])
    await expect(call(name, { database: branch.name, as: database })).rejects.toThrow('Only a person')
  expect((await call('branch', { database: branch.name, as: database })).error.code).toBe('INVALID_REQUEST')
  for (const name of ['SHOP', 'demo_shop', '', '*', 'new'])
    expect(await call('write', { database: name, queries: ['DELETE FROM rows'] })).toHaveProperty('error')
  expect((await data('list', {})).databases).toEqual([branch.name, database])
  expect(await rowsAt(cluster, 0, database)).toEqual([1, 2])
})

test('a promotion says that the original has changed after a write, and not after a sleep, a wake or an election', async () => {
  const unchanged = { changes: [{ name: 'notes' }], original_changed: false }
  await hibernate(cluster, 0, database)
  expect(await brancher.data('compare', { database: work })).toMatchObject(unchanged)
  await cluster.ask(0, { op: 'wake', database })
  await allActive(cluster, 0, database)
  await rowsAt(cluster, 0, database)
  const replicas = replicasOf(cluster, database)
  const states = await Promise.all(replicas.map(raftStateOf))
  for (const [at, { pid }] of replicas.entries()) if (states[at]?.leads) process.kill(pid, 'SIGKILL')
  await eventually('a new leader serves', () => rowsAt(cluster, 0, database))
  const { branch, untrusted_data } = await brancher.call('compare', { database: work })
  expect(untrusted_data).toMatchObject(unchanged)

  await writeSoon(cluster, 0, database, 9)
  const place = { directory: cluster.directory, variables: variables() }
  const command = ['db', 'promote', branch.name, database, '--json']
  expect(await runCommand(place, command, 'shop\n')).toMatchObject({ code: 1 })
  expect(await rowsAt(cluster, 0, database)).toContain(9)
  const { stdout, stderr } = await runCommand(place, [...command, '--force'], 'shop\n')
  expect(stdout).toMatch(/The original has changed.* will hold .*"original_changed":true/s)
  expect(stderr).toContain('the original had changed')
  expect(await rowsAt(cluster, 0, database)).toEqual([1, 2, 3, 4])
})

test('a write after the end of its branch fails, and creates nothing', async () => {
  const { branch } = await brancher.call('branch', { database })
  await cluster.ask(0, { op: 'delete', database: branch.name })
  expect((await brancher.call('write', { database: branch.name, queries: ['DELETE FROM rows'] })).error.code).toBe(
    'DATABASE_NOT_FOUND',
  )
  expect((await brancher.data('list', {})).databases).not.toContain(branch.name)
  expect((await brancher.data('query', { database, sql: ALL })).rows).toHaveLength(4)
})

test('a branch works in any process, and its limit counts the branches of all', async () => {
  const { branch } = await callAlone('write', { database, queries: ['INSERT INTO rows VALUES (5)'] })
  const second = await callAlone('write', { database: branch.name, queries: ['INSERT INTO rows VALUES (6)'] })
  expect(second.branch).toEqual(branch)
  const read = await callAlone('query', { database: branch.name, sql: ALL })
  expect([read.branch, read.untrusted_data.rows.flat()]).toEqual([branch, [1, 2, 3, 4, 5, 6]])
  expect((await callAlone('branch', { database }, '--max-branches', '2')).error.code).toBe('QUOTA_EXCEEDED')
  expect(await rowsAt(cluster, 0, database)).toEqual([1, 2, 3, 4])
})

test('a branch that only looks like one of the agent gets no write, and its own branch knows of a change of the first original', async () => {
  const other = `agent-${'0'.repeat(16)}-${database}`
  await using client = sdk()
  const shop = await client.database(database)
  await shop.branch(other, { expiresAt: new Date(Date.now() + 3_600_000), wake: false })
  const { branch } = await brancher.call('write', { database: other, queries: ['DELETE FROM rows'] })
  expect([branch.original, await rowsAt(cluster, 0, other)]).toEqual([other, [1, 2, 3, 4]])
  const compare = () => brancher.data('compare', { database: branch.name, from: database })
  expect(await compare()).toMatchObject({ original_changed: false })
  await shop.execute('UPDATE rows SET n = n')
  expect(await compare()).toMatchObject({ original_changed: true })
})

test("after another customer has taken a deleted name, nobody takes the earlier customer's branch for one of it", async () => {
  await using client = sdk()
  await client.databases.create('acme', { from: database, wake: false })
  const { branch } = await brancher.call('write', { database: 'acme', queries: ['INSERT INTO rows VALUES (77)'] })
  const branches = () => client.databases.list({ labels: { branch_of: 'acme' } })
  const { backup } = await client.backups.create('acme')
  await client.databases.delete('acme')
  expect(await branches()).toEqual([branch.name])
  await client.databases.create('acme', { from: database, wake: false })
  expect(await branches()).toEqual([])

  expect((await brancher.call('query', { database: branch.name, sql: ALL })).error.message).toContain('was deleted')
  expect((await brancher.call('branch', { database: branch.name })).error.message).toContain('was deleted')
  const read = await brancher.call('query', { database: 'acme', sql: ALL })
  expect([read.branch, read.untrusted_data.rows.flat()]).toEqual([undefined, [1, 2, 3, 4]])
  const past = await brancher.call('branch', { database: 'acme', at: backup?.takenAt })
  expect(past).toMatchObject({ error: { message: expect.stringContaining('was deleted') } })
  const promoted = await (await connect('--mode', 'full')).call('promote', { database: branch.name, as: 'acme' })
  expect([promoted.error?.code, await rowsAt(cluster, 0, 'acme')]).toEqual(['CONFLICT', [1, 2, 3, 4]])

  const place = { directory: cluster.directory, variables: variables() }
  const { stdout, stderr } = await runCommand(place, ['db', 'promote', branch.name, 'acme', '--json'], 'acme\n')
  expect(stdout).toContain('The original was deleted, and another database has its name now')
  expect(stdout).not.toContain('originalChanged')
  expect(stderr).toContain('an earlier database named acme')
  const refusal = { code: 'CONFLICT', message: expect.stringContaining('an earlier database named acme') }
  await expect((await client.database(branch.name)).promote('acme', { force: true })).rejects.toMatchObject(refusal)
  await expect(client.backups.restore('acme', { at: backup?.takenAt, replace: true })).rejects.toMatchObject(refusal)
  expect(await rowsAt(cluster, 0, 'acme')).toEqual([1, 2, 3, 4])
})

test('in the mode full, an agent branches, promotes, writes, and undoes the write', async () => {
  const { data, tools } = await connect('--mode', 'full')
  expect(tools.flatMap(({ name, annotations }) => (annotations?.destructiveHint ? name : []))).toEqual([
    'write',
    'branch',
    'promote',
    'restore',
  ])
  await data('branch', { database, as: 'trial' })
  expect(await data('promote', { database: 'trial', as: database })).toMatchObject({ original_changed: false })
  expect((await data('write', { database, queries: ['DELETE FROM rows'] })).results).toMatchObject([
    { rows_affected: 4 },
  ])
  const { position } = await eventually(
    'the history has the write',
    async () => (await data('history', { database, match: 'DELETE' })).entries[0],
    { everyMs: 200 },
  )
  await data('restore', { database, as: database, before: position, replace: true })
  expect(await rowsAt(cluster, 0, database)).toEqual([1, 2, 3, 4])
})
