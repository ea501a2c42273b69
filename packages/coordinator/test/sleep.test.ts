import { beforeEach, describe, expect, test } from '@jest/globals'
import { INFO, isA, LocalCluster, type LocalNode } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const NAME = 'app_users'
const TIMEOUT_MS = 1_000

let cluster: LocalCluster
let nodes: readonly LocalNode[]
const begin = (config: object = {}): void => {
  cluster = LocalCluster.of(NODES, { hibernationTimeoutMs: TIMEOUT_MS, ...config })
  cluster.ensure('NodeA', NAME)
  nodes = NODES.map((peerId) => cluster.node(peerId))
  const ids = (nodes[0]?.core.table.database(NAME)?.decree.replicas ?? []).map((replica) => replica.raftId)
  for (const node of nodes) {
    node.raft = { ...node.raft, voters: ids, isLeader: node.peerId === 'NodeA' }
    node.dispatch({ type: 'replicaReady', name: NAME, clusterId: clusterId() })
  }
  cluster.run()
}
beforeEach(() => begin())

const clusterId = (): string => cluster.node('NodeA').core.table.database(NAME)?.decree.clusterId ?? ''
const statuses = (): readonly string[] =>
  NODES.map((peerId) => {
    const state = cluster.node(peerId).core.table.database(NAME)?.replicas[peerId]?.value
    return `${state?.status} ${state?.run ?? 1}`
  })
const idle = (): void => {
  for (const node of nodes) node.gate.idleMs = TIMEOUT_MS
}
const busy = (): void => {
  for (const node of nodes) node.gate.idleMs = 0
}
const query = (peerId: string): void => {
  cluster.node(peerId).gate.idleMs = 0
  if (cluster.node(peerId).gate.closed) cluster.node(peerId).dispatch({ type: 'queryHeld', name: NAME })
  cluster.run()
}
const sleep = (): void => {
  idle()
  cluster.pass(7_000)
  expect(statuses()).toEqual(['stopped 1', 'stopped 1', 'stopped 1'])
  busy()
}
const logged = (node: LocalNode, message: string): boolean => node.all('log').some((log) => log.message === message)

describe('a database falls asleep', () => {
  test('when all its replicas have been idle: gates closed, processes stopped, on disk as asleep', () => {
    sleep()
    for (const node of nodes) {
      expect(node.gate.closed).toBe(true)
      const writes = node.all('persist').flatMap((effect) => effect.writes)
      expect(writes.filter(({ key }) => key === `replica/${NAME}`).at(-1)?.value).toMatchObject({
        asleep: true,
        run: 1,
      })
      expect(logged(node, 'Database is idle')).toBe(true)
      expect(logged(node, 'Database hibernated successfully')).toBe(true)
    }
  })

  test('the leader stops last', () => {
    idle()
    cluster.hold = isA('METADATA_UPDATE', 'NodeA')
    for (let steps = 0; steps < 70 && cluster.node('NodeB').all('sleepReplica').length === 0; steps += 1)
      cluster.pass(100)
    expect(cluster.node('NodeB').all('sleepReplica')).toHaveLength(1)
    expect(cluster.node('NodeA').all('sleepReplica')).toHaveLength(0)
    cluster.hold = () => false
    for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
    cluster.run()
    expect(cluster.node('NodeA').all('sleepReplica')).toHaveLength(1)
  })

  test('not while one of its replicas is busy', () => {
    idle()
    cluster.node('NodeB').gate.idleMs = 0
    cluster.pass(20_000)
    expect(statuses()).toEqual(['active 1', 'active 1', 'active 1'])
  })

  test('without a node that is dead, and not before the others know that', () => {
    cluster.drop('NodeC')
    idle()
    cluster.pass(15_000)
    expect(cluster.node('NodeA').all('sleepReplica')).toHaveLength(0)
    cluster.pass(25_000)
    expect(['NodeA', 'NodeB'].map((peerId) => cluster.node(peerId).all('sleepReplica').length)).toEqual([1, 1])
  })

  test('not while a write is not committed, and queries pass again then', () => {
    idle()
    const { raft } = cluster.node('NodeA')
    cluster.node('NodeA').raft = { ...raft, commitIndex: 8 }
    cluster.pass(20_000)
    expect(statuses()).toEqual(['active 1', 'active 1', 'active 1'])
    expect(nodes.map((node) => node.gate.closed)).toEqual([false, false, false])
    expect(cluster.node('NodeA').core.ownReplica(NAME).awakeBecause).toMatch(/a write is not committed yet/)
    cluster.node('NodeA').raft = raft
    cluster.pass(20_000)
    expect(statuses()).toEqual(['stopped 1', 'stopped 1', 'stopped 1'])
  })

  test('soon, when the node of the leader is the last to be up: it heard the others before', () => {
    sleep()
    cluster.node('NodeA').rqlited = 'hangs'
    query('NodeC')
    cluster.pass(1_000)
    idle()
    cluster.pass(500)
    cluster.node('NodeA').rqlited = 'works'
    cluster.node('NodeA').dispatch({ type: 'replicaReady', name: NAME, clusterId: clusterId() })
    cluster.pass(1_500)
    expect(statuses()).toEqual(['stopped 2', 'stopped 2', 'stopped 2'])
  })

  test('never with a hibernation timeout of 0, except on request', () => {
    const other = LocalCluster.of(NODES, { hibernationTimeoutMs: 0 })
    other.ensure('NodeA', NAME)
    const id = other.node('NodeA').core.table.database(NAME)?.decree.clusterId ?? ''
    const ids = (other.node('NodeA').core.table.database(NAME)?.decree.replicas ?? []).map((replica) => replica.raftId)
    for (const node of other.nodes.values()) {
      node.raft = { ...node.raft, voters: ids, isLeader: node.peerId === 'NodeC' }
      node.gate.idleMs = 1_000_000
      node.dispatch({ type: 'replicaReady', name: NAME, clusterId: id })
    }
    other.run()
    other.pass(20_000)
    expect([...other.nodes.values()].flatMap((node) => node.all('checkIdle'))).toEqual([])
    other.node('NodeB').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    other.run()
    other.pass(500)
    expect(other.node('NodeB').answers.get('h')).toMatchObject({ ok: true })
    expect([...other.nodes.values()].map((node) => node.all('sleepReplica').length)).toEqual([1, 1, 1])
  })
})

describe('a query during the shutdown', () => {
  /** The leader has announced the end of the run. Nodes whose messages are held back have not received that. */
  const untilOver = (hold: typeof cluster.hold): void => {
    idle()
    cluster.hold = hold
    for (let steps = 0; steps < 70 && !cluster.node('NodeA').gate.closed; steps += 1) cluster.pass(100)
    expect(cluster.node('NodeA').gate.closed).toBe(true)
    busy()
  }
  const release = (): void => {
    cluster.hold = () => false
    for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
    cluster.run()
  }

  test('before anybody has stopped goes on at once, and everybody with it in the next run', () => {
    untilOver(isA('DATABASE_SHUTDOWN_COORDINATED'))
    query('NodeA')
    expect(cluster.node('NodeA').gate.closed).toBe(false)
    release()
    cluster.pass(3_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
    expect(nodes.map((node) => node.gate.closed)).toEqual([false, false, false])
    expect(nodes.flatMap((node) => node.all('sleepReplica'))).toEqual([])
  })

  test('at a node that hears last: stopped replicas start again, and running ones continue', () => {
    untilOver((letter) => letter.to === 'NodeC')
    cluster.node('NodeC').gate.inFlight = 1
    release()
    cluster.node('NodeC').gate.inFlight = 0
    cluster.pass(3_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
    expect(cluster.node('NodeB').all('startReplica').at(-1)).toMatchObject({ start: { kind: 'restart' } })
    expect(cluster.node('NodeC').all('startReplica')).toHaveLength(1)
    expect(cluster.node('NodeC').gate.closed).toBe(false)
  })

  test('at one that knows a later leader: the run goes on there', () => {
    untilOver((letter) => letter.to === 'NodeC')
    const node = cluster.node('NodeC')
    node.raft = { ...node.raft, lastTerm: 3, isLeader: true }
    release()
    expect(node.all('sleepReplica')).toEqual([])
    cluster.pass(3_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
  })

  test('while its replica stops waits for the next turn asleep, with the stop record', () => {
    for (const node of nodes) node.rqlited = 'hangs'
    idle()
    cluster.pass(7_000)
    const node = cluster.node('NodeC')
    node.dispatch({ type: 'queryHeld', name: NAME })
    const question = { type: 'sleepReplica', name: NAME, clusterId: clusterId(), run: 1, lastIndex: 9 } as const
    const answer = { clusterId: clusterId(), run: 1, lastIndex: 9, lastTerm: 2, voters: [] }
    node.dispatch({ type: 'answered', question, answer })
    expect(node.core.parts.replicas.get(NAME)?.saved.stopped).toEqual(answer)
  })

  test('while the leader waits for the others to stop begins a run that their late reports do not end', () => {
    begin({ maxAwake: 1 })
    const [leader, ...followers] = nodes as [LocalNode, ...LocalNode[]]
    for (const node of followers) node.rqlited = 'hangs'
    untilOver(() => false)
    query('NodeA')
    for (const node of followers) {
      node.rqlited = 'works'
      const question = { type: 'sleepReplica', name: NAME, clusterId: clusterId(), run: 1, lastIndex: 9 } as const
      node.dispatch({ type: 'answered', question })
      cluster.run()
    }
    cluster.pass(3_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
    expect(leader.all('sleepReplica')).toEqual([])
  })

  test('while its replica stops is answered after the next start', () => {
    for (const node of nodes) node.rqlited = 'hangs'
    idle()
    cluster.pass(7_000)
    expect(cluster.node('NodeC').all('sleepReplica')).toHaveLength(1)
    busy()
    query('NodeC')
    for (const node of nodes) {
      node.rqlited = 'works'
      const about = { name: NAME, clusterId: clusterId(), run: 1, lastIndex: 9 }
      node.dispatch({ type: 'answered', question: { type: 'sleepReplica', ...about } })
    }
    cluster.run()
    cluster.pass(3_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
    expect(cluster.node('NodeC').gate.closed).toBe(false)
  })
})

test('a leader that is lost after one node has heard that the run is over: that one stops, and the others follow', () => {
  idle()
  cluster.hold = isA('DATABASE_SHUTDOWN_COORDINATED', 'NodeC')
  for (let steps = 0; steps < 70 && cluster.held.length === 0; steps += 1) cluster.pass(100)
  cluster.drop('NodeA')
  busy()
  cluster.hold = () => false
  cluster.pass(4_000)
  expect(cluster.node('NodeB').all('sleepReplica')).toHaveLength(1)
  expect(cluster.node('NodeC').all('sleepReplica')).toHaveLength(1)
})

describe('a database wakes', () => {
  test('everywhere, with one query at one node, in the next run and on its old ports', () => {
    sleep()
    query('NodeC')
    cluster.pass(1_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
    for (const node of nodes) {
      expect(node.gate.closed).toBe(false)
      const [first, second, ...more] = node.all('startReplica')
      expect(more).toEqual([])
      expect(second).toMatchObject({ start: { kind: 'restart' }, assignment: first?.assignment })
      expect(logged(node, 'Database woke up successfully')).toBe(true)
    }
    expect(logged(cluster.node('NodeA'), 'Received wakeup request')).toBe(true)
  })

  test('without the third, which follows once it hears of it', () => {
    sleep()
    cluster.hold = (letter) => letter.to === 'NodeC' || letter.from === 'NodeC'
    query('NodeA')
    cluster.pass(1_500)
    expect(statuses()).toEqual(['active 2', 'active 2', 'stopped 1'])
    cluster.hold = () => false
    cluster.pass(6_000)
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
  })

  test.each(NODES)('with a replica that stands for election while %s is down', (lost) => {
    sleep()
    cluster.drop(lost)
    query(lost === 'NodeC' ? 'NodeA' : 'NodeC')
    const ranks = nodes.flatMap((node) => node.all('startReplica').slice(1)).map(({ rank }) => rank)
    expect(ranks.sort()).toEqual([0, 1])
  })

  // Its rqlited may have outlived the node, as the leader or without protection, and only a start takes it over.
  test.each(NODES)('and a replica that was awake when %s went down starts at once when it comes back', (peerId) => {
    const node = cluster.restart(peerId, { hibernationTimeoutMs: TIMEOUT_MS })
    cluster.pass(500)
    expect(node.all('startReplica')).toHaveLength(1)
  })

  test('and what slept when a node went down sleeps on when it comes back', () => {
    sleep()
    const node = cluster.restart('NodeB', { hibernationTimeoutMs: TIMEOUT_MS })
    cluster.pass(5_000)
    expect(node.all('startReplica')).toEqual([])
    expect(node.gate.closed).toBe(true)
    expect(node.all('keepPorts')).toHaveLength(1)
    query('NodeB')
    cluster.pass(1_000)
    expect(node.all('startReplica')).toMatchObject([{ start: { kind: 'restart' } }])
  })
})

describe('sleep on request', () => {
  test('is refused while a query is under way', () => {
    cluster.node('NodeC').gate.inFlight = 1
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.pass(3_000)
    expect(cluster.node('NodeA').answers.get('h')).toMatchObject({ ok: false, error: { code: 'CONFLICT' } })
    expect(nodes.map((node) => node.gate.closed)).toEqual([false, false, false])
  })

  test.each(['NodeA', 'NodeC'])('right after a wake waits for the last replica, asked at %s', (asked) => {
    sleep()
    cluster.node('NodeC').rqlited = 'hangs'
    query('NodeA')
    cluster.pass(1_500)
    expect(statuses()).toEqual(['active 2', 'active 2', 'starting 2'])
    cluster.node(asked).dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.pass(3_000)
    expect(cluster.node(asked).answers.has('h')).toBe(false)
    cluster.node('NodeC').rqlited = 'works'
    cluster.node('NodeC').dispatch({ type: 'replicaReady', name: NAME, clusterId: clusterId() })
    cluster.pass(3_000)
    expect(cluster.node(asked).answers.get('h')).toMatchObject({ ok: true })
    expect(statuses()).toEqual(['stopped 2', 'stopped 2', 'stopped 2'])
  })

  test('right after the creation waits for a replica that has said nothing yet', () => {
    const other = LocalCluster.of(NODES, { hibernationTimeoutMs: 0 })
    other.hold = ({ from, message }) =>
      from === 'NodeC' && message.type === 'METADATA_UPDATE' && other.node(from).all('startReplica').length > 0
    other.ensure('NodeA', NAME)
    const { replicas = [] } = other.node('NodeA').core.table.database(NAME)?.decree ?? {}
    for (const node of other.nodes.values())
      node.raft = { ...node.raft, voters: replicas.map(({ raftId }) => raftId), isLeader: node.peerId === 'NodeA' }
    other.node('NodeA').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    other.pass(1_000)
    expect([...other.nodes.values()].flatMap((node) => node.all('sleepReplica'))).toEqual([])
    other.hold = () => false
    for (const letter of other.held.splice(0)) other.deliver(letter)
    other.pass(1_000)
    expect(other.node('NodeA').answers.get('h')).toMatchObject({ ok: true })
  })

  test('is done where the database sleeps already, also with a replica that is lost', () => {
    sleep()
    const lost = cluster.node('NodeC')
    // No node can take a new replica, so no repair wakes the database.
    lost.dispatch({ type: 'asked', askId: 'd', request: { kind: 'drain', on: true } })
    lost.dispatch({ type: 'replicaLost', name: NAME, clusterId: clusterId(), reason: 'gone' })
    cluster.run()
    expect(cluster.node('NodeA').core.table.database(NAME)?.replicas[lost.peerId]?.value.status).toBe('lost')
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.run()
    expect(cluster.node('NodeA').answers.get('h')).toMatchObject({ ok: true })
  })

  test('says after a while that a replica does not come up', () => {
    sleep()
    cluster.node('NodeC').rqlited = 'hangs'
    query('NodeA')
    cluster.pass(1_500)
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.pass(11_000)
    expect(cluster.node('NodeA').answers.get('h')).toMatchObject({
      ok: false,
      error: { code: 'CONFLICT', message: expect.stringContaining('not all up') },
    })
  })

  test('is left to another node where the replica of this one ends meanwhile: the database is there all the same', () => {
    cluster.hold = isA('DATABASE_IDLE_NOTIFICATION')
    const asked = cluster.node('NodeC')
    asked.dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.run()
    expect(asked.answers.has('h')).toBe(false)
    asked.dispatch({ type: 'replicaLost', name: NAME, clusterId: clusterId(), reason: 'gone' })
    cluster.pass(300)
    expect(asked.answers.get('h')).toMatchObject({ ok: false, error: { code: 'NOT_REPLICA' } })
  })

  test('is refused when a query wakes it meanwhile', () => {
    cluster.hold = isA('DATABASE_SHUTDOWN_COORDINATED')
    cluster.node('NodeB').dispatch({ type: 'asked', askId: 'h', request: { kind: 'hibernate', name: NAME } })
    cluster.run()
    expect(cluster.node('NodeA').gate.closed).toBe(true)
    query('NodeA')
    cluster.hold = () => false
    cluster.pass(3_000)
    expect(cluster.node('NodeB').answers.get('h')).toMatchObject({
      ok: false,
      error: { code: 'CONFLICT', message: expect.stringContaining('a query or a move woke it') },
    })
    expect(statuses()).toEqual(['active 2', 'active 2', 'active 2'])
  })
})

describe('a replica that has stopped without its stop record', () => {
  const recordOfC = (): unknown => cluster.node('NodeC').core.ownReplica(NAME).stopped
  beforeEach(() => {
    const node = cluster.node('NodeC')
    node.rqlited = 'hangs'
    idle()
    cluster.pass(9_000)
    node.rqlited = 'works'
    for (const question of node.all('sleepReplica')) node.dispatch({ type: 'answered', question })
    cluster.pass(30_000)
    expect(statuses()).toEqual(['stopped 1', 'stopped 1', 'stopped 1'])
    expect(recordOfC()).toBeUndefined()
  })

  test('wakes its database once, and then has it', () => {
    cluster.pass(200_000)
    expect(statuses()).toEqual(['stopped 2', 'stopped 2', 'stopped 2'])
    expect(recordOfC()).toMatchObject({ run: 2 })
  })

  test('leaves it asleep while a disk is nearly full, and wakes it afterwards', () => {
    cluster.node('NodeC').dispatch({ type: 'selfChanged', info: { ...INFO, diskLow: true } })
    cluster.pass(100_000)
    expect(statuses()).toEqual(['stopped 1', 'stopped 1', 'stopped 1'])
    cluster.node('NodeC').dispatch({ type: 'selfChanged', info: INFO })
    cluster.pass(75_000)
    expect(recordOfC()).toMatchObject({ run: 2 })
  })

  test('leaves it asleep while another node is down', () => {
    cluster.drop('NodeB')
    cluster.pass(40_000)
    expect(cluster.node('NodeC').all('startReplica')).toHaveLength(1)
  })
})
