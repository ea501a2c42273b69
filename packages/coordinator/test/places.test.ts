import type { DatabaseRecord } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { refusalToStayAwake } from '../src/core/database/place-shortage.js'
import { EMPTY_MEMORY, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'

const NODE = 'NodeA'

/** One node with so many places, and these databases. Its gate, which they share, is in use. */
const start = (maxAwake: number, names: readonly string[], more = {}) => {
  const cluster = new LocalCluster()
  const config = { maxAwake, replicationFactor: 1, maxDatabases: maxAwake + 5, ...more }
  const node = cluster.add(NODE, { ...EMPTY_MEMORY, roster: rosterOf([NODE]) }, config)
  cluster.run()
  for (const name of names) cluster.ensure(NODE, name, name)
  node.gate.inFlight = 1
  return { cluster, node, config }
}

const recordOf = (node: LocalNode, name: string): DatabaseRecord => {
  const record = node.core.usable(name)
  if (record === undefined) throw new Error(`there is no ${name}`)
  return record
}

/** Lets the rqlited of this database lead, with nothing in progress. */
const letSleep = (node: LocalNode, name: string): void => {
  const voters = recordOf(node, name).decree.replicas.map(({ raftId }) => raftId)
  node.raft = { ...node.raft, isLeader: true, voters }
  Object.assign(node.gate, { inFlight: 0, idleMs: 5_000 })
}

const keepAwake = ({ core }: LocalNode, name: string): void =>
  core.share(core.table.putSettings(name, { hibernation_timeout: 0 }))

const started = (node: LocalNode): readonly string[] => node.all('startReplica').map(({ name }) => name)

describe('a creation without a free place', () => {
  test('starts when an idle database has stopped', () => {
    const { cluster, node } = start(1, ['app_old', 'app_new'])
    cluster.pass(1_500)
    expect(started(node)).toEqual(['app_old'])
    letSleep(node, 'app_old')
    cluster.pass(500)
    expect(started(node)).toEqual(['app_old', 'app_new'])
    expect(node.core.parts.places.counts).toMatchObject({
      max: 1,
      used: 1,
      waiting: 0,
      evictions: { idle: 1, busy: 0, stuck: 0 },
    })
  })

  test('succeeds at its time limit, and leaves the database asleep', () => {
    const { cluster, node } = start(1, ['app_old', 'app_new'])
    cluster.pass(11_000)
    expect([node.answers.get('app_new'), started(node)]).toMatchObject([{ ok: true }, ['app_old']])
  })
})

test('a wake that waits says why, and is dropped when no query waits any more', () => {
  const { cluster, node } = start(1, ['app_old', 'app_new'])
  letSleep(node, 'app_old')
  cluster.pass(1_500)
  node.gate.inFlight = 1
  node.dispatch({ type: 'queryHeld', name: 'app_old' })
  expect(node.core.ownReplica('app_old').waitsBecause).toContain('database.max_awake: 1')
  cluster.pass(3_000)
  expect(node.core.parts.places.counts.waiting).toBe(0)
})

test('a node that starts with more awake replicas than places starts none before they have stopped', () => {
  const { cluster, config } = start(9, ['app_a', 'app_b', 'app_c'])
  const node = cluster.restart(NODE, { ...config, maxAwake: 2 })
  expect(node.core.parts.places.counts.used).toBe(3)
  cluster.pass(500)
  expect([node.all('sleepReplica').length, started(node)]).toEqual([3, []])
  node.dispatch({ type: 'queryHeld', name: 'app_b' })
  cluster.run()
  expect(started(node)).toEqual(['app_b'])
})

describe('a database with hibernation_timeout 0', () => {
  test('keeps its place', () => {
    const { cluster, node } = start(1, ['app_old'])
    keepAwake(node, 'app_old')
    letSleep(node, 'app_old')
    cluster.ensure(NODE, 'app_new')
    cluster.pass(9_000)
    expect(node.all('sleepReplica')).toEqual([])
  })

  test('is refused beyond half of the places', () => {
    const { node } = start(5, ['app_a', 'app_b', 'app_c'])
    const refusal = (name: string) => refusalToStayAwake(node.core, recordOf(node, name))?.code
    keepAwake(node, 'app_a')
    expect(refusal('app_b')).toBeUndefined()
    keepAwake(node, 'app_b')
    expect([refusal('app_b'), refusal('app_c')]).toEqual([undefined, 'CONFLICT'])
  })
})
