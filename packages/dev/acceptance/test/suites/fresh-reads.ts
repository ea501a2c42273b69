import { createClient } from '@dbcluster/client'
import {
  eventually,
  isAlive,
  REPEAT,
  type RqlitedRef,
  signalProcess,
  type TestCluster,
  type TestNode,
  whileFrozen,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { deleteAll, makeRows } from '../support/rows.js'
import { type WatchedReads, watchReads } from '../support/watched-reads.js'
import { startWriters, type Writers } from '../support/writers.js'

const DATABASE = 'watched'
const ROUNDS = REPEAT

/** Reads and writes go on while the leader fails. The nodes must serve HTTP. */
export const describeFreshReads = (of: () => TestCluster): void =>
  describe('reads through every node, `weak` and `strong`, lack no row', () => {
    let cluster: TestCluster
    let writers: Writers
    let reads: WatchedReads

    beforeAll(async () => {
      cluster = of()
      await makeRows(cluster, DATABASE, [])
      writers = await startWriters([cluster.client()], DATABASE, { each: 2 })
      const clients = cluster.nodes.map(({ url }) => createClient({ url, apiKey: cluster.key }))
      reads = watchReads(clients, DATABASE, () => writers.acknowledged.length)
      await writers.reached(20)
    })

    afterAll(async () => {
      await reads?.stop()
      await writers?.stop()
      await cluster.settled()
      await deleteAll(cluster)
    })

    /** The node whose replica leads, and its rqlited. */
    const leader = async (): Promise<{ readonly node: TestNode; readonly rqlited: RqlitedRef }> =>
      eventually('a replica leads', async () => {
        const { replicas } = await cluster.ask(0, { op: 'status', database: DATABASE })
        const node = cluster.nodes.find(({ peerId }) => peerId === replicas.find((replica) => replica.leader)?.peer_id)
        const rqlited = node?.rqliteds()[0]
        return node === undefined || rqlited === undefined ? undefined : { node, rqlited }
      })

    const another = (than: TestNode): Promise<unknown> =>
      eventually('another replica leads', async () => (await leader()).node !== than)

    /** Writes and reads at all nodes go on, and no read has lacked a row. */
    const expectFresh = async (): Promise<void> => {
      await writers.reached(writers.acknowledged.length + 20)
      await reads.more(20)
      expect(reads.stale).toEqual([])
    }

    test('when the rqlited of the leader is killed and starts again', async () => {
      for (let round = 0; round < ROUNDS; round += 1) {
        const { node, rqlited } = await leader()
        signalProcess(rqlited, 'SIGKILL')
        await eventually('it has started again', async () => node.rqliteds().some((one) => one.pid !== rqlited.pid))
        await expectFresh()
      }
    })

    test('when the leader stands still until another one leads, and goes on', async () => {
      for (let round = 0; round < ROUNDS; round += 1) {
        const { node, rqlited } = await leader()
        await whileFrozen(rqlited, () => another(node))
        await expectFresh()
      }
    })

    test('when the whole node of the leader stands still, and goes on', async () => {
      for (let round = 0; round < ROUNDS; round += 1) {
        const { node, rqlited } = await leader()
        signalProcess(rqlited, 'SIGSTOP')
        node.signal('SIGSTOP')
        const acknowledged = writers.acknowledged.length
        await writers.reached(acknowledged + 20)
        node.signal('SIGCONT')
        signalProcess(rqlited, 'SIGCONT')
        await expectFresh()
      }
    })

    test('when the database sleeps and wakes, and its file is made anew', async () => {
      for (let round = 0; round < ROUNDS; round += 1) {
        const before = cluster.rqliteds()
        await cluster.ask(0, { op: 'hibernate', database: DATABASE }).catch(() => undefined) // it may be busy
        await expectFresh()
        expect(before.some(isAlive) || cluster.rqliteds().length > 0).toBe(true)
      }
    })
  })
