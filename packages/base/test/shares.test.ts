import { expect, test } from '@jest/globals'
import { type Holder, holderOf, Shares } from '../src/shares.js'

const fill = (shares: Shares, holder: Holder): readonly (() => void)[] => {
  const taken: (() => void)[] = []
  for (let free = shares.take(holder); free !== undefined; free = shares.take(holder)) taken.push(free)
  return taken
}

test('each app gets half of what the others have left', () => {
  const shares = new Shares(1_000)
  expect(['a', 'b', 'c'].map((app) => fill(shares, { app }).length)).toEqual([500, 250, 125])
})

test('an amount is given back once', () => {
  const shares = new Shares(10)
  const [free] = fill(shares, { app: 'a' })
  free?.()
  free?.()
  expect([shares.usedUp({ app: 'a' }).held, fill(shares, { app: 'a' }).length]).toEqual([4, 1])
})

const admin = holderOf({ app: 'a', scope: 'admin', subject: 'key:1' })
const keyFor = (databases: string[], subject = 'key:2') => holderOf({ app: 'a', scope: 'admin', subject, databases })

test('each database gets half of what the others have left of their app, however many credentials it has', () => {
  const shares = new Shares(1_600)
  const holders = [keyFor(['x']), keyFor(['x'], 'key:3'), keyFor(['y']), keyFor(['x', 'y']), { app: 'a' }, { app: 'b' }]
  expect(holders.map((holder) => fill(shares, holder).length)).toEqual([400, 0, 200, 100, 100, 400])
  expect(shares.usedUp(keyFor(['y']))).toEqual({ of: 'database', held: 200 })
  expect(shares.usedUp(keyFor(['z']))).toEqual({ of: 'app', held: 800 })
})

test('an admin gets the share of its app, or a few places when others have used that up', () => {
  expect(fill(new Shares(1_600), admin)).toHaveLength(800)
  const shares = new Shares(1_600)
  expect([{ app: 'a' }, admin].map((holder) => fill(shares, holder).length)).toEqual([800, 50])
})
