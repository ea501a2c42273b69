import { LIMITS } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { admissionWait } from '../src/core/network/roster/admission-wait.js'
import { EMPTY_MEMORY, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'

const WAITS = 'This node waits to be admitted to the network'
const ADMITTED = 'Admitted to the network'
const MINUTE_MS = 60_000

const logged = (node: LocalNode, message: string) => node.all('log').filter((line) => line.message === message)

describe('a node that waits to be admitted', () => {
  test('logs why, again every five minutes, and once when it is admitted', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.drop('NodeB')
    cluster.drop('NodeC')
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(4_000)
    expect(logged(newcomer, WAITS)).toEqual([])
    cluster.pass(2_000)
    const reason = '1 of the 3 members are connected, and a majority must agree'
    expect(logged(newcomer, WAITS)).toMatchObject([{ level: 'warn', fields: { reason } }])
    cluster.pass(4 * MINUTE_MS)
    expect(logged(newcomer, WAITS)).toHaveLength(1)
    cluster.pass(MINUTE_MS)
    expect(logged(newcomer, WAITS)).toHaveLength(2)
    expect(logged(newcomer, ADMITTED)).toEqual([])

    for (const peerId of ['NodeB', 'NodeC'])
      cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(['NodeA', 'NodeB', 'NodeC']) })
    cluster.pass(10 * MINUTE_MS)
    expect(logged(newcomer, ADMITTED)).toHaveLength(1)
    expect(logged(newcomer, WAITS)).toHaveLength(2)
  })

  test('logs nothing of it where it is admitted at once', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const newcomer = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(MINUTE_MS)
    expect(logged(newcomer, ADMITTED)).toHaveLength(1)
    expect(logged(newcomer, WAITS)).toEqual([])
  })

  test('stays out while a member of three is down, until an operator has forgotten that member', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    cluster.drop('NodeC')
    const emptied = cluster.add('NodeD', EMPTY_MEMORY)
    cluster.pass(MINUTE_MS)
    expect(emptied.core.admitted).toBe(false)
    expect(logged(emptied, WAITS)[0]?.fields).toEqual({
      reason: 'NodeC is down, so with a further member, one more loss would end the majority',
      advice: expect.stringContaining('dbcluster node forget'),
    })
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'forget', request: { kind: 'forget', peerId: 'NodeC' } })
    cluster.pass(2_000)
    expect(emptied.core.roster?.members.map(({ peerId }) => peerId)).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('is admitted beside a member that is down, if the network then survives one more loss', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
    cluster.drop('NodeD')
    const newcomer = cluster.add('NodeE', EMPTY_MEMORY)
    cluster.pass(2_000)
    expect(newcomer.core.admitted).toBe(true)
  })

  test('does not take its own earlier store for a member that is down', () => {
    const cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'])
    const roster = rosterOf(['NodeA', 'NodeB', 'NodeC'])
    const members = roster.members.map((one) =>
      one.peerId === 'NodeC' ? { ...one, incarnation: 'f'.repeat(16) } : one,
    )
    cluster.drop('NodeC')
    cluster.hold = () => true
    const setBack = cluster.add('NodeC', { ...EMPTY_MEMORY, roster: { ...roster, members } })
    expect(setBack.core.parts.membership.wait.reason).toBe('the members have not agreed yet')
  })

  const full = Array.from({ length: LIMITS.rosterMembers }, (_, index) => `Node${index}`)
  test.each([
    [undefined, [], 'no node of the network is connected'],
    [undefined, ['NodeB'], 'no connected node is a member of a network'],
    [['NodeA', 'NodeB'], ['NodeA', 'an app'], '1 of the 2 members are connected, and a majority must agree'],
    [['NodeA', 'NodeB'], ['NodeA', 'NodeB'], 'the members have not agreed yet'],
    [full, full, 'the network has 64 members, which is the maximum'],
  ])('with the members %j, connected to %j, says why', (members, connected, reason) => {
    expect(admissionWait(members === undefined ? undefined : rosterOf(members), connected).reason).toBe(reason)
  })
})
