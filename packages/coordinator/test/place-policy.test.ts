import { describe, expect, test } from '@jest/globals'
import {
  type Entry,
  limitsOf,
  nextGrant,
  type PlaceLimits,
  planEvictions,
  type Standing,
  turnsAhead,
} from '../src/core/places/policy.js'

const NOW_MS = 100_000

const holder = (name: string, idleMs: number, more: Partial<Entry> = {}): Entry => ({
  name,
  app: name.slice(0, name.indexOf('_')),
  state: 'serving',
  isUrgent: false,
  isSecond: false,
  isUnreadable: false,
  hasTurn: false,
  isStopping: false,
  isForRepair: false,
  isPinned: false,
  isInOrder: true,
  demand: 'spare',
  laggard: undefined,
  wakeCost: 1,
  sinceMs: 0,
  usedAtMs: NOW_MS - idleMs,
  askedUntilMs: 0,
  askAgainAtMs: 0,
  ...more,
})

const large = (name: string, idleMs: number): Entry => holder(name, idleMs, { wakeCost: 8 })

const waiter = (name: string, waitedMs = 0, more: Partial<Entry> = {}): Entry =>
  holder(name, 0, { state: 'waiting', demand: 'new', sinceMs: NOW_MS - waitedMs, ...more })

const standing = (entries: Entry[], limits: Partial<PlaceLimits>, rotation: Partial<Standing['rotation']> = {}) => ({
  entries,
  limits: { max: 100, ordinary: 100, turns: 4, ...limits },
  rotation: { isSecondDue: false, lastOf: () => 0, ...rotation },
})

test.each([
  [1, 100, 1],
  [2, 100, 2],
  [3, 100, 2],
  [100, 100, 100],
])('of %i places for %i replicas, %i are for applications', (maxAwake, maxDatabases, ordinary) => {
  expect(limitsOf({ wakesAtOnce: 4, maxAwake, maxDatabases })).toMatchObject({ max: maxAwake, ordinary })
})

describe('of three places, a free one goes to', () => {
  const incomplete = holder('a_1', 0, { state: 'incomplete' })
  const two = [holder('a_1', 0), holder('a_2', 0)]
  test.each<[string, Entry[], string | undefined]>([
    ['the replica that has waited longest', [waiter('a_1', 5), waiter('a_2', 9)], 'a_2'],
    ['the app with fewest places', [holder('a_1', 0), waiter('a_2', 9), waiter('b_1')], 'b_1'],
    ['a replica that others wait for', [waiter('a_1', 9), waiter('a_2', 0, { demand: 'needed' })], 'a_2'],
    ['a replica out of order, if that leaves one', [waiter('a_1', 0, { isInOrder: false })], 'a_1'],
    [
      'a replica in order, if it is the last',
      [incomplete, waiter('a_2', 9, { isInOrder: false }), waiter('a_3')],
      'a_3',
    ],
    ['no application, if it is the one for repairs', [...two, waiter('b_1')], undefined],
    ['a repair then', [...two, waiter('b_1', 9), waiter('a_3', 0, { isForRepair: true })], 'a_3'],
    [
      'not even a repair, if all are in use',
      [...two, holder('a_3', 0), waiter('a_4', 0, { isForRepair: true })],
      undefined,
    ],
    ['a newcomer before any app', [holder('a_1', 0), waiter('b_1', 9), waiter('a_2', 0, { isUrgent: true })], 'a_2'],
  ])('%s', (_, entries, expected) => {
    expect(nextGrant(standing(entries, { max: 3, ordinary: 2 }))?.name).toBe(expected)
  })
})

describe('of two turns, a free one goes to', () => {
  const starting = (name: string, state: Entry['state'] = 'starting') => holder(name, 0, { state, hasTurn: true })
  const both = [starting('a_1'), starting('a_2')]
  const second = waiter('a_8', 9, { demand: 'spare', isSecond: true })
  test.each<[string, Entry[], string | undefined, Partial<Standing['rotation']>?]>([
    ['nobody, if both are in use', [...both, waiter('b_1'), second], undefined],
    ['a wake that another node has begun', [...both, waiter('b_1', 0, { demand: 'needed' })], 'b_1'],
    [
      'but not without limit',
      [...both, starting('a_3'), starting('a_4'), waiter('b_1', 0, { demand: 'needed' })],
      undefined,
    ],
    ['a newcomer even then', [...both, waiter('b_1', 0, { isUrgent: true })], 'b_1'],
    [
      'the next one, when a start has passed its limit',
      [starting('a_1'), holder('a_2', 0, { state: 'starting' }), waiter('a_3')],
      'a_3',
    ],
    [
      'a replica in order, if an incomplete database has the other',
      [starting('a_1', 'incomplete'), waiter('a_2', 9, { isInOrder: false }), waiter('a_3')],
      'a_3',
    ],
    ['a replica whose others are starting', [waiter('a_1', 9), waiter('a_2', 0, { demand: 'spare' })], 'a_2'],
    ['a query before a replica that its database does without', [second, waiter('a_1')], 'a_1'],
    ['that replica now and then', [second, waiter('a_1')], 'a_8', { isSecondDue: true }],
    [
      'the app whose turn is longest ago, even if it has more places',
      [holder('b_1', 0), waiter('a_1', 9), waiter('b_2')],
      'b_2',
      { lastOf: (app) => (app === 'a' ? 7 : 6) },
    ],
  ])('%s', (...[, entries, expected, rotation]) => {
    expect(nextGrant(standing(entries, { turns: 2 }, rotation))?.name).toBe(expected)
  })
})

test.each([
  ['a_new', 4],
  ['a_2', 2],
  ['b_new', 3],
  ['c_new', 2],
  ['a_awake', 0],
])('%s waits for %i turns', (name, turns) => {
  const ofFirst = [waiter('a_1', 9), waiter('a_2', 8), waiter('a_3', 7), waiter('a_4', 99, { isSecond: true })]
  const entries = [...ofFirst, holder('a_awake', 0), waiter('b_1')]
  expect(turnsAhead(entries, { name, app: name.slice(0, 1) })).toBe(turns)
})

test('a replica that no query has wanted expects to wait behind all that are wanted', () => {
  const entries = [waiter('a_old', 9_000, { isSecond: true }), waiter('a_1', 5), waiter('a_2', 1)]
  expect(turnsAhead(entries, { name: 'a_old', app: 'a' })).toBe(2)
})

test('a long queue evicts only for the replicas whose turns are near', () => {
  const idle = Array.from({ length: 20 }, (_, at) => holder(`a_idle${at}`, 9_000))
  const queue = Array.from({ length: 20 }, (_, at) => waiter(`a_${at}`))
  expect(planEvictions(standing([...idle, ...queue], { max: 20, ordinary: 20, turns: 2 }), NOW_MS).size).toBe(4)
})

describe('a full node evicts', () => {
  const busy = [holder('a_1', 10), holder('a_2', 0), holder('b_1', 500)]
  const pinned = [holder('a_1', 9_000, { isPinned: true }), holder('a_2', 0, { isPinned: true }), holder('b_1', 500)]
  test.each<[string, Entry[], object]>([
    [
      'the longest idle database, if it has been idle as long as the next one',
      [holder('a_1', 2_000), holder('b_1', 9_000), holder('a_2', 0), waiter('c_1')],
      { b_1: { reason: 'idle', idleForMs: 2_000 } },
    ],
    [
      'nothing while a place is about to be free',
      [holder('a_1', 9_000), holder('a_2', 0), holder('a_3', 0, { askedUntilMs: NOW_MS + 1 }), waiter('c_1')],
      {},
    ],
    [
      'a small database before a large one that has been idle longer',
      [large('a_1', 16_000), holder('a_2', 3_000), holder('a_3', 0), waiter('c_1')],
      { a_2: { reason: 'idle', idleForMs: 2_000 } },
    ],
    [
      'a large database that has been idle much longer',
      [large('a_1', 30_000), holder('a_2', 3_000), holder('a_3', 0), waiter('c_1')],
      { a_1: { reason: 'idle', idleForMs: 24_000 } },
    ],
    [
      'a large idle database before a small one in use',
      [large('a_1', 1_000), holder('a_2', 900), holder('a_3', 0), waiter('c_1')],
      { a_1: { reason: 'idle', idleForMs: 1_000 } },
    ],
    [
      'a large database before a small one of an app with fewer places',
      [large('a_1', 9_000), large('a_2', 8_000), holder('b_1', 3_000), waiter('c_1')],
      { a_1: { reason: 'idle', idleForMs: 9_000 } },
    ],
    [
      'from an app with fewer places only what has really been idle longest',
      [large('a_1', 8_000), large('a_2', 0), holder('b_1', 9_000), waiter('c_1')],
      { b_1: { reason: 'idle', idleForMs: 8_000 } },
    ],
    [
      'a large database that cannot serve before a small one that can',
      [{ ...large('a_1', 9_000), state: 'stalled' }, holder('a_2', 3_000), holder('a_3', 0), waiter('c_1')],
      { a_1: { reason: 'stuck' } },
    ],
    ['nothing that is busy at first', [...busy, waiter('c_1')], {}],
    [
      'then from the app with most places',
      [...busy, waiter('c_1', 2_000)],
      { a_1: { reason: 'busy', drainMs: 1_000 } },
    ],
    [
      'after 5 s, also a database with open transactions',
      [...busy, waiter('c_1', 5_000)],
      { a_1: { reason: 'busy', endsTransactions: true } },
    ],
    [
      'nothing that starts, or has just begun to serve',
      [
        holder('a_1', 9_000, { state: 'starting' }),
        holder('a_2', 400, { sinceMs: NOW_MS - 400 }),
        holder('a_3', 0),
        waiter('c_1'),
      ],
      {},
    ],
    ['nothing busy for a spare replica', [...busy, waiter('c_1', 9_000, { demand: 'spare' })], {}],
    ['from the next app, if the first cannot give', [...pinned, waiter('c_1', 5_000)], { b_1: { reason: 'idle' } }],
    ['never from a smaller app', [...pinned, waiter('a_3', 19_000)], {}],
    [
      'a database that has lacked its majority for long',
      [holder('a_1', 9_000, { state: 'incomplete' }), holder('a_2', 0), holder('a_3', 0), waiter('c_1')],
      { a_1: { reason: 'stuck' } },
    ],
  ])('%s', (_, entries, expected) => {
    const evictions = Object.fromEntries(planEvictions(standing(entries, { max: 3, ordinary: 3 }), NOW_MS))
    expect(Object.keys(evictions)).toEqual(Object.keys(expected))
    expect(evictions).toMatchObject({ ...expected })
  })
})

test('an app that waits for a place does not end its own transactions', () => {
  const evictions = planEvictions(standing([holder('a_1', 0), waiter('a_2', 6_000)], { max: 1, ordinary: 1 }), NOW_MS)
  expect(evictions.get('a_1')).toEqual({ reason: 'busy', drainMs: 3_000 })
})

test.each([
  [3_000, 0],
  [5_000, 1],
])('a database that started slowly and has served for %i ms is drained %i times', (servedMs, drains) => {
  const slow = holder('a_1', 0, { sinceMs: NOW_MS - servedMs, startedInMs: 11_000 })
  expect(planEvictions(standing([slow, waiter('a_2', 6_000)], { max: 1, ordinary: 1 }), NOW_MS).size).toBe(drains)
})
