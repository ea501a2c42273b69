import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { killAll, leaderOf, makeUsers, nodeAt, placedOn, settledOn } from './support/placement.js'
import { rowsAt, writeSoon } from './support/rows.js'
import { replicasOf } from './support/rqlite-view.js'
import { startWriters } from './support/writers.js'

/** Four nodes; three of them have a replica of `users`. The tests follow one another. */
let cluster: TestCluster
beforeAll(async () => {
  const sets = ['database.hibernation_timeout=3s']
  cluster = await startTestCluster({ nodes: 4, gateway: false, sets })
  await makeUsers(cluster)
})
afterAll(() => cluster?.stop())

/** Resolves when the database has no process left, and this node knows that it sleeps. */
const asleep = (node: number): Promise<unknown> =>
  eventually('users sleeps', async () => {
    const { status } = await cluster.ask(node, { op: 'status', database: 'users' })
    return status === 'hibernating' && replicasOf(cluster, 'users').length === 0
  })

describe('a database', () => {
  test('sleeps when it is idle, with no process left, and wakes with the next write at any node', async () => {
    for (const node of [0, 3]) {
      await asleep(node)
      await writeSoon(cluster, node, 'users', node)
      expect(replicasOf(cluster, 'users').length).toBeGreaterThan(0)
    }
  })

  test('is read while it sleeps, at every level and through every node, and sleeps on', async () => {
    await asleep(0)
    for (const level of ['none', 'weak', 'linearizable', 'strong'] as const)
      for (const node of [0, 1, 2, 3]) expect(await rowsAt(cluster, node, 'users', level)).toEqual([0, 3])
    expect(replicasOf(cluster, 'users')).toEqual([])
    const { status, replicas } = await cluster.ask(0, { op: 'status', database: 'users' })
    expect(status).toBe('hibernating')
    expect(replicas.map(({ last_operation }) => last_operation)).toContain('query')
  })

  test('whose leader dies with its node goes on elsewhere, and loses no acknowledged write', async () => {
    const placed = await placedOn(cluster, 0, 'users')
    const spare = [0, 1, 2, 3].find((node) => !placed.includes(node)) ?? 0
    const writers = await startWriters([cluster.client(spare)], 'users')
    await writers.reached(20)
    const victim = await leaderOf(cluster, spare, 'users')
    await killAll(nodeAt(cluster, victim))
    const after = [...placed.filter((node) => node !== victim), spare].sort()
    await settledOn(cluster, 'users', { nodes: after, ask: spare })
    await writers.reached(writers.acknowledged.length + 20)
    await writers.stop()
    const rows = new Set(await rowsAt(cluster, spare, 'users', 'strong'))
    expect(writers.acknowledged.filter((row) => !rows.has(row))).toEqual([])

    // The dead node returns: its copy is out of date, so the node sets it aside.
    const { dataDir } = nodeAt(cluster, victim)
    const quarantine = join(dataDir, 'quarantine')
    await nodeAt(cluster, victim).start()
    await eventually(
      'the old copy is set aside',
      () => existsSync(quarantine) && readdirSync(quarantine).some((name) => name.startsWith('demo_users.')),
    )
    await writeSoon(cluster, victim, 'users', -1)
    expect(await placedOn(cluster, victim, 'users')).toEqual(after)
  })
})
