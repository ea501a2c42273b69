import { expect, test } from '@jest/globals'
import { settledBy } from '../src/core/writer/trimming.js'

const report = (synced: number, lacks: Record<string, number> = {}): Parameters<typeof settledBy>[0][number] => ({
  synced,
  lacks: Object.entries(lacks).map(([name, from]) => ({ name, from })),
})

test.each([
  ['one node is no majority', [report(9)], 0],
  ['the slower node of a majority counts', [report(9), report(7), report(2)], 7],
  ['a node does not count for a delta that it lacks', [report(9), report(9, { x: 4 })], 3],
  ['each database may have another majority', [report(9, { x: 1 }), report(9, { y: 1 }), report(8, { z: 1 })], 8],
])('%s', (_, reports, settled) => expect(settledBy(reports, 2)).toBe(settled))
