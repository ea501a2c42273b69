import { setTimeout as pause } from 'node:timers/promises'
import { createClient } from '@dbcluster/client'
import type { OperationName } from '@dbcluster/protocol'
import { eventually, sampleOperations, type TestCluster } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { createClient as createLibsqlClient } from '@libsql/client/web'
import { sampledRoutes } from '../support/attack/http-rows.js'
import { runCommand } from '../support/command.js'

/** Every other operation must refuse a narrow token. `query/test/narrow-tokens.test.ts` has the table of statements. */
const OPEN: readonly OperationName[] = [
  'batch',
  'execute',
  'interact',
  'locate',
  'open',
  'outcome',
  'query',
  'transaction',
  'watch',
  'whoami',
]
const CLOSED = 'this token may not use the operation'
const database = 'narrow'

/** A narrow token on each way into a cluster whose nodes serve HTTP. */
export const describeNarrowTokens = (the: () => TestCluster): void =>
  describe('a narrow token', () => {
    let credential: string
    const urls = (): string[] => [the().gateway.url, ...the().nodes.map(({ url }) => url ?? '')]

    beforeAll(async () => {
      const { directory, key, gateway, nodes } = the()
      await (await the().httpClient().database(database)).transaction(['CREATE TABLE t (v)', 'CREATE TABLE secret (v)'])
      for (const at of nodes.keys())
        await eventually('the node knows it', () => the().ask(at, { op: 'settings', database }))
      const args = ['keys', 'token', database, '--scope', 'write', '--table', 't', '--url', gateway.url]
      credential = (await runCommand({ directory, variables: { DBCLUSTER_API_KEY: key } }, args)).stdout.trim()
    })

    test('reaches only the listed operations over libp2p, and gets no address', async () => {
      for (const operation of Object.values(sampleOperations(database))) {
        const answer = await the()
          .ask(0, operation as never, { credential })
          .then(JSON.stringify, String)
        expect([operation.op, !answer.includes(CLOSED)]).toEqual([operation.op, OPEN.includes(operation.op)])
        expect(answer).not.toMatch(/127\.0\.0\.1|_narrow/)
      }
    })

    test('follows a query over libp2p, although it cannot read the levels of the nodes', async () => {
      const { nodes, networkKey } = the()
      await using client = createClient({
        bootstrapPeers: [...(nodes[0]?.multiaddrs ?? [])],
        networkKey,
        token: () => credential,
      })
      const db = await client.database(database)
      expect((await db.watch('SELECT count(*) FROM t').next()).value).toMatchObject({ values: [[0]] })
    })

    test('reaches only their routes over HTTP', async () => {
      const headers = { authorization: `Bearer ${credential}`, 'content-type': 'application/json' }
      for (const { endpoint, op, method, path, json } of sampledRoutes(database).flatMap(
        ({ sample }) => sample ?? [],
      )) {
        const response = await fetch(the().gateway.url + path, { method, headers, body: JSON.stringify(json) })
        // libSQL clients show no error of this route, so it sends them on to the export.
        if (path.endsWith('/info')) {
          expect(await response.json()).toEqual({ current_generation: 1 })
          continue
        }
        const text = response.ok ? String(await response.body?.cancel()) : await response.text()
        expect([endpoint, !text.includes(CLOSED)]).toEqual([endpoint, OPEN.includes(op)])
      }
    })

    test('reads only its tables at each node, under leases and between writes', async () => {
      for (const url of urls()) {
        await using client = createClient({ url, token: credential })
        expect(await client.whoami()).toMatchObject({ rowsOnly: true, tables: ['t'] })
        const db = await client.database(database)
        for (let round = 0; round < 8; round++) {
          if (round > 4) await db.execute('INSERT INTO t VALUES (1)')
          await db.query('SELECT v FROM t WHERE rowid = 1')
          await expect(db.query('SELECT v FROM secret WHERE rowid = 1')).rejects.toMatchObject({
            code: 'SQL_FORBIDDEN',
          })
        }
      }
    })

    test.each(['http', 'ws'])('holds for a libSQL client over %s', async (scheme) => {
      const db = createLibsqlClient({ url: the().gateway.url.replace('http', scheme), authToken: credential })
      try {
        await db.batch(['INSERT INTO t VALUES (2)', 'SELECT * FROM t'], 'write')
        await expect(db.execute('SELECT * FROM secret')).rejects.toThrow('this token may not')
        await expect(db.executeMultiple('SELECT 1; DROP TABLE t')).rejects.toThrow('this token may not')
        const open = await db.transaction('write')
        await open.execute('INSERT INTO t VALUES (3)')
        await expect(open.execute('DELETE FROM secret')).rejects.toThrow('this token may not')
        await open.commit()
        await expect(db.migrate(['DELETE FROM t'])).rejects.toThrow(/403|this token may not/)
      } finally {
        db.close()
      }
    })

    test('is renewed in an open transaction', async () => {
      let endsAtMs = 0
      const token = async () => {
        const made = await the()
          .httpClient()
          .tokens.create(database, { scope: 'write', tables: ['t'], expiresInSeconds: endsAtMs === 0 ? 2 : 900 })
        endsAtMs ||= Date.parse(made.expiresAt)
        return made
      }
      await using client = createClient({ url: urls(), token })
      const db = await client.database(database)
      const open = db.begin()
      await open.execute("INSERT INTO t VALUES ('renewed')")
      await pause(endsAtMs - Date.now())
      await open.commit()
      expect((await db.query("SELECT 1 FROM t WHERE v = 'renewed'")).rows).toHaveLength(1)
    })
  })
