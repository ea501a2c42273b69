import { readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createClient as createSdkClient } from '@dbcluster/client'
import type { TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type Client, createClient } from '@libsql/client'
import { DatabaseSync } from '@photostructure/sqlite'
import { hibernate } from '../support/asleep.js'
import { databaseHashes, distinct } from '../support/dump.js'
import { nodeAt } from '../support/placement.js'

const vectorOf = (seed: number): string => JSON.stringify([1, 2, 3, 5].map((step) => Math.sin(seed * step)))
const WRITES = [
  'CREATE TABLE docs (name TEXT, e F32_BLOB(4))',
  'CREATE INDEX near ON docs (libsql_vector_idx(e))',
  ...Array.from({ length: 20 }, (_, at) => ({
    sql: 'INSERT INTO docs (rowid, name, e) VALUES (?, ?, vector32(?))',
    args: [3 * at + 1, `doc ${at}`, vectorOf(at + 1)],
  })),
]
const READS = [
  "SELECT sql FROM sqlite_master WHERE tbl_name = 'docs' ORDER BY name",
  "SELECT rowid, hex(e), vector_extract(e), vector_distance_l2(e, '[1,0,0,0]') FROM docs WHERE name REGEXP '1\\d?$'",
  `SELECT name, round(vector_distance_cos(e, '${vectorOf(0.5)}'), 4)
    FROM vector_top_k('near', '${vectorOf(0.5)}', 3) JOIN docs ON docs.rowid = id`,
  'SELECT * FROM generate_series(1, 10, 4)',
]

/** Vectors give the answers of libSQL. The nodes need HTTP and a store for backups. */
export const describeVectors = (of: () => TestCluster): void =>
  describe('vectors', () => {
    let cluster: TestCluster
    let folder: string
    let judge: Client
    let expected: unknown
    const answers = (client: Pick<Client, 'execute'>): Promise<unknown> =>
      Promise.all(READS.map(async (sql) => (await client.execute(sql)).rows.map((row) => ({ ...row }))))
    const libsql = (database: string, node = 0): Client =>
      createClient({ url: `${nodeAt(cluster, node).url}/db/${database}/`, authToken: cluster.key })
    const sdk = () => createSdkClient({ url: nodeAt(cluster, 0).url, apiKey: cluster.key })

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'dbcluster-vectors-'))
      cluster = of()
      judge = createClient({ url: `file:${join(folder, 'libsql.db')}` })
      for (const client of [judge, libsql('docs')]) await client.batch(WRITES, 'write')
      expected = await answers(judge)
    })
    afterAll(async () => {
      judge?.close()
      await rm(folder, { recursive: true })
    })

    test('every node gives the answers of libSQL: alone, in a transaction, and asleep', async () => {
      expect(distinct(await databaseHashes(cluster, 'docs'))).toEqual({ nodes: 1, rqliteds: 1 })
      const transaction = await libsql('docs').transaction('write')
      await transaction.batch(['DELETE FROM docs', ...WRITES.slice(2)])
      expect(await answers(transaction)).toEqual(expected)
      await transaction.commit()
      for (const { index } of cluster.nodes) expect(await answers(libsql('docs', index))).toEqual(expected)
      await hibernate(cluster, 0, 'docs')
      expect(await answers(libsql('docs', 1))).toEqual(expected)
    })

    test('a branch and a restore keep the index, and the SDK uses it', async () => {
      await using client = sdk()
      await (await client.database('docs')).branch('docs-branch')
      await client.backups.restore('docs', { at: new Date(), as: 'docs-restored' })
      for (const name of ['docs-branch', 'docs-restored']) {
        expect(await answers(libsql(name))).toEqual(expected)
        const database = await client.database(name)
        await expect(database.execute('UPDATE docs SET e = vector32(?)', ['[1]'])).rejects.toThrow('different: 1 != 4')
        const found = await database.query("SELECT id FROM vector_top_k('near', ?, 1)", [vectorOf(2)])
        expect(found.rows).toEqual([{ id: 4 }])
      }
    })

    test("libSQL's file and its dump are imported, and an export works in plain SQLite", async () => {
      await using client = sdk()
      const dump: string[] = []
      for (const { type, name, sql } of (await judge.execute('SELECT * FROM sqlite_master ORDER BY type DESC')).rows) {
        if (sql !== null) dump.push(`${sql};`)
        if (type !== 'table') continue
        const columns = (await judge.execute(`SELECT * FROM ${name} LIMIT 0`)).columns
        const all = name === 'docs' ? ['rowid', ...columns] : columns
        const { rows } = await judge.execute(`SELECT ${all.map((one) => `quote(${one})`).join("||','||")} FROM ${name}`)
        dump.push(...rows.map((row) => `INSERT INTO ${name}(${all}) VALUES(${row[0]});`))
      }
      const files = { file: readFileSync(join(folder, 'libsql.db')), dump: Buffer.from(dump.join('\n')) }
      for (const [name, bytes] of Object.entries(files)) {
        const { leftOut } = await client.databases.import(name, bytes)
        expect(leftOut).toEqual(['libsql_vector_meta_shadow', 'near_shadow'])
        expect(await answers(libsql(name))).toEqual(expected)
      }
      const path = join(folder, 'export.db')
      await writeFile(path, await (await client.database('file')).export())
      const plain = new DatabaseSync(path)
      plain.exec('UPDATE docs SET e = zeroblob(16); VACUUM')
      expect(plain.prepare('PRAGMA integrity_check').get()).toEqual({ integrity_check: 'ok' })
      plain.close()
    })
  })
