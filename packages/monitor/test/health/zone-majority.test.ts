import { expect, test } from '@jest/globals'
import { ASLEEP, database, FakeNetwork, keyOf, nodeRecord } from './fake-network.js'

const RECORDS = [
  database('shop_abc', ASLEEP),
  database('shop_acd', { a: 'stopped', c: 'stopped', d: 'stopped' }),
  database('shop_single', { a: 'stopped' }, 1),
]

/** @param zones a letter for each of the nodes `a` to `d`; `-` is no zone */
const networkIn = (zones: string): FakeNetwork => {
  const network = new FakeNetwork({ nodes: 'abcd', records: RECORDS })
  for (const [at, zone] of [...zones].entries())
    network.change(nodeRecord('abcd'.charAt(at), zone === '-' ? {} : { zone }))
  return network
}

test.each([
  ['----', undefined],
  ['xxxx', undefined],
  ['xzyz', undefined],
  ['xxyz', '1 database has its majority in one zone, and would stop without that zone: shop_abc.'],
  ['--yz', '1 database has its majority in one zone, and would stop without that zone: shop_abc.'],
  ['xxyy', '2 databases have their majority in one zone, and would stop without that zone: shop_abc and shop_acd.'],
])('with nodes in the zones %s, the operator reads: %s', async (zones, summary) => {
  const network = networkIn(zones)
  expect((await network.overview('a')).problems).toMatchObject(
    summary === undefined ? [] : [{ condition: 'DbclusterMajorityInOneZone', summary }],
  )
  expect((await network.overview('a', keyOf('shop'))).problems).toEqual([])
  network.stop()
})

test('the problem ends when the replicas are spread', async () => {
  const network = networkIn('xxyz')
  network.change(database('shop_abc', { b: 'stopped', c: 'stopped', d: 'stopped' }))
  expect((await network.overview('a')).problems).toEqual([])
  network.stop()
})
