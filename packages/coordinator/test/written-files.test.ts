import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, StopRecord } from '@dbcluster/protocol'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { isSleepOver } from '../src/core/replica/sleeps.js'
import { isA, type LocalCluster, type LocalNode } from './support/local-cluster.js'
import { proveAsleep } from './support/prove-asleep.js'
import { sleeper, startWith } from './support/sleepers.js'

const NAME = 'app_one'
const WRITTEN = { lastIndex: 12, lastTerm: 3 }

let cluster: LocalCluster
const node = (letter: string): LocalNode => cluster.node(`Node${letter}`)
const storedAt = (letter: string): StopRecord => node(letter).core.parts.replicas.get(NAME)?.saved.stopped as StopRecord
const write = (letters: string, written = WRITTEN): void => {
  for (const letter of letters) node(letter).written = written
}
const drain = (): void => {
  node('C').dispatch({ type: 'asked', askId: 'drain', request: { kind: 'drain', on: true } })
  cluster.pass(1_500)
}
const placed = (): string =>
  effectiveReplicas(node('B').core.usable(NAME) as DatabaseRecord)
    .map(({ peerId }) => peerId.slice(-1))
    .join('')

beforeEach(() => {
  cluster = startWith('ABCD', [sleeper(NAME, 'ABC')], { balance: false })
})

describe('a replica that has taken deltas', () => {
  test('proves its sleep at its last delta, and refuses that of a replica without it', () => {
    write('AB')
    expect(proveAsleep(cluster, 'NodeA', NAME)).toMatchObject(WRITTEN)
    expect(proveAsleep(cluster, 'NodeC', NAME)).toBe('none')
    expect(storedAt('A').lastIndex).toBe(9)
  })

  test('is copied with its deltas, and begins a new sleep', () => {
    const before = node('A').core.ownSleep(NAME, storedAt('A'))
    const files = storedAt('A')
    write('ABC')
    drain()
    expect([placed(), storedAt('D').lastIndex]).toEqual(['ABD', 12])
    const after = node('A').core.ownSleep(NAME, files)
    expect(after).toMatchObject({ id: node('D').core.ownSleep(NAME, storedAt('D'))?.id, mayPledge: true })
    expect(after?.id).not.toBe(before?.id)
  })

  test('is compared again after a copy, although it never runs', () => {
    drain()
    write('ABD', { lastIndex: 12, lastTerm: 9 })
    node('A').dispatch({ type: 'asked', askId: 'scrub', request: { kind: 'verify', name: NAME, scrub: 'now' } })
    cluster.run()
    expect([placed(), node('A').all('hashContent').at(-1)?.at]).toEqual(['ABD', { index: 12, term: 9 }])
  })

  test('is not held while a pledge binds it', () => {
    node('B').isBound = true
    drain()
    expect(
      node('B')
        .all('send')
        .filter(({ message }) => message.type === 'DATABASE_COPY_VOTE'),
    ).toEqual([])
    expect(placed()).toBe('ABC')
  })

  test('is compared by its rows, and a hash from before a later delta does not count', () => {
    write('ABC')
    node('A').verified = { checksum: 8 }
    node('A').dispatch({ type: 'asked', askId: 'scrub', request: { kind: 'verify', name: NAME, scrub: 'now' } })
    cluster.run()
    const [question] = node('A').all('hashContent')
    expect(question?.at).toEqual({ index: 12, term: 3 })
    expect(storedAt('A')).toMatchObject({ lastIndex: 9, checksum: 7 })
    write('ABC', { lastIndex: 13, lastTerm: 3 })
    if (question) node('A').dispatch({ type: 'answered', question, answer: { hash: 'a'.repeat(64), madeBy: 'test' } })
    expect(node('A').core.table.database(NAME)?.replicas.NodeA?.value.content).toBeUndefined()
    expect(node('A').answers.get('scrub')).toMatchObject({ verdict: 'unknown' })
  })
})

describe('a replica does not pledge', () => {
  const mayPledge = (files = storedAt('B')): boolean | undefined => node('B').core.ownSleep(NAME, files)?.mayPledge

  test('while it is held', () => {
    expect(mayPledge()).toBe(true)
    cluster.hold = isA('DATABASE_COPY_VOTE', 'NodeA')
    drain()
    expect(mayPledge()).toBe(false)
  })

  test('once it wakes', () => {
    node('B').dispatch({ type: 'queryHeld', name: NAME })
    expect(mayPledge()).toBe(false)
  })

  test('in a sleep that its store lacks, but it still names that sleep', () => {
    expect(mayPledge({ ...storedAt('B'), run: 2 })).toBe(false)
  })
})

test.each<[string, Partial<DatabaseRecord>, number, boolean]>([
  ['nothing has changed', {}, 1, false],
  ['this node does not know its generation yet', { deleted: true }, 2, false],
  ['the database is deleted', { deleted: true }, 1, true],
  ['a later generation has the name', {}, 0, true],
  ['the voters have changed before it', { placement: { epoch: 11, replicationFactor: 3, replicas: [] } }, 1, false],
  ['the voters have changed after it', { placement: { epoch: 12, replicationFactor: 3, replicas: [] } }, 1, true],
  ['the database is recovered', { placement: { epoch: 1, recovery: 1, replicationFactor: 3, replicas: [] } }, 1, true],
])('whether a delta is independent of its log if %s', (_, change, generation, isOver) => {
  expect(isSleepOver({ ...sleeper(NAME, 'ABC'), ...change }, `${generation}/cluster/0/1/voters`, 12)).toBe(isOver)
})
