import { recordOf } from '@dbcluster/query/test-world'
import type { StatementPlan } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import { limitGroup, SizeWatch } from '../src/entries/size-limit.js'
import { sizeLimitOf } from '../src/index.js'

const record = recordOf('app_users')

test("the node's max_size applies to a database without its own, and 0 lifts it", () => {
  const withOwn = (value: number) => {
    const entries = [{ key: 'max_size', value, actor: 'node/1', count: 1 }]
    return { ...record, settings: { origin: 1, entries, clock: { 'node/1': 1 } } }
  }
  const limits = [record, withOwn(900), withOwn(0)].map((one) => sizeLimitOf({ maxSizeBytes: 500 }, one))
  expect(limits).toEqual([500, 900, 0])
})

test('the allowance of a database above its limit only shrinks', async () => {
  const watch = new SizeWatch()
  const allowed: number[] = []
  for (const usedBytes of [900, 950, 700, 300, 800])
    allowed.push((await watch.limitOf(record, 500, async () => usedBytes)).allowedBytes)
  expect(allowed).toEqual([900, 900, 700, 500, 500])
})

test("an insert in a group does not get the higher ceiling of another caller's deletion", () => {
  const group = [
    { plan: { verb: 'INSERT' } as StatementPlan, ceilingBytes: 500 },
    { plan: { verb: 'DELETE' } as StatementPlan, ceilingBytes: 9_000 },
  ]
  expect(limitGroup(group).map(({ ceilingBytes }) => ceilingBytes)).toEqual([undefined, 500])
})
