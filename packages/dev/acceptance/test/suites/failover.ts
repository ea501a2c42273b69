import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import tls from 'node:tls'
import { createClient, type Database } from '@dbcluster/client'
import { eventually, findPortRanges, type TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { createClient as createLibsqlClient, type Client as LibsqlClient } from '@libsql/client'
import { runCommand } from '../support/command.js'
import { HAPROXY, type Haproxy, startHaproxy } from '../support/haproxy.js'
import { serveLossy } from '../support/lossy-server.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { SteadyWriter } from '../support/steady-writer.js'

const INSERT = 'INSERT INTO rows (name) VALUES (?)'

/**
 * docs/gateways.md: clients outlive the loss of any node, with several URLs or behind the load balancer of that page (I15).
 * The nodes must serve HTTP on fixed ports. The last test leaves two of them dead.
 */
export const describeFailover = (of: () => TestCluster): void =>
  describe('failover', () => {
    let cluster: TestCluster
    let urls: readonly string[]
    const cleanUps: (() => unknown)[] = []

    beforeAll(async () => {
      cluster = of()
      urls = cluster.nodes.map(({ url }) => url)
      const sql = 'CREATE TABLE IF NOT EXISTS rows (id INTEGER PRIMARY KEY, name TEXT)'
      await eventually('the table is made', () =>
        cluster.ask(0, { op: 'execute', database: 'shop', statement: { sql } }),
      )
    })
    afterEach(async () => {
      for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
    })

    const databaseAt = (url: string | readonly string[]): Promise<Database> => {
      const client = createClient({ url, apiKey: cluster.key })
      cleanUps.push(() => client.close())
      return client.database('shop', { open: false })
    }

    /** Stops a node in order and starts it again, then does the same with a kill. All writers must go on after each loss. */
    const loseNodes = async (writers: readonly SteadyWriter[], choose: () => Promise<number>): Promise<void> => {
      cleanUps.push(...writers.map((writer) => () => writer.stop()))
      const allGoOn = (): Promise<unknown> => Promise.all(writers.map((writer) => writer.goesOn()))
      for (const isKilled of [false, true]) {
        await allGoOn()
        const node = nodeAt(cluster, await choose())
        await (isKilled ? killAll(node) : node.kill('SIGTERM'))
        await allGoOn()
        await node.start()
        await cluster.settled()
      }
      await Promise.all(writers.map((writer) => writer.stop()))
    }

    /** Follows the new rows, and returns a check: the feed has every acknowledged row, and no row twice. */
    const followRows = (db: Database): ((writers: readonly SteadyWriter[]) => Promise<readonly string[]>) => {
      const names: string[] = []
      const following = (async () => {
        const sql = 'SELECT id, name FROM rows WHERE id > :after ORDER BY id'
        for await (const { rows } of db.watch<{ name: string }>(sql, {}, { cursor: 'id' })) {
          names.push(...rows.map(({ name }) => name))
          if (names.at(-1) === 'end') return
        }
      })()
      return async (writers) => {
        await db.execute(INSERT, ['end'], { idempotencyKey: true })
        await following
        await db.execute('DELETE FROM rows', [], { idempotencyKey: true })
        expect(names).toEqual([...new Set(names)])
        expect(names).toEqual(expect.arrayContaining(writers.flatMap(({ acknowledged }) => acknowledged)))
        return names
      }
    }

    /** Writes two rows in three requests. */
    const writePair = async (client: LibsqlClient, name: string): Promise<void> => {
      const transaction = await client.transaction('write')
      try {
        await transaction.execute({ sql: INSERT, args: [name] })
        await transaction.execute({ sql: INSERT, args: [`twin of ${name}`] })
        await transaction.commit()
      } finally {
        transaction.close()
      }
    }

    describe('with several URLs', () => {
      const run = (url: string, ...args: readonly string[]) =>
        runCommand(
          { directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key, DBCLUSTER_URL: url } },
          args,
        )

      test("the SDK sends a database's statements to the node of its leader", async () => {
        const leaderUrl = nodeAt(cluster, await leaderOf(cluster, 0, 'shop')).url
        const forwarded: boolean[] = []
        const recording: typeof fetch = async (url, init) => {
          const response = await fetch(url, init)
          const [node, servedBy] = ['x-node', 'x-served-by'].map((name) => response.headers.get(name))
          if (servedBy !== null) forwarded.push(servedBy !== node)
          return response
        }
        const url = [...urls.filter((one) => one !== leaderUrl), leaderUrl]
        const client = createClient({ url, apiKey: cluster.key, fetch: recording })
        cleanUps.push(() => client.close())
        const db = await client.database('shop', { open: false })
        await eventually('a write is not forwarded', () => db.execute('DELETE FROM rows').then(() => !forwarded.at(-1)))
        await db.query('SELECT 1', [], { consistency: 'strong' })
        await db.transaction((transaction) => transaction.execute('DELETE FROM rows'))
        expect(forwarded.join()).toMatch(/^(true,)+false(,false){3,}$/)
        // The client has moved, and not the leader.
        expect(nodeAt(cluster, await leaderOf(cluster, 0, 'shop')).url).toBe(leaderUrl)
      })

      test('the SDK outlives its first node and the leader, applies each write once, and returns to the first', async () => {
        const db = await databaseAt(urls)
        const check = followRows(db)
        const keyed = new SteadyWriter('keyed', (name) => db.execute(INSERT, [name], { idempotencyKey: true }))
        const writers = [keyed, new SteadyWriter('plain', (name) => db.execute(INSERT, [name]))]
        const isAtFirst = async (): Promise<boolean> =>
          (await db.query('SELECT 1', [], { consistency: 'none' })).meta.servedBy === nodeAt(cluster, 0).peerId
        // The live query is at the first node, and the writes go to the leader's.
        const first = [0]
        await loseNodes(writers, async () => {
          await eventually('the client uses the first node', isAtFirst)
          return first.pop() ?? leaderOf(cluster, 0, 'shop')
        })
        await check(writers)
        expect(keyed.errors).not.toContainEqual(expect.objectContaining({ code: 'OUTCOME_UNKNOWN' }))
      }, 300_000)

      test('a transaction, also of libSQL, and an export go on at another URL', async () => {
        let turn = 0
        const inTurn: typeof fetch = (url, init) => fetch(`${urls[turn++ % 3]}${new URL(String(url)).pathname}`, init)
        const db = await createClient({ url: 'http://any', apiKey: cluster.key, fetch: inTurn }).database('shop')
        await db.transaction(async (transaction) => {
          for (const name of ['a', 'b', 'c']) await transaction.execute(INSERT, [name])
        })
        const resend = async (request: Request): Promise<Response> =>
          inTurn(request.url, { method: request.method, headers: [...request.headers], body: await request.text() })
        const libsql = createLibsqlClient({ url: 'http://any/db/shop/', authToken: cluster.key, fetch: resend })
        cleanUps.push(() => libsql.close())
        await writePair(libsql, 'd')
        expect(await new Response(await db.export({ format: 'csv', table: 'rows' })).text()).toMatch(
          /a.*b.*c.*d.*twin of d/s,
        )
      })

      test('the command takes them from --url and from DBCLUSTER_URL, unless it gets a data directory', async () => {
        const closed = `http://127.0.0.1:${(await findPortRanges(1, 1))[0]?.start}`
        const count = ['db', 'shell', 'shop', 'DELETE FROM rows; SELECT count(*) FROM rows']
        expect(await run(`${closed},${urls[1]}`, ...count)).toEqual({ code: 0, stdout: '0\n', stderr: '' })
        expect(await run('nonsense', 'db', 'list', '--url', urls[1] ?? '', '--url', closed)).toMatchObject({ code: 0 })
        expect(await run('nonsense', 'db', 'list', '--data-dir', nodeAt(cluster, 0).dataDir)).toMatchObject({ code: 0 })
      })

      test('the shell applies a write once if its response is lost, and a script with a key if it runs twice', async () => {
        const lossy = await serveLossy(async ({ url, headers }, body) => {
          const sent = { authorization: headers.authorization ?? '', 'content-type': 'application/json' }
          await (await fetch(`${urls[0]}${url}`, { method: 'POST', headers: sent, body })).text()
        })
        const shell = (url: string, ...args: readonly string[]) => run(url, 'db', 'shell', 'shop', ...args)
        cleanUps.push(lossy.close, () => shell(urls[0] ?? '', 'DELETE FROM rows'))
        const insert = "INSERT INTO rows (name) VALUES ('once')"
        expect(await shell(`${lossy.url},${urls[1]}`, insert)).toEqual({ code: 0, stdout: '', stderr: '' })
        expect(lossy.lost).toBe(1)
        const script = [
          '--idempotency-key',
          'k',
          insert,
          `BEGIN; ${insert}; COMMIT;`,
          'VACUUM',
          'SELECT count(*) FROM rows',
        ]
        expect(await shell(urls[1] ?? '', ...script)).toEqual({ code: 0, stdout: '3\n', stderr: '' })
        const again = { code: 0, stdout: '3\n', stderr: expect.stringMatching(/k#1 was applied before.*k#2/s) }
        expect(await shell(urls[2] ?? '', ...script)).toEqual(again)
      })

      test('a repeated script goes on after a write with RETURNING, and exits with 2', async () => {
        const shell = (...args: readonly string[]) => run(urls[0] ?? '', 'db', 'shell', 'shop', ...args)
        cleanUps.push(() => shell('DELETE FROM rows'))
        const insert = "INSERT INTO rows (name) VALUES ('returned') RETURNING name"
        const script = ['--idempotency-key', 'r', insert, "SELECT count(*) FROM rows WHERE name = 'returned'"]
        expect(await shell(...script)).toEqual({ code: 0, stdout: 'returned\n1\n', stderr: '' })
        const again = { code: 2, stdout: '1\n', stderr: expect.stringContaining('rows are missing') }
        expect(await shell(...script)).toEqual(again)
      })
    })

    /** Where HAProxy is missing, its tests are reported as skipped. */
    const { skip } = describe
    const withHaproxy = HAPROXY === undefined ? skip : describe
    withHaproxy('behind HAProxy (skipped without it: .ci/install-programs installs it)', () => {
      const start = async (name: string, nodeUrls: readonly string[]): Promise<Haproxy> => {
        mkdirSync(join(cluster.directory, name))
        const haproxy = await startHaproxy(join(cluster.directory, name), nodeUrls)
        // The clients have no setting for an authority, and a running process cannot take NODE_EXTRA_CA_CERTS.
        const { createSecureContext } = tls
        const trust = jest.spyOn(tls, 'createSecureContext')
        trust.mockImplementation((options) => createSecureContext({ ...options, ca: haproxy.ca }))
        cleanUps.push(haproxy.stop, () => trust.mockRestore())
        await eventually('HAProxy serves', async () => (await fetch(`https://${haproxy.address}/readyz`)).ok).catch(
          (cause: unknown) => Promise.reject(new Error(haproxy.log(), { cause })),
        )
        return haproxy
      }

      test('libSQL clients and a live query outlive the leader, and each transaction is whole or absent', async () => {
        const { address, log } = await start('haproxy', urls)
        const check = followRows(await databaseAt(`https://${address}`))
        const writers: SteadyWriter[] = []
        for (const scheme of ['https', 'wss']) {
          const client = createLibsqlClient({ url: `${scheme}://${address}/db/shop/`, authToken: cluster.key })
          cleanUps.push(() => client.close())
          await writePair(client, `${scheme} pair first`)
          writers.push(new SteadyWriter(`${scheme} pair`, (name) => writePair(client, name)))
          writers.push(new SteadyWriter(`${scheme} row`, (name) => client.execute({ sql: INSERT, args: [name] })))
        }
        // The first loss hits the node that the balancer has chosen, and the second hits the leader's.
        const chosen = (await fetch(`https://${address}/db/shop/v2`)).headers.get('x-node')
        const first = [cluster.nodes.findIndex(({ peerId }) => peerId === chosen)]
        await loseNodes(writers, async () => first.pop() ?? leaderOf(cluster, 0, 'shop'))
        const names = await check(writers)
        const twins = names.filter((name) => name.startsWith('twin')).map((name) => name.slice('twin of '.length))
        expect(twins).toEqual(names.filter((name) => /^\w+ pair/.test(name)))
        const used = new Set(log().match(/nodes\/node\d(?= .*POST \S*\/db\/shop\/v\d\/pipeline)/g))
        expect(used.size).toBeGreaterThan(1)
      }, 300_000)

      test('it chooses the node by the database in the path or the host, and spreads other requests', async () => {
        const { address } = await start('choice', urls)
        const nodeFor = async (path: string, host = address): Promise<unknown> => {
          const options = { path, headers: { host }, agent: false, checkServerIdentity: () => undefined }
          const [response] = await once(get(`https://${address}`, options), 'response')
          return response.resume().headers['x-node']
        }
        const [named, unnamed] = [new Set(), new Set()]
        for (let at = 0; at < 20; at++) {
          const node = await nodeFor(`/db/shop${at}/v2`)
          expect([await nodeFor(`/db/shop${at}/v3`), await nodeFor('/v2', `Shop${at}.db.example.com`)]).toEqual([
            node,
            node,
          ])
          named.add(node)
          unnamed.add(await nodeFor('/v2'))
        }
        expect(named.size).toBe(3)
        expect(unnamed.size).toBeGreaterThan(1)
      })

      test('its log has the address and the request id of an audited request, and it hides the metrics', async () => {
        const { address, log } = await start('audit', urls)
        const headers = { 'x-api-key': cluster.key, 'content-type': 'application/json' }
        const woken = await fetch(`https://${address}/v1/database/wake`, {
          method: 'POST',
          headers,
          body: '{"database":"shop"}',
        })
        const id = woken.headers.get('x-request-id') ?? 'none'
        await eventually('the balancer logs it', () => new RegExp(`127\\.0\\.0\\.1:\\d+ .*{${id}}`).test(log()))
        const audited = new RegExp(`wakeDatabase.*${id}`)
        await eventually('a node audits it', () => cluster.nodes.some(({ output }) => audited.test(output)))
        // `fetch` would resolve the dots itself.
        const statusOf = async (path: string): Promise<number | undefined> => {
          const [response] = await once(get(`https://${address}`, { path, headers, agent: false }), 'response')
          return response.resume().statusCode
        }
        for (const path of ['/metrics', '/%6detrics?a', '/v1/../metrics', '/%zz/%2E%2e\\metrics'])
          expect([path, await statusOf(path)]).toEqual([path, 403])
        for (const path of ['/db/metrics-eu/v2', '/db/metrics/v2', '/v1/history/metrics'])
          expect([path, await statusOf(path)]).not.toEqual([path, 403])
      })

      test('a request whose response is lost reaches one server only', async () => {
        const lossy = await serveLossy(async () => undefined)
        cleanUps.push(lossy.close)
        const { url } = lossy
        const db = await databaseAt(`https://${(await start('lossy', [url, url, url])).address}`)
        for (const sent of [1, 2, 3, 4]) {
          await expect(db.execute(INSERT, ['lost'])).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
          expect(lossy.lost).toBe(sent)
        }
      })
    })

    test('a gateway has learnt of all nodes', () => {
      expect(cluster.gateway.output).toMatch(/Following the members.*members=3/)
    })

    test('a node without a majority fails the health check of a balancer', async () => {
      const statusOf = async (path: string): Promise<number> => (await fetch(`${urls[0]}${path}`)).status
      expect(await statusOf('/readyz?majority')).toBe(200)
      await Promise.all([1, 2].map((index) => killAll(nodeAt(cluster, index))))
      await eventually('the check fails', async () => (await statusOf('/readyz?majority')) === 503)
      expect(await statusOf('/readyz')).toBe(200)
    })
  })
