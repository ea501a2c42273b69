import { settingValuesOf } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { CallerRequest, CallerResult } from '../src/core/caller-requests.js'
import { EMPTY_MEMORY, LocalCluster, rosterOf } from './support/local-cluster.js'

const NODES = ['NodeA', 'NodeB', 'NodeC']
const name = 'app_users'
const SEED = { kind: 'seed', name, seed: '5eed'.repeat(8), bytes: 1 } as const

const networkOf = (config = {}): LocalCluster => {
  const cluster = new LocalCluster()
  for (const peerId of NODES) cluster.add(peerId, { ...EMPTY_MEMORY, roster: rosterOf(NODES) }, config)
  cluster.pass(1_000)
  cluster.ensure('NodeA', name)
  return cluster
}

/** @returns a function that gives the answer, once there is one */
const ask = (cluster: LocalCluster, peerId: string, request: CallerRequest): (() => CallerResult | undefined) => {
  const askId = cluster.nextEntropy()
  const node = cluster.node(peerId)
  node.dispatch({ type: 'asked', askId, request })
  cluster.run()
  return () => node.answers.get(askId)
}

const change = (cluster: LocalCluster, peerId: string, values: CallerRequest<'changeSettings'>['change']) =>
  ask(cluster, peerId, { kind: 'changeSettings', name, change: values })

const valuesAt = (cluster: LocalCluster, database = name): readonly unknown[] =>
  [...cluster.nodes.values()].map(({ core }) => {
    const record = core.usable(database)
    return record === undefined ? 'missing' : settingValuesOf(record)
  })

const everywhere = (values: unknown): readonly unknown[] => NODES.map(() => values)

test('an erasure leaves no label of a creation in the records or the votes of any node', () => {
  const cluster = networkOf()
  const [erased, settings] = ['app_acme', { 'labels.mail': 'ada@example.org' }]
  const holders = (): readonly boolean[] =>
    [...cluster.nodes.values()].map(({ core }) =>
      JSON.stringify([core.table.database(erased), core.acceptors.get(erased)]).includes(settings['labels.mail']),
    )
  ask(cluster, 'NodeA', { ...SEED, name: erased, settings })
  cluster.pass(3_000)
  ask(cluster, 'NodeA', { kind: 'delete', name: erased })
  cluster.pass(3_000)
  expect(holders()).toEqual(everywhere(true))
  for (const [at, peerId] of NODES.entries())
    ask(cluster, peerId, { kind: 'putErasure', name: erased, generation: 1, pending: NODES.slice(at + 1) })
  cluster.pass(30_000)
  expect(holders()).toEqual(everywhere(false))
  cluster.ensure('NodeB', erased, 'again')
  cluster.pass(3_000)
  expect(cluster.node('NodeC').core.usable(erased)?.decree.generation).toBe(2)
})

test.each<CallerRequest>([
  { kind: 'changeSettings', name, change: { read_only: true }, life: 1 },
  { kind: 'delete', name, life: 1 },
])('a $kind for one life does not reach the next owner of the name at a node that has missed it', (request) => {
  const cluster = networkOf({ replicationFactor: 1 })
  cluster.hold = ({ to }) => to === 'NodeC'
  ask(cluster, 'NodeA', { kind: 'delete', name })
  cluster.pass(3_000)
  cluster.ensure('NodeA', name, 'again')
  cluster.pass(3_000)
  const generationAt = (peerId: string) => cluster.node(peerId).core.usable(name)?.decree.generation
  expect(NODES.map(generationAt)).toEqual([2, 2, 1])
  cluster.hold = () => false
  const answer = ask(cluster, 'NodeC', request)
  cluster.pass(3_000)
  expect(answer()).toMatchObject({ error: { code: 'DATABASE_NOT_FOUND' } })
  expect(valuesAt(cluster)).toEqual(everywhere(undefined))
})

describe('a change of settings', () => {
  test('is answered only when the nodes of all replicas have it, and is on their disks', () => {
    const cluster = networkOf()
    cluster.hold = ({ to }) => to === 'NodeC'
    const answer = change(cluster, 'NodeB', { read_only: true })
    cluster.pass(3_000)
    expect(answer()).toBeUndefined()
    cluster.hold = () => false
    cluster.pass(2_000)
    expect(answer()).toMatchObject({ ok: true })
    for (const peerId of NODES) cluster.restart(peerId)
    expect(valuesAt(cluster)).toEqual(everywhere({ read_only: true }))
  })

  test('is answered only when a majority has it, also if the only replica is on the node that was asked', () => {
    const cluster = networkOf({ replicationFactor: 1 })
    cluster.hold = ({ to }) => to !== 'NodeA'
    const answer = change(cluster, 'NodeA', { read_only: true })
    cluster.pass(3_000)
    expect(answer()).toBeUndefined()
    cluster.hold = ({ to, message }) =>
      to === 'NodeC' || (message.type !== 'DATABASE_SETTINGS_REQUEST' && to === 'NodeB')
    cluster.pass(1_000)
    expect(answer()).toMatchObject({ ok: true })
    expect(valuesAt(cluster)).toEqual([{ read_only: true }, { read_only: true }, undefined])
  })

  test('names the node that does not confirm it', () => {
    const cluster = networkOf()
    cluster.hold = ({ to }) => to === 'NodeC'
    const answer = change(cluster, 'NodeB', { read_only: true })
    cluster.pass(16_000)
    expect(answer()).toMatchObject({ error: { code: 'OUTCOME_UNKNOWN', message: expect.stringContaining('NodeC') } })
  })

  test('wins over an earlier change that its node has missed', () => {
    const cluster = networkOf()
    cluster.hold = ({ to }) => to === 'NodeC'
    change(cluster, 'NodeA', { read_only: true })
    cluster.hold = () => false
    expect(change(cluster, 'NodeC', { read_only: null })()).toMatchObject({ ok: true })
    expect(valuesAt(cluster)).toEqual(everywhere({}))
  })

  test('needs a majority of the nodes, and changes nothing without one', () => {
    const cluster = networkOf()
    cluster.drop('NodeC')
    expect(change(cluster, 'NodeA', { max_size: 1 })()).toMatchObject({ ok: true })
    cluster.drop('NodeB')
    expect(change(cluster, 'NodeA', { max_size: 2 })()).toMatchObject({ error: { code: 'INSUFFICIENT_NODES' } })
    expect(valuesAt(cluster)).toEqual([{ max_size: 1 }])
  })

  test('cannot exceed the limit of labels', () => {
    const cluster = networkOf()
    const labels = Object.fromEntries(Array.from({ length: 16 }, (_, at) => [`labels.${at}`, 'x']))
    expect(change(cluster, 'NodeA', labels)()).toMatchObject({ ok: true })
    expect(change(cluster, 'NodeA', { 'labels.more': 'x' })()).toMatchObject({ error: { code: 'INVALID_VALUE' } })
    expect(change(cluster, 'NodeA', { 'labels.more': 'x', 'labels.0': null })()).toMatchObject({ ok: true })
  })

  test('keeps databases awake in at most half of the places', () => {
    const cluster = networkOf({ maxAwake: 3 })
    cluster.ensure('NodeA', 'app_other', 'other')
    expect(change(cluster, 'NodeA', { hibernation_timeout: 0 })()).toMatchObject({ ok: true })
    const other = ask(cluster, 'NodeB', {
      kind: 'changeSettings',
      name: 'app_other',
      change: { hibernation_timeout: 0 },
    })
    expect(other()).toMatchObject({ error: { code: 'CONFLICT' } })
  })

  test('does not exceed that half when several nodes are asked at once', () => {
    const cluster = networkOf({ maxAwake: 5 })
    const names = NODES.map((_, at) => `app_db${at}`)
    for (const one of names) {
      cluster.ensure('NodeA', one, one)
      ask(cluster, 'NodeA', { kind: 'changeSettings', name: one, change: { hibernation_timeout: 5_000 } })
    }
    const nodes = NODES.map((peerId) => cluster.node(peerId))
    const change = { hibernation_timeout: 0, read_only: true } as const
    for (const [at, node] of nodes.entries())
      node.dispatch({ type: 'asked', askId: 'pin', request: { kind: 'changeSettings', name: `app_db${at}`, change } })
    cluster.pass(3_000)

    const answers = nodes.map((node) => node.answers.get('pin'))
    expect(answers.filter((answer) => answer?.ok).length).toBeLessThanOrEqual(2)
    for (const [at, answer] of answers.entries()) {
      if (answer?.ok !== true) expect(answer).toMatchObject({ error: { code: 'CONFLICT' } })
      const values = answer?.ok === true ? change : { hibernation_timeout: 5_000 }
      expect(valuesAt(cluster, names[at])).toEqual(everywhere(values))
    }
  })
})

test('the replicas of a deleted database take its settings into quarantine', () => {
  const cluster = networkOf()
  change(cluster, 'NodeA', { max_size: 1 })
  ask(cluster, 'NodeB', { kind: 'delete', name })
  cluster.pass(2_000)
  for (const peerId of NODES)
    expect(cluster.node(peerId).all('removeReplica')).toMatchObject([{ ended: 1, settings: { max_size: 1 } }])
})

describe('the next database of a name', () => {
  test.each<[string, unknown, readonly CallerRequest[]]>([
    ['a replacement', { max_size: 1 }, [SEED]],
    ['an import into an empty database', { max_size: 1 }, [{ kind: 'delete', name, generation: 1 }, SEED]],
    [
      'an import that failed',
      { max_size: 1 },
      [
        { kind: 'delete', name, generation: 1 },
        { kind: 'ensure', name },
      ],
    ],
    [
      'a deletion',
      undefined,
      [
        { kind: 'delete', name },
        { kind: 'ensure', name },
      ],
    ],
  ])('after %s has the settings %j', (_, values, requests) => {
    const cluster = networkOf()
    change(cluster, 'NodeA', { max_size: 1 })
    for (const request of requests) {
      const answer = ask(cluster, 'NodeB', request)
      cluster.pass(2_000)
      expect(answer()).toMatchObject({ ok: true })
    }
    expect(valuesAt(cluster)).toEqual(everywhere(values))
  })
})

describe('a generation for embedded replicas', () => {
  const claimOf = (digit: string) =>
    ({ kind: 'confirmSync', name, claim: { log: digit.repeat(16), seed: 50 } }) as const
  const syncOf = (result: CallerResult | undefined) => (result as { record: DatabaseRecord }).record.sync

  test('goes to neither of two logs that claim it at once, and is not used again', () => {
    const cluster = networkOf()
    cluster.node('NodeA').dispatch({ type: 'asked', askId: 'first', request: claimOf('a') })
    const second = ask(cluster, 'NodeB', claimOf('b'))
    const answers = [cluster.node('NodeA').answers.get('first'), second()]
    expect(answers.map(syncOf)).toEqual(Array(2).fill({ lineage: 0, life: 1, first: 102, generation: 102 }))
    expect(syncOf(ask(cluster, 'NodeC', claimOf('c'))())).toMatchObject({
      first: 102,
      generation: 104,
      source: { peerId: 'NodeC' },
    })
  })

  test.each([
    ['its life', 1, 102],
    ['another life', 2, 122],
  ])('is above one of %s that only the backup store remembers', (_, life, first) => {
    const cluster = networkOf()
    ask(cluster, 'NodeA', claimOf('a'))
    const marks = [
      { lineage: 0, life, generation: 120 },
      { lineage: 1, life, generation: 9_000 },
    ]
    const request = { ...claimOf('b'), claim: { ...claimOf('b').claim, marks } }
    expect(syncOf(ask(cluster, 'NodeB', request)())).toMatchObject({ first, generation: 122 })
  })

  test('of the next owner of a name is above those of the deleted database', () => {
    const cluster = networkOf()
    ask(cluster, 'NodeA', claimOf('a'))
    ask(cluster, 'NodeA', { kind: 'delete', name })
    cluster.pass(3_000)
    cluster.ensure('NodeB', name, 'again')
    cluster.pass(3_000)
    expect(syncOf(ask(cluster, 'NodeB', claimOf('b'))())).toMatchObject({ life: 2, first: 104, generation: 104 })
  })
})
