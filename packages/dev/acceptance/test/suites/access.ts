import { readdirSync } from 'node:fs'
import { get } from 'node:http'
import { createApiKey } from '@dbcluster/auth'
import { type ErrorCode, isDbClusterError, type OperationName } from '@dbcluster/protocol'
import {
  createTestIssuer,
  eventually,
  forgedTokens,
  HOSTILE_NAMES,
  inTurn,
  OutcomeTable,
  openRaw,
  PLAYS_ALL,
  requestHead,
  sampleOperations,
  sampleRequests,
  startHttpFlood,
  type TestCluster,
} from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { READS, READS_OF_TRANSFERS } from '../support/attack/reads.js'
import { delayAllowedMs } from '../support/flood-delay.js'
import { residentMiB } from '../support/resident.js'

const ALLOWED = [...READS, ...READS_OF_TRANSFERS]
const DATABASE = 'users'
const BUFFERED_MIB = 64
/** Few, so that a flood of many more is cheap to make. */
const AT_ONCE = 20
const issuer = createTestIssuer()
const REVOCATIONS = PLAYS_ALL ? 10 : 3

/** What the cluster needs. */
export const ACCESS_INIT = {
  jwt: [{ algorithm: 'RS256', key: issuer.publicKey, audience: 'dbcluster' }],
  keys: {
    reader: { app: 'demo', scope: 'read' },
    flooder: { app: 'flood', scope: 'write' },
    calm: { app: 'calm', scope: 'write' },
  },
  sets: [`limits.concurrent_requests=${AT_ONCE}`],
  gatewaySets: [`gateway.max_buffered=${BUFFERED_MIB}MiB`, `gateway.concurrent_requests=${AT_ONCE}`],
} as const

/** Who may do what, and what one key can take from others. `unauthorized-access` tries more ways in, with fewer credentials. */
export const describeAccess = (of: () => TestCluster): void =>
  describe('access', () => {
    let cluster: TestCluster
    /** Credentials by what they are. */
    let refused: Readonly<Record<string, string>>

    beforeAll(async () => {
      cluster = of()
      await opened()
      refused = {
        none: '',
        'foreign key': createApiKey({ app: 'demo', scope: 'admin' }).key,
        'revoked key': await newKey({ revoked: true }),
        'expired key': await newKey({ expiresInMs: 1_500 }),
        ...forgedTokens(issuer),
      }
      await refusedOn(0, refused['expired key'] ?? '')
    })

    /** The database that everybody wants; on a busy machine a creation may need a second attempt. */
    const opened = (): Promise<unknown> =>
      eventually(
        'the database is there',
        async () => (await codeOf(cluster.ask(0, { op: 'open', database: DATABASE }, { timeoutMs: 30_000 }))) === 'ok',
      )

    /** Makes a key through the network, as `dbcluster keys create` does. */
    const newKey = async (
      init: { readonly revoked?: boolean; readonly expiresInMs?: number } = {},
    ): Promise<string> => {
      const { key, record } = createApiKey({ app: 'demo', scope: 'admin' })
      const expiresAtMs = init.expiresInMs === undefined ? {} : { expiresAtMs: Date.now() + init.expiresInMs }
      await cluster.ask(0, { op: 'createKey', hash: record.hash, scope: 'admin', ...expiresAtMs })
      if (init.revoked === true) await cluster.ask(0, { op: 'revokeKey', id: record.id })
      return key
    }

    const codeOf = async (attempt: Promise<unknown>): Promise<ErrorCode | 'ok'> => {
      try {
        await attempt
        return 'ok'
      } catch (error) {
        if (isDbClusterError(error)) return error.code
        throw error
      }
    }

    const askAs = (node: number, op: OperationName, credential: string): Promise<ErrorCode | 'ok'> =>
      codeOf(cluster.ask(node, sampleOperations(DATABASE)[op] as never, { credential }))

    const refusedOn = (node: number, credential: string): Promise<unknown> =>
      eventually(`node ${node} refuses the credential`, async () => {
        return (await askAs(node, 'list', credential)) === 'UNAUTHENTICATED'
      })

    test('what is no credential here is refused by every operation of the client protocol, and one that reads by those that write', async () => {
      const table = new OutcomeTable()
      const wrong: string[] = []
      for (const [turn, op] of (Object.keys(sampleOperations(DATABASE)) as OperationName[]).entries()) {
        for (const [name, credential] of inTurn(Object.entries(refused), turn)) {
          const code = await askAs(1, op, credential)
          table.set(op, name, code)
          if (code !== 'UNAUTHENTICATED') wrong.push(`${op} with ${name}: ${code}`)
        }
        const code = await askAs(1, op, cluster.keys.reader ?? '')
        table.set(op, 'read-only', code)
        // What is let in may fail for another reason; what is not must fail for this one.
        const isRefused = code === 'FORBIDDEN' || code === 'UNAUTHENTICATED'
        if (isRefused === ALLOWED.includes(op)) wrong.push(`${op} with read-only: ${code}`)
      }
      process.stdout.write(`\n${table}\n`)
      expect(wrong).toEqual([])
    })

    test('the same by every endpoint of the gateway', async () => {
      const { body } = await cluster.http.request('/openapi.json')
      const described = Object.entries((body as { readonly paths: Record<string, object> }).paths).flatMap(
        ([path, methods]) => Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
      )
      const samples = sampleRequests(DATABASE)
      expect(samples.map(({ endpoint }) => endpoint).sort()).toEqual(described.sort())
      const table = new OutcomeTable()
      const wrong: string[] = []
      for (const [turn, { endpoint, op, path, method, json }] of samples.entries()) {
        const statusAs = async (key: string | null): Promise<number> =>
          (await cluster.http.request(path, { method, key, ...(json === undefined ? {} : { json }) })).status
        for (const [name, credential] of inTurn(Object.entries(refused), turn)) {
          const status = await statusAs(credential === '' ? null : credential)
          table.set(endpoint, name, String(status))
          if (status !== 401) wrong.push(`${endpoint} with ${name}: ${status}`)
        }
        const status = await statusAs(cluster.keys.reader ?? '')
        table.set(endpoint, 'read-only', String(status))
        if ((status === 401 || status === 403) === ALLOWED.includes(op))
          wrong.push(`${endpoint} with read-only: ${status}`)
      }
      process.stdout.write(`\n${table}\n`)
      expect(wrong).toEqual([])
    })

    test('a right token is let in, and a read-only credential makes no database', async () => {
      expect(await askAs(2, 'query', issuer.token())).toBe('ok')
      const missing = { op: 'query', database: 'missing', statement: { sql: 'SELECT 1' } } as const
      const credential = cluster.keys.reader ?? ''
      expect(await codeOf(cluster.ask(0, missing, { credential }))).toBe('DATABASE_NOT_FOUND')
      expect(await codeOf(cluster.ask(0, missing, { credential: issuer.token({ create: false }) }))).toBe(
        'DATABASE_NOT_FOUND',
      )
    })

    test('a key that is made is known, and one that is revoked refused, on every node and through the gateway', async () => {
      const times: number[] = []
      for (let round = 0; round < REVOCATIONS; round += 1) {
        const { key, record } = createApiKey({ app: 'demo', scope: 'read' })
        await cluster.ask(round % 3, { op: 'createKey', hash: record.hash, scope: 'read' })
        for (const node of [0, 1, 2]) await eventually('known', async () => (await askAs(node, 'list', key)) === 'ok')
        await cluster.ask((round + 1) % 3, { op: 'revokeKey', id: record.id })
        const startedMs = performance.now()
        for (const node of [0, 1, 2]) await refusedOn(node, key)
        await eventually('refused through the gateway', async () => {
          return (await cluster.http.request('/v1/database/list', { key })).status === 401
        })
        times.push(performance.now() - startedMs)
      }
      times.sort((a, b) => a - b)
      process.stdout.write(
        `\nrevocation seen on 3 nodes and the gateway: median ${times[times.length >> 1]?.toFixed(1)} ms, max ${times.at(-1)?.toFixed(1)} ms\n`,
      )
    })

    test('names that are paths, controls or look-alikes are refused everywhere, and no file is made', async () => {
      const files = (): readonly string[] =>
        cluster.nodes
          .flatMap(({ dataDir }) => readdirSync(dataDir))
          .concat(readdirSync(cluster.directory))
          .sort()
      const before = files()
      const client = cluster.client()
      for (const name of HOSTILE_NAMES) {
        const shown = JSON.stringify(name.slice(0, 40))
        for (const op of ['open', 'execute', 'status', 'delete'] as const) {
          const code = await codeOf(cluster.ask(0, { ...sampleOperations(DATABASE)[op], database: name } as never))
          expect([shown, op, ['INVALID_NAME', 'INVALID_REQUEST'].includes(code) ? 'refused' : code]).toEqual([
            shown,
            op,
            'refused',
          ])
        }
        const { status } = await cluster.http.post('exec', { database: name, sql: 'CREATE TABLE t (a)' })
        expect([shown, status]).toEqual([shown, 400])
        expect([shown, await codeOf(client.database(name))]).toEqual([shown, 'INVALID_NAME'])
      }
      expect(files()).toEqual(before)
    })

    test.each(
      inTurn([
        ['as many connections as it may have requests', AT_ONCE, 1],
        ['ten times as many', 10 * AT_ONCE, 1],
        ['a hundred requests ahead on each', AT_ONCE, 100],
      ] as const),
    )(
      'a flood of one key, from %s, leaves the other keys served, and the gateway small',
      async (_what, connections, pipelined) => {
        const json = { database: 'flooded', sql: 'SELECT 1' }
        const path = '/v1/database/query'
        const as = (key = '') => cluster.http.request(path, { method: 'POST', key, json })
        await as(cluster.keys.flooder)
        await as(cluster.keys.calm)
        const measure = async (): Promise<number> => {
          const times: number[] = []
          for (let at = 0; at < 20; at += 1) {
            const startedMs = performance.now()
            expect((await as(cluster.keys.calm)).status).toBe(200)
            times.push(performance.now() - startedMs)
          }
          return times.sort((a, b) => a - b)[10] ?? 0
        }
        const before = await measure()
        const { url, pid } = cluster.gateway
        const flood = await startHttpFlood({
          url,
          path,
          credential: cluster.keys.flooder ?? '',
          json,
          connections,
          pipelined,
        })
        const during = await measure()
        const mib = residentMiB(pid)
        const { outcomes } = await flood.stop()
        process.stdout.write(
          `\nflood: ${JSON.stringify(outcomes)}; median of another key ${before.toFixed(1)} ms before, ${during.toFixed(1)} ms during, ratio ${(during / before).toFixed(1)}; gateway ${mib.toFixed(0)} MiB\n`,
        )
        // The flood was one: more was refused or cut off than was let in, where more was asked than may be.
        if (connections * pipelined > AT_ONCE) expect((outcomes[429] ?? 0) + (outcomes.closed ?? 0)).toBeGreaterThan(0)
        expect(mib).toBeLessThan(300)
        expect(during).toBeLessThan(delayAllowedMs(before))
      },
    )

    /** By a connection of its own: one that was idle may be closed at any time. */
    const healthOf = (url: string): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        get(`${url}/healthz`, { agent: false }, (response) => {
          response.resume()
          resolve(response.statusCode)
        }).on('error', reject)
      })

    test('slow bodies and unread answers do not grow the gateway beyond its bound, and others are served', async () => {
      const { gateway } = cluster
      const before = residentMiB(gateway.pid)
      // `concurrent_requests` bounds the results that are still arriving from the nodes. Larger ones would hide the bound on bytes.
      const body = JSON.stringify({ database: DATABASE, sql: 'SELECT hex(zeroblob(1000000)) AS a' })
      const attackers = await Promise.all(
        Array.from({ length: 200 }, async (_, at) => {
          const deaf = at % 4 === 0
          const { socket } = await openRaw(gateway.url, { deaf })
          if (deaf) socket.write(requestHead('/v1/database/query', cluster.key, body.length) + body)
          else socket.write(requestHead('/v1/database/exec', `dbc_slow${at}_x`, 8_000_000) + 'x'.repeat(1_500_000))
          return socket
        }),
      )
      let most = 0
      for (let at = 0; at < 40; at += 1) {
        most = Math.max(most, residentMiB(gateway.pid))
        // Small ones fit while the large are held.
        expect(await healthOf(gateway.url)).toBe(200)
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
      for (const socket of attackers) socket.destroy()
      process.stdout.write(
        `\n200 slow bodies (300 MB announced as 1.2 GB) and unread answers: gateway ${before.toFixed(0)} MiB before, ${most.toFixed(0)} at most\n`,
      )
      // What is counted is held as bytes, as text and as garbage for a while. Without a bound it would be 300 MB, times that.
      expect(most - before).toBeLessThan(5 * BUFFERED_MIB)
      await eventually('the gateway serves as before', async () => {
        return (await cluster.http.request('/v1/database/list')).status === 200
      })
    })

    test('every administrative act and refused attempt is in the audit log, and no secret is in any log', async () => {
      const logs = cluster.nodes.map((node) => node.output).join('\n')
      const audited = logs.split('\n').filter((line) => / Audit /.test(line))
      for (const action of ['createDatabase', 'createKey', 'revokeKey']) {
        expect(audited.some((line) => line.includes(`action=${action}`) && line.includes('outcome=done'))).toBe(true)
      }
      expect(audited.some((line) => line.includes('outcome=refused') && line.includes('code=UNAUTHENTICATED'))).toBe(
        true,
      )
      for (const secret of [cluster.key, cluster.keys.reader ?? '', refused['revoked key'] ?? '', issuer.token()]) {
        expect(logs.includes(secret)).toBe(false)
        expect(cluster.gateway.output.includes(secret)).toBe(false)
      }
    })
  })
