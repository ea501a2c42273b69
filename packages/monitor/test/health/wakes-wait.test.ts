import { expect, test } from '@jest/globals'
import { FakeNetwork, keyOf } from './fake-network.js'

test('a long queue of wakes is a problem for the operator and for apps', async () => {
  const network = new FakeNetwork({ records: [] })
  network.wakes.set('b', { waiting: 4, waitMs: 1_000 })
  network.wakes.set('c', { waiting: 40, waitMs: 12_400 })
  expect((await network.overview('a')).problems).toMatchObject([
    {
      condition: 'DbclusterWakesWait',
      node: 'c',
      summary: '40 databases wait to wake on db-c, so a write to a sleeping database takes about 12 s, or is refused.',
    },
  ])
  expect((await network.overview('a', keyOf('shop'))).problems).toMatchObject([{ condition: 'DbclusterWakesWait' }])
  network.stop()
})
