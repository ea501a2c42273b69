import type { DatabaseOverview, InventoryResult, Operation } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { describeInventory, fetchList, lacksReplica } from '../src/commands/db/list.js'
import type { AskNetwork } from '../src/connection/key-connection.js'

const NOW_MS = Date.parse('2026-01-02T03:04:05.000Z')

const overview = (database: string, more: Partial<DatabaseOverview>): DatabaseOverview => ({
  database,
  status: 'active',
  summary: '3 of 3 replicas up',
  replicas_up: 3,
  replicas_missing: 0,
  replication_factor: 3,
  awake_because: null,
  replicas: [],
  ...more,
})

const replica = (sizeBytes: number, secondsAgo: number): DatabaseOverview['replicas'][number] => ({
  peer_id: '12D3A',
  status: 'active',
  size_bytes: sizeBytes,
  last_query: new Date(NOW_MS - secondsAgo * 1_000).toISOString(),
  last_operation: secondsAgo > 60 ? 'query' : 'execute',
  in_flight: 0,
  awake_because: null,
})

test('a list has a line for each database, in columns, and says which nodes did not answer', () => {
  const inventory: InventoryResult = {
    databases: [
      overview('app_users', {
        awake_because: 'it is being repaired',
        replicas: [replica(900, 70), replica(1_234_567, 5)],
      }),
      overview('shop_orders_of_2025', { status: 'unavailable', summary: '1 of 3 replicas up' }),
    ],
    silent_nodes: ['12D3B'],
  }
  expect(describeInventory(inventory, { labelOf: (peerId) => `db2 (${peerId})`, nowMs: NOW_MS })).toBe(`\
DATABASE             STATUS       HEALTH              SIZE    LAST QUERY         AWAKE BECAUSE
app_users            active       3 of 3 replicas up  1.2 MB  5 s ago (execute)  it is being repaired
shop_orders_of_2025  unavailable  1 of 3 replicas up  -       -                  -

These nodes did not answer, so sizes and last queries may be missing: db2 (12D3B)`)
})

test('a database whose replica still starts after a restart counts as unhealthy', () => {
  expect(lacksReplica(overview('app_users', { replicas_up: 2, replicas_missing: 0 }))).toBe(true)
  expect(lacksReplica(overview('app_users', { status: 'hibernating' }))).toBe(false)
})

test('among very many databases, --unhealthy measures only those that are unhealthy or awake', async () => {
  const measured: unknown[] = []
  const ask = async (operation: Operation): Promise<unknown> => {
    if (operation.op === 'databases') {
      const names = operation.filter === 'awake' ? ['starts', 'well', 'lacks'] : ['lacks']
      return { databases: names.map((database) => ({ app: 'app', database })), next_cursor: null }
    }
    if (operation.op !== 'inventory') return { nodes: [{ databases: 100_000 }] }
    measured.push(operation.names)
    const databases = operation.names?.map((name) => overview(name, { replicas_up: name === 'app_well' ? 3 : 2 }))
    return { databases, silent_nodes: [] }
  }
  const { databases } = await fetchList(ask as AskNetwork, { unhealthy: true, dataDir: undefined, url: undefined })
  expect(databases.map(({ database }) => database)).toEqual(['app_lacks', 'app_starts'])
  expect(measured).toEqual([['app_lacks', 'app_starts', 'app_well']])
})
