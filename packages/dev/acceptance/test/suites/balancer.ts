import { setTimeout as pause } from 'node:timers/promises'
import { createClient, type Database } from '@dbcluster/client'
import { eventually, PLAYS_ALL, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { failure } from '../support/errors.js'
import { operatorToken } from '../support/operator.js'
import { leaderOf, nodeAt, placedOn } from '../support/placement.js'
import { deleteAll } from '../support/rows.js'

const INTERVAL_MS = 200
const BUSY_PAUSE_MS = PLAYS_ALL ? 250 : 500
const BUSY = ['busy0', 'busy1', 'busy2']
const ASLEEP = ['asleep0']
const NAMES = [...BUSY, ...ASLEEP]
const LIMIT = { limitMs: 120_000 }

/** The settings that the nodes need. */
export const BALANCER_SETS = [
  `database.balance_interval=${INTERVAL_MS}ms`,
  'database.follow_load_after=1500ms',
  'http.listen=127.0.0.1:0',
  'http.processes=1',
]

/** Writes, open transactions and reads, until it is stopped. No request may fail, and each must count once. */
const keepBusy = (database: Database): (() => Promise<void>) => {
  let isStopped = false
  const work = async (): Promise<void> => {
    for (let rows = 2; !isStopped; rows += 2) {
      await database.execute('INSERT INTO rows DEFAULT VALUES')
      await database.transaction(async (tx) => {
        await tx.execute('INSERT INTO rows DEFAULT VALUES')
        await pause(20)
      })
      expect((await database.query('SELECT count(*) AS n FROM rows')).rows).toEqual([{ n: rows }])
      await pause(BUSY_PAUSE_MS)
    }
  }
  const outcome = work().catch((error: unknown) => error)
  return async () => {
    isStopped = true
    expect(await outcome).toBeUndefined()
  }
}

/** Replicas and leaders move between four nodes that have no database yet. */
export const describeBalancer = (of: () => TestCluster): void =>
  describe('the balancer', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })
    afterAll(() => deleteAll(cluster))

    const placements = (): Promise<readonly (readonly number[])[]> =>
      Promise.all(NAMES.map((name) => placedOn(cluster, 0, name)))

    /** Longer than the balancer waits for its first move. */
    const expectNoMove = async (): Promise<void> => {
      const before = await placements()
      await pause(25 * INTERVAL_MS)
      expect(await placements()).toEqual(before)
    }

    test('a fourth node takes its share under load, and an operator moves a leader, without a failed request', async () => {
      const fourth = nodeAt(cluster, 3)
      await fourth.kill('SIGKILL')
      const client = createClient({ url: nodeAt(cluster, 0).url, apiKey: cluster.key })
      for (const name of NAMES) await (await client.database(name)).execute('CREATE TABLE rows (n INTEGER PRIMARY KEY)')
      for (const name of ASLEEP) await hibernate(cluster, 0, name)
      const stops = await Promise.all(BUSY.map(async (name) => keepBusy(await client.database(name))))
      await fourth.start()
      const isEven = async (): Promise<boolean> => {
        const { nodes } = await client.network.status()
        return nodes.every(({ databases, balancer }) => databases === 3 && balancer === undefined)
      }
      await eventually('each node has three replicas', isEven, LIMIT)
      await expectNoMove()
      expect(await (await client.database('asleep0')).status()).toMatchObject({ status: 'hibernating', replicasUp: 3 })

      const leader = await leaderOf(cluster, 0, 'busy0')
      const holders = await placedOn(cluster, 0, 'busy0')
      const free = cluster.nodes.findIndex(({ index }) => !holders.includes(index))
      const move = { from: nodeAt(cluster, leader).peerId, to: nodeAt(cluster, free).peerId }
      const operator = createClient({ url: nodeAt(cluster, 1).url, apiKey: operatorToken(cluster) })
      const database = await operator.database('busy0')
      expect(await failure((await client.database('busy0')).move(move))).toBe('FORBIDDEN')
      expect(await failure(database.move({ to: move.from }))).toBe('CONFLICT')
      expect(await failure(database.move({ to: 'nowhere' }))).toBe('NODE_NOT_FOUND')
      expect(await database.move(move)).toEqual(move)
      const wanted = [...holders.filter((index) => index !== leader), free].sort()
      await eventually(
        'the replica has moved',
        async () => String(await placedOn(cluster, 0, 'busy0')) === String(wanted),
        LIMIT,
      )
      await pause(25 * INTERVAL_MS)
      expect(await placedOn(cluster, 0, 'busy0')).toEqual(wanted)
      for (const stop of stops) await stop()
      await Promise.all([client.close(), operator.close()])
    }, 400_000)

    test('`db move` moves a replica of a sleeping database, and says why it refuses', async () => {
      const move = (...args: readonly string[]) =>
        runCommand(cluster, ['db', 'move', `${cluster.app}_asleep0`, ...args, '--data-dir', nodeAt(cluster, 2).dataDir])
      const [from = 0, ...staying] = await placedOn(cluster, 2, 'asleep0')
      const to = cluster.nodes.findIndex(({ index }) => index !== from && !staying.includes(index))
      const [source, target] = [nodeAt(cluster, from).peerId, nodeAt(cluster, to).peerId]

      expect(await move('--to', source)).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/has a replica .* already/),
      })
      expect(await move('--to', 'nowhere')).toMatchObject({ code: 1, stderr: expect.stringContaining('nowhere') })
      const { code, stdout } = await move('--from', source, '--to', target)
      expect([code, stdout]).toEqual([
        0,
        expect.stringMatching(/^Moving a replica .*\n(.*\n)*The replica has moved\n$/),
      ])
      expect(stdout).not.toContain('does not answer')
      expect(await placedOn(cluster, 2, 'asleep0')).toEqual([...staying, to].sort())
    }, 200_000)

    test('a leader moves to the node that gets its writes, and each write counts once', async () => {
      await cluster.ask(0, { op: 'execute', database: 'busy1', statement: { sql: 'CREATE TABLE hot (n)' } })
      const leader = await leaderOf(cluster, 0, 'busy1')
      const [follower = 0] = (await placedOn(cluster, 0, 'busy1')).filter((index) => index !== leader)
      const client = createClient({ url: nodeAt(cluster, follower).url, apiKey: cluster.key })
      const database = await client.database('busy1')
      let written = 0
      while (!/A leader has moved.*busy1.* reason=load/.test(nodeAt(cluster, leader).output)) {
        const writes = Array.from({ length: 24 }, () => database.execute('INSERT INTO hot VALUES (1)'))
        await Promise.all([...writes, pause(200)])
        written += writes.length
      }
      expect(await leaderOf(cluster, follower, 'busy1')).toBe(follower)
      expect((await database.query('SELECT count(*) AS n FROM hot')).rows).toEqual([{ n: written }])
      await client.close()
    }, 200_000)
  })
