import type { DatabaseRecord } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { databaseHealth, type ReplicaCondition } from '../src/index.js'
import { clusterIdOf, decreeOf } from './arbitraries.js'

const record = (over: Partial<DatabaseRecord> = {}): DatabaseRecord => ({
  kind: 'database',
  name: 'app_users',
  decree: decreeOf(0),
  established: true,
  deleted: false,
  replicas: {},
  clock: {},
  ...over,
})

const healthOf = (conditions: readonly ReplicaCondition[], of: DatabaseRecord = record()) => {
  const placed = (of.placement ?? of.decree).replicas.map(({ peerId }) => peerId)
  return databaseHealth(of, (peerId) => conditions[placed.indexOf(peerId)] ?? 'unreachable')
}

test.each<readonly [readonly ReplicaCondition[], string, string, number]>([
  [['active', 'active', 'active'], 'active', '3 of 3 replicas up', 0],
  [['active', 'active', 'unreachable'], 'active', '2 of 3 replicas up', 1],
  [['active', 'active', 'starting'], 'active', '2 of 3 replicas up', 0],
  [['active', 'unreachable', 'unreachable'], 'unavailable', '1 of 3 replicas up', 2],
  [['stopped', 'unreachable', 'lost'], 'unavailable', '1 of 3 replicas asleep', 2],
  [['lost', 'unreachable', 'lost'], 'unavailable', '0 of 3 replicas up', 3],
  [['stopped', 'stopped', 'stopped'], 'hibernating', '3 of 3 replicas asleep', 0],
  [['stopped', 'active', 'failed'], 'hibernating', '2 of 3 replicas asleep', 1],
  [['starting', 'active', 'stopped'], 'waking', '1 of 3 replicas up', 0],
])('%j is %s: %s, %d missing', (conditions, status, summary, replicasMissing) => {
  expect(healthOf(conditions)).toMatchObject({ status, summary, replicasMissing, replicasWanted: 3 })
})

test('counts against the number of replicas that an operator set', () => {
  const replicas = decreeOf(0).replicas
  const resized = record({ placement: { epoch: 1, replicationFactor: 5, replicas } })
  const all = healthOf(['active', 'active', 'active'], resized)
  expect(all).toMatchObject({ status: 'active', summary: '3 of 5 replicas up', replicasMissing: 2 })
  const moving = record({ placement: { epoch: 1, replicationFactor: 2, replicas } })
  const more = healthOf(['active', 'active', 'active'], moving)
  expect(more).toMatchObject({ summary: '3 of 3 replicas up', replicasMissing: 0 })
})

test('a database that is not established is being created, whatever its replicas do', () => {
  const creating = record({ established: false, decree: { ...decreeOf(0), clusterId: clusterIdOf(1) } })
  expect(healthOf(['active', 'active', 'active'], creating).status).toBe('creating')
})
