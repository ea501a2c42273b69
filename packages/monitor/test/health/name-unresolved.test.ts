import { expect, test } from '@jest/globals'
import { FakeNetwork } from './fake-network.js'

test('every node reports a member whose advertised name does not resolve', async () => {
  const network = new FakeNetwork({ records: [] })
  network.vitals.set('c', { unresolvedName: 'c.db' })
  expect((await network.overview('a')).problems).toMatchObject([
    { condition: 'DbclusterNameUnresolved', node: 'c', summary: expect.stringContaining('advertises the name c.db') },
  ])
  network.stop()
})
