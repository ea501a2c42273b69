import type { NodeStatus } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { describeNodes } from '../src/terminal/describe-nodes.js'

const node = (name: string, level: number): NodeStatus => ({
  peer_id: `12D3KooW${name}`,
  name,
  address: 'h',
  health: 'healthy',
  last_seen: null,
  databases: 1,
  max_databases: 100,
  rqlite_version: '8.43.4',
  version: `0.${level}.0`,
  level,
})

test.each([
  [1, [2, 1], /stays at level 1 until you upgrade these nodes: b/],
  [1, [2, 2], /stays at level 1 until all its nodes are up/],
  [2, [2, 1], /refuses these nodes until you upgrade them: b/],
  [2, [2, 2], /0\.2\.0 +8\.43\.4 +12D3KooWb$/],
] as const)('at level %i, nodes of the levels %j are listed with what is left to do', (level, [a, b], expected) => {
  expect(describeNodes({ level, nodes: [node('b', b), node('a', a)] })).toMatch(expected)
})

test('the table shows the places in use, where a node reports them', () => {
  const text = describeNodes({ level: 3, nodes: [{ ...node('a', 3), awake: 2, max_awake: 20 }, node('b', 3)] })
  expect(text).toMatch(/REPLICAS +AWAKE .*\na .* 1\/100 +2\/20 .*\nb .* 1\/100 +- /)
})
