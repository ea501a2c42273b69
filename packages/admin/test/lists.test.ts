import type { ForwardRequest, InventoryResult, Operation } from '@dbcluster/protocol'
import { createWorld, HERE, recordOf } from '@dbcluster/query/test-world'
import { expect, test } from '@jest/globals'

const records = ['app_a', 'app_b', 'app_c', 'shop_a'].map((name) => recordOf(name, [HERE, 'nodeA']))

test('a list has pages, also for an operator only of its app', async () => {
  const { result } = createWorld({ records, principal: { operator: true } })
  expect(await result({ op: 'list', limit: 2 })).toEqual({ databases: ['a', 'b'], next_cursor: 'app_b' })
  expect(await result({ op: 'list', limit: 2, cursor: 'app_b' })).toEqual({ databases: ['c'], next_cursor: null })
})

test('for a page of the inventory, the other nodes report only the databases on it', async () => {
  const forwarded: Operation[] = []
  const { result } = createWorld({
    records,
    principal: { operator: true },
    answer: (peerId, message) => {
      forwarded.push((message as ForwardRequest).request.operation)
      return { ok: true, result: { databases: [], silent_nodes: [] }, meta: { servedBy: peerId, durationMs: 1 } }
    },
  })
  const page = await result<InventoryResult>({ op: 'inventory', pattern: 'a', limit: 2 })
  const names = ['app_a', 'shop_a']
  expect(page).toMatchObject({ databases: names.map((database) => ({ database })), next_cursor: null })
  await result({ op: 'inventory' })
  expect(forwarded).toEqual([{ op: 'inventory', names }, { op: 'inventory' }])
  const own = await result<InventoryResult>({ op: 'inventory', names: ['app_b', 'app_gone'] }, { hops: 1 })
  expect(own.databases.map(({ database }) => database)).toEqual(['app_b'])
})
