import { expect, test } from '@jest/globals'
import { Shares } from '../src/shares.js'

const fill = (shares: Shares, app: string): readonly (() => void)[] => {
  const taken: (() => void)[] = []
  for (let free = shares.take(app); free !== undefined; free = shares.take(app)) taken.push(free)
  return taken
}

test('each app gets half of what the others have left', () => {
  const shares = new Shares(1_000)
  expect(['a', 'b', 'c'].map((app) => fill(shares, app).length)).toEqual([500, 250, 125])
})

test('an amount is given back once', () => {
  const shares = new Shares(10)
  const [free] = fill(shares, 'a')
  free?.()
  free?.()
  expect([shares.of('a'), fill(shares, 'a').length]).toEqual([4, 1])
})
