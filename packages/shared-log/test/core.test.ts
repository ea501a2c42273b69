import { describe, expect, test } from '@jest/globals'
import { settledBy } from '../src/core/writer/trimming.js'
import type { Entry } from '../src/index.js'
import { LOG, Nodes } from './support/nodes.js'

const namesOf = (app: string, count: number): string[] => Array.from({ length: count }, (_, at) => `${app}_${at}`)
const foreign = (number: number, trimmed = 0): Entry => ({
  ...{ number, shift: 0, settled: trimmed, passed: 0, trimmed, lastDelta: 0 },
  ...{ writer: 'another', deltas: [], closes: [] },
})

describe('the cost of writes', () => {
  test('1,000 first writes need one mark on each node, and share their entries', () => {
    const nodes = new Nodes()
    nodes.write(...namesOf('app', 1_000))
    expect(nodes.outcomes.get('app_999')).toEqual({ type: 'committed', position: { term: 5, index: 3 } })
    expect(nodes.positionOf('C', 'app_999')).toEqual({ term: 5, index: 3 })
    expect(nodes.count('storeMark')).toBe(3)
    expect(nodes.entries.length).toBeLessThan(10)
  })

  test('a later write costs only its entry, which the writer does not read back', () => {
    const nodes = new Nodes()
    nodes.write('app_one')
    nodes.performed.length = 0
    nodes.write('app_one')
    const types = (peerId: string): string[] =>
      nodes.performed.filter(({ by }) => by === peerId).map(({ type }) => type)
    expect(types('A')).toEqual(['sendEntry', 'appendDeltas', 'writeEnded'])
    expect(types('B')).toEqual(['readEntries', 'appendDeltas'])
  })

  test('a database without a pledge starts and is read without the log', () => {
    const nodes = new Nodes()
    nodes.write('app_one')
    nodes.performed.length = 0
    nodes.step('B', { type: 'releaseAsked', id: 'start', name: 'app_two' })
    nodes.step('B', { type: 'currentAsked', id: 'read', name: 'app_two' })
    expect(nodes.performed).toMatchObject([{ ok: true }, { ok: true }])
  })

  test('one read through Raft lifts the doubts of all callers that waited for it', () => {
    const nodes = new Nodes()
    const names = namesOf('app', 50)
    nodes.write(...names)
    nodes.keeps = ({ type }) => type === 'readEnd'
    for (const name of names) nodes.step('B', { type: 'currentAsked', id: `read ${name}`, name })
    nodes.step('B', { type: 'endRead', log: LOG, number: nodes.entries.length })
    expect([nodes.outcomes.get('read app_0'), nodes.outcomes.get('read app_1')]).toEqual([true, undefined])
    nodes.step('B', { type: 'endRead', log: LOG, number: nodes.entries.length })
    expect([nodes.outcomes.get('read app_49'), nodes.count('readEnd')]).toEqual([true, 2])
  })

  test('an idle log ends its shift, is trimmed, and then needs no timer', () => {
    const nodes = new Nodes()
    nodes.write('app_one')
    expect(nodes.core('B').isBound('app_one')).toBe(true)
    nodes.pass(60_000)
    expect(nodes.entries.at(-1)).toMatchObject({ shift: 1, lastDelta: 1 })
    expect(nodes.entries.at(-1)?.trimmed).toBeGreaterThanOrEqual(1)
    for (const core of ['A', 'B', 'C'].map((peerId) => nodes.core(peerId)))
      expect([core.isBound('app_one'), core.isIdle(LOG), core.nextMs]).toEqual([false, true, Number.POSITIVE_INFINITY])
  })
})

describe('bounds', () => {
  test('the shift ends at the bound of pledges, and all nodes drop them', () => {
    const nodes = new Nodes({ pledgesMax: 10 })
    for (const name of namesOf('app', 95)) nodes.write(name)
    expect([...nodes.outcomes.values()]).toMatchObject(Array(95).fill({ type: 'committed' }))
    expect(namesOf('app', 95).filter((name) => nodes.core('B').isBound(name))).toHaveLength(5)
  })

  test('a node that pledges more than it can remember treats each replica as pledged', () => {
    const nodes = new Nodes({ pledgesMax: 2 })
    const request = {
      type: 'request',
      log: LOG,
      sleep: 'sleep',
      position: { term: 2, index: 2 },
      number: 0,
      shift: 0,
    } as const
    nodes.keeps = ({ type }) => type === 'send'
    nodes.step('B', {
      type: 'received',
      from: 'A',
      messages: namesOf('app', 5).map((name) => ({ ...request, id: name, name })),
    })
    expect(['app_0', 'app_other'].map((name) => nodes.core('B').isBound(name))).toEqual([true, true])
  })

  test('an app with many writes neither fills the queue nor the next entry', () => {
    const nodes = new Nodes({ entryBytes: 10_000, waitingBytes: 100_000 })
    nodes.write(...namesOf('big', 80), 'small_one')
    expect(nodes.outcomes.get('big_79')).toEqual({ type: 'refused', reason: 'overloaded' })
    expect(nodes.entries.findIndex(({ deltas }) => deltas.some(({ name }) => name === 'small_one'))).toBeLessThan(2)
    expect(Math.max(...nodes.entries.map(({ deltas }) => deltas.length))).toBe(10)
  })
})

describe('the caller of a write without a response', () => {
  const inDoubt = (): { readonly nodes: Nodes; readonly entry: Entry } => {
    const nodes = new Nodes()
    nodes.keeps = ({ type }) => type === 'sendEntry'
    nodes.write('app_one')
    const [entry] = nodes.performed.flatMap((effect) => (effect.type === 'sendEntry' ? effect.entry : []))
    nodes.step('A', { type: 'entrySent', log: LOG, number: 1, result: 'unknown' })
    nodes.pass(100)
    nodes.step('A', { type: 'entrySent', log: LOG, number: 1, result: 'refused' })
    expect(nodes.outcomes.size).toBe(0)
    return { nodes, entry: entry as Entry }
  }

  test.each<[string, (own: Entry) => Entry[], string]>([
    ['its own entry', (own) => [own], 'committed'],
    ['a foreign entry', () => [foreign(1)], 'refused'],
    ['a deleted entry', (own) => [own, foreign(2, 1)], 'unknown'],
    ['nothing', () => [], 'unknown'],
  ])('learns the truth if the writer finds %s under that number', (_, entriesOf, type) => {
    const { nodes, entry } = inDoubt()
    for (const one of entriesOf(entry)) nodes.commit(one)
    nodes.pass(5_000)
    expect(nodes.outcomes.get('app_one')).toMatchObject({ type })
  })
})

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
