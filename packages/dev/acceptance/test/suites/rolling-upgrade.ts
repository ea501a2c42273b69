/** Three nodes of the last release are upgraded one at a time, while its SDK and its gateway write (invariant I14). The tests follow one another. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { type Client, createClient } from '@dbcluster/client'
import { errorTraits, LEVEL } from '@dbcluster/protocol'
import {
  appProgram,
  type EarlierRelease,
  eventually,
  inTurn,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { nodeAt } from '../support/placement.js'
import { startWriters, type Writers } from '../support/writers.js'

const NODES = [0, 1, 2]
const BOTH = { match: ['busy', 'sleeper'] }

const all = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const found: T[] = []
  for await (const item of items) found.push(item)
  return found
}

type Way = [name: string, client: () => Client]

/** The release from which the nodes are upgraded. */
export interface Upgrade {
  readonly old: EarlierRelease
  readonly level: number
}

/** Registers the tests. */
export const testRollingUpgrade = ({ old, level }: Upgrade): void => {
  const NEW = appProgram('node')
  const store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))

  let cluster: TestCluster
  let oldSdk: Client
  let writers: Writers
  const reads = { counts: [0, 0, 0], stale: [] as string[], ending: new AbortController() }

  /** Reads in bursts, so that followers request leases. */
  const keepReading = async (node: number): Promise<void> => {
    const query = { op: 'query', database: 'busy', statement: { sql: 'SELECT count(*) FROM rows' } } as const
    for (let turn = 1; !reads.ending.signal.aborted; turn += 1) {
      const expected = writers.acknowledged.length
      const found = (await cluster.ask(node, query).catch(() => undefined))?.rows[0]?.[0]
      if (found !== undefined) reads.counts[node] = (reads.counts[node] ?? 0) + 1
      if (Number(found) < expected) reads.stale.push(`${found} of ${expected} rows at node ${node}`)
      if (found === undefined || turn % 4 === 0) await pause(1_000)
    }
  }

  beforeAll(async () => {
    const sets = [`backup.directory=${store}`, 'http.listen=127.0.0.1:0', 'http.processes=1']
    cluster = await startTestCluster({ programs: old, sets })
    const sdk = await import(pathToFileURL(old.sdk).href)
    const bootstrapPeers = cluster.nodes.flatMap((node) => node.multiaddrs)
    oldSdk = sdk.createClient({ bootstrapPeers, networkKey: cluster.networkKey, apiKey: cluster.key })
    // Without a constraint, a write that is applied twice shows.
    const create = async () => (await oldSdk.database('busy')).execute('CREATE TABLE IF NOT EXISTS rows (n)')
    await eventually('the table exists', create)
    await oldSdk.databases.create('sleeper', { from: 'busy' })
    await hibernate(cluster, 0, 'sleeper')
    writers = await startWriters([oldSdk, cluster.httpClient()], 'busy', { each: 1 })
    for (const node of NODES) void keepReading(node)
  })

  afterAll(async () => {
    reads.ending.abort()
    await writers?.stop()
    await oldSdk?.close()
    await cluster?.stop()
    rmSync(store, { recursive: true, force: true })
  })

  const restart = async (index: number, program: string): Promise<void> => {
    await nodeAt(cluster, index).kill('SIGTERM')
    await nodeAt(cluster, index).start(program)
    await cluster.settled()
    await allActive(cluster, index, 'busy')
    await writers.reached(writers.acknowledged.length + 5)
  }

  const clientAt = (node: number): Client => createClient({ url: nodeAt(cluster, node).url, apiKey: cluster.key })

  /** Reads and writes with a command, and lists the nodes. */
  const useCommand = async (program: string, node: number): Promise<void> => {
    const init = { program, directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }
    const { url, dataDir } = nodeAt(cluster, node)
    const script =
      'CREATE TABLE notes (n);\nBEGIN;\nINSERT INTO notes VALUES (41);\nCOMMIT;\nSELECT n + 1 FROM notes;\nDROP TABLE notes;\n'
    const [shell, list] = await Promise.all([
      runCommand(init, ['db', 'shell', 'busy', '--url', url], script),
      runCommand(init, ['node', 'list', '--data-dir', dataDir]),
    ])
    expect(shell).toMatchObject({ code: 0, stdout: expect.stringContaining('42') })
    expect(list.stdout.match(/ healthy /g)).toHaveLength(NODES.length)
  }

  const levels = () => Promise.all(NODES.map(async (node) => (await cluster.ask(node, { op: 'networkStatus' })).level))

  test(`with two of three nodes upgraded, the network stays at level ${level}`, async () => {
    for (const node of [0, 1]) await restart(node, NEW)
    expect(await levels()).toEqual([level, level, level])
    const tooNew = { op: 'promote', database: 'busy', as: 'sleeper', force: true } as const
    await expect(cluster.ask(0, tooNew)).rejects.toMatchObject({ code: 'UPGRADE_REQUIRED' })
  })

  test.each<Way>([
    ['new-node', () => clientAt(0)],
    ...inTurn<Way>([
      ['old-node', () => clientAt(2)],
      ['libp2p', () => cluster.client()],
    ]),
  ])('today’s SDK manages databases in the mixed network: %s', (name, client) => manage(client(), name))

  test.each(NODES)(
    'a request with the last statement and the commit of a transaction works at node %i',
    async (node) => {
      const step = (sql: string) => ({ op: 'interact' as const, database: 'busy', statements: [{ sql }] })
      const { transaction = '' } = await cluster.ask(node, step(`CREATE TABLE at${node} (n)`))
      const ended = await cluster.ask(node, { ...step(`INSERT INTO at${node} VALUES (1)`), transaction, end: 'commit' })
      expect(ended).toEqual({ results: [expect.objectContaining({ rowsAffected: 1 })] })
      const statement = { sql: `SELECT n FROM at${node}` }
      expect(await cluster.ask(node, { op: 'query', database: 'busy', statement })).toMatchObject({ rows: [[1]] })
    },
  )

  test.each<Way>([
    ['new-node', () => clientAt(0)],
    ['old-node', () => clientAt(2)],
    ['old-gateway', () => cluster.httpClient()],
    ['libp2p', () => cluster.client()],
  ])('a query over many and the feed work in the mixed network: %s', async (_, client) => {
    const { databases } = client()
    expect(await all(databases.query(BOTH, 'SELECT count(*) > 0 FROM rows'))).toMatchObject([
      { database: 'busy', values: [[1]] },
      { database: 'sleeper', values: [[0]] },
    ])
    expect(await all(databases.changes(BOTH))).toMatchObject([{ change: 'created' }, { change: 'created' }])
  })

  test.each(NODES)('a narrow token follows a live query in the mixed network at node %i', async (node) => {
    const { token } = await clientAt(0).tokens.create('busy', { rowsOnly: true })
    await using client = createClient({ url: nodeAt(cluster, node).url, token })
    const results = (await client.database('busy')).watch('SELECT count(*) > 0 FROM rows')
    expect((await results.next()).value).toMatchObject({ values: [[1]] })
  })

  test('today’s command works at the old node', () => useCommand(appProgram('cli'), 2))

  test('a node can go back after that, and with the last upgrade the level rises', async () => {
    await restart(0, old.node)
    for (const node of [0, 2]) await restart(node, NEW)
    await eventually('all nodes have the level', async () => (await levels()).every((one) => one === LEVEL))
  })

  test.each(
    inTurn<Way>([
      ['old-sdk', () => oldSdk],
      ['old-gateway', () => cluster.httpClient()],
    ]),
  )('programs of the release manage databases at the new level: %s', (name, client) => manage(client(), name))

  test('a narrow token stays narrow at the gateway of the release', async () => {
    const { token } = await clientAt(0).tokens.create('busy', { rowsOnly: true })
    await using client = createClient({ url: cluster.gateway.url, token })
    const db = await client.database('busy')
    await db.query('SELECT count(*) FROM rows')
    await expect(db.query('SELECT * FROM sqlite_schema')).rejects.toMatchObject({ code: 'SQL_FORBIDDEN' })
  })

  test('the command of the release works at the new level', () => useCommand(old.command, 0))

  test('a database that has slept since the release is compared with a template, and sleeps on', async () => {
    const compare = () => clientAt(1).databases.behind({ template: 'busy', match: ['sleeper'] })
    await eventually('both schemas are known', async () => (await compare()).counts.different === 1)
    expect(await cluster.ask(1, { op: 'status', database: 'sleeper' })).toMatchObject({ status: 'hibernating' })
  })

  test('the feed reads a database that has slept since the release to the end of its run', async () => {
    const [{ databases }, filters] = [clientAt(1), { match: ['sleeper'] }]
    const feed = databases.changes(filters, { statement: 'SELECT count(*) FROM rows' })
    expect(await all(feed)).toMatchObject([
      { change: 'created', position: expect.stringMatching(/\/\d+$/), result: { values: [[0]] } },
    ])
    expect(await all(databases.changes(filters, { since: feed.positions }))).toEqual([])
  })

  test('no read at any node has lacked an acknowledged write', () => {
    reads.ending.abort()
    expect(reads.stale).toEqual([])
    expect(Math.min(...reads.counts)).toBeGreaterThan(10)
  })

  test('the database and its history have each acknowledged write once, and no message was refused', async () => {
    const errors = [...writers.errors]
    await writers.stop()
    expect(errors.filter((code) => code !== 'OUTCOME_UNKNOWN' && !errorTraits(code).retryable)).toEqual([])
    const client = clientAt(1)
    await client.backups.restore('busy', { as: 'replayed', at: new Date() })
    for (const name of ['busy', 'replayed']) {
      const rows = await rowsOf(client, name)
      expect(new Set(rows).size).toBe(rows.length)
      expect(writers.acknowledged.filter((n) => !rows.includes(n))).toEqual([])
    }
    // The history has gone on in packs, and has no gap.
    expect(readdirSync(store)).toContain('packs')
    expect(await client.backups.check('busy')).toMatchObject({ damaged: [], gaps: [] })
    const lines = [...cluster.nodes, cluster.gateway].flatMap(({ output }) => output.split('\n'))
    expect(lines.filter((line) => /Ignored an invalid|message was refused|Refused a node|banned/i.test(line))).toEqual(
      [],
    )
  })
}

/** The numbers in the table `rows`, sorted. */
export const rowsOf = async (client: Client, name: string): Promise<readonly number[]> =>
  (await (await client.database(name)).query<{ n: number }>('SELECT n FROM rows ORDER BY n')).rows.map(({ n }) => n)

/** Imports into an empty database, writes in an open transaction, backs it up, branches, protects, replaces and deletes it. */
export const manage = async (client: Client, name: string): Promise<void> => {
  const [database, branch] = [await client.database(name), `${name}-branch`]
  await client.databases.import(name, new Blob(['CREATE TABLE rows (n); INSERT INTO rows VALUES (1);']))
  await database.transaction((open) => open.execute('INSERT INTO rows VALUES (2)'))
  const { backup } = await client.backups.create(name)
  await database.execute('INSERT INTO rows VALUES (3)')
  await database.branch(branch)
  await database.changeSettings({ protected: true })
  await expect(client.databases.delete(name)).rejects.toMatchObject({ code: 'DATABASE_PROTECTED' })
  await database.changeSettings({ protected: false })
  // The SDKs of the oldest releases have only snake case.
  const at = backup?.takenAt ?? (backup as { taken_at?: string } | undefined)?.taken_at
  await client.backups.restore(name, { replace: true, at })
  expect(await rowsOf(client, name)).toEqual([1, 2])
  expect(await rowsOf(client, branch)).toEqual([1, 2, 3])
  for (const one of [name, branch]) await client.databases.delete(one)
  await expect(database.status()).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
}
