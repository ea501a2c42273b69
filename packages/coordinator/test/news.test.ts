import type { NodeMessage } from '@dbcluster/protocol'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { INFO, LocalCluster } from './support/local-cluster.js'
import { sleeper, startWith } from './support/sleepers.js'

let cluster: LocalCluster
beforeEach(() => {
  cluster = LocalCluster.of(['NodeA', 'NodeB', 'NodeC'], {})
  // Until the nodes have compared their records, they greet each other every second.
  cluster.pass(5_000)
})

/** Changes something at NodeA. @returns how many messages NodeA sends about it to each node, and to gossip */
const tellNews = (): Readonly<Record<string, number>> => {
  const node = cluster.node('NodeA')
  const before = node.effects.length
  node.dispatch({ type: 'selfChanged', info: { ...INFO, name: 'renamed' } })
  cluster.pass(1_000)
  const news = node.effects.slice(before)
  const sentTo = (peerId: string): number =>
    news.filter((effect) => effect.type === 'send' && effect.to === peerId && effect.message.type === 'METADATA_UPDATE')
      .length
  const gossip = news.filter(({ type }) => type === 'publish').length
  return { NodeB: sentTo('NodeB'), NodeC: sentTo('NodeC'), gossip }
}

describe('a change of the metadata', () => {
  test('is sent to each member once', () => {
    expect(tellNews()).toEqual({ NodeB: 1, NodeC: 1, gossip: 0 })
  })

  test('also travels by gossip while a member is not connected: others may reach it', () => {
    cluster.drop('NodeC')
    expect(tellNews()).toEqual({ NodeB: 1, NodeC: 0, gossip: 1 })
  })
})

describe('the report of another replica', () => {
  const asleep = sleeper('app_users', 'AB')
  const { name, decree } = asleep
  const clock = { 'NodeZ/1': 2 }
  const NodeB = { value: { clusterId: decree.clusterId, status: 'starting', run: 2 }, clock } as const
  const record = { ...asleep, replicas: { ...asleep.replicas, NodeB }, clock }
  const stored = { type: 'persist', writes: [{ key: 'record/database/app_users', value: record }] }
  const receive = (message: NodeMessage) =>
    cluster.node('NodeC').dispatch({ type: 'messageReceived', from: 'NodeB', message })

  beforeEach(() => {
    cluster = startWith('ABC', [asleep])
    cluster.pass(5_000)
    expect(receive({ type: 'METADATA_UPDATE', records: [record] })).toEqual([{ type: 'recordChanged', record }])
  })

  test('is stored after a second', () => {
    cluster.pass(1_000)
    expect(cluster.node('NodeC').effects).toContainEqual(stored)
  })

  test('is stored before the node confirms a claim in it', () => {
    const effects = receive({ type: 'DATABASE_ADDRESS_CLAIM', name, clusterId: decree.clusterId, question: 1, record })
    expect(effects).toMatchObject([stored, { type: 'send', message: { type: 'DATABASE_ADDRESS_NOTED' } }])
  })

  test('does not overwrite a deletion, which is stored at once', () => {
    const last = () =>
      cluster
        .node('NodeC')
        .all('persist')
        .findLast(({ writes }) => writes[0]?.key === stored.writes[0]?.key)?.writes[0]?.value
    receive({ type: 'METADATA_UPDATE', records: [{ ...record, deleted: true }] })
    expect(last()).toMatchObject({ deleted: true })
    cluster.pass(1_000)
    expect(last()).toMatchObject({ deleted: true })
  })
})
