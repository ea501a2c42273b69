import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, signalProcess, type TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { operatorToken } from '../support/operator.js'
import { killAll, leaderOf, nodeAt, placedOn, settledOn } from '../support/placement.js'
import { makeRowsSoon, retried, rowsAt, writeSoon } from '../support/rows.js'
import { startWriters } from '../support/writers.js'

/** Each test has its own database, and leaves all four nodes running. ../life.test.ts has the death of a leader. */
export const describeReplacement = (of: () => TestCluster): void =>
  describe('replacement', () => {
    let cluster: TestCluster
    let database: string
    let databases = 0

    beforeEach(async () => {
      cluster = of()
      databases += 1
      database = `users${databases}`
      await cluster.settled()
    })
    // Otherwise the next death would move its replicas too.
    afterEach(() => retried(`${database} is deleted`, () => cluster.ask(0, { op: 'delete', database })))

    /** Who has a replica, who leads, who has none. */
    const look = async (): Promise<{
      readonly placed: readonly number[]
      readonly leader: number
      readonly spare: number
    }> => {
      await makeRowsSoon(cluster, database, [0])
      const placed = await placedOn(cluster, 0, database)
      const leader = await leaderOf(cluster, 0, database)
      return { placed, leader, spare: [0, 1, 2, 3].find((node) => !placed.includes(node)) ?? 0 }
    }

    const isSetAside = (node: number): Promise<unknown> =>
      eventually(`the copy on node ${node} is set aside`, () => {
        const { dataDir } = nodeAt(cluster, node)
        const quarantine = join(dataDir, 'quarantine')
        const kept =
          existsSync(quarantine) && readdirSync(quarantine).some((name) => name.startsWith(`demo_${database}.`))
        return kept && !existsSync(join(dataDir, `demo_${database}`))
      })

    const isCopiedTo = (nodes: readonly number[]): Promise<unknown> =>
      eventually(`${database} is placed on ${nodes}`, async () => {
        const views = await Promise.all(nodes.map((node) => placedOn(cluster, node, database)))
        return views.every((placed) => String(placed) === String(nodes))
      })

    const hasRun = (node: number): boolean =>
      existsSync(join(nodeAt(cluster, node).dataDir, `demo_${database}`, 'launch.json'))

    describe('a node that dies', () => {
      test('without its rqlited, or only pauses: it is replaced, and does no harm when it comes back', async () => {
        const { placed, leader, spare } = await look()
        nodeAt(cluster, leader).signal('SIGSTOP')
        const after = [...placed.filter((node) => node !== leader), spare].sort()
        await settledOn(cluster, database, { nodes: after, ask: spare })
        await writeSoon(cluster, spare, database, 1)
        nodeAt(cluster, leader).signal('SIGCONT')
        await isSetAside(leader)
        expect(await rowsAt(cluster, spare, database, 'strong')).toEqual([0, 1])
      })
    })

    describe('a node that dies while a database sleeps', () => {
      test('is replaced by a copy without a wake; its own copy is set aside when it returns, and nothing is lost', async () => {
        const { placed, spare } = await look()
        await writeSoon(cluster, spare, database, 1)
        await hibernate(cluster, spare, database)
        const [victim = 0, witness = 0] = placed
        await killAll(nodeAt(cluster, victim))
        const diedMs = performance.now()
        const after = [...placed.filter((node) => node !== victim), spare].sort()
        await isCopiedTo(after)
        process.stdout.write(`\nreplaced asleep within ${Math.round(performance.now() - diedMs)} ms\n`)
        expect(await rowsAt(cluster, spare, database)).toEqual([0, 1])
        expect(hasRun(spare)).toBe(false)
        await settledOn(cluster, database, { nodes: after, ask: spare })
        await writeSoon(cluster, witness, database, 2)
        await nodeAt(cluster, victim).start()
        await isSetAside(victim)
        expect(await rowsAt(cluster, victim, database, 'strong')).toEqual([0, 1, 2])
        expect(await placedOn(cluster, victim, database)).toEqual(after)
      })
    })

    test.each(['was written to', 'has never run'])(
      'a database that %s serves after copies have replaced all its replicas',
      async (kind) => {
        const rows = kind === 'was written to' ? [0] : []
        if (rows.length > 0)
          await look()
            .then(() => allActive(cluster, 0, database))
            .then(() => hibernate(cluster, 0, database))
        else await cluster.ask(0, { op: 'create', database, wake: false })
        const credential = operatorToken(cluster)
        for (const from of await placedOn(cluster, 0, database)) {
          const placed = await placedOn(cluster, from, database)
          const to = [0, 1, 2, 3].find((node) => !placed.includes(node)) ?? 0
          // Repeated reads give the leaving node a standing lease.
          for (const _ of [...rows, ...rows, ...rows, ...rows])
            expect(await rowsAt(cluster, from, database)).toEqual(rows)
          await cluster.ask(
            from,
            { op: 'moveReplica', database, from: nodeAt(cluster, from).peerId, to: nodeAt(cluster, to).peerId },
            { credential },
          )
          await isCopiedTo([...placed.filter((node) => node !== from), to].sort())
          await isSetAside(from)
        }
        expect([0, 1, 2, 3].filter(hasRun)).toEqual([])
        await makeRowsSoon(cluster, database, [1])
        await allActive(cluster, 0, database)
        for (const node of [0, 1, 2, 3]) expect(await rowsAt(cluster, node, database)).toEqual([...rows, 1])
      },
    )

    describe('a newcomer', () => {
      test('that is paused while it replaces a dead follower holds up no write, and none is lost', async () => {
        const { placed, leader, spare } = await look()
        const victim = placed.find((node) => node !== leader) ?? leader
        const writers = await startWriters([cluster.client(leader)], database, { first: 4 })
        await writers.reached(50)
        await killAll(nodeAt(cluster, victim))
        const own = await eventually('the newcomer is up', () =>
          nodeAt(cluster, spare)
            .rqliteds()
            .find((one) => one.database === `demo_${database}`),
        )
        nodeAt(cluster, spare).signal('SIGSTOP')
        signalProcess(own, 'SIGSTOP')
        for (const n of [1, 2, 3]) await writeSoon(cluster, leader, database, n)
        signalProcess(own, 'SIGCONT')
        nodeAt(cluster, spare).signal('SIGCONT')
        const after = [...placed.filter((node) => node !== victim), spare].sort()
        await settledOn(cluster, database, { nodes: after, ask: leader })
        await writers.reached(writers.acknowledged.length + 50)
        await writers.stop()
        const rows = new Set(await rowsAt(cluster, spare, database, 'strong'))
        expect([0, 1, 2, 3, ...writers.acknowledged].filter((row) => !rows.has(row))).toEqual([])
        await nodeAt(cluster, victim).start()
        await isSetAside(victim)
        expect(await placedOn(cluster, victim, database)).toEqual(after)
      })
    })
  })
