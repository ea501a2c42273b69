import { describe, expect, test } from '@jest/globals'
import type { CallerRequest } from '../src/index.js'
import { EMPTY_MEMORY, isA, type Letter, LocalCluster, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const name = 'app_users'
const DELETE = { kind: 'delete', name } as const
const SEED = { kind: 'seed', name, seed: '5eed'.repeat(8), bytes: 1 } as const
const PROTECTED = { protected: true } as const
type Change = CallerRequest<'changeSettings'>['change']

const withDatabase = (): LocalCluster => {
  const cluster = new LocalCluster()
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES) })
  cluster.pass(1_000)
  cluster.ensure('NodeA', name)
  return cluster
}

/** @returns a function that gives `ok` or the code, once there is an answer */
const ask = (cluster: LocalCluster, peerId: string, request: CallerRequest): (() => string | undefined) => {
  const [askId, node] = [cluster.nextEntropy(), cluster.node(peerId)]
  node.dispatch({ type: 'asked', askId, request })
  cluster.run()
  return () => {
    const result = node.answers.get(askId)
    return result?.ok ? 'ok' : result?.error.code
  }
}

const set = (cluster: LocalCluster, change: Change) => ask(cluster, 'NodeB', { kind: 'changeSettings', name, change })

const crossesToA = ({ from, to }: Letter): boolean => (from === 'NodeA') !== (to === 'NodeA')

/** Connects NodeA to the others, or cuts it off. */
const link = (cluster: LocalCluster, isUp: boolean): void => {
  cluster.hold = isUp ? () => false : crossesToA
  const type = isUp ? 'peerConnected' : 'peerDisconnected'
  for (const peerId of ['NodeB', 'NodeC']) {
    cluster.node(peerId).dispatch({ type, peerId: 'NodeA' })
    cluster.node('NodeA').dispatch({ type, peerId })
  }
}

/** The living generation on each node, when all is over. */
const generations = (cluster: LocalCluster): unknown[] => {
  cluster.pass(30_000)
  return NODES.map((peerId) => cluster.node(peerId).core.usable(name)?.decree.generation)
}

test('a deletion without a majority fails, and does not happen later', () => {
  const cluster = withDatabase()
  link(cluster, false)
  const deleted = ask(cluster, 'NodeA', DELETE)
  cluster.pass(11_000)
  expect(deleted()).toBe('TIMEOUT')
  link(cluster, true)
  expect(generations(cluster)).toEqual([1, 1, 1])
})

test.each([
  ['disconnected', true],
  ['silent', false],
])('a deletion is refused while the nodes with most replicas are %s, because they could serve on', (_, isNoticed) => {
  const peers = [...NODES, 'NodeD', 'NodeE']
  const cluster = new LocalCluster()
  for (const peerId of peers) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(peers) })
  cluster.pass(1_000)
  cluster.ensure('NodeA', name)
  const holders = cluster.node('NodeA').core.usable(name)?.decree.replicas ?? []
  const [asked = '', ...away] = holders.map(({ peerId }) => peerId)
  const cut = (cutOff: readonly string[]): void => {
    cluster.hold = ({ from, to }) => cutOff.includes(from) !== cutOff.includes(to)
    for (const peerId of isNoticed ? away : [])
      cluster.node(asked).dispatch({ type: cutOff.includes(peerId) ? 'peerDisconnected' : 'peerConnected', peerId })
  }
  cut(away)
  const refused = ask(cluster, asked, DELETE)
  cluster.pass(isNoticed ? 100 : 2_500)
  expect(refused()).toBe('DATABASE_UNAVAILABLE')
  cut(away.slice(1))
  cluster.pass(30_000)
  expect(peers.map((peerId) => cluster.node(peerId).core.usable(name)?.decree.generation)).toEqual([1, 1, 1, 1, 1])
  const deleted = ask(cluster, asked, DELETE)
  cluster.pass(2_500)
  expect(deleted()).toBe('ok')
})

test.each<[CallerRequest, Change, string]>([
  [DELETE, PROTECTED, 'DATABASE_PROTECTED'],
  [SEED, PROTECTED, 'DATABASE_PROTECTED'],
  [SEED, { read_only: true }, 'DATABASE_READ_ONLY'],
  [{ ...SEED, ifEmpty: true }, { read_only: true }, 'DATABASE_READ_ONLY'],
])('%j at a node that has missed %j is refused for good', (request, change, code) => {
  const cluster = withDatabase()
  cluster.hold = ({ to, message }) => to === 'NodeA' && /^METADATA|SETTINGS/.test(message.type)
  const { connected } = cluster.node('NodeB').core
  connected.delete('NodeA')
  expect(set(cluster, change)()).toBe('ok')
  connected.add('NodeA')
  cluster.hold = () => false
  expect(ask(cluster, 'NodeA', request)()).toBe(code)
  expect(set(cluster, { protected: null, read_only: null })()).toBe('ok')
  expect(generations(cluster)).toEqual([1, 1, 1])
  expect(ask(cluster, 'NodeA', DELETE)()).toBe('ok')
})

describe('NodeA is cut off after any number of messages, and the others change the settings. Both answers are true:', () => {
  test.each<[string, Change, CallerRequest | undefined]>([
    ['a deletion', PROTECTED, DELETE],
    ['an expiry', PROTECTED, undefined],
    ['an expiry', { expires_at: null }, undefined],
    ['an expiry', { expires_at: 1e9 }, undefined],
    ['a replacement', PROTECTED, SEED],
    ['a replacement', { read_only: true }, SEED],
  ])('%s and %j', (_, change, request) => {
    const outcomes = new Set<unknown>()
    for (let count = 0, isCut = true; isCut; count += 1) {
      const cluster = withDatabase()
      if (request === undefined) set(cluster, { expires_at: cluster.nowMs + 100 })
      let sent = 0
      cluster.hold = (letter) => {
        if (letter.from === 'NodeA' && crossesToA(letter) && letter.message.type.startsWith('DATABASE_')) sent += 1
        return sent > count && crossesToA(letter)
      }
      const answer = request && ask(cluster, 'NodeA', request)
      cluster.pass(100)
      isCut = sent > count
      link(cluster, false)
      const changed = set(cluster, change)
      for (let waits = 0; changed() === undefined && waits < 200; waits += 1) cluster.pass(100)
      const generation = cluster.node('NodeB').core.usable(name)?.decree.generation
      expect([count, changed()]).toEqual([count, generation === undefined ? 'DATABASE_NOT_FOUND' : 'ok'])
      cluster.pass(11_000)
      link(cluster, true)
      for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
      expect([count, ...generations(cluster)]).toEqual([count, generation, generation, generation])
      if (answer !== undefined && answer() !== 'OUTCOME_UNKNOWN') expect(answer() === 'ok').toBe(generation !== 1)
      outcomes.add(generation)
    }
    expect(outcomes.size).toBe(2)
  })
})

test.each([
  [SEED, 'DATABASE_PROTECTED'],
  [{ ...SEED, ifEmpty: true } as const, undefined],
])('a protection is confirmed while replicas load the file of %j', (request, answer) => {
  const cluster = withDatabase()
  cluster.node('NodeA').files = 'hangs'
  const seeded = ask(cluster, 'NodeA', request)
  const changed = set(cluster, PROTECTED)
  cluster.pass(1_000)
  expect([changed(), seeded()]).toEqual(['ok', answer])
})

test('a deletion at a node that has missed a replacement ends the new database', () => {
  const cluster = withDatabase()
  cluster.hold = ({ to, message }) =>
    to === 'NodeA' &&
    message.type === 'METADATA_UPDATE' &&
    message.records.some((one) => 'name' in one && one.name === name)
  expect(ask(cluster, 'NodeB', SEED)()).toBe('ok')
  cluster.hold = () => false
  const deleted = ask(cluster, 'NodeA', DELETE)
  expect(generations(cluster)).toEqual([undefined, undefined, undefined])
  expect(deleted()).toBe('ok')
})

test('a protection does not refuse a deletion that is being carried out', () => {
  const cluster = withDatabase()
  cluster.hold = isA('DATABASE_DELETE_RESPONSE')
  ask(cluster, 'NodeA', DELETE)
  set(cluster, PROTECTED)
  const again = ask(cluster, 'NodeB', DELETE)
  cluster.hold = () => false
  expect([...generations(cluster), again()]).toEqual([undefined, undefined, undefined, 'ok'])
})

test('a node refuses to delete what it knows as protected', () => {
  const cluster = withDatabase()
  set(cluster, PROTECTED)
  expect(ask(cluster, 'NodeA', DELETE)()).toBe('DATABASE_PROTECTED')
})

describe('two nodes join, and are a majority with NodeA', () => {
  const hasSettings = ({ message }: Letter): boolean =>
    message.type === 'METADATA_UPDATE' && message.records.some((record) => 'settings' in record)

  const join = (cluster: LocalCluster): void => {
    for (const peerId of ['NodeD', 'NodeE']) cluster.add(peerId, EMPTY_MEMORY)
    cluster.pass(10_000)
    expect(cluster.node('NodeA').core.members).toHaveLength(5)
  }

  test('they keep a protection that NodeA has missed', () => {
    const cluster = withDatabase()
    link(cluster, false)
    expect(set(cluster, PROTECTED)()).toBe('ok')
    link(cluster, true)
    cluster.hold = hasSettings
    join(cluster)
    for (const peerId of ['NodeB', 'NodeC']) cluster.drop(peerId)
    expect(ask(cluster, 'NodeA', DELETE)()).toBe('DATABASE_PROTECTED')
  })

  test('a node that has missed them gets no confirmation from a majority of the old roster', () => {
    const cluster = withDatabase()
    cluster.hold = ({ to }) => to === 'NodeB'
    join(cluster)
    for (const peerId of ['NodeA', 'NodeD', 'NodeE']) cluster.drop(peerId)
    cluster.hold = () => false
    const changed = set(cluster, PROTECTED)
    cluster.pass(16_000)
    expect(changed()).toBe('OUTCOME_UNKNOWN')
  })
})
