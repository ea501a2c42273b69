import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/index.js'
import { EMPTY_MEMORY, isA, LocalCluster, rosterOf } from './support/local-cluster.js'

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
  const cluster = new LocalCluster()
  for (const peerId of NAMES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NAMES) })
  cluster.pass(1_000)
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

test('a file leaves a later generation alone if its node knows only of a failed attempt after that', () => {
  const cluster = withDatabase()
  cluster.hold = ({ to }) => to === 'NodeD'
  expect(ask(cluster, 'NodeA', { ...SEED, seed: 'a'.repeat(32) })).toMatchObject({ ok: true })
  cluster.node('NodeB').files = 'fails'
  ask(cluster, 'NodeB', { ...SEED, seed: 'b'.repeat(32) })
  cluster.pass(40_000)
  cluster.node('NodeB').files = 'works'
  const records = [cluster.node('NodeB').core.table.database(`${name}.next`) ?? []].flat()
  expect(records).toMatchObject([{ deleted: true, decree: { seed: 'b'.repeat(32) } }])
  cluster.deliver({ from: 'NodeB', to: 'NodeD', message: { type: 'METADATA_UPDATE', records } })
  cluster.hold = () => false
  expect(ask(cluster, 'NodeD', { ...SEED, replacesUpTo: 1 })).toMatchObject({ error: { code: 'CONFLICT' } })
  expect(recordIn(cluster)?.decree.generation).toBe(2)
})

describe('requests with the same seed', () => {
  const request = { ...SEED, replacesUpTo: 1 }
  const DONE = { ok: true, record: { decree: { generation: 2 } } }

  test('replace once, and do not undo a deletion', () => {
    const cluster = withDatabase()
    for (const peerId of NAMES) expect(ask(cluster, peerId, request)).toMatchObject(DONE)
    ask(cluster, 'NodeA', { kind: 'delete', name })
    expect(ask(cluster, 'NodeA', request)).toMatchObject({ error: { code: 'CONFLICT' } })
  })

  test.each([
    ['NodeB', 0],
    ['NodeC', 0],
    ['NodeC', 30_000],
  ])('on NodeB and %s both succeed, if the file takes %i ms', (other, loadMs) => {
    const cluster = withDatabase()
    const [first, second] = [cluster.node('NodeB'), cluster.node(other)]
    if (loadMs > 0) first.files = 'hangs'
    first.dispatch({ type: 'asked', askId: 'first', request })
    cluster.pass(loadMs)
    second.dispatch({ type: 'asked', askId: 'second', request })
    cluster.pass(loadMs)
    first.finishFiles()
    cluster.pass(20_000)
    expect([first.answers.get('first'), second.answers.get('second')]).toMatchObject([DONE, DONE])
    expect(recordIn(cluster)?.decree.generation).toBe(2)
  })
})

test('a file is not used again if its node misses that it was chosen and deleted', () => {
  const cluster = withDatabase()
  const isVote = isA('DATABASE_CREATE_RESPONSE')
  cluster.hold = (letter) => isVote(letter) && letter.message.established === true
  cluster.node('NodeD').dispatch({ type: 'asked', askId: 'seed', request: SEED })
  cluster.run()
  const seeder = cluster.node('NodeD')
  cluster.drop('NodeD')
  cluster.hold = () => false
  cluster.node('NodeA').dispatch({ type: 'replicaSealed', name, clusterId: '', isPending: true })
  cluster.pass(6_000)
  expect(ask(cluster, 'NodeA', { kind: 'delete', name })).toMatchObject({ record: { decree: { seed: SEED.seed } } })
  const records = [recordIn(cluster) ?? []].flat()
  seeder.dispatch({ type: 'messageReceived', from: 'NodeA', message: { type: 'METADATA_UPDATE', records } })
  expect(seeder.answers.get('seed')).toMatchObject({ error: { code: 'OUTCOME_UNKNOWN' } })
})

describe('a file for an empty, protected database', () => {
  const SEAL = { kind: 'sealSeed', name, seed: SEED.seed, sealed: 0 } as const

  const reserved = (): LocalCluster => {
    const cluster = withDatabase()
    ask(cluster, 'NodeA', { kind: 'changeSettings', name, change: { protected: true } })
    expect(ask(cluster, 'NodeD', { ...SEED, ifEmpty: true })).toBeUndefined()
    expect(ask(cluster, 'NodeD', SEAL)).toMatchObject({ due: { generation: 2 } })
    return cluster
  }

  test('takes its place only after the seal', () => {
    const cluster = reserved()
    cluster.pass(20_000)
    expect(recordIn(cluster)?.decree.generation).toBe(1)
    expect(ask(cluster, 'NodeD', { ...SEAL, sealed: 2 })).toEqual({ ok: true, due: undefined })
    expect(cluster.node('NodeD').answers.get('seed')).toMatchObject({
      record: { decree: { generation: 2, origin: 1 } },
    })
  })

  test('passes the id of its life on', () => {
    const cluster = LocalCluster.of(NAMES)
    cluster.ensure('NodeA', name)
    const first = recordIn(cluster)?.decree.clusterId
    ask(cluster, 'NodeD', { ...SEED, ifEmpty: true })
    ask(cluster, 'NodeD', SEAL)
    ask(cluster, 'NodeD', { ...SEAL, sealed: 2 })
    const { generation, originId } = recordIn(cluster)?.decree ?? {}
    expect([generation, originId]).toEqual([2, first])
  })

  test('needs no place before the seal, for which the empty database must be awake', () => {
    const cluster = reserved()
    const claims = [...cluster.nodes.values()].map(({ core }) => core.parts.places.counts)
    expect(claims.reduce((sum, { used, waiting }) => sum + used + waiting, 0)).toBe(3)
  })

  test.each<[string, (cluster: LocalCluster) => unknown]>([
    ['is cancelled', (cluster) => ask(cluster, 'NodeD', { kind: 'cancelSeed', name, seed: SEED.seed })],
    ['loses its node', (cluster) => cluster.drop('NodeD')],
    ['is forgotten in a restart', (cluster) => cluster.restart('NodeD')],
  ])('leaves it as it was, and voids the generation of the seal, if it %s', (_, fail) => {
    const cluster = reserved()
    const { decree, settings } = recordIn(cluster) ?? {}
    fail(cluster)
    cluster.pass(8_000)
    expect(recordIn(cluster)).toMatchObject({ deleted: false, decree, settings })
    const successor = cluster.node('NodeA').core.table.database(`${name}.next`)
    expect(successor).toMatchObject({ deleted: true, decree: { generation: 2, replaces: 1 } })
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
