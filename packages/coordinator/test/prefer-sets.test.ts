import { sharedLogName } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { preferSets } from '../src/core/database/placement/prefer-sets.js'
import { hostsOf } from './support/logs.js'
import { SetModel } from './support/set-model.js'
import { sleeper, startWith } from './support/sleepers.js'

describe('placement prefers sets of voters', () => {
  const log = sleeper(sharedLogName(['NodeB', 'NodeC', 'NodeE']), 'BCE')

  test.each([
    ['once a log exists', [log], 'BCE', 'BCE'],
    ['not before', [], 'ABD', 'BCD'],
  ])('%s', (_, logs, created, repaired) => {
    const start = (...more: ReturnType<typeof sleeper>[]) =>
      startWith('ABCDE', [...logs, sleeper('app_one', 'BCE'), ...more], { balance: false })
    const nodesOf = (letters: string) => [...letters].map((letter) => `Node${letter}`)
    const creating = start()
    creating.ensure('NodeA', 'app_new')
    expect(hostsOf(creating, 'app_new')).toEqual(nodesOf(created))

    const draining = start(sleeper('app_two', 'ABC'))
    draining.node('NodeA').dispatch({ type: 'asked', askId: 'drain', request: { kind: 'drain', on: true } })
    draining.pass(2_000)
    expect(hostsOf(draining, 'app_two')).toEqual(nodesOf(repaired))
  })

  test('after zones, and never at the cost of an empty node', () => {
    const node = (peerId: string, load: number, zone?: string) => ({ peerId, load, zone, host: peerId })
    const choose = (...candidates: ReturnType<typeof node>[]): string =>
      preferSets({ candidates, staying: [], count: 3 }, [[{ voters: [...'abc'], databases: 1 }]], 0.01)
        .map(({ peerId }) => peerId)
        .join('')
    const set = [node('a', 0.5), node('b', 0.5), node('c', 0.5)]
    expect([node('d', 0.48), node('d', 0), node('d', 0.6, 'west')].map((d) => choose(...set, d))).toEqual([
      'abc',
      'dab',
      'adb',
    ])
  })

  test.each([
    [3, 1, 1],
    [5, 6, 3],
    [10, 30, 5],
    [20, 60, 5],
  ])('so with 1,000 databases on %d nodes, a node has not %d or more sets, but at most %d', (nodes, before, after) => {
    const [plain, preferring] = [false, true].map((prefers) => new SetModel(nodes, prefers, 1).growTo(1_000).figures)
    expect(plain?.sets).toBeGreaterThanOrEqual(before)
    expect(preferring?.sets).toBeLessThanOrEqual(after)
    expect(preferring?.most).toBeLessThanOrEqual((preferring?.least ?? 0) * 1.05)
  })
})
