import { createClient, type Database, type DbClusterError } from '@dbcluster/client'
import { eventually, PLAYS_ALL, REPEAT, signalProcess, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { replicasOf } from '../support/rqlite-view.js'

const WRITES = (PLAYS_ALL ? 1_000 : 400) * REPEAT
const KILLS = 2 * REPEAT
const INSERT = 'INSERT INTO paid (n) VALUES (?)'

/** I15: on three nodes whose leaders are killed, each write is applied once and has a known outcome. The nodes need a store for backups. */
export const describeIdempotency = (of: () => TestCluster): void =>
  describe('idempotency keys', () => {
    let cluster: TestCluster
    beforeAll(async () => {
      cluster = of()
      const tables = ['CREATE TABLE paid (id INTEGER PRIMARY KEY, n)', 'CREATE TABLE total AS SELECT 0 AS n']
      await eventually('the tables are made', async () =>
        (await cluster.client().database('till')).transaction(tables, { idempotencyKey: 'tables' }),
      )
      await cluster.ask(0, { op: 'changeSettings', database: 'till', hibernation_timeout: '1h' })
    })

    /** Loses every 20th response, after the server has handled its request. */
    const lossyFetch = (): typeof fetch => {
      let responses = 0
      return async (...request) => {
        const response = await fetch(...request)
        if (++responses % 20 !== 0) return response
        await response.text()
        throw new TypeError('fetch failed')
      }
    }

    test(
      `${WRITES} writes under ${KILLS} kills of the leader are each applied once`,
      async () => {
        const lossy = createClient({ url: cluster.gateway.url, apiKey: cluster.key, fetch: lossyFetch() })
        const clients = [cluster.client(), cluster.httpClient(), lossy]
        const ids = new Map<number, number | bigint | undefined>()
        let [next, allowed, replays] = [0, 0, 0]
        const write = async (db: Database, n: number): Promise<void> => {
          const options = { idempotencyKey: true, timeoutMs: 120_000 }
          const result = await (n % 2 === 0
            ? db.execute(INSERT, [n], options)
            : db.transaction([[INSERT, [n]], 'UPDATE total SET n = n + 1'], options))
          ids.set(n, ('results' in result ? result.results[0] : result)?.lastInsertRowid)
          if (result.replayed) replays += 1
        }
        const writer = async (at: number): Promise<void> => {
          const db = (await clients[at % clients.length]?.database('till', { open: false })) as Database
          while (next < WRITES) {
            const n = next++
            if (n >= allowed) await eventually('the next kill is near', () => n < allowed, { limitMs: 600_000 })
            // An error that is retryable says that nothing was applied, so the next call may have a new key.
            for (let error: DbClusterError | undefined; !ids.has(n); ) {
              if (error?.retryable === false) throw error
              error = await write(db, n).then(
                () => undefined,
                (thrown: DbClusterError) => thrown,
              )
            }
          }
        }
        const killer = async (): Promise<void> => {
          const share = WRITES / KILLS
          for (let kill = 0; kill < KILLS; kill++) {
            const leader = await leaderOf(cluster, 0, 'till')
            allowed += share
            await eventually('writes are in flight', () => ids.size >= allowed - share / 2, {
              limitMs: 300_000,
              everyMs: 5,
            })
            if (kill % 2 === 0) {
              await killAll(nodeAt(cluster, leader))
              await eventually('the writes go on', () => ids.size >= allowed)
              await nodeAt(cluster, leader).start()
              await cluster.settled()
            } else
              for (const one of replicasOf(cluster, 'till').filter(({ node }) => node === leader))
                signalProcess(one, 'SIGKILL')
            await eventually(
              'three replicas run',
              async () => (await cluster.ask(0, { op: 'status', database: 'till' })).replicas_up === 3,
            )
          }
        }
        await Promise.all([killer(), ...Array.from({ length: 24 }, (_, at) => writer(at))])

        const db = await cluster.client().database('till')
        const { values } = await db.query('SELECT n, id FROM paid ORDER BY n', [], { consistency: 'strong' })
        expect(values).toEqual([...ids].sort(([a], [b]) => a - b))
        expect([ids.size, (await db.query('SELECT n FROM total')).values]).toEqual([WRITES, [[WRITES / 2]]])
        expect(replays).toBeGreaterThan(0)
        const statement = { sql: "SELECT count(*), group_concat(hex(id) || counts, '') FROM _dbcluster_keys" }
        await eventually('all replicas have the same keys', async () => {
          const ask = (node: number) =>
            cluster.ask(node, { op: 'query', database: 'till', statement, consistency: 'none' })
          const seen = await Promise.all([0, 1, 2].map(ask))
          return seen[0]?.rows[0]?.[0] === WRITES + 1 && new Set(seen.map(({ rows }) => String(rows))).size === 1
        })
      },
      300_000 * REPEAT,
    )

    test('a key stays with its write through sleep and a restore, and is in no export', async () => {
      const client = cluster.httpClient()
      const db = await client.database('till')
      const pay = (key: string) => db.execute(INSERT, [key], { idempotencyKey: key })
      const { lastInsertRowid } = await pay('before')
      await client.backups.create('till')
      const at = new Date()
      await pay('after')
      await eventually('it sleeps', () => db.hibernate())
      const body = { database: 'till', sql: INSERT, args: ['after'], idempotency_key: 'after' }
      expect((await cluster.http.post('exec', body)).body).toMatchObject({ rows_affected: 1, replayed: true })
      expect((await cluster.http.post('exec', { ...body, args: [1] })).status).toBe(409)
      expect(
        (await cluster.http.post('batch', { database: 'till', queries: [INSERT], idempotency_key: 'a' })).status,
      ).toBe(400)
      await expect(db.batch(['DELETE FROM paid'], { idempotencyKey: true } as object)).rejects.toThrow(
        'takes no idempotencyKey',
      )

      await client.backups.restore('till', { as: 'till', replace: true, at })
      expect(await pay('before')).toMatchObject({ lastInsertRowid, replayed: true })
      expect(await pay('after')).not.toHaveProperty('replayed')
      const { entries } = await db.history({ limit: 5 })
      expect(JSON.stringify(entries)).not.toContain('_dbcluster')
      for (const format of ['sql', 'sqlite'] as const)
        expect((await new Response(await db.export({ format })).text()).match(/_dbcluster_keys|0:1:500/g)).toBeNull()
    })
  })
