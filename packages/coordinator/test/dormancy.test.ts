import { describe, expect, test } from '@jest/globals'
import { type CallerRequest, readMemory } from '../src/index.js'
import { EMPTY_MEMORY, INFO, isA, LocalCluster, type LocalNode, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const name = 'app_users'

/** Stops three nodes with an awake database, and starts some of them on stores of level 3. */
const upgrade = (...peerIds: readonly string[]) => {
  const cluster = LocalCluster.of(NODES)
  cluster.ensure('NodeA', name)
  // The reports of the replicas are stored a second later.
  cluster.pass(1_500)
  const before = new Map(cluster.nodes)
  cluster.nodes.clear()
  const start = (peerId: string): void => {
    const writes = before
      .get(peerId)
      ?.all('persist')
      .flatMap((effect) => effect.writes)
    const memory = readMemory(new Map(writes?.map(({ key, value }) => [key, value])))
    cluster.add(peerId, { ...memory, roster: rosterOf(NODES), level: 3 })
    cluster.pass(1_000)
  }
  for (const peerId of peerIds) start(peerId)
  const node = cluster.node('NodeA')
  const ask = (request: CallerRequest) => {
    node.dispatch({ type: 'asked', askId: request.kind, request })
    cluster.pass(4_000)
    return node.answers.get(request.kind)
  }
  return { cluster, node, start, ask }
}

const starts = (node: LocalNode): number => node.all('startReplica').length

describe('a member of a network below the oldest level', () => {
  test('does nothing about its databases, and starts them when the last member connects', () => {
    const { cluster, node, start } = upgrade('NodeA', 'NodeB')
    const record = node.core.usable(name)
    if (record === undefined) throw new Error('the database is missing')
    cluster.deliver({
      from: 'NodeB',
      to: 'NodeA',
      message: { type: 'DATABASE_DELETE_REQUEST', name, generation: 1, epoch: 1, record },
    })
    cluster.pass(120_000)
    expect(new Set(node.effects.map(({ type }) => type))).toEqual(
      new Set(['persist', 'recordChanged', 'send', 'publish', 'log']),
    )
    const keys = node.all('persist').flatMap(({ writes }) => writes.map(({ key }) => key))
    expect(keys.filter((key) => !/^(count|record\/node)\//.test(key))).toEqual([])

    start('NodeC')
    expect([...cluster.nodes.values()].map(starts)).toEqual([1, 1, 1])
    expect(cluster.ensure('NodeA', 'app_new')).toMatchObject({ ok: true })
  })

  test('names the missing member and the way, in its errors and once in its log', () => {
    const { node, ask } = upgrade('NodeA', 'NodeB')
    const [message, hint] = [
      expect.stringMatching(/level 3.*; NodeC is down$/),
      expect.stringMatching(/^start those nodes.*node forget/),
    ]
    expect(ask({ kind: 'ensure', name })).toMatchObject({ error: { code: 'NOT_ADMITTED', message, hint } })
    expect(node.all('log').filter(({ level }) => level === 'error')).toMatchObject([
      { fields: { reason: message, advice: hint } },
    ])
  })

  test('describes itself with the fields of the first level, as a node that takes no replicas', () => {
    const { node } = upgrade('NodeA')
    node.dispatch({ type: 'selfChanged', info: { ...INFO, zone: 'a', diskLow: true, backupStore: 'f'.repeat(32) } })
    expect(node.core.table.node('NodeA')?.info.value).toEqual({ ...INFO, databases: 1, stopping: true })
  })

  test.each<[CallerRequest, string[]]>([
    [{ kind: 'forget', peerId: 'NodeC' }, ['NodeA', 'NodeB']],
    [{ kind: 'recoverNetwork' }, ['NodeA']],
  ])('serves after %j', (request, living) => {
    const { cluster, node, ask } = upgrade(...living)
    expect(ask(request)).toMatchObject({ ok: true })
    expect(node.core.parts.levels.upgradeWait?.advice).toContain('within 30 s')
    cluster.pass(30_000)
    expect([node.core.level, starts(node)]).toEqual([6, 1])
  })

  test('admits a node only after the level has risen', () => {
    const { cluster, node, start } = upgrade('NodeA', 'NodeB')
    cluster.add('NodeD', { ...EMPTY_MEMORY, level: undefined })
    cluster.pass(12_000)
    expect(node.core.isMember('NodeD')).toBe(false)
    start('NodeC')
    expect(node.core.isMember('NodeD')).toBe(true)
  })
})

test('a new node lets itself be admitted only when it has learnt the level', () => {
  const cluster = LocalCluster.of(NODES)
  cluster.hold = isA('NODE_LEVEL', 'NodeD')
  const { core } = cluster.add('NodeD', { ...EMPTY_MEMORY, level: undefined })
  cluster.pass(12_000)
  expect(core.admitted).toBe(false)
  cluster.hold = () => false
  cluster.pass(12_000)
  expect(core.admitted).toBe(true)
})

test('an emptied node calls a member too old only if that member announces no level for long', () => {
  const cluster = LocalCluster.of(NODES)
  cluster.drop('NodeC')
  cluster.hold = ({ to }) => to === 'NodeD'
  const { core } = cluster.add('NodeD', { ...EMPTY_MEMORY, level: undefined })
  cluster.deliver({ from: 'NodeA', to: 'NodeD', message: { type: 'NODE_ROSTER', roster: rosterOf(NODES) } })
  cluster.pass(6_000)
  expect([core.roster?.members.length, core.parts.levels.upgradeWait]).toEqual([3, undefined])
  cluster.pass(20_000)
  expect(core.parts.levels.upgradeWait?.reason).toContain('NodeA is too old')
  expect(JSON.stringify(cluster.node('NodeD').all('log'))).toContain('until its network is upgraded')
})

test.each(['1.0.0', '1.0.0+3'])('the nodes of a program that describes them as %s serve', (version) => {
  const cluster = new LocalCluster()
  cluster.version = version
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES), level: undefined })
  cluster.run()
  expect(cluster.ensure('NodeA', name)).toMatchObject({ ok: true })
})
