import { expect, test } from '@jest/globals'
import { FakeNetwork, keyOf } from './fake-network.js'

test.each([
  [40 * 86_400_000, '40 days ahead of'],
  [-3_600_000, '60 minutes behind'],
  [1_400, '1 second ahead of'],
])('a clock that is off by %d ms is a problem for the operator', async (skewMs, words) => {
  const network = new FakeNetwork({ records: [] })
  network.clockSkewMs.set('c', skewMs)
  expect((await network.overview('a')).problems).toMatchObject([
    { condition: 'DbclusterClockWrong', node: 'c', summary: `The clock of db-c is ${words} the other nodes.` },
  ])
  expect((await network.overview('a', keyOf('shop'))).problems).toEqual([])
  network.stop()
})
