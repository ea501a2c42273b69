import type { DatabaseOverview, ForwardRequest, InventoryResult } from '@dbcluster/protocol'
import { DbClusterError } from '@dbcluster/protocol'
import { type Answer, createWorld, HERE, recordOf } from '@dbcluster/query/test-world'
import { expect, test } from '@jest/globals'

const records = [recordOf('app_users', [HERE, 'nodeA', 'nodeB']), recordOf('shop_orders', ['nodeA', 'nodeB'])]

/** What a node tells of its own replicas. */
const told = (peerId: string): InventoryResult => ({
  silent_nodes: [],
  databases: records.map(({ name }) => ({
    database: name,
    status: 'active',
    summary: '',
    replicas_up: 1,
    replicas_missing: 0,
    replication_factor: 1,
    awake_because: null,
    replicas: [
      {
        peer_id: peerId,
        status: 'active',
        size_bytes: 1_000,
        last_query: null,
        last_operation: null,
        in_flight: 0,
        awake_because: 'it is being repaired',
      },
    ],
  })),
})

const answering =
  (asked: ForwardRequest[] = []): Answer =>
  (peerId, message) => {
    asked.push(message as ForwardRequest)
    if (peerId === 'nodeB') throw new DbClusterError('NODE_UNREACHABLE', 'gone')
    return { ok: true, result: told(peerId), meta: { servedBy: peerId, durationMs: 1 } }
  }

test('a database without a majority, or asleep, has no reason to be awake', async () => {
  const sleeping = { [HERE]: { value: { clusterId: 'c'.repeat(32), status: 'stopped' as const }, clock: {} } }
  const asleep = { ...recordOf('app_asleep'), replicas: sleeping }
  const { result } = createWorld({
    records: [asleep, recordOf('app_users', [HERE, 'nodeB', 'nodeC'])],
    principal: { operator: true },
  })
  const { databases } = await result<InventoryResult>({ op: 'inventory' })
  expect(databases.map(({ status, awake_because }) => [status, awake_because])).toEqual([
    ['hibernating', null],
    ['unavailable', null],
  ])
})

const summaries = ({ databases }: InventoryResult): readonly (readonly [string, string, string | null])[] =>
  databases.map((one: DatabaseOverview) => [one.database, one.summary, one.awake_because])

test('an inventory asks each node once for all its replicas, and names those that do not answer', async () => {
  const asked: ForwardRequest[] = []
  const { result } = createWorld({ records, principal: { operator: true }, answer: answering(asked) })
  const inventory = await result<InventoryResult>({ op: 'inventory' })
  expect(summaries(inventory)).toEqual([
    ['app_users', '2 of 3 replicas up', 'it is being repaired'],
    ['shop_orders', '1 of 2 replicas up', null],
  ])
  expect(inventory.databases[0]?.replicas.map(({ size_bytes }) => size_bytes)).toEqual([4_096, 1_000, null])
  expect([inventory.silent_nodes, asked.length]).toEqual([['nodeB'], 2])
})

test('a node that another one asks tells of its own replicas, and asks nobody', async () => {
  const asked: ForwardRequest[] = []
  const { result } = createWorld({ records, principal: { operator: true }, answer: answering(asked) })
  const { databases } = await result<InventoryResult>({ op: 'inventory' }, { hops: 1 })
  expect(databases.map(({ database, replicas }) => [database, replicas.map((one) => one.peer_id)])).toEqual([
    ['app_users', [HERE]],
  ])
  expect(asked).toEqual([])
})

test('an inventory is of one app where that is asked, and for operators only', async () => {
  const { result } = createWorld({ records, principal: { operator: true }, answer: answering() })
  const { databases } = await result<InventoryResult>({ op: 'inventory', app: 'shop' })
  expect(databases.map(({ database }) => database)).toEqual(['shop_orders'])
  const tenant = createWorld({ records, answer: answering() })
  await expect(tenant.result({ op: 'inventory' })).rejects.toMatchObject({ code: 'FORBIDDEN' })
})
