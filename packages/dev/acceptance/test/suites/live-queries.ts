import { setTimeout as pause } from 'node:timers/promises'
import { createApiKey } from '@dbcluster/auth'
import { type Client, createClient, type Database, type WatchOptions } from '@dbcluster/client'
import { eventually, isStopped, REPEAT, type TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { failure } from '../support/errors.js'
import { killAll, leaderOf, nodeAt, placedOn } from '../support/placement.js'
import { makeRowsSoon, writeSoon } from '../support/rows.js'
import { openEvents, Watching } from '../support/watching.js'

const database = 'live'
const MAX = 'SELECT max(n) AS n FROM rows'
const FEED = 'SELECT n FROM rows WHERE n > :after ORDER BY n LIMIT 7'

/**
 * Live queries on four nodes that serve HTTP, have a backup store, and allow the origin `https://app.example`.
 * @param outsider the node that takes no replica. No test kills it
 */
export const describeLiveQueries = (of: () => TestCluster, outsider: number): void =>
  describe('live queries', () => {
    const loops: Watching[] = []
    let cluster: TestCluster
    let clients: readonly Client[]
    let last = 1

    beforeAll(async () => {
      cluster = of()
      clients = [cluster.client(), cluster.httpClient()]
      await eventually('all other databases sleep', () => cluster.rqliteds().length === 0)
      await makeRowsSoon(cluster, database, [last])
      await cluster.ask(0, { op: 'changeSettings', database, hibernation_timeout: '1h' })
      await writeSoon(cluster, outsider, database, last)
      await allActive(cluster, outsider, database)
    })
    afterEach(() => Promise.all(loops.splice(0).map((loop) => loop.stop())))

    const write = async (): Promise<number> => {
      await writeSoon(cluster, outsider, database, last + 1)
      last += 1
      return last
    }
    const atNode = (node: number, apiKey = cluster.key): Client =>
      createClient({ url: nodeAt(cluster, node).url, apiKey })
    const handleOf = (client: Client, name = database): Promise<Database> => client.database(name, { open: false })
    const watch = async (client: Client, sql: string, options: WatchOptions = {}): Promise<Watching> => {
      const handle = await handleOf(client)
      const loop = new Watching((signal) => handle.watch(sql, undefined, { signal, ...options }))
      loops.push(loop)
      await eventually('a live query has begun', () =>
        Promise.race([loop.ended, Promise.resolve(loop.results.length > 0)]),
      )
      return loop
    }
    /** Over libp2p, through the gateway, and at the node without a replica. */
    const everyWay = (sql: string, options?: WatchOptions): Promise<Watching[]> =>
      Promise.all([...clients, atNode(outsider)].map((client) => watch(client, sql, options)))
    const allReach = (all: readonly Watching[], n: number) => Promise.all(all.map((loop) => loop.reaches(n)))
    const events = (url: string, json: object, headers = {}) =>
      openEvents(url, { database, sql: MAX, ...json }, { 'x-api-key': cluster.key, ...headers })

    test('a stream has an event for each other result, and its id counts at every node', async () => {
      const stream = await events(nodeAt(cluster, outsider).url, {}, { origin: 'https://app.example' })
      expect(Object.fromEntries(stream.response.headers)).toMatchObject({
        'content-type': 'text/event-stream',
        'access-control-allow-origin': 'https://app.example',
        'x-accel-buffering': 'no',
      })
      const first = await stream.next()
      expect(first?.data).toEqual({ items: [{ n: last }], count: 1, columns: ['n'], rows: [[last]] })
      const urls = [cluster.gateway.url, ...cluster.nodes.map(({ url }) => url)]
      const resumed = await Promise.all(urls.map((url) => events(url, {}, { 'last-event-id': first?.id })))
      await cluster.ask(0, { op: 'createTable', database, schema: 'CREATE TABLE other (a)' })
      const n = await write()
      const second = await stream.next()
      expect(second?.data.rows).toEqual([[n]])
      for (const one of resumed) expect(await one.next()).toEqual(second)
      await Promise.all([stream, ...resumed].map((one) => one.close()))
    })

    test.each([
      ['DATABASE_NOT_FOUND', 404, { database: 'missing' }],
      ['SQL_NOT_A_READ', 400, { sql: 'DELETE FROM rows' }],
      ['SQL_TOO_LARGE', 413, { sql: 'SELECT ?', args: ['x'.repeat(70_000)] }],
      ['INVALID_REQUEST', 400, { cursor: 'n' }],
      ['INVALID_REQUEST', 400, { cursor: 'id', sql: FEED }],
    ])('a bad request gets %s with its status, and creates nothing', async (code, status, json) => {
      const { databases } = await cluster.ask(0, { op: 'list' })
      expect(await cluster.http.post('watch', { database, sql: MAX, ...json })).toMatchObject({
        status,
        body: { error: { code } },
      })
      expect((await cluster.ask(0, { op: 'list' })).databases).toEqual(databases)
    })

    test('equal queries share at most ten runs a second, and a slow loop gets the newest result', async () => {
      const client = atNode(await leaderOf(cluster, outsider, database))
      const slow = (await handleOf(client)).watch(MAX)
      await slow.next()
      const startedMs = performance.now()
      // Each run has another result, so the different results count the runs.
      const all = await Promise.all(
        Array.from({ length: 10 }, () => watch(client, 'SELECT max(n), random() FROM rows')),
      )
      for (let count = 0; count < 60; count += 1) await write()
      await allReach(all, last)
      const runs = new Set(all.flatMap(({ results }) => results.map(({ id }) => id))).size
      expect(runs).toBeLessThanOrEqual(1 + (performance.now() - startedMs) / 100)
      expect((await slow.next()).value?.rows).toEqual([{ n: last }])
    })

    test('more streams than a key may have requests wait at a gateway, and requests pass', async () => {
      const all = await Promise.all(Array.from({ length: 300 }, () => events(cluster.gateway.url, {})))
      await Promise.all(all.map((stream) => stream.next()))
      const handle = await handleOf(cluster.httpClient())
      await handle.execute('INSERT INTO rows VALUES (?)', [last + 1])
      last += 1
      for (const stream of all) expect((await stream.next())?.data.rows).toEqual([[last]])
      await Promise.all(all.map((stream) => stream.close()))
    })

    test('an app gets half of the streams of a node, and its requests still pass', async () => {
      const { url } = nodeAt(cluster, outsider)
      // Each counts as 32 streams. Equal ones would wait for the next run of their query.
      const large = (at: number) => ({ sql: 'SELECT length(?), ?', args: ['x'.repeat(65_000), at] })
      const all = [await events(url, large(0))]
      while (all.length < 200 && all.at(-1)?.response.ok) all.push(await events(url, large(all.length)))
      expect([all.length > 150, all.at(-1)?.response.status]).toEqual([true, 429])
      expect((await (await handleOf(atNode(outsider))).query(MAX)).values).toEqual([[last]])
      await Promise.all(all.map((stream) => stream.close()))
      await eventually('the places are free', async () => {
        const { response, close } = await events(url, large(0))
        await close()
        return response.ok
      })
    })

    test('streams let the leader pause and the database sleep, wake none, and follow the next write', async () => {
      const before = await everyWay(MAX)
      await eventually('the leader stays paused', async () => {
        for (let polls = 0; polls < 100; polls += 1, await pause(15))
          if (!cluster.rqliteds().some(isStopped)) return false
        return true
      })
      await cluster.ask(0, { op: 'changeSettings', database, hibernation_timeout: '1s' })
      await eventually('the database sleeps', () => cluster.rqliteds().length === 0)
      await cluster.ask(0, { op: 'changeSettings', database, hibernation_timeout: '1h' })
      const all = [...before, ...(await everyWay('SELECT max(n) FROM rows'))]
      await allReach(all, last)
      expect(cluster.rqliteds()).toEqual([])
      for (let round = 0; round < 2 * REPEAT; round += 1) {
        if (round > 0) await hibernate(cluster, outsider, database)
        await allReach(all, await write())
      }
      for (const { values } of all) expect(values).toEqual([...new Set(values)])
    })

    test('through kills of the leader, results end at the true one, and feeds miss and repeat nothing', async () => {
      const [results, feeds] = await Promise.all([everyWay(MAX), everyWay(FEED, { cursor: 'n' })])
      let isOver = false
      const writing = (async () => {
        while (!isOver) await write().then(() => pause(30))
      })()
      for (let round = 0; round < REPEAT; round += 1) {
        const leader = nodeAt(cluster, await leaderOf(cluster, outsider, database))
        await killAll(leader)
        const killedAt = last
        await eventually('writes go on', () => last > killedAt + 3)
        await leader.start()
        await allActive(cluster, outsider, database)
      }
      isOver = true
      await writing
      await allReach([...results, ...feeds], last)
      for (const { values } of results) expect(values).toEqual([...new Set(values as number[])].sort((a, b) => a - b))
      for (const { values } of feeds) expect(values).toEqual(Array.from({ length: last }, (_, at) => at + 1))

      const lastEventId = feeds[0]?.results.at(-1)?.id ?? ''
      const missed = [await write(), await write()]
      expect((await watch(atNode((outsider + 1) % 4), FEED, { cursor: 'n', lastEventId })).values).toEqual(missed)
    })

    test('streams follow a new leader while the node of the old one is frozen', async () => {
      const leader = await leaderOf(cluster, outsider, database)
      const followers = (await placedOn(cluster, outsider, database)).filter((node) => node !== leader)
      const all = await Promise.all([leader, ...followers].map((node) => watch(atNode(node), MAX)))
      nodeAt(cluster, leader).signal('SIGSTOP')
      try {
        await writeSoon(cluster, followers[0] ?? 0, database, last + 1)
        last += 1
        await allReach(all.slice(1), last)
      } finally {
        nodeAt(cluster, leader).signal('SIGCONT')
      }
      await allReach(all, last)
    })

    test('a gateway and a node stop at once under streams, and the SDK connects again', async () => {
      const all = await everyWay(MAX)
      const leader = nodeAt(cluster, await leaderOf(cluster, outsider, database))
      for (const server of [cluster.gateway, leader]) {
        const stream = await events(server.url, {})
        await stream.next()
        await server.kill('SIGTERM')
        // A server that waited for the stream would cut it off at last, without this event and without a clean end.
        expect(await stream.next()).toMatchObject({ event: 'error', data: { error: { code: 'SHUTTING_DOWN' } } })
        expect(await stream.next()).toBeUndefined()
        await write()
      }
      await Promise.all([cluster.gateway.start(), leader.start()])
      await allReach(all, last)
      await cluster.settled()
    })

    test('a revoked key and an expired key end their streams without a write', async () => {
      const makeKey = async (fields: { readonly expiresAtMs?: number }) => {
        const { key, record } = createApiKey({ app: cluster.app, scope: 'read' })
        await cluster.ask(outsider, { op: 'createKey', hash: record.hash, scope: 'read', ...fields })
        return { key, id: record.id }
      }
      const [revoked, kept] = [await makeKey({}), await watch(atNode(outsider), MAX)]
      const loop = await watch(atNode(outsider, revoked.key), MAX)
      const stream = await events(nodeAt(cluster, outsider).url, {}, { 'x-api-key': revoked.key })
      expect((await stream.next())?.data.rows).toEqual([[last]])
      const expiring = await watch(atNode(outsider, (await makeKey({ expiresAtMs: Date.now() + 10_000 })).key), MAX)
      await cluster.ask((outsider + 1) % 4, { op: 'revokeKey', id: revoked.id })
      expect(await stream.next()).toMatchObject({ event: 'error', data: { error: { details: { reason: 'revoked' } } } })
      expect(await stream.next()).toBeUndefined()
      expect(await Promise.all([loop.ended, expiring.ended])).toEqual(['UNAUTHENTICATED', 'UNAUTHENTICATED'])
      await kept.reaches(await write())
    })

    test('`db watch` prints a feed', async () => {
      const args = [
        'db',
        'watch',
        `${cluster.app}_${database}`,
        FEED,
        '--cursor',
        'n',
        '--after',
        String(last),
        '--json',
      ]
      const running = runCommand({ directory: cluster.directory }, [
        ...args,
        '--count',
        '1',
        '--data-dir',
        nodeAt(cluster, outsider).dataDir,
      ])
      const n = await write()
      const { code, stdout, stderr } = await running
      expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
      expect(JSON.parse(stdout)).toMatchObject({ rows: [{ n }] })
    })

    test('results follow a restore, a feed reports it, and a deletion ends all streams', async () => {
      const client = cluster.client()
      await client.backups.create(database)
      const [backedUp, at] = [last, new Date()]
      const [results, feed] = await Promise.all([everyWay(MAX), watch(client, FEED, { cursor: 'n' })])
      await allReach([feed, ...results], await write())
      await client.backups.restore(database, { at, replace: true })
      last = backedUp
      await allReach(results, last)
      expect(await feed.ended).toBe('CONFLICT')
      await allReach(results, await write())

      await cluster.ask(0, { op: 'delete', database })
      for (const { ended } of results) expect(await ended).toBe('DATABASE_NOT_FOUND')
      expect(await failure(cluster.ask(outsider, { op: 'status', database }))).toBe('DATABASE_NOT_FOUND')
    })
  })
