import { effectiveReplicas } from '@dbcluster/metadata'
import { DbClusterError } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { isA, type Letter, type LocalCluster } from './support/local-cluster.js'
import { proveAsleep } from './support/prove-asleep.js'
import { sleeper, startWith } from './support/sleepers.js'

const NAME = 'app_one'
const CONFIG = { balance: false }

const placed = (cluster: LocalCluster, at = 'NodeB'): string => {
  const record = cluster.node(at).core.usable(NAME)
  return (record ? effectiveReplicas(record) : []).map(({ peerId }) => peerId.slice(-1)).join('')
}
const savedAt = (cluster: LocalCluster, peerId: string) => cluster.node(peerId).core.parts.replicas.get(NAME)?.saved
const starts = (cluster: LocalCluster) => [...cluster.nodes.values()].flatMap((node) => node.all('startReplica'))

const drain = (cluster: LocalCluster, peerId: string): void => {
  cluster.node(peerId).dispatch({ type: 'asked', askId: 'drain', request: { kind: 'drain', on: true } })
  cluster.run()
}

/** NodeA copies the replica of NodeC to NodeD, as far as the held letters let it. */
const copyUntil = (hold: (letter: Letter) => boolean): LocalCluster => {
  const cluster = startWith('ABCD', [sleeper(NAME, 'ABC')], CONFIG)
  cluster.hold = hold
  drain(cluster, 'NodeC')
  cluster.hold = () => false
  return cluster
}
const isPromise = isA('DATABASE_COPY_VOTE', 'NodeA')
const isVote = (letter: Letter): boolean => isPromise(letter) && letter.message.accepted !== undefined

test('a drain copies many sleepers, a few at a time and without a process or a port, and counts them', () => {
  const records = Array.from({ length: 20 }, (_, index) => sleeper(`app_db${index}`, 'ABC'))
  const cluster = startWith('ABCD', records, CONFIG)
  const progress = () => cluster.node('NodeB').core.table.node('NodeA')?.info.value.repairs
  cluster.hold = isA('DATABASE_COPY_FETCH')
  drain(cluster, 'NodeC')
  cluster.pass(1_100)
  expect(progress()).toEqual({ waiting: 16, running: 4, stuck: 0, done: 0 })
  cluster.hold = () => false
  cluster.pass(2_000)
  expect(progress()).toEqual({ waiting: 0, running: 0, stuck: 0, done: 20 })
  expect([starts(cluster), cluster.node('NodeD').leases.size]).toEqual([[], 0])
})

test('a read that waits at the leaver during a copy is answered when the replica goes', () => {
  const cluster = copyUntil(isVote)
  expect(proveAsleep(cluster, 'NodeC', NAME)).toBe('waits')
  for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
  cluster.pass(100)
  expect([placed(cluster), savedAt(cluster, 'NodeC')]).toEqual(['ABD', undefined])
  expect(proveAsleep(cluster, 'NodeC', NAME)).toBe('none')
})

test("a copy has its source's checksum from its first report on", () => {
  const state = { checksum: { lastIndex: 9, value: 7 } }
  const cluster = startWith('ABCD', [sleeper(NAME, 'ABC', { NodeA: state, NodeB: state, NodeC: state })], CONFIG)
  drain(cluster, 'NodeC')
  cluster.pass(2_000)
  expect([placed(cluster), savedAt(cluster, 'NodeD')?.stopped?.checksum]).toEqual(['ABD', 7])
  expect(cluster.node('NodeD').all('verifyReplica')).toEqual([])
})

test('the balancer moves sleepers without its pause', () => {
  const records = Array.from({ length: 60 }, (_, index) => sleeper(`app_db${index}`, 'ABC'))
  const cluster = startWith('ABCD', records, { balanceIntervalMs: 1_000 })
  cluster.pass(30_000)
  // It begins after 10 s. With a pause after each move, the node would have about 20 of its 45 replicas.
  expect(cluster.node('NodeD').core.parts.replicas.size).toBeGreaterThan(40)
  expect(starts(cluster)).toEqual([])
})

test('the second of two copies has the later placement, and the next start gets its voters', () => {
  const cluster = startWith('ABCDE', [sleeper(NAME, 'ABC')], CONFIG)
  drain(cluster, 'NodeC')
  const first = cluster.node('NodeB').core.table.databases()
  drain(cluster, 'NodeD')
  cluster.deliver({ from: 'NodeC', to: 'NodeB', message: { type: 'METADATA_UPDATE', records: [...first] } })
  expect(placed(cluster)).toBe('ABE')
  cluster.node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
  cluster.pass(500)
  const outcomes = starts(cluster).map(({ copied }) => `${copied?.term} ${copied?.voters.map(({ id }) => id[4])}`)
  expect(outcomes).toEqual(['4 A,B,E', '4 A,B,E', '4 A,B,E'])
})

describe('when the proposer dies', () => {
  test.each([
    ['before the votes, the others keep the old voters', isPromise, 'ABC'],
    ['after the votes, the others complete the copy', isVote, 'ABD'],
  ])('%s, and a wake waits for that', (_title, hold, voters) => {
    const cluster = copyUntil(hold)
    cluster.drop('NodeA')
    cluster.node('NodeB').dispatch({ type: 'queryHeld', name: NAME })
    cluster.pass(2_000)
    expect(starts(cluster)).toEqual([])
    cluster.pass(4_000)
    expect(placed(cluster)).toBe(voters)
    expect(starts(cluster).map(({ assignment }) => assignment.peerId.slice(-1))).toEqual([...voters.slice(1)])
  })

  test('before its proposal arrives, the newcomer leaves, and late requests change nothing', () => {
    const cluster = copyUntil(isA('DATABASE_COPY_PROPOSE'))
    const fetches = cluster
      .node('NodeA')
      .all('send')
      .filter(({ message }) => message.type === 'DATABASE_COPY_FETCH')
    cluster.node('NodeC').dispatch({ type: 'asked', askId: 'undo', request: { kind: 'drain', on: false } })
    cluster.nodes.delete('NodeA')
    expect(savedAt(cluster, 'NodeD')?.role).toBe('copy')
    cluster.pass(25_000)
    for (const letter of [...cluster.held, ...fetches]) cluster.deliver({ ...letter, from: 'NodeA' })
    expect(savedAt(cluster, 'NodeB')).toMatchObject({ asleep: true, run: 1 })
    expect([savedAt(cluster, 'NodeB')?.copy, savedAt(cluster, 'NodeD')]).toEqual([undefined, undefined])
    expect(cluster.node('NodeD').all('removeReplica')).toMatchObject([{ replaced: true }])
  })

  test('with another participant, an operator can recover the database from the held replica', () => {
    const cluster = copyUntil(isVote)
    for (const peerId of ['NodeA', 'NodeC']) cluster.drop(peerId)
    const { clusterId = '' } = savedAt(cluster, 'NodeB') ?? {}
    const message = { type: 'DATABASE_RECOVER_DO', name: NAME, clusterId, recoverId: 'one', recovery: 1 } as const
    cluster.deliver({ from: 'NodeD', to: 'NodeB', message })
    cluster.run()
    expect(starts(cluster)).toMatchObject([{ start: { kind: 'recover' } }])
  })
})

test.each<[string, string, (cluster: LocalCluster) => void]>([
  ['it has two replicas', 'AC', () => {}],
  ['another voter is away', 'ABC', (cluster) => cluster.drop('NodeB')],
  [
    'the files of a voter rule a copy out',
    'ABC',
    (cluster) => Object.assign(cluster.node('NodeB'), { copyError: new DbClusterError('CONFLICT', 'too large') }),
  ],
])('a database is woken for its repair if %s', (_title, holders, prepare) => {
  const cluster = startWith('ABCD', [sleeper(NAME, holders)], CONFIG)
  prepare(cluster)
  drain(cluster, 'NodeC')
  expect(cluster.node('NodeD').all('fetchCopy')).toEqual([])
  expect(savedAt(cluster, 'NodeA')?.run).toBe(2)
})

test('replicas that have reported different content are not copied', () => {
  const contentOf = (digit: string) => ({ content: { lastIndex: 9, hash: digit.repeat(64), madeBy: 'test' } })
  const cluster = startWith('ABCD', [sleeper(NAME, 'ABC', { NodeA: contentOf('1'), NodeB: contentOf('2') })], CONFIG)
  drain(cluster, 'NodeC')
  expect([cluster.node('NodeA').all('checkCopy'), savedAt(cluster, 'NodeA')?.run]).toEqual([[], 2])
})

test('a deletion before the next wake ranks the replicas by the voters of the copy', () => {
  const cluster = copyUntil(() => false)
  cluster.node('NodeB').dispatch({ type: 'asked', askId: 'delete', request: { kind: 'delete', name: NAME } })
  cluster.pass(1_000)
  const [removal] = cluster.node('NodeD').all('removeReplica')
  expect(removal?.voters?.map(({ id }) => id[4])).toEqual(['A', 'B', 'D'])
})
