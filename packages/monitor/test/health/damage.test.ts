import type { DatabaseRecord } from '@dbcluster/protocol'
import { afterEach, expect, test } from '@jest/globals'
import { withStates } from '../scrub/fake-node.js'
import { ASLEEP, database, FakeNetwork, keyOf } from './fake-network.js'

const HOUR_MS = 3_600_000
const [KEPT, ASIDE] = [
  { status: 'stopped', damage: 'a bad page' },
  { status: 'lost', damage: 'a bad page' },
] as const
const DIFFERS = { status: 'stopped', differs: true } as const

let network: FakeNetwork
afterEach(() => network.stop())

const start = (states: Readonly<Record<string, Parameters<typeof withStates>[1]>> = {}): void => {
  const records = Object.entries(states).map(([name, told]): DatabaseRecord => withStates(database(name, ASLEEP), told))
  network = new FakeNetwork({ records })
}
const conditions = async (...args: Parameters<FakeNetwork['overview']>): Promise<readonly string[]> =>
  (await network.overview(...args)).problems.map(({ condition }) => condition.replace('Dbcluster', ''))

test('a database without a sound majority is one problem, with the way back', async () => {
  start({ x_sound: {}, x_kept: { a: KEPT, b: KEPT, c: KEPT }, y_few: { a: ASIDE, b: ASIDE } })
  const { databases, problems } = await network.overview('a')
  expect(databases).toMatchObject({ healthy: 1, degraded: 1, unavailable: 1 })
  expect(problems).toMatchObject([{ condition: 'DbclusterDatabasesDamaged', severity: 'critical' }])
  expect(problems[0]?.next_step).toMatch(/Restore x_kept .* Continue y_few .*db recover/)
  expect(JSON.stringify(await network.overview('a', keyOf('y')))).not.toContain('x_kept')
  expect(await conditions('a', keyOf('z'))).toEqual([])
  expect(await network.pass(70)).toEqual(['db-a firing: DatabasesDamaged'])
})

test('one damaged replica is a missing one, and replicas that differ are a problem until they agree', async () => {
  start({ x_one: { a: ASIDE }, x_differs: { a: DIFFERS, b: DIFFERS } })
  expect(await conditions('a')).toEqual(['ReplicasDiffer', 'ReplicasMissing'])
  for (const name of ['x_one', 'x_differs']) network.change(database(name, ASLEEP))
  expect(await conditions('a')).toEqual([])
})

test('a comparison that keeps failing is a problem until it succeeds', async () => {
  start({ x_wide: { a: { status: 'stopped', uncompared: true } } })
  const { problems } = await network.overview('b')
  expect(problems).toMatchObject([
    { condition: 'DbclusterComparisonFails', summary: expect.stringContaining('x_wide') },
  ])
  network.change(database('x_wide', ASLEEP))
  expect(await conditions('b')).toEqual([])
})

test.each([
  [{ ageMs: HOUR_MS, intervalMs: HOUR_MS }, []],
  [{ ageMs: HOUR_MS + 1, intervalMs: HOUR_MS }, ['ScrubOverdue']],
  [{ ageMs: HOUR_MS + 1, intervalMs: 0 }, []],
  [{ ageMs: 0, intervalMs: 0, damageAgeMs: HOUR_MS - 1 }, ['DamageFound']],
  [{ ageMs: 0, intervalMs: 0, damageAgeMs: HOUR_MS }, []],
])('a node that reports %j has the problems %j', async (vitals, expected) => {
  start()
  network.scrubs.set('b', { unverified: 0, ...vitals })
  expect(await conditions('a')).toEqual(expected)
  expect(await conditions('a', keyOf('x'))).toEqual([])
})
