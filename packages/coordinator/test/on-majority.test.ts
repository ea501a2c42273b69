import { describe, expect, test } from '@jest/globals'
import type { CoordinatorInit } from '../src/index.js'
import { EMPTY_MEMORY, INFO, LocalCluster, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC', 'NodeD', 'NodeE']
const ON = { createOnMajority: true }
const SETTING = 'database.create_on_majority'

/** @param configs one for each node */
const networkOf = (configs: readonly Partial<CoordinatorInit>[]): LocalCluster => {
  const cluster = new LocalCluster()
  const roster = rosterOf(NODES.slice(0, configs.length))
  for (const [at, { peerId }] of roster.members.entries()) cluster.add(peerId, { ...EMPTY_MEMORY, roster }, configs[at])
  cluster.pass(1_000)
  return cluster
}

const madeOn = (peerIds: readonly string[], replicationFactor = 3) => ({
  ok: true,
  record: { established: true, decree: { replicationFactor, replicas: peerIds.map((peerId) => ({ peerId })) } },
})

const refused = (hint: unknown) => ({ ok: false, error: { code: 'INSUFFICIENT_NODES', hint } })

describe('a creation while a node is down', () => {
  test('follows the setting of the node that was asked, and the refusal names it', () => {
    const cluster = networkOf([{}, ON, {}])
    cluster.drop('NodeC')
    expect(cluster.ensure('NodeB', 'app_users')).toMatchObject(madeOn(['NodeA', 'NodeB']))
    expect(cluster.ensure('NodeA', 'app_orders')).toMatchObject(refused(expect.stringContaining(SETTING)))

    const other = networkOf([ON, {}, ON])
    other.drop('NodeC')
    expect(other.ensure('NodeB', 'app_users')).toMatchObject(refused(expect.stringContaining(SETTING)))
  })

  test('from a file begins on the node with the file', () => {
    const cluster = networkOf([ON, ON, ON])
    cluster.drop('NodeA')
    const request = { kind: 'seed', name: 'app_users', seed: '5eed'.repeat(8), bytes: 1 } as const
    cluster.node('NodeC').dispatch({ type: 'asked', askId: 'seed', request })
    cluster.run()
    expect(cluster.node('NodeC').answers.get('seed')).toMatchObject(madeOn(['NodeC', 'NodeB']))
  })

  test('counts a node that is stopping as away, and that node sends a caller with a file elsewhere', () => {
    const cluster = networkOf([ON, ON, ON])
    cluster.node('NodeC').dispatch({ type: 'selfChanged', info: { ...INFO, version: cluster.version, stopping: true } })
    expect(cluster.ensure('NodeA', 'app_users')).toMatchObject(madeOn(['NodeA', 'NodeB']))
    const request = { kind: 'seed', name: 'app_orders', seed: '5eed'.repeat(8), bytes: 1 } as const
    cluster.node('NodeC').dispatch({ type: 'asked', askId: 'seed', request })
    cluster.run()
    expect(cluster.node('NodeC').answers.get('seed')).toMatchObject({ error: { code: 'SHUTTING_DOWN' } })
  })

  test('takes every node that is up', () => {
    const cluster = networkOf(NODES.map(() => ({ ...ON, replicationFactor: 5 })))
    cluster.drop('NodeE')
    expect(cluster.ensure('NodeA', 'app_users')).toMatchObject(madeOn(NODES.slice(0, 4), 5))
  })

  test('is refused with half of the replicas', () => {
    const cluster = networkOf(NODES.map(() => ({ ...ON, replicationFactor: 4 })))
    cluster.drop('NodeD')
    cluster.drop('NodeE')
    cluster.node('NodeC').dispatch({ type: 'selfChanged', info: { ...INFO, diskLow: true } })
    expect(cluster.ensure('NodeA', 'app_users')).toMatchObject(refused(expect.not.stringContaining(SETTING)))
  })
})

describe('with the setting, and no node down', () => {
  test('a creation waits for a node that answers late', () => {
    const cluster = networkOf([ON, ON, ON])
    cluster.hold = ({ from }) => from === 'NodeC'
    cluster.ensure('NodeA', 'app_users')
    cluster.pass(500)
    cluster.hold = () => false
    for (const letter of cluster.held.splice(0)) cluster.deliver(letter)
    cluster.run()
    expect(cluster.node('NodeA').answers.get('ask-1')).toMatchObject(madeOn(NODES.slice(0, 3)))
  })

  test.each([
    ['a node is full', [ON, ON, { maxDatabases: 0 }]],
    ['the network has two nodes', [ON, ON]],
  ])('a creation is refused if %s, because no repair would follow', (_, configs) => {
    expect(networkOf(configs).ensure('NodeA', 'app_users')).toMatchObject(refused(expect.not.stringContaining(SETTING)))
  })
})
