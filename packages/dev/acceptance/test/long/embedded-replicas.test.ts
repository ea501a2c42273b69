import { randomUUID } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Client, Database } from '@dbcluster/client'
import {
  eventually,
  findPortRanges,
  type RqlitedRef,
  startTestCluster,
  type TestCluster,
  whileFrozen,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { testSyncModel } from '../suites/sync-model.js'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { EmbeddedClient } from '../support/embedded-client.js'
import { heal } from '../support/features/faults.js'
import { filesWith } from '../support/files-with.js'
import { leaderOf, nodeAt } from '../support/placement.js'
import { writeSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'
import { SyncProxy } from '../support/sync/proxy.js'
import { sourceOf } from '../support/sync/source.js'

const ROWS = 'CREATE TABLE rows (n INTEGER PRIMARY KEY)'
const BALLAST = 'CREATE TABLE ballast AS SELECT hex(zeroblob(220000)) AS b'
const LAST = 'SELECT max(n) FROM rows'
/** The client would send a PRAGMA to the nodes. */
const INTEGRITY = 'SELECT * FROM pragma_integrity_check'

/** The model moves a replica to the node that has none. */
const NODES = 4

const metricsPorts = (await findPortRanges(NODES, 1)).map(({ start }) => start)
const temporary = mkdtempSync(join(tmpdir(), 'dbcluster-embedded-'))
const store = mkdtempSync(join(temporary, 'backups-'))
let cluster: TestCluster
let admin: Client

beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: NODES,
    sets: [`backup.directory=${store}`, 'http.listen=127.0.0.1:0', 'http.processes=1', 'database.balance=false'],
    launcher: (at) => (at < NODES ? ['env', `DBCLUSTER_METRICS__LISTEN=127.0.0.1:${metricsPorts[at]}`] : []),
  })
  admin = cluster.httpClient()
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(temporary, { recursive: true, force: true })
})

const newPath = (): string => join(temporary, `${randomUUID()}.db`)
const open = (database: string, { url = cluster.gateway.url, authToken = cluster.key } = {}): EmbeddedClient =>
  new EmbeddedClient({ url: `file:${newPath()}`, syncUrl: `${url}/db/${database}/`, authToken })

const synced = async (client: EmbeddedClient, sql: string): Promise<readonly unknown[]> => {
  await client.sync()
  const rows = await client.execute(sql)
  expect(await client.execute(INTEGRITY)).toEqual([['ok']])
  return rows.flat()
}

const make = async (database: string, ...statements: readonly string[]): Promise<Database> => {
  const db = await eventually(`${database} is made`, () => admin.database(database))
  await db.transaction(statements)
  return db
}

/** Imports a file that plain SQLite has made. */
const importFile = async (database: string, ...statements: readonly string[]): Promise<void> => {
  const path = newPath()
  const file = new DatabaseSync(path)
  file.exec(statements.join(';'))
  file.close()
  await admin.databases.import(database, new Blob([readFileSync(path)]), { replace: true })
}

/** The pages of one kind, or of all, that the nodes send during the work. */
const pagesSent = async (work: () => Promise<unknown>, kind = '\\w+'): Promise<number> => {
  const line = new RegExp(`^dbcluster_sync_pages_total\\{.*kind="${kind}".*\\} (\\d+)`, 'gm')
  const total = async (): Promise<number> => {
    const texts = metricsPorts.map(async (port) => (await fetch(`http://127.0.0.1:${port}/metrics`)).text())
    return [...(await Promise.all(texts)).join('\n').matchAll(line)].reduce((sum, [, pages]) => sum + Number(pages), 0)
  }
  const before = await total()
  await work()
  return (await total()) - before
}

describe('an embedded replica', () => {
  let client: EmbeddedClient
  let last = 0
  const write = (node: number): Promise<unknown> => writeSoon(cluster, node, 'notes', ++last)
  const expectLast = async (): Promise<void> => expect(await synced(client, LAST)).toEqual([last])
  const rqlitedOn = (index: number) => replicasOf(cluster, 'notes').find(({ node }) => node === index) as RqlitedRef

  beforeAll(async () => {
    await make('notes', ROWS, BALLAST)
    client = open('notes')
    expect(await pagesSent(() => client.sync(), 'export')).toBeGreaterThan(100)
  })
  afterAll(() => client?.kill())

  test('reads its own writes and those of others, at each node and through a gateway', async () => {
    for (const { url } of [...cluster.nodes, cluster.gateway]) {
      await using other = open('notes', { url })
      await other.execute(`INSERT INTO rows VALUES (${++last})`)
      expect(await other.execute(LAST)).toEqual([[last]])
      await expectLast()
    }
  })

  test('shows in the status of its database', async () => {
    const beforeMs = Date.now()
    await client.sync()
    const { replicas } = await cluster.ask(0, { op: 'status', database: 'notes' })
    const logs = replicas.flatMap(({ page_log }) => page_log ?? [])
    expect(logs).toMatchObject([{ generation: expect.any(Number) }])
    expect(logs[0]?.size_bytes).toBeGreaterThan(400_000)
    expect(Date.parse(logs[0]?.last_sync ?? '')).toBeGreaterThanOrEqual(beforeMs)
    const { stdout } = await runCommand({ directory: temporary }, [
      'db',
      'status',
      'demo_notes',
      '--data-dir',
      nodeAt(cluster, 0).dataDir,
    ])
    expect(stdout).toMatch(/^Embedded replicas sync from .+, last .+\. Their log of pages takes \d+/m)
  })

  test('wakes nothing, and needs no download after a wake', async () => {
    await write(0)
    await hibernate(cluster, 0, 'notes')
    expect(await pagesSent(expectLast)).toBeLessThanOrEqual(8)
    expect(await pagesSent(expectLast)).toBe(0)
    await using late = open('notes', { url: nodeAt(cluster, 1).url })
    expect(await synced(late, LAST)).toEqual([last])
    expect(await cluster.ask(0, { op: 'status', database: 'notes' })).toMatchObject({ status: 'hibernating' })
    expect(replicasOf(cluster, 'notes')).toEqual([])
    await write(0)
    expect(await pagesSent(expectLast)).toBeLessThanOrEqual(8)
  })

  test('needs no download after an election, and misses no write at a follower that lags', async () => {
    const { index: source } = await sourceOf(cluster, 'notes')
    await allActive(cluster, source, 'notes')
    let leader = await leaderOf(cluster, source, 'notes')
    do {
      const [earlier, other] = [leader, (leader + 1) % NODES]
      // A node resumes its paused leader for a write, so one write may pass before the next signal.
      await whileFrozen(rqlitedOn(earlier), () =>
        eventually('another replica leads', async () => {
          await write(other)
          leader = await leaderOf(cluster, other, 'notes')
          return leader !== earlier
        }),
      )
      expect(await pagesSent(expectLast)).toBeLessThanOrEqual(8)
    } while (leader === source)

    for (let count = 0; count < 20; count += 1) {
      await client.execute(`INSERT INTO rows VALUES (${++last})`)
      expect(await client.execute(LAST)).toEqual([[last]])
    }
    const { syncing } = await whileFrozen(rqlitedOn(source), async () => {
      await write(leader)
      const syncing = expectLast()
      await Promise.race([syncing, pause(300)])
      return { syncing }
    })
    await syncing
    expect((await sourceOf(cluster, 'notes')).index).toBe(source)
  })

  test('stops syncing when its key is revoked, and stays readable', async () => {
    const { key } = await admin.keys.create({ database: 'notes', scope: 'read' })
    const isKnown = (node: number) =>
      cluster.ask(node, { op: 'whoami' }, { credential: key }).then(Boolean, () => false)
    for (const { index } of cluster.nodes) await eventually('the key is known', () => isKnown(index))
    await using reader = open('notes', { authToken: key })
    const before = await synced(reader, LAST)
    await admin.keys.revoke(key)
    for (const { index } of cluster.nodes) await eventually('the key is refused', async () => !(await isKnown(index)))
    await write(0)
    await expect(reader.sync()).rejects.toThrow(/401.*may or may not be applied/)
    expect(await reader.execute(LAST)).toEqual([before])
  })

  test('needs no download while its source restarts, twice, nor after a restart of all nodes', async () => {
    const restartSource = async (): Promise<void> => {
      const source = await sourceOf(cluster, 'notes')
      await write(0)
      let isStopping = true
      const stopping = source.kill('SIGTERM').finally(() => {
        isStopping = false
      })
      while (isStopping) await expectLast()
      await stopping
      await write((source.index + 1) % NODES)
      await expectLast()
      await heal(cluster)
      await allActive(cluster, source.index, 'notes')
    }
    const restartAll = async (): Promise<void> => {
      await write(0)
      await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
      await heal(cluster)
      await write(0)
      await eventually('the gateway reaches the nodes', () => client.sync().then(() => true))
    }
    // A restart resets the metrics of a node, so a proxy counts.
    const proxy = new SyncProxy()
    proxy.target = cluster.gateway.url
    const usual = client
    client = open('notes', { url: await proxy.listen() })
    try {
      await write(0)
      await expectLast()
      for (const restart of [restartSource, restartSource, restartAll]) {
        const before = proxy.pageBytes
        await restart()
        await expectLast()
        expect(proxy.pageBytes - before).toBeLessThan(200_000)
      }
    } finally {
      proxy.close()
      await client.kill()
      client = usual
    }
  })

  test('gets the whole file after a promotion', async () => {
    await (await admin.database('notes')).branch('draft')
    await write(0)
    await expectLast()
    await (await make('draft', 'DELETE FROM rows', 'INSERT INTO rows VALUES (-1)')).promote('notes', { force: true })
    expect(await pagesSent(() => client.sync(), 'bridge')).toBeGreaterThan(100)
    expect(await synced(client, 'SELECT n FROM rows')).toEqual([-1])
  })
})

describe('an imported file', () => {
  test('replaces that of an open client, also with the same schema cookie and other root pages', async () => {
    const tables = ['a', 'b'].map((name) => `CREATE TABLE ${name} AS SELECT 'in ${name}' AS v`)
    await using client = open('swapped')
    const roots = []
    for (const statements of [tables, [...tables].reverse()]) {
      await importFile('swapped', ...statements)
      expect(await synced(client, 'SELECT a.v, b.v FROM a, b')).toEqual(['in a', 'in b'])
      roots.push(await client.execute("SELECT rootpage FROM sqlite_schema WHERE name = 'a'"))
    }
    expect(roots[0]).not.toEqual(roots[1])
  })

  test('may have auto_vacuum, full-text search and a vector index', async () => {
    await importFile('rich', 'PRAGMA auto_vacuum = FULL', BALLAST, 'CREATE VIRTUAL TABLE texts USING fts5 (body)')
    await using client = open('rich')
    expect(await synced(client, 'SELECT * FROM pragma_auto_vacuum')).toEqual([1])
    const db = await make(
      'rich',
      'CREATE TABLE docs (id INTEGER PRIMARY KEY, e F32_BLOB(2))',
      'CREATE INDEX near ON docs (libsql_vector_idx(e))',
    )
    await client.execute("INSERT INTO texts VALUES ('red fox'), ('blue whale')")
    await client.execute("INSERT INTO docs VALUES (1, vector32('[1,0]')), (2, vector32('[0,1]'))")
    const pages = async (): Promise<number> => Number(await synced(client, 'SELECT * FROM pragma_page_count'))
    const before = await pages()
    await db.execute('DROP TABLE ballast')
    expect(await pages()).toBeLessThan(before - 90)
    expect(await client.execute("SELECT body FROM texts WHERE texts MATCH 'fox'")).toEqual([['red fox']])
    const nearest = "SELECT id FROM docs ORDER BY vector_distance_cos(e, vector32('[1,9]'))"
    expect(await client.execute(nearest)).toEqual([[2], [1]])
  })

  test('in UTF-16 is refused by the import already', async () => {
    await expect(importFile('utf16', "PRAGMA encoding = 'UTF-16le'", ROWS)).rejects.toThrow(/replicas store UTF-8/)
  })

  test('with another page size is refused with advice that works', async () => {
    const database = 'wide'
    await importFile(database, 'PRAGMA page_size = 8192', "CREATE TABLE t AS SELECT 'Grüße' AS v")
    await using client = open(database)
    await expect(client.sync()).rejects.toThrow(/needs UTF-8 and pages of 4096 bytes.*export the database as SQL/)
    const text = await (await admin.database(database, { open: false })).export({ format: 'sql' })
    await admin.databases.import(database, await new Response(text).blob(), { replace: true })
    expect(await synced(client, 'SELECT v FROM t')).toEqual(['Grüße'])
  })
})

describe('the end of a database', () => {
  const FOREIGN = /replica of another database, or of a deleted one/
  const own = (database: string, value: string) => make(database, `CREATE TABLE t AS SELECT '${value}' AS v`)

  test.each(['delete', 'erase'] as const)(
    "(%s) removes its log, and its clients never get the next owner's rows",
    async (end) => {
      const [database, mark] = [`to-${end}`, `MARKED-${end}`]
      const marked = () => [cluster.directory, store].flatMap((directory) => filesWith(directory, mark))
      const inLogs = () => marked().filter((file) => file.includes('transfers/page-logs/'))
      await own(database, mark)
      await using client = open(database)
      await client.execute("UPDATE t SET v = v || '!'")
      expect(inLogs()).not.toEqual([])
      await admin.databases[end](database)
      if (end === 'erase') expect(marked()).toEqual([])
      else await eventually('the log is deleted', () => inLogs().length === 0)
      await expect(client.sync()).rejects.toThrow(/404/)

      if (end === 'erase') await admin.databases.create(database)
      await own(database, 'NEXT-OWNER')
      await expect(client.sync()).rejects.toThrow(FOREIGN)
      await using next = open(database)
      expect(await synced(next, 'SELECT v FROM t')).toEqual(['NEXT-OWNER'])
      await client.kill()
      await expect(client.sync()).rejects.toThrow(FOREIGN)
      expect(await client.execute('SELECT v FROM t')).toEqual([[`${mark}!`]])
    },
  )
})

testSyncModel(() => cluster)
