import { eventually, isStopped, signalProcess, type TestCluster, whileFrozen } from '@dbcluster/testkit'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { nodeAt } from '../support/placement.js'
import { makeRows, rowsAt, writeSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'

const DATABASE = 'paused'

/** The leader of an idle database, with three nodes. The caller starts nodes again that a test has ended. */
export const describePausedLeaders = (of: () => TestCluster): void =>
  describe('the paused leader of an idle database', () => {
    const rows = [0]
    beforeAll(async () => {
      await makeRows(of(), DATABASE, rows)
      await of().ask(0, { op: 'changeSettings', database: DATABASE, hibernation_timeout: 0 })
    })

    const paused = () => eventually('a replica is paused', () => replicasOf(of(), DATABASE).find(isStopped))

    const writeAt = async (node: number): Promise<void> => {
      rows.push(rows.length)
      await writeSoon(of(), node % 3, DATABASE, rows.length - 1)
      expect(await rowsAt(of(), node % 3, DATABASE)).toEqual(rows)
    }

    test('takes a write and a strong read through each node', async () => {
      for (const node of [0, 1, 2]) {
        await paused()
        await writeAt(node)
        await paused()
        expect(await rowsAt(of(), node, DATABASE, 'strong')).toEqual(rows)
      }
    })

    test('is replaced when its machine freezes, and shows no old rows afterwards', async () => {
      const leader = await paused()
      const node = nodeAt(of(), leader.node)
      node.signal('SIGSTOP')
      await whileFrozen(leader, () => writeAt(leader.node + 1)).finally(() => node.signal('SIGCONT'))
      expect(await rowsAt(of(), leader.node, DATABASE)).toEqual(rows)
    })

    test('lets a follower return', async () => {
      const leader = await paused()
      const follower = replicasOf(of(), DATABASE).find(({ pid }) => pid !== leader.pid) ?? leader
      signalProcess(follower, 'SIGKILL')
      await writeAt(leader.node)
      await eventually('a new process has every row', async () => {
        const isNew = replicasOf(of(), DATABASE).some(({ node, pid }) => node === follower.node && pid !== follower.pid)
        return isNew && (await rowsAt(of(), follower.node, DATABASE, 'none')).length === rows.length
      })
      await paused()
    })

    test('runs again and is deposed when its node is killed, so that transactions go on', async () => {
      const leader = await paused()
      await nodeAt(of(), leader.node).kill('SIGKILL')
      await eventually('it runs', () => !isStopped(leader))
      const statements = [{ sql: 'INSERT INTO rows VALUES (100)' }]
      const begin = () => of().ask((leader.node + 1) % 3, { op: 'interact', database: DATABASE, statements })
      expect(await eventually('a transaction begins', begin)).toMatchObject({ transaction: expect.any(String) })
    })
  })
