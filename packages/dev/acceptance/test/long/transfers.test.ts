import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { copyFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { testLargeDump } from '../suites/large-dump.js'
import { describeMoveFromRqlite } from '../suites/move-from-rqlite.js'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { dump } from '../support/dump.js'
import { dumpOfFile } from '../support/sqlite-file.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-files-'))
const database = 'library'
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ sets: ['http.listen=127.0.0.1:0', 'http.processes=1'] })
  const sql = [
    'CREATE TABLE books (id INTEGER PRIMARY KEY, title TEXT NOT NULL, added TEXT DEFAULT CURRENT_TIMESTAMP, cover BLOB)',
    'CREATE INDEX by_title ON books (title)',
    "INSERT INTO books (title, cover) VALUES ('Dune', x'00ff'), ('Emma', NULL)",
    // Enough for several parts.
    "INSERT INTO books (title, cover) SELECT value, zeroblob(100000) FROM json_each('[1,2,3,4,5,6,7,8,9,10,11,12]')",
  ]
  await cluster.ask(0, { op: 'transaction', database, statements: sql.map((one) => ({ sql: one })) })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(folder, { recursive: true, force: true })
})

/** What the database holds, asked row by row. */
const dumpOfDatabase = (): Promise<string> =>
  dump(async (sql) => (await cluster.ask(0, { op: 'query', database, statement: { sql } })).rows)

describe('an export is the database, as a SQLite file', () => {
  const clients: readonly (readonly [string, () => Client])[] = [
    ['through the SDK over HTTP', () => cluster.httpClient()],
    ['through the SDK over libp2p', () => cluster.client(1)],
  ]
  test.each(clients)('%s', async (name, client) => {
    const path = join(folder, `${name.replaceAll(' ', '-')}.sqlite`)
    await writeFile(path, await (await client().database(database)).export())
    expect(await dumpOfFile(path)).toBe(await dumpOfDatabase())
  })

  const urls: readonly (readonly [string, () => string])[] = [
    ['a gateway', () => cluster.gateway.url],
    ...[0, 1, 2].map((at) => [`node ${at}`, () => cluster.nodes[at]?.url ?? ''] as const),
  ]
  test.each(urls)('as a download from %s, with the last write', async (name, url) => {
    const statement = { sql: 'UPDATE books SET title = ? WHERE id = 1', args: [name] }
    await cluster.ask(0, { op: 'execute', database, statement })
    const response = await fetch(`${url()}/v1/database/export?database=${database}`, {
      headers: { 'x-api-key': cluster.key },
    })
    expect(response.status).toBe(200)
    const path = join(folder, `${name.replaceAll(' ', '-')}.sqlite`)
    await writeFile(path, response.body ?? '')
    expect(await dumpOfFile(path)).toBe(await dumpOfDatabase())
  })
})

describe('an import makes a database of a SQLite file', () => {
  let file: Buffer
  beforeAll(async () => {
    file = Buffer.from(await new Response(await (await cluster.httpClient().database(database)).export()).arrayBuffer())
  })

  const dumpOf = (name: string): Promise<string> =>
    dump(async (sql) => (await cluster.ask(2, { op: 'query', database: name, statement: { sql } })).rows)

  const clients: readonly (readonly [string, string, () => Client])[] = [
    ['through the SDK over HTTP', 'over-http', () => cluster.httpClient()],
    ['through the SDK over libp2p', 'over-libp2p', () => cluster.client(1)],
  ]
  test.each(clients)('%s', async (_, name, client) => {
    const phases = new Set<string>()
    const onProgress = ({ phase }: { readonly phase: string }): void => void phases.add(phase)
    const found = await client().databases.import(name, new Blob([new Uint8Array(file)]), { onProgress })
    expect(found).toEqual({ tables: 1, rows: 14 })
    expect([...phases]).toContain('receiving')
    expect(await dumpOf(name)).toBe(await dumpOfDatabase())
    const again = client().databases.import(name, 'CREATE TABLE other (a); INSERT INTO other VALUES (1)', {
      replace: true,
    })
    expect(await again).toEqual({ tables: 1, rows: 1 })
  })

  const post = async (url: string, query: string, body: Buffer): Promise<readonly [number, unknown]> => {
    const headers = { 'x-api-key': cluster.key }
    const init = { method: 'POST', headers, body: new Uint8Array(body) }
    const response = await fetch(`${url}/v1/database/import?database=${query}`, init)
    return [response.status, await response.json()]
  }

  test('as the body of a request, to a gateway and to a node', async () => {
    expect(await post(cluster.gateway.url, 'by-gateway', file)).toEqual([200, { tables: 1, rows: 14 }])
    expect(await post(cluster.nodes[0]?.url ?? '', 'by-node', file)).toEqual([200, { tables: 1, rows: 14 }])
    expect(await dumpOf('by-node')).toBe(await dumpOfDatabase())
  })

  test('in place of one that exists, if that is asked for', async () => {
    const sql = 'CREATE TABLE old (a)'
    await cluster.ask(0, { op: 'createTable', database: 'replaced', schema: sql })
    expect(await post(cluster.gateway.url, 'replaced&replace=false', file)).toMatchObject([409, {}])
    expect(await post(cluster.gateway.url, 'replaced&replace=true', file)).toEqual([200, { tables: 1, rows: 14 }])
    await eventually('all nodes know the new one', async () => (await dumpOf('replaced')) === (await dumpOfDatabase()))
  })

  test.each([
    ['awake', async () => undefined],
    ['asleep', (name: string) => hibernate(cluster, 0, name)],
  ])('in place of one without tables that is %s', async (state, prepare) => {
    const name = `empty-${state}`
    await cluster.ask(0, { op: 'open', database: name })
    await prepare(name)
    expect(await post(cluster.gateway.url, name, file)).toEqual([200, { tables: 1, rows: 14 }])
    await eventually('all nodes know the new one', async () => (await dumpOf(name)) === (await dumpOfDatabase()))
    expect(await post(cluster.gateway.url, name, file)).toMatchObject([409, { error: { code: 'CONFLICT' } }])
  })

  test('not over one that exists, nor of a file that is none', async () => {
    expect(await post(cluster.gateway.url, database, file)).toMatchObject([409, { error: { code: 'CONFLICT' } }])
    const nonsense = Buffer.concat([file.subarray(0, 100), Buffer.alloc(50_000, 7)])
    expect(await post(cluster.gateway.url, 'nonsense', nonsense)).toMatchObject([
      400,
      { error: { code: 'FILE_INVALID' } },
    ])
    expect((await cluster.ask(0, { op: 'list' })).databases).not.toContain('nonsense')
  })
})

describe('the command', () => {
  const run = (args: readonly string[], input?: string) => {
    const variables = { DBCLUSTER_API_KEY: cluster.key }
    const [command = '', ...rest] = args
    return runCommand({ directory: folder, variables }, ['db', command, ...rest, '--url', cluster.gateway.url], input)
  }

  test('writes a database to a file, and makes a new one from it', async () => {
    const { stdout, stderr } = await run(['export', database, 'out.db', '--json'])
    expect([stderr, JSON.parse(stdout)]).toEqual(['', { database, file: 'out.db', bytes: expect.any(Number) }])
    expect(await dumpOfFile(join(folder, 'out.db'))).toBe(await dumpOfDatabase())
    expect(await run(['import', 'by-command', 'out.db'])).toEqual({
      code: 0,
      stdout: 'by-command was made: 14 rows in 1 table\n',
      stderr: '',
    })
    expect(await run(['import', 'by-command', 'out.db', '--replace'])).toMatchObject({ code: 0, stderr: '' })
  })

  test('leaves no file behind when it fails, and says what to do', async () => {
    expect(await run(['export', 'librari', 'none.db'])).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(
        /^there is no database librari\nWhat to do: the databases of this application: .*library/,
      ),
    })
    expect(readdirSync(folder).filter((name) => name.startsWith('none'))).toEqual([])
    expect(await run(['import', database, 'out.db'])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('already'),
    })
    expect(await run(['import', 'other', 'absent.db'])).toMatchObject({ code: 1 })
    for (const command of ['import', 'export'])
      expect(await run([command, database, '.'])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/ is a directory\nWhat to do: name a /),
      })
  })

  test('refuses a file whose last changes are beside it, and says how to copy both', async () => {
    await copyFile(join(folder, 'out.db'), join(folder, 'in-use.db'))
    await writeFile(join(folder, 'in-use.db-wal'), Buffer.from('377f0682002de218', 'hex'))
    expect(await run(['import', 'in-use', 'in-use.db'])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(
        /in-use\.db is incomplete: .*-wal has changes .*\nWhat to do: copy the database with/,
      ),
    })
    await writeFile(join(folder, 'in-use.db-wal'), '')
    expect(await run(['import', 'in-use', 'in-use.db'])).toMatchObject({ code: 0 })
  })

  test('makes a database without tables from the text of one', async () => {
    const { stdout, stderr } = await run(['import', 'hollow', '-'], 'BEGIN TRANSACTION;\nCOMMIT;\n')
    expect([stdout, stderr]).toEqual(['hollow was made: 0 rows in 0 tables\n', ''])
  })
})

testLargeDump(() => cluster, folder)
describeMoveFromRqlite(() => cluster, folder)

test('nothing of a finished export or import stays on any node', async () => {
  await eventually('all files are gone', () =>
    cluster.nodes.every(({ dataDir }) => {
      const names = readdirSync(dataDir)
      const folders = ['transfers', 'seeds'].filter((name) => names.includes(name))
      return folders.every((name) => readdirSync(join(dataDir, name)).length === 0)
    }),
  )
})
