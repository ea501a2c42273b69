import type { NodeRecord, RosterMember } from '@dbcluster/protocol'
import { createWorld, HERE } from '@dbcluster/query/test-world'
import { describe, expect, test } from '@jest/globals'
import { networkStatus } from '../src/status/network-status.js'

const member = (peerId: string): RosterMember => ({ peerId, incarnation: 'a'.repeat(16) })
const record = (peerId: string, name: string): NodeRecord => ({
  kind: 'node',
  peerId,
  info: {
    value: {
      name,
      address: `${name}.example.com`,
      multiaddrs: [],
      maxDatabases: 10,
      databases: 2,
      rqliteVersion: '8',
      rqliteMajor: 8,
      version: '0',
    },
    clock: {},
  },
  clock: {},
})

/** The status where the roster and the metadata know these nodes. */
const statusOf = (members: readonly string[], records: readonly NodeRecord[], level = 1) => {
  const { coordinator, network } = createWorld().node
  const roster = { networkId: '0'.repeat(32), epoch: 1, members: members.map(member) }
  return networkStatus({ coordinator: { ...coordinator, roster, level, nodes: () => records }, network }, false).nodes
}

describe('the status of the network', () => {
  test('has name and address of each node', () => {
    const nodes = statusOf([HERE, 'nodeA'], [record(HERE, 'db1'), record('nodeA', 'db2')])
    expect(nodes.map(({ peer_id, name, address, databases }) => [peer_id, name, address, databases])).toEqual([
      [HERE, 'db1', 'db1.example.com', 2],
      ['nodeA', 'db2', 'db2.example.com', 2],
    ])
  })

  test('calls a node unhealthy that is refused for its level', () => {
    const at = (level: number) => statusOf([HERE], [record(HERE, 'db1')], level)[0]
    expect(at(1)).toMatchObject({ health: 'healthy', version: '0', level: 1 })
    expect(at(2)).toMatchObject({ health: 'unhealthy' })
  })

  test('leaves out a forgotten node, whose record is still in the metadata', () => {
    const nodes = statusOf([HERE], [record(HERE, 'db1'), record('nodeA', 'db2')])
    expect(nodes.map((node) => node.peer_id)).toEqual([HERE])
  })

  test('has a member that nothing else is known of: it counts for the majority', () => {
    expect(statusOf([HERE, 'nodeA'], [record(HERE, 'db1')])[1]).toMatchObject({ peer_id: 'nodeA', name: '' })
  })

  test('says why the asked node is no member yet', () => {
    const { coordinator, network } = createWorld().node
    expect(networkStatus({ coordinator, network }, false)).not.toHaveProperty('waiting')
    expect(networkStatus({ coordinator: { ...coordinator, admitted: false }, network }, false)).toMatchObject({
      waiting: { reason: 'no node of the network is connected' },
    })
  })
})
