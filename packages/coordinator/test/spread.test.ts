import { expect, test } from '@jest/globals'
import { type Candidate, chooseNodes } from '../src/core/database/placement/spread.js'

/** `A x 1 0.5`: peer id, zone, host and load. */
const nodesOf = (text: string): readonly Candidate[] =>
  text.split(', ').map((node) => {
    const [peerId = '', zone, host = '', load] = node.split(' ')
    return { peerId, zone: zone === '-' ? undefined : zone, host, load: Number(load) }
  })

test.each([
  ['the least loaded nodes, ties by peer id', 'D - 4 0.2, C - 3 0, B - 2 0, A - 1 0.5', 3, 'BCD'],
  ['another host before a lower load', 'A - 1 0, B - 1 0, C - 2 0.9, D - 3 0.8', 3, 'ADC'],
  ['another zone before another host', 'A x 1 0, B x 2 0, C y 1 0.9', 2, 'AC'],
  ['each zone twice before one three times', 'A x 1 0, B x 2 0, C x 3 0, D y 4 0.5, E y 5 0.5', 4, 'ADBE'],
  ['all nodes, if they are too few', 'A - 1 0, B - 1 0', 3, 'AB'],
])('replicas go to %s', (_, nodes, count, chosen) => {
  expect(
    chooseNodes(nodesOf(nodes), [], count)
      .map(({ peerId }) => peerId)
      .join(''),
  ).toBe(chosen)
})
