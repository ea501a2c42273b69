import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { dump } from '../support/dump.js'
import { makeLibrary } from '../support/library.js'
import { deleteAll } from '../support/rows.js'
import { dumpOfFile } from '../support/sqlite-file.js'
import { nothingLeft } from '../support/transfer-files.js'

const database = 'library'

/** Exports and imports on each way in. The exported files are written to `folder`. */
export const describeTransfers = (of: () => TestCluster, folder: string): void =>
  describe('whole transfers', () => {
    let cluster: TestCluster

    beforeAll(async () => {
      cluster = of()
      await makeLibrary(cluster, database)
    })
    afterAll(() => deleteAll(cluster))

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
        file = Buffer.from(
          await new Response(await (await cluster.httpClient().database(database)).export()).arrayBuffer(),
        )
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
        await eventually(
          'all nodes know the new one',
          async () => (await dumpOf('replaced')) === (await dumpOfDatabase()),
        )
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

    test('nothing of a finished export or import stays on any node', () => nothingLeft(cluster))
  })
