import type { DatabaseStatusResult, ReplicaStatus } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { describeStatus } from '../src/commands/db/status.js'

const NOW_MS = Date.parse('2026-01-02T03:04:05.000Z')

const replica = (peer_id: string, more: Partial<ReplicaStatus>): ReplicaStatus => ({
  peer_id,
  status: 'active',
  leader: false,
  http_port: 20_100,
  raft_port: 20_300,
  size_bytes: 1,
  last_query: null,
  last_operation: null,
  in_flight: 0,
  awake_because: null,
  ...more,
})

test('the status of a database names the node of each replica', () => {
  const status: DatabaseStatusResult = {
    database: 'users',
    status: 'active',
    summary: '1 of 2 replicas up',
    replicas_up: 1,
    replicas_missing: 1,
    replication_factor: 2,
    awake_because: null,
    cluster_id: 'c1',
    settings: {
      hibernation_timeout: null,
      max_size: null,
      read_only: false,
      protected: false,
      integer_arguments: false,
      expires_at: null,
      labels: {},
    },
    size_limit_bytes: null,
    rqlite_version: '8',
    replicas: [
      replica('12D3A', { leader: true, last_query: new Date(NOW_MS - 5_000).toISOString() }),
      replica('12D3B', { status: 'unreachable' }),
    ],
  }
  const labelOf = (peerId: string): string => (peerId === '12D3A' ? 'db1 (12D3…)' : peerId)
  expect(describeStatus('app_users', status, { labelOf, nowMs: NOW_MS })).toBe(`\
app_users is active: 1 of 2 replicas up, rqlite 8, cluster c1

NODE         REPLICA         HTTP PORT  RAFT PORT  LAST QUERY
db1 (12D3…)  active, leader  20100      20300      5 s ago
12D3B        unreachable     20100      20300      -`)
})
