import { settingsOf, settingValuesOf } from '@dbcluster/metadata'
import { describe, expect, test } from '@jest/globals'
import type { CallerRequest, CallerResult } from '../src/core/caller-requests.js'
import { EMPTY_MEMORY, LocalCluster, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const name = 'app_users'
const SEED = { kind: 'seed', name, seed: '5eed'.repeat(8), bytes: 1 } as const

const networkOf = (config = {}): LocalCluster => {
  const cluster = new LocalCluster()
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES) }, config)
  cluster.pass(1_000)
  return cluster
}

/** @returns a function that gives the answer, once there is one */
const ask = (cluster: LocalCluster, request: CallerRequest, peerId = 'NodeB'): (() => CallerResult | undefined) => {
  const askId = cluster.nextEntropy()
  const node = cluster.node(peerId)
  node.dispatch({ type: 'asked', askId, request })
  cluster.run()
  return () => node.answers.get(askId)
}

const set = (cluster: LocalCluster, change: CallerRequest<'changeSettings'>['change']) =>
  ask(cluster, { kind: 'changeSettings', name, change })

/** Its database expires in 10 s. The first replica is on NodeA. */
const expiring = (config = {}): LocalCluster => {
  const cluster = networkOf(config)
  cluster.ensure('NodeA', name)
  expect(set(cluster, { expires_at: cluster.nowMs + 10_000 })()).toMatchObject({ ok: true })
  return cluster
}

const holders = (cluster: LocalCluster): number =>
  [...cluster.nodes.values()].filter(({ core }) => core.usable(name) !== undefined).length

describe('a database with expires_at', () => {
  test('is deleted at that time and not before', () => {
    const cluster = expiring()
    cluster.pass(9_900)
    expect(holders(cluster)).toBe(3)
    cluster.pass(100)
    expect(holders(cluster)).toBe(0)
  })

  test('is deleted by another node if that of the first replica is down', () => {
    const cluster = expiring()
    cluster.drop('NodeA')
    cluster.pass(12_000)
    expect(holders(cluster)).toBe(0)
  })

  test('is deleted after a restart, if the time passed while all nodes were down', () => {
    const cluster = expiring()
    cluster.nowMs += 3_600_000
    for (const peerId of NODES) cluster.restart(peerId)
    cluster.pass(6_000)
    expect(holders(cluster)).toBe(0)
  })

  test('follows a wall clock that jumps', () => {
    const cluster = expiring()
    cluster.wallOffsetMs = -3_600_000
    cluster.pass(30_000)
    expect(holders(cluster)).toBe(3)
    cluster.wallOffsetMs = 0
    cluster.pass(60_000)
    expect(holders(cluster)).toBe(0)
  })

  test.each([0, 5_000])('waits while a majority has reached only %d, whatever the own clock says', (reachedMs) => {
    const cluster = expiring()
    cluster.reachedMs = reachedMs
    cluster.wallOffsetMs = 40 * 86_400_000
    cluster.pass(120_000)
    expect(holders(cluster)).toBe(3)
    cluster.reachedMs = undefined
    cluster.pass(reachedMs === 0 ? 1_000 : 10_000)
    expect(holders(cluster)).toBe(0)
  })

  test.each([{ protected: true as const }, { expires_at: null }, { expires_at: 1e9 }])(
    'stays after %j, also if the node of its only replica has missed that',
    (change) => {
      const cluster = expiring({ replicationFactor: 1 })
      const [only] = cluster.node('NodeA').core.usable(name)?.decree.replicas ?? []
      expect(only?.peerId).toBe('NodeA')
      cluster.hold = ({ to, message }) => to === 'NodeA' && message.type.startsWith('METADATA_')
      for (const peerId of ['NodeB', 'NodeC'])
        cluster.node(peerId).dispatch({ type: 'peerDisconnected', peerId: 'NodeA' })
      expect(set(cluster, change)()).toMatchObject({ ok: true })
      cluster.pass(30_000)
      expect(holders(cluster)).toBe(3)
    },
  )

  test('confirms no protection once its deletion has begun', () => {
    const cluster = expiring()
    cluster.hold = ({ message }) => message.type === 'DATABASE_DELETE_REQUEST'
    cluster.pass(10_000)
    const answer = set(cluster, { protected: true })
    cluster.hold = () => false
    cluster.pass(3_000)
    expect(answer()).toMatchObject({ ok: false, error: { code: 'DATABASE_NOT_FOUND' } })
  })

  test('loses its protection after that time only together with the expiry', () => {
    const cluster = expiring()
    set(cluster, { protected: true })
    cluster.pass(20_000)
    expect(set(cluster, { protected: null })()).toMatchObject({ ok: false, error: { code: 'CONFLICT' } })
    expect(set(cluster, { protected: null, expires_at: null })()).toMatchObject({ ok: true })
    cluster.pass(20_000)
    expect(holders(cluster)).toBe(3)
  })

  test.each<[string, readonly CallerRequest[]]>([
    ['replaces it', [SEED]],
    [
      'gets its name later',
      [
        { kind: 'delete', name },
        { kind: 'ensure', name },
      ],
    ],
  ])('does not pass the expiry to a database that %s', (_, requests) => {
    const cluster = expiring()
    for (const request of requests) {
      const answer = ask(cluster, request)
      cluster.pass(2_000)
      expect(answer()).toMatchObject({ ok: true })
    }
    cluster.pass(30_000)
    expect(holders(cluster)).toBe(3)
    expect(settingsOf(cluster.node('NodeA').core.usable(name)).expiresAtMs).toBeUndefined()
  })
})

test('more databases expire at once than a node reads at once', () => {
  const cluster = networkOf()
  const change = { expires_at: cluster.nowMs + 5_000 }
  for (let index = 0; index < 40; index += 1) {
    cluster.ensure('NodeA', `app_n${index}`)
    ask(cluster, { kind: 'changeSettings', name: `app_n${index}`, change })
  }
  expect(cluster.node('NodeC').core.table.countUsable()).toBe(40)
  cluster.pass(5_100)
  expect(cluster.node('NodeC').core.table.countUsable()).toBe(0)
})

test('a seed has its settings and foreign keys in its first usable record, and they can be removed', () => {
  const cluster = networkOf({ foreignKeys: true })
  const settings = { 'labels.branch_of': 'shop', expires_at: cluster.nowMs + 10_000 }
  ask(cluster, { ...SEED, settings, foreignKeys: false })
  for (const node of cluster.nodes.values()) {
    const records = node.all('recordChanged').flatMap(({ record }) => (record.kind === 'database' ? record : []))
    const first = records.find(({ established }) => established)
    expect([first && settingValuesOf(first), first?.decree.foreignKeys]).toEqual([settings, false])
  }
  set(cluster, { expires_at: null })
  cluster.pass(30_000)
  expect(holders(cluster)).toBe(3)
})
