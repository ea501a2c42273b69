import type { NodeStatus } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { argumentFor, findNode } from '../src/connection/find-node.js'

const node = (peer_id: string, name: string): NodeStatus => ({
  peer_id,
  name,
  address: '10.0.0.1',
  health: 'healthy',
  last_seen: null,
  databases: 1,
  max_databases: 10,
  rqlite_version: '8',
})
const NODES = [
  node('12D3KooWA1', 'db1'),
  node('12D3KooWA2', 'db2'),
  node('12D3KooWB1', 'spare'),
  node('12D3KooWB2', 'spare'),
]

const failureOf = (given: string): unknown => {
  try {
    return findNode(NODES, given)
  } catch (error) {
    return error
  }
}

describe('a node on the command line', () => {
  test.each([
    ['db2', '12D3KooWA2'],
    ['12D3KooWB1', '12D3KooWB1'],
    ['12D3KooWB2', '12D3KooWB2'],
  ])('%s is %s', (given, peerId) => {
    expect(findNode(NODES, given).peer_id).toBe(peerId)
  })

  test('is found by the beginning of its peer id, unless a name is equal to that', () => {
    const named = node('12D3KooWC1', '12D3KooWA1')
    expect(findNode([...NODES, named], '12D3KooWA1')).toBe(named)
    expect(findNode(NODES.slice(0, 3), '12D3KooWB').peer_id).toBe('12D3KooWB1')
  })

  test.each([
    ['spare', ['12D3KooWB1', '12D3KooWB2']],
    ['12D3KooWA', ['12D3KooWA1', '12D3KooWA2']],
  ])('is refused where several match %s, with the candidates', (given, candidates) => {
    const failure = failureOf(given) as { readonly hint: string }
    expect(failure).toMatchObject({ code: 'INVALID_REQUEST', message: `2 nodes match "${given}"` })
    expect(failure.hint.match(/12D3KooW\w+/g)).toEqual(candidates)
  })

  test('is refused where none matches, with all nodes', () => {
    expect(failureOf('db3')).toMatchObject({ code: 'NODE_NOT_FOUND', hint: expect.stringMatching(/db1 .*\n.*db2 /) })
  })

  test('is printed by its name where that is unique, else by its peer id', () => {
    expect(NODES.map((one) => argumentFor(one, NODES))).toEqual(['db1', 'db2', '12D3KooWB1', '12D3KooWB2'])
  })
})
