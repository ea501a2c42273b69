import { on, once } from 'node:events'
import { inTurn, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { WebSocket } from 'ws'
import { peakGrowth } from '../support/peak-growth.js'
import { leaderOf, nodeAt } from '../support/placement.js'

const GROWTH_MAX_MIB = 256
const database = 'large'

/** One app leaves memory and readers for another (I10). The nodes serve HTTP. The key `other` administers another app, and `reader` only reads. */
export const describeTenants = (of: () => TestCluster): void =>
  describe('tenants', () => {
    let cluster: TestCluster
    /** Where the leader of `large` is. */
    let url: string

    const post = async (path: string, body: object, key = cluster.key): Promise<string> => {
      const headers = { authorization: `Bearer ${key}`, 'content-type': 'application/json' }
      return (await fetch(`${url}${path}`, { method: 'POST', headers, body: JSON.stringify(body) })).text()
    }
    const api = (endpoint: string, body: object, key?: string) =>
      post(`/v1/database/${endpoint}`, { database, ...body }, key)

    /** A read of another app that needs a reader process on the same node. */
    const readAsOther = async (): Promise<void> => {
      const answer = await api('query', { sql: 'SELECT max(n) AS n FROM t', consistency: 'none' }, cluster.keys.other)
      expect(JSON.parse(answer)).toMatchObject({ items: [{ n: 7 }] })
    }

    beforeAll(async () => {
      cluster = of()
      const db = await cluster.client().database(database)
      await db.transaction(['CREATE TABLE t (id INTEGER PRIMARY KEY, text)', 'CREATE TABLE notes (n)'])
      await db.execute(
        'WITH c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c LIMIT 10000) INSERT INTO t SELECT x, hex(zeroblob(500)) FROM c',
      )
      url = nodeAt(cluster, await leaderOf(cluster, 0, database)).url
      await api('transaction', { queries: ['CREATE TABLE t (n)', 'INSERT INTO t VALUES (7)'] }, cluster.keys.other)
    })
    afterAll(async () => {
      for (const credential of [cluster.key, cluster.keys.other ?? ''])
        await cluster.ask(0, { op: 'delete', database }, { credential })
    })

    const ALL = 'SELECT * FROM t'
    const times = <T>(count: number, value: T): T[] => Array.from({ length: count }, () => value)
    /** The table of 10 MB so many times. */
    const repeated = (count: number): string => `SELECT t.* FROM (SELECT id FROM t LIMIT ${count}) CROSS JOIN t`

    /** Opens cursors all at once, on as many streams as a socket may have, and fetches nothing. @returns the answers */
    const openCursors = async (count: number): Promise<string> => {
      const socket = new WebSocket(`${url.replace('http:', 'ws:')}/db/${database}/`, 'hrana3')
      await once(socket, 'open')
      const streams = Math.min(count, 1_000)
      const batch = { steps: [{ stmt: { sql: ALL } }] }
      const requests = [
        ...Array.from({ length: streams }, (_, id) => ({ type: 'open_stream', stream_id: id })),
        ...Array.from({ length: count }, (_, id) => ({
          type: 'open_cursor',
          stream_id: id % streams,
          cursor_id: id,
          batch,
        })),
      ]
      socket.send(JSON.stringify({ type: 'hello', jwt: cluster.key }))
      for (const [id, request] of requests.entries())
        socket.send(JSON.stringify({ type: 'request', request_id: id, request }))
      const answers: string[] = []
      for await (const [message] of on(socket, 'message')) if (answers.push(String(message)) > requests.length) break
      socket.terminate()
      return answers.join()
    }

    describe.each(inTurn([10, 1]))(
      `with a table of 10 MB, no process grows by more than ${GROWTH_MAX_MIB} MiB, at %i times the size`,
      (scale) => {
        test.each<readonly [string, () => Promise<string>]>([
          ['a batch of 80 reads', () => api('batch', { queries: times(80 * scale, ALL) })],
          ['600 blobs of 1 MB', () => api('query', { sql: `SELECT zeroblob(1000000) FROM t LIMIT ${600 * scale}` })],
          [
            'a pipeline of 30 reads',
            () =>
              post(`/db/${database}/v2/pipeline`, {
                requests: times(30 * scale, { type: 'execute', stmt: { sql: ALL } }),
              }),
          ],
          ['100 MB read in a transaction', () => api('transaction', { queries: [repeated(10 * scale)] })],
          [
            'the same beside a write',
            () => api('transaction', { queries: ['INSERT INTO notes VALUES (1)', repeated(10 * scale)] }),
          ],
          [
            'the same in an open transaction',
            () => api('interact', { queries: ['INSERT INTO notes VALUES (1)', repeated(10 * scale)], end: 'rollback' }),
          ],
          ['150 open cursors', () => openCursors(150 * scale)],
          [
            'values of 60 MB that SQLite compares',
            () =>
              api('query', {
                sql: `SELECT length(max(${Array.from({ length: 10 * scale }, (_, at) => `zeroblob(60000000)||${at}`)}))`,
              }),
          ],
        ])('%s', async (name, send) => {
          let answer = ''
          const growth = await peakGrowth(cluster, async () => {
            ;[answer] = await Promise.all([send(), readAsOther()])
          })
          process.stdout.write(`${name}, ${scale} x: ${growth.process} grew by ${growth.miB} MiB\n`)
          expect(answer.includes('RESULT_TOO_LARGE') ? 'refused' : answer.slice(0, 300)).toBe('refused')
          expect(growth.miB).toBeLessThanOrEqual(GROWTH_MAX_MIB)
        })
      },
    )

    test('endless reads of one app, on every way, leave readers for another app, and writers of their own database', async () => {
      const endless = 'WITH c(x) AS (SELECT 1 UNION ALL SELECT x FROM c) SELECT count(*) FROM c'
      const stop = new AbortController()
      const headers = { authorization: `Bearer ${cluster.keys.reader}`, 'content-type': 'application/json' }
      const send = (endpoint: string, body: object) =>
        fetch(`${url}/v1/database/${endpoint}`, {
          method: 'POST',
          headers,
          body: JSON.stringify({ database, ...body }),
          signal: stop.signal,
        })
      let answered = 0
      const slow = [1, 2, 3]
        .flatMap(() => [send('query', { sql: endless }), send('transaction', { queries: [endless] })])
        .map((sent) => sent.then(() => (answered += 1)).catch(() => undefined))
      for (let round = 0; round < 5; round += 1) {
        await readAsOther()
        expect(await api('batch', { queries: ['SELECT max(n) FROM t'] }, cluster.keys.other)).toContain('[[7]]')
        expect(JSON.parse(await api('exec', { sql: 'DELETE FROM notes' }))).toHaveProperty('rows_affected')
      }
      expect(answered).toBe(0)
      stop.abort()
      await Promise.all(slow)
    })
  })
