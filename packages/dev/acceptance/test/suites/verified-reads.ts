import { appendFileSync, existsSync, readFileSync, rmSync } from 'node:fs'
import { HARMS } from '@dbcluster/rqlite/harm'
import type { TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { nodeAt } from '../support/placement.js'
import { retried } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'
import { BALANCE, directoryOf, FILES } from './damage-table.js'

const BY_KEY = 'SELECT balance FROM accounts WHERE id = 1'
/** Only a reader process runs this function. */
const NATIVE = `${BY_KEY} AND instr(balance, 'euros')`

/** Needs three nodes with serving processes, whose databases do not sleep by themselves. */
export const describeVerifiedReads = (of: () => TestCluster): void =>
  describe('a damaged file of a sleeper', () => {
    const prepare = async (database: string, kibibytes: number): Promise<string> => {
      const statements = [
        'CREATE TABLE IF NOT EXISTS accounts (id INTEGER PRIMARY KEY, balance)',
        `REPLACE INTO accounts VALUES (1, '${BALANCE}')`,
        `CREATE TABLE IF NOT EXISTS padding AS
          WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${kibibytes}) SELECT zeroblob(1000) FROM n`,
      ].map((sql) => ({ sql }))
      await retried(database, () => of().ask(0, { op: 'transaction', database, statements }))
      const directory = directoryOf(of(), 0, database)
      // On a busy machine, a replica can miss the end of its run.
      for (await hibernate(of(), 0, database); !existsSync(FILES['stopped.json'](directory)); ) {
        await retried(database, () => of().ask(0, { op: 'wake', database }))
        await hibernate(of(), 0, database)
      }
      return FILES['SQLite file'](directory)
    }

    const byPeer = (database: string, sql: string, more: object = {}): Promise<unknown> =>
      of().ask(0, { op: 'query', database, statement: { sql }, ...more })

    const byHttp = async (database: string, sql: string, consistency = 'weak'): Promise<unknown> => {
      const headers = { 'x-api-key': of().key, 'content-type': 'application/json' }
      const body = JSON.stringify({ database, sql, consistency })
      return (await fetch(`${nodeAt(of(), 0).url}/v1/database/query`, { method: 'POST', headers, body })).json()
    }

    const waysOf = (database: string): readonly (() => Promise<unknown>)[] =>
      [BY_KEY, NATIVE].flatMap((sql) => [
        ...['strong', 'weak', 'none'].map((consistency) => () => byPeer(database, sql, { consistency })),
        ...['strong', 'weak'].map((consistency) => () => byHttp(database, sql, consistency)),
        () => byPeer(database, sql, { peek: true }),
        () => of().ask(0, { op: 'transaction', database, statements: [{ sql }, { sql }] }),
      ])

    test.each([
      ['small', 10],
      ['listed', 2_000],
      ['large', 17_000],
    ])('is mended by each kind of read, and the database sleeps on: %s', async (database, kibibytes) => {
      const path = await prepare(database, kibibytes)
      const sound = readFileSync(path)
      const grow = (): void => appendFileSync(path, Buffer.alloc(4_096))
      const flip = (): void => HARMS['a flipped bit'](path, BALANCE)
      const loseList = (): void => rmSync(`${path}-sums`, { force: true })
      const harms = [flip, () => HARMS['half a file'](path), flip, grow, () => [flip(), loseList()]]
      // A large replica gets its checksums only after its stop, and the first read waits for them.
      expect(JSON.stringify(await byPeer(database, NATIVE))).toContain(BALANCE)
      for (const [at, way] of waysOf(database).entries()) {
        // A read with the sound pages in memory would not meet the damage. A mending drops them, and a PRAGMA loads none into the node.
        flip()
        await byPeer(database, 'PRAGMA table_info(accounts)')
        harms[at % harms.length]?.()
        const result = JSON.stringify(await way())
        expect([at, result.includes(BALANCE), readFileSync(path).equals(sound)]).toEqual([at, true, true])
      }
      expect(replicasOf(of(), database)).toEqual([])
    })

    test('is not read by a query over many databases', async () => {
      const [database, client] = ['across', of().client(0)]
      await prepare(database, 2_000)
      for (const node of [0, 1, 2])
        HARMS['a flipped bit'](FILES['SQLite file'](directoryOf(of(), node, database)), BALANCE)
      const found: unknown[] = []
      for await (const one of client.databases.query({ prefix: database }, BY_KEY)) found.push(one.error ?? one.values)
      expect([found, replicasOf(of(), database)]).toEqual([[[[BALANCE]]], []])
    })

    test('whose twin is damaged too leaves the read to another replica', async () => {
      const database = 'twins'
      const path = await prepare(database, 2_000)
      for (const twin of [path, FILES.snapshot(directoryOf(of(), 0, database))]) HARMS['a flipped bit'](twin, BALANCE)
      expect(await byPeer(database, BY_KEY, { consistency: 'strong' })).toMatchObject({ rows: [[BALANCE]] })
    })
  })
