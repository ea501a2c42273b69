import { announceVersion, LEVEL, OLDEST_LEVEL } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { readMemory } from '../src/shell/memory.js'
import { EMPTY_MEMORY, isA, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'

const FOUNDERS = ['one', 'two', 'three']
/** Two health checks, and the changes of the roster. */
const REPLACED_MS = 25_000

const start = (cluster: LocalCluster, peerId: string, name: string, { founders = FOUNDERS, memory = {} } = {}) => {
  cluster.version = announceVersion('0.6.0')
  cluster.names.set(peerId, name)
  return cluster.add(peerId, { ...readMemory(new Map()), ...memory }, founders.length > 0 ? { founders } : {})
}

const diskOf = (node: LocalNode) =>
  readMemory(new Map(node.all('persist').flatMap(({ writes }) => writes.map(({ key, value }) => [key, value]))))

const membersOf = (node: LocalNode) => node.core.roster?.members.map(({ peerId }) => peerId)
const waitOf = (node: LocalNode) => node.core.parts.membership.wait

const founded = (): LocalCluster => {
  const cluster = new LocalCluster()
  for (const [index, name] of FOUNDERS.entries()) start(cluster, `Node${'ABC'[index]}`, name)
  cluster.pass(2_000)
  return cluster
}

describe('equal nodes', () => {
  test('found one network of all founders, at the newest level', () => {
    const nodes = [...founded().nodes.values()]
    expect(nodes.map(({ core }) => [core.mayVote, core.level, core.roster?.epoch])).toEqual(
      Array(3).fill([true, LEVEL, 1]),
    )
    expect(new Set(nodes.map(({ core }) => core.roster?.networkId)).size).toBe(1)
  })

  test('wait for the last founder, name it, and admit nobody else before', () => {
    const cluster = new LocalCluster()
    const nodes = [start(cluster, 'NodeA', 'one'), start(cluster, 'NodeB', 'two'), start(cluster, 'NodeD', 'four')]
    cluster.pass(60_000)
    expect(nodes.map(membersOf)).toEqual([undefined, undefined, undefined])
    expect(waitOf(cluster.node('NodeA')).reason).toMatch(/has not heard from three$/)
    start(cluster, 'NodeC', 'three')
    cluster.pass(2_000)
    expect(membersOf(cluster.node('NodeD'))).toEqual(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
  })

  test('found nothing with different lists of founders', () => {
    const cluster = new LocalCluster()
    const first = start(cluster, 'NodeA', 'one')
    start(cluster, 'NodeB', 'two', { founders: ['two', 'one', 'three'] })
    start(cluster, 'NodeC', 'three')
    cluster.pass(10_000)
    expect([...cluster.nodes.values()].map((node) => diskOf(node).draft)).toEqual([undefined, undefined, undefined])
    expect(waitOf(first).reason).toBe('two has other founders: two, one, three')
  })

  test('ignore the late draft of a first founder whose successor they have met', () => {
    const cluster = new LocalCluster()
    cluster.hold = (letter) => letter.from === 'NodeA' && isA('NODE_FOUNDING')(letter) && 'draft' in letter.message
    for (const [index, name] of FOUNDERS.entries()) start(cluster, `Node${'ABC'[index]}`, name)
    cluster.pass(1_000)
    const late = cluster.held.find(({ to }) => to === 'NodeB')
    // Its connections still look open.
    cluster.nodes.delete('NodeA')
    cluster.hold = (letter) => letter.to === 'NodeB' && isA('NODE_FOUNDING')(letter) && 'draft' in letter.message
    const successor = start(cluster, 'NodeE', 'one')
    cluster.pass(1_000)
    expect([late, diskOf(successor).draft]).not.toContain(undefined)
    if (late !== undefined) cluster.deliver(late)
    cluster.hold = () => false
    cluster.pass(2_000)
    expect(membersOf(cluster.node('NodeB'))).toEqual(['NodeB', 'NodeC', 'NodeE'])
  })

  test('replace nobody in a network below the oldest level', () => {
    const cluster = new LocalCluster()
    // The member that is down keeps the level low.
    const memory = { ...EMPTY_MEMORY, roster: rosterOf(['NodeA', 'NodeB']), level: OLDEST_LEVEL - 1 }
    cluster.add('NodeA', memory)
    const newcomer = start(cluster, 'NodeC', 'three')
    cluster.pass(5_000)
    expect([newcomer.core.admitted, newcomer.core.isDormant]).toEqual([false, true])
    expect(JSON.stringify(newcomer.all('send'))).not.toMatch(/replace/)
  })
})

describe('an empty node', () => {
  test.each(FOUNDERS)('replaces the dead member %s in two changes, also twice in a row', (name) => {
    const cluster = founded()
    const old = `Node${'ABC'[FOUNDERS.indexOf(name)]}`
    const kept = ['NodeA', 'NodeB', 'NodeC'].filter((peerId) => peerId !== old)
    for (const [gone = '', next = ''] of [
      [old, 'NodeD'],
      ['NodeD', 'NodeE'],
    ]) {
      cluster.drop(gone)
      start(cluster, next, name)
      cluster.pass(REPLACED_MS)
    }
    const rosters = cluster.node(kept[0] ?? '').all('rosterChanged')
    expect(rosters.map(({ roster }) => roster.members.length)).toEqual([3, 2, 3, 2, 3])
    expect(membersOf(cluster.node('NodeE'))).toEqual([...kept, 'NodeE'])
  })

  test('advises to wait, although it does not know the name of the dead member yet', () => {
    const cluster = founded()
    cluster.drop('NodeA')
    cluster.hold = ({ to, message }) =>
      to === 'NodeD' && message.type.startsWith('METADATA_') && JSON.stringify(message).includes('NodeA')
    const node = start(cluster, 'NodeD', 'one')
    cluster.pass(5_000)
    expect(waitOf(node).advice).toMatch(/^wait: this node replaces/)
  })

  test('replaces a member that is no founder', () => {
    const cluster = founded()
    start(cluster, 'NodeD', 'four')
    cluster.pass(2_000)
    cluster.drop('NodeD')
    const next = start(cluster, 'NodeE', 'four')
    cluster.pass(REPLACED_MS)
    expect(membersOf(next)).toEqual(['NodeA', 'NodeB', 'NodeC', 'NodeE'])
  })

  test('does not replace a member that is up', () => {
    const cluster = founded()
    const twin = start(cluster, 'NodeD', 'three')
    cluster.pass(2 * REPLACED_MS)
    expect(membersOf(twin)).toEqual(['NodeA', 'NodeB', 'NodeC'])
    expect(waitOf(twin).reason).toMatch(/has the name of this node, and is up/)
  })

  test.each([
    ['the dead member has', [], FOUNDERS],
    ['it has', FOUNDERS, []],
  ])('replaces nobody if %s no founders', (_, before, after) => {
    const cluster = founded()
    start(cluster, 'NodeD', 'four', { founders: before })
    cluster.pass(2_000)
    cluster.drop('NodeD')
    const next = start(cluster, 'NodeE', 'four', { founders: after })
    cluster.pass(2 * REPLACED_MS)
    expect(membersOf(next)).toEqual(['NodeA', 'NodeB', 'NodeC', 'NodeD'])
    expect(waitOf(next).advice).toContain('dbcluster node forget')
  })

  test('is not replaced by the removed member, when that returns with its volume and restarts', () => {
    const cluster = founded()
    const disk = diskOf(cluster.node('NodeC'))
    cluster.drop('NodeC')
    start(cluster, 'NodeD', 'three')
    cluster.pass(REPLACED_MS)
    cluster.drop('NodeD')
    const returned = start(cluster, 'NodeC', 'three', { memory: disk })
    cluster.pass(2 * REPLACED_MS)
    cluster.drop('NodeC')
    const { roster, wasRemoved } = diskOf(returned)
    start(cluster, 'NodeC', 'three', { memory: { ...disk, roster, wasRemoved } })
    cluster.pass(2 * REPLACED_MS)
    expect(membersOf(cluster.node('NodeA'))).toEqual(['NodeA', 'NodeB', 'NodeD'])
  })

  test('informs a removed member that returns when all its peers have been replaced too', () => {
    const cluster = founded()
    const disk = diskOf(cluster.node('NodeC'))
    for (const [index, name] of FOUNDERS.entries()) {
      cluster.drop(`Node${'ABC'[index]}`)
      start(cluster, `Node${'DEF'[index]}`, name)
      cluster.pass(REPLACED_MS)
    }
    const returned = start(cluster, 'NodeC', 'three', { memory: disk })
    cluster.pass(2_000)
    expect(membersOf(returned)).toEqual(['NodeD', 'NodeE', 'NodeF'])
    expect(waitOf(returned).reason).toMatch(/has the name of this node, and is up/)
  })

  test('waits for an operator if a majority is emptied, and its log names the command', () => {
    const cluster = founded()
    for (const peerId of ['NodeA', 'NodeB']) cluster.drop(peerId)
    const first = start(cluster, 'NodeD', 'one')
    start(cluster, 'NodeE', 'two')
    cluster.pass(2 * REPLACED_MS)
    expect(membersOf(first)).toEqual(['NodeA', 'NodeB', 'NodeC'])
    expect(JSON.stringify(first.all('log'))).toContain('dbcluster network recover')
    cluster.node('NodeC').dispatch({ type: 'asked', askId: 'recover', request: { kind: 'recoverNetwork' } })
    cluster.pass(10_000)
    expect(membersOf(first)).toEqual(['NodeC', 'NodeD', 'NodeE'])
  })
})
