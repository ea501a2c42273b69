import type { DatabaseRecord } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import type { LocalCluster } from './support/local-cluster.js'
import { publish, sleeper, startWithLarge } from './support/sleepers.js'

/** NodeC is being drained, and NodeE is dead. Then NodeF gets the only room, so all repairs become possible at once. */
const afterLoss = (records: readonly DatabaseRecord[], config: object): LocalCluster => {
  const cluster = startWithLarge('ABCDEF', records, { healthCheckIntervalMs: 1_000, balance: false, ...config })
  for (const peerId of cluster.nodes.keys()) publish(cluster, peerId, { maxDatabases: 0 })
  cluster.node('NodeC').dispatch({ type: 'asked', askId: 'drain', request: { kind: 'drain', on: true } })
  cluster.drop('NodeE')
  cluster.pass(3_500)
  publish(cluster, 'NodeF', {})
  return cluster
}

const woken = (cluster: LocalCluster): readonly unknown[] =>
  cluster
    .node('NodeA')
    .all('log')
    .filter(({ message }) => message.startsWith('Waking a database to'))
    .map(({ fields }) => fields.database)

const RECORDS = [sleeper('app_drained', 'ABC'), sleeper('app_five', 'ABCDE'), sleeper('app_three', 'ABE')]

test('the database that survives no further loss is repaired first, and a drain comes last', () => {
  expect(woken(afterLoss(RECORDS, { replacementsAtOnce: 3 }))).toEqual(['app_three', 'app_five', 'app_drained'])
})

test('a node wakes one database for every eight places', () => {
  expect(woken(afterLoss(RECORDS, { replacementsAtOnce: 3, maxAwake: 8 }))).toEqual(['app_three'])
})

test('the most endangered database comes first also among more than one step examines', () => {
  const drained = Array.from({ length: 200 }, (_, at) => sleeper(`app_drained${at}`, 'AC'))
  const cluster = afterLoss([...drained, sleeper('app_three', 'ABE')], { replacementsAtOnce: 1 })
  cluster.pass(100)
  expect(woken(cluster)).toEqual(['app_three'])
})
