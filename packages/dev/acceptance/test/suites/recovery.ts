import { eventually, type TestCluster } from '@dbcluster/testkit'
import { describe, expect, test } from '@jest/globals'
import { failure } from '../support/errors.js'
import { killAll, makeUsers, nodeAt, settledOn } from '../support/placement.js'
import { rowsAt, writeSoon } from '../support/rows.js'
import { membersOf, replicasOf } from '../support/rqlite-view.js'

/** Needs three nodes whose databases do not sleep by themselves. */
export const describeRecovery = (of: () => TestCluster): void =>
  describe('an operator', () => {
    test('recovers a database that lost its majority, from what is left', async () => {
      const cluster = of()
      await makeUsers(cluster)
      await writeSoon(cluster, 0, 'users', 1)
      await Promise.all([1, 2].map((node) => killAll(nodeAt(cluster, node))))
      const statement = { sql: 'INSERT INTO rows VALUES (2)' }
      expect(await failure(cluster.ask(0, { op: 'execute', database: 'users', statement }))).toMatch(
        /NO_LEADER|DATABASE_UNAVAILABLE|OUTCOME_UNKNOWN|TIMEOUT/,
      )
      const left = await eventually('what is left is told', async () =>
        cluster.ask(0, { op: 'recover', database: 'users' }),
      )
      expect(left).toMatchObject({ chosen: nodeAt(cluster, 0).peerId, recovered: false })
      expect([...left.missing].sort()).toEqual([1, 2].map((node) => nodeAt(cluster, node).peerId).sort())
      expect(await failure(cluster.ask(0, { op: 'recover', database: 'users', confirm: 'user' }))).toBe(
        'INVALID_REQUEST',
      )
      const done = await cluster.ask(0, { op: 'recover', database: 'users', confirm: 'users' }, { timeoutMs: 60_000 })
      expect(done).toMatchObject({ recovered: true })
      await writeSoon(cluster, 0, 'users', 3)
      expect(await rowsAt(cluster, 0, 'users', 'strong')).toEqual(expect.arrayContaining([0, 1, 3]))

      // They come back before they can hear of it: with their old configuration they are a majority, and lead.
      nodeAt(cluster, 0).signal('SIGSTOP')
      await Promise.all([1, 2].map((node) => nodeAt(cluster, node).start()))
      await eventually('the old majority has a leader', async () => {
        const old = replicasOf(cluster, 'users').find(({ node }) => node !== 0)
        return old !== undefined && (await membersOf(old)).some(({ leader }) => leader)
      })
      nodeAt(cluster, 0).signal('SIGCONT')
      await settledOn(cluster, 'users', { nodes: [0, 1, 2], ask: 0 })
      const rows = await rowsAt(cluster, 0, 'users', 'strong')
      expect(rows).toEqual(expect.arrayContaining([0, 1, 3]))
      expect(await rowsAt(cluster, 1, 'users', 'strong')).toEqual(rows)
    })
  })
