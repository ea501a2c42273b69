import { LIMITS, sharedLogName } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { LocalCluster } from './support/local-cluster.js'
import { createLog, hostsOf, NODES, networkOf } from './support/logs.js'

const VOTERS = ['NodeE', 'NodeB', 'NodeD']
const LOG = sharedLogName(VOTERS)
const refused = (code: string) => ({ ok: false, error: { code } })

describe('the creation of a shared log', () => {
  test.each([[['NodeD']], [VOTERS], [NODES]])('puts it asleep on exactly %j, also on full nodes', (voters) => {
    const cluster = networkOf(NODES, { maxDatabases: 0 })
    expect(createLog(cluster, 'NodeD', voters)).toMatchObject({ ok: true, created: true })
    expect(createLog(cluster, 'NodeD', voters)).toMatchObject({ ok: true, created: false })
    expect(hostsOf(cluster, sharedLogName(voters))).toEqual([...voters].sort())
    expect(cluster.node('NodeD').all('startReplica')).toEqual([])
  })

  test('takes no room from databases', () => {
    const cluster = networkOf(VOTERS, { maxDatabases: 1 })
    createLog(cluster, 'NodeB', VOTERS)
    cluster.pass(2_000)
    expect(cluster.node('NodeD').core.table.node('NodeB')?.info.value.databases).toBe(0)
    expect(cluster.ensure('NodeB', 'app_users')).toMatchObject({ ok: true })
  })

  test('makes one cluster when all voters request it at once', () => {
    const cluster = networkOf(NODES)
    const request = { kind: 'createLog', voters: VOTERS } as const
    for (const peerId of VOTERS) cluster.node(peerId).dispatch({ type: 'asked', askId: 'log', request })
    cluster.pass(500)
    const decree = cluster.node('NodeA').core.usable(LOG)?.decree
    for (const peerId of VOTERS)
      expect(cluster.node(peerId).answers.get('log')).toMatchObject({ ok: true, record: { decree } })
  })

  test('goes on without one voter, but not without two of five', () => {
    const cluster = networkOf(NODES)
    cluster.drop('NodeE')
    expect(createLog(cluster, 'NodeB', VOTERS)).toMatchObject({ record: { decree: { replicationFactor: 3 } } })
    expect(hostsOf(cluster, LOG)).toEqual(['NodeB', 'NodeD'])
    cluster.drop('NodeA')
    expect(createLog(cluster, 'NodeB', NODES)).toMatchObject(refused('INSUFFICIENT_NODES'))
  })

  test('is refused when a voter has its most logs', () => {
    const others = Array.from({ length: LIMITS.sharedLogsPerNode + 1 }, (_, at) => `Other${at + 1}`)
    const cluster = networkOf(['NodeA', 'NodeB', ...others])
    const results = others.map((other) => createLog(cluster, other, ['NodeA', 'NodeB', other]))
    expect(results.pop()).toMatchObject(refused('INSUFFICIENT_NODES'))
    expect(results.map((result) => result?.ok)).not.toContain(false)
  })

  test.each([[['NodeA']], [['NodeB', 'NodeA']], [['NodeB', 'NodeB', 'NodeA']], [['NodeB', 'NodeA', 'NodeX']]])(
    'refuses the voters %j',
    (voters) => expect(createLog(networkOf(NODES), 'NodeB', voters)).toMatchObject(refused('INVALID_VALUE')),
  )

  test('needs level 7, and its own request', () => {
    expect(createLog(LocalCluster.of(VOTERS), 'NodeB', VOTERS)).toMatchObject(refused('UPGRADE_REQUIRED'))
    expect(networkOf(VOTERS).ensure('NodeB', LOG)).toMatchObject(refused('DATABASE_NOT_FOUND'))
  })
})
