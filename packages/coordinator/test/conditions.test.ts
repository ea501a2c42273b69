import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/index.js'
import { LocalCluster } from './support/local-cluster.js'

const name = 'app_users'
const NAMES = ['NodeA', 'NodeB', 'NodeC', 'NodeD']
const SEED = { kind: 'seed', name, seed: '5eed'.repeat(8), bytes: 1_000 } as const

const ask = (cluster: LocalCluster, peerId: string, request: CallerRequest): unknown => {
  cluster.node(peerId).dispatch({ type: 'asked', askId: request.kind, request })
  cluster.pass(5_000)
  return cluster.node(peerId).answers.get(request.kind)
}

const recordIn = (cluster: LocalCluster) => cluster.node('NodeA').core.table.database(name)

const withDatabase = (): LocalCluster => {
  const cluster = LocalCluster.of(NAMES)
  cluster.ensure('NodeA', name)
  return cluster
}

describe('a file that may replace only certain generations', () => {
  test('replaces one of them', () => {
    const result = ask(withDatabase(), 'NodeB', { ...SEED, replacesUpTo: 1 })
    expect(result).toMatchObject({ ok: true, record: { decree: { generation: 2 } } })
  })

  test('leaves a later one alone', () => {
    const cluster = withDatabase()
    expect(ask(cluster, 'NodeB', { ...SEED, replacesUpTo: 0 })).toMatchObject({ error: { code: 'CONFLICT' } })
    expect(recordIn(cluster)).toMatchObject({ deleted: false, decree: { generation: 1 } })
  })

  test('leaves a later one alone that its own node has not heard of', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.hold = ({ to }) => to === 'NodeD'
    cluster.ensure('NodeA', name)
    cluster.pass(5_000)
    expect(recordIn(cluster)).toMatchObject({ established: true })
    expect(cluster.node('NodeD').core.table.database(name)).toBeUndefined()
    cluster.hold = () => false
    expect(ask(cluster, 'NodeD', { ...SEED, replacesUpTo: 0 })).toMatchObject({ error: { code: 'CONFLICT' } })
    expect(recordIn(cluster)).toMatchObject({ deleted: false, decree: { generation: 1 } })
  })
})

test('the deletion of one generation does not end the next one', () => {
  const cluster = withDatabase()
  const deletion = { kind: 'delete', name, generation: 1 } as const
  expect(ask(cluster, 'NodeB', deletion)).toMatchObject({ ok: true })
  cluster.ensure('NodeA', name, 'again')
  expect(ask(cluster, 'NodeC', deletion)).toMatchObject({ error: { code: 'DATABASE_NOT_FOUND' } })
  expect(recordIn(cluster)).toMatchObject({ deleted: false, decree: { generation: 2 } })
})

test('a sealed replica ends its own database, and no other cluster of that name', () => {
  const cluster = withDatabase()
  const report = (clusterId: string): void => {
    cluster.node('NodeA').dispatch({ type: 'replicaSealed', name, clusterId })
    cluster.pass(5_000)
  }
  report('0'.repeat(32))
  expect(recordIn(cluster)).toMatchObject({ deleted: false })
  report(recordIn(cluster)?.decree.clusterId ?? '')
  expect(recordIn(cluster)).toMatchObject({ deleted: true })
})
