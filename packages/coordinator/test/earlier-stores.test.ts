import { readFileSync } from 'node:fs'
import { beforeEach, expect, test } from '@jest/globals'
import { readMemory } from '../src/shell/memory.js'
import { LocalCluster, type LocalNode } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']

/**
 * The stores of three real nodes of a version that leased ports for each wake-up, with other peer ids and incarnations. They were
 * stopped while `demo_awake` served, `demo_asleep` slept, and `demo_gone` had just been deleted.
 */
const ENTRIES = readFileSync(new URL('./fixtures/earlier-stores.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as readonly [node: string, key: string, value: unknown])

let cluster: LocalCluster
let nodes: readonly LocalNode[]
beforeEach(() => {
  cluster = new LocalCluster()
  cluster.host = '127.0.0.1'
  nodes = NODES.map((peerId) => {
    const store = new Map(ENTRIES.filter(([node]) => node === peerId).map(([, key, value]) => [key, value]))
    return cluster.add(peerId, readMemory(store), { hibernationTimeoutMs: 0 })
  })
  cluster.pass(10_000)
})

const startsOf = (name: string): readonly (readonly string[])[] =>
  nodes.map((node) => node.all('startReplica').flatMap((start) => (start.name === name ? [start.start.kind] : [])))

test('a database that was awake comes up with the state that it has', () => {
  expect(startsOf('demo_awake')).toEqual([['restart'], ['restart'], ['restart']])
})

test('a database that slept sleeps on, and wakes with the next write', () => {
  expect(startsOf('demo_asleep')).toEqual([[], [], []])
  cluster.node('NodeB').dispatch({ type: 'queryHeld', name: 'demo_asleep' })
  cluster.pass(10_000)
  expect(startsOf('demo_asleep')).toEqual([['restart'], ['restart'], ['restart']])
})

test('a database that was deleted does not start, and only its replicas are removed', () => {
  expect(startsOf('demo_gone')).toEqual([[], [], []])
  const removed = nodes.flatMap((node) => node.all('removeReplica').map(({ name }) => name))
  expect([...new Set(removed)]).toEqual(['demo_gone'])
})
