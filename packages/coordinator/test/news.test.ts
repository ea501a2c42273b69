import { beforeEach, describe, expect, test } from '@jest/globals'
import { INFO, LocalCluster } from './support/local-cluster.js'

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
