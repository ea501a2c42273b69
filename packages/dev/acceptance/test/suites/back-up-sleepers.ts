import { eventually, type TestCluster } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { follow } from '../support/follow.js'
import { makeRowsSoon } from '../support/rows.js'

/** Databases that are made and put to sleep at the same time. */
const AT_ONCE = 4

/** Databases that fall asleep are copied in their sleep, with their last rows, and nothing is started for it. */
export const backsUpSleepers = async (cluster: TestCluster, count: number): Promise<void> => {
  const databases = Array.from({ length: count }, (_, at) => `sleeper-${at}`)
  const makeSleeper = async (database: string): Promise<void> => {
    await makeRowsSoon(cluster, database, [1])
    await eventually(`${database} sleeps`, async () => {
      const { status } = await cluster.ask(0, { op: 'status', database })
      if (status === 'active') await cluster.ask(0, { op: 'hibernate', database })
      return status === 'hibernating'
    })
  }
  for (let at = 0; at < count; at += AT_ONCE) await Promise.all(databases.slice(at, at + AT_ONCE).map(makeSleeper))
  const processes = () => cluster.rqliteds().filter(({ database }) => database.includes('sleeper'))
  await eventually('all are asleep', () => processes().length === 0)
  const starts = () =>
    cluster.nodes.map(({ output }) => output.split('Database instance started database=demo_sleeper').length)
  const before = starts()
  for (const database of databases) {
    const { backup } = await follow(cluster, cluster.ask(0, { op: 'backup', database }))
    expect(backup?.stored_bytes).toBeGreaterThan(0)
  }
  expect(starts()).toEqual(before)
  expect(processes()).toEqual([])
}
