import { readFileSync } from 'node:fs'
import { type DatabaseRecord, sharedLogName } from '@dbcluster/protocol'
import { afterEach, describe, expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { CONDITIONS } from '../../src/health/conditions.js'
import { EVENT_APPS_MAX, EVENTS_MAX } from '../../src/health/event-log.js'
import { OWN_FAULTS, REQUEST_WINDOW_MS } from '../../src/health/request-window.js'
import { ASLEEP, AWAKE, database, FakeNetwork, keyOf, nodeRecord, OPERATOR } from './fake-network.js'

let network: FakeNetwork
afterEach(() => network?.stop())

const start = (...records: readonly DatabaseRecord[]): void => {
  network = new FakeNetwork({ records })
}
const many = (count: number, told: Parameters<typeof database>[1], stem: string): readonly DatabaseRecord[] =>
  Array.from({ length: count }, (_, index) => database(`${stem}${index}`, told))
const summaries = async (peerId: string, principal = OPERATOR): Promise<readonly string[]> =>
  (await network.overview(peerId, principal)).problems.map(({ summary }) => summary)
const ONE_FAILED = { a: 'active', b: 'active', c: 'failed' } as const
const TWO_LOST = { a: 'active', b: 'lost', c: 'lost' } as const

test('the conditions equal the rules for Prometheus', () => {
  const text = readFileSync(new URL('../../../../configs/prometheus/alerts.yml', import.meta.url), 'utf8')
  const rules: { alert: string; expr: string; for: string; labels: { severity: string } }[] =
    parse(text).groups[0].rules
  const ofRules = rules.map((rule) => [rule.alert, rule.labels.severity, Number(rule.expr.split(' ').at(-1)), rule.for])
  const ofConditions = CONDITIONS.map(({ name, severity, threshold, forMs }) => [
    name,
    severity,
    threshold,
    `${forMs / 60_000}m`,
  ])
  expect(ofConditions.sort()).toEqual(ofRules.sort())
  expect(text).toContain(
    `dbcluster_node_client_requests_total{code=~"${[...OWN_FAULTS].join('|')}"}[${REQUEST_WINDOW_MS / 60_000}m]`,
  )
})

test.each<readonly [string, readonly DatabaseRecord[]]>([
  ['There are no databases yet', []],
  ['1 database is healthy and awake', many(1, AWAKE, 'x_a')],
  ['1 database is healthy and asleep', many(1, ASLEEP, 'x_s')],
  ['2 databases are healthy, none is awake', many(2, ASLEEP, 'x_s')],
  ['2 databases are healthy, 1 is awake', [...many(1, AWAKE, 'x_a'), ...many(1, ASLEEP, 'x_s')]],
  ['1,214 databases are healthy, 12 are awake', [...many(12, AWAKE, 'x_a'), ...many(1_202, ASLEEP, 'x_s')]],
  ['1 database lacks a replica', many(1, ONE_FAILED, 'x_f')],
  ['2 databases are unavailable', many(2, TWO_LOST, 'x_u')],
  [
    '1 database is unavailable, 2 lack a replica, 1 is healthy, 2 are awake',
    [...many(1, TWO_LOST, 'x_u'), ...many(2, ONE_FAILED, 'x_f'), ...many(1, ASLEEP, 'x_s')],
  ],
])('the sentence is "%s"', async (sentence, records) => {
  start(...records)
  expect((await network.overview('a')).summary).toBe(sentence)
})

test('operators get a warning, and no problem, for nodes that accept JWTs of any audience', async () => {
  start()
  expect((await network.overview('a')).warnings).toBeUndefined()
  network.anyAudience.add('b')
  expect(await network.overview('a')).toMatchObject({
    problems: [],
    warnings: [expect.stringMatching(/db-b.*`audience`/)],
  })
  expect((await network.overview('a', keyOf('x'))).warnings).toBeUndefined()
})

describe('max_databases', () => {
  const [FULL, ALMOST] = ['DbclusterNetworkFull', 'DbclusterNetworkAlmostFull']
  const fill = (counts: readonly number[], ofLast = {}): void => {
    for (const [at, databases] of counts.entries())
      network.change(nodeRecord('abcd'.charAt(at), { databases, maxDatabases: 100, ...(at === 3 && ofLast) }))
  }

  test.each<readonly [readonly number[], object, readonly string[]]>([
    [[89, 89, 89], {}, []],
    [[90, 90, 90], {}, [ALMOST]],
    [[100, 100, 100], {}, [FULL]],
    [[120, 0, 0], {}, [FULL]],
    [[100, 50, 50, 50], {}, []],
    [[100, 100, 100, 0], {}, [FULL]],
    [[100, 50, 50, 50], { draining: true }, [FULL]],
    [[100, 50, 50, 50], { diskLow: true }, [FULL]],
    [[0, 0, 0, 0], { maxDatabases: 0 }, []],
    [[0, 0], {}, []],
  ])('of 100, with the replicas %j and a last node %j, gives %j', async (counts, ofLast, expected) => {
    network = new FakeNetwork({ nodes: 'abcd'.slice(0, counts.length) })
    fill(counts, ofLast)
    expect((await network.overview('a')).problems.map(({ condition }) => condition)).toEqual(expected)
  })

  test('is announced before and at the limit, and apps learn only of the limit', async () => {
    start()
    fill([95, 95, 95])
    expect(await summaries('a')).toEqual([expect.stringContaining('room for 5 more databases')])
    expect(await summaries('a', keyOf('x'))).toEqual([])
    expect(await network.pass(320)).toEqual(['db-a firing: NetworkAlmostFull'])
    fill([100, 100, 100])
    expect((await network.overview('a', keyOf('x'))).summary).toMatch(/^There is no room for new databases/)
    expect(await network.pass(120)).toEqual(['db-a firing: NetworkFull'])
  })
})

describe('problems', () => {
  test('a dead node is one problem at once, also while requests fail and a replica is being replaced', async () => {
    start(database('x_one', AWAKE), database('x_two', ASLEEP), database('x_three', { a: 'active', b: 'active' }))
    network.kill('c')
    network.node('a').countRequest('NO_LEADER')
    const overview = await network.overview('a')
    expect(overview).toMatchObject({
      summary: 'db-c is down; 3 databases lack a replica, 2 are awake',
      databases: { total: 3, healthy: 0, awake: 2, degraded: 3, unavailable: 0 },
      nodes: { total: 3, up: 2 },
      problems: [
        { condition: 'DbclusterNodeDown', node: 'c', summary: 'db-c is down, so 2 databases lack a replica.' },
      ],
    })
    await network.pass(10)
    expect((await network.overview('a')).problems[0]?.since).toBe(overview.problems[0]?.since)
  })

  test('two nodes of the same name are told apart, and the command gets the peer id', async () => {
    start()
    network.change(nodeRecord('c', { name: 'db-a', stopping: true }))
    network.kill('c')
    expect((await network.overview('b')).problems).toMatchObject([
      { summary: 'db-a (c…c) is stopped.', next_step: expect.stringContaining('`dbcluster node forget c`') },
    ])
  })

  test('a broken connection between two nodes is no dead node', async () => {
    start(database('x_one', AWAKE))
    network.cuts.add('ab')
    expect(await summaries('a')).toEqual(['Nodes are up, but have no connection: db-a to db-b.'])
  })

  test('a node with another backup store than it remembers, or than the others have, is a problem', async () => {
    start()
    network.backupStores.set('b', { ids: ['second', 'shared'], isWrong: false })
    network.backupStores.set('c', { ids: ['own'], isWrong: false })
    expect(await summaries('a')).toEqual([expect.stringContaining('db-c writes to another backup store')])
    network.backupStores.set('c', { ids: [], isWrong: true })
    expect(await summaries('a')).toEqual([expect.stringContaining('db-c does not find the backup store')])
  })

  test('a history that lags by more than a minute is a problem, and a gap is one for an hour', async () => {
    start()
    network.history.set('b', { lagMs: 60_000, gapAgeMs: 3_600_000 })
    expect(await summaries('a')).toEqual([])
    network.history.set('b', { lagMs: 60_001, gapAgeMs: 3_599_999 })
    expect(await summaries('a')).toEqual([
      'db-b has not stored the writes of more than 1 minute in the history.',
      expect.stringContaining('db-b has found a gap'),
    ])
    expect(await network.overview('a', keyOf('x'))).toMatchObject({ problems: [] })
  })

  test('operators see the last test of a restore of any node, and those that have failed or are late', async () => {
    start()
    expect((await network.overview('a')).restore_test).toBeUndefined()
    const failed = ['x_one', 'x_two'].map((name) => ({ name, fault: 'it has no backup' }))
    network.restoreTests.set('b', { last: { ageMs: 9_000, hasPassed: false }, failed, lateMs: 86_400_000 })
    network.restoreTests.set('c', { last: { ageMs: 2_000, hasPassed: true }, failed: [], lateMs: 86_400_001 })
    expect(await summaries('a')).toEqual([
      'The test of a restore of x_two failed on db-b: it has no backup. So did the tests of 1 other database.',
      'db-c has been unable to finish a test of a restore for more than a day.',
    ])
    expect((await network.overview('a')).restore_test).toEqual({ at: expect.any(String), passed: true, failing: 2 })
    const { problems, restore_test } = await network.overview('a', keyOf('x'))
    expect([problems, restore_test]).toEqual([[], undefined])
  })

  test('disks, backups and failed requests of other nodes count from their thresholds on, for operators only', async () => {
    start()
    network.diskFree.set('b', 10)
    network.backupLateMs.set('c', 3_600_000)
    for (const code of ['ok', 'SQL_ERROR', 'CANCELLED']) network.node('b').countRequest(code, 33)
    network.node('c').countRequest('TIMEOUT')
    expect(await summaries('a')).toEqual([])
    network.diskFree.set('b', 9)
    network.backupLateMs.set('c', 3_600_001)
    network.node('c').countRequest('TIMEOUT')
    expect(await summaries('a')).toEqual([
      'The disk of db-b has 9 % free space left.',
      '2 % of the requests of the last 5 minutes failed inside dbcluster.',
      'A backup that db-c should make is more than 1 hour late.',
    ])
    expect(await network.overview('a', keyOf('x'))).toMatchObject({
      summary: 'There are no databases yet',
      problems: [],
    })
    network.nowMs += 60_000
    expect(await summaries('a')).toHaveLength(2)
  })

  test("an app learns nothing of other apps' databases, nor a key of those outside its list", async () => {
    start(database('x_bad', TWO_LOST), database('x_good', AWAKE), database('y_good', AWAKE))
    expect(await summaries('a', keyOf('x'))).toEqual(['1 database has lost the majority of its replicas: x_bad.'])
    expect(await summaries('a', keyOf('x', ['good']))).toEqual([])
    network.change(database('y_bad', TWO_LOST))
    expect((await network.overview('a', keyOf('y'))).problems).toMatchObject([
      {
        summary: '1 database has lost the majority of its replicas: y_bad.',
        since: new Date(network.nowMs).toISOString(),
      },
    ])
    network.kill('c')
    expect(await summaries('a', keyOf('z'))).toEqual(['db-c is down.'])
    const asOther = network.node('a').answers.overview({ op: 'overview', app: 'x' }, { principal: keyOf('y') })
    await expect(asOther).rejects.toMatchObject({ code: 'FORBIDDEN' })
  })

  test('nobody is asked to start a node that has been replaced', async () => {
    start(database('x_one', { d: 'stopped' }, 1))
    const advice =
      'The missing replicas were on d, which the network has removed. If that data is lost, run `dbcluster db recover`, or restore a backup where no replica is left.'
    expect((await network.overview('a')).problems).toMatchObject([{ next_step: advice }])
    network.change(database('x_two', { c: 'stopped' }, 1))
    network.kill('c')
    expect((await network.overview('a')).problems[0]?.next_step).toMatch(/^Start db-c\. /)
  })

  test('a node without a majority, and one that is not admitted, say so', async () => {
    start(database('x_one', AWAKE))
    network.cuts.add('ab').add('ac')
    expect(await summaries('a')).toEqual([
      'db-a cannot reach a majority of the 3 nodes: no answer from db-b and db-c.',
      '1 database has lost the majority of its replicas: x_one.',
    ])
    network.start('d')
    expect(await network.overview('d')).toMatchObject({
      summary: 'db-d waits to be admitted to the network',
      problems: [{ condition: 'DbclusterNodeNotAdmitted', next_step: 'Check the peers.' }],
    })
  })

  test('a dormant node reports only why it waits, and sends nothing', async () => {
    start(database('x_one', AWAKE))
    network.level = 2
    network.kill('c')
    expect(await summaries('a')).toEqual([expect.stringMatching(/^db-a does not serve yet: /)])
    const { nodes } = await network.node('a').answers.replicaMap({ op: 'replicaMap' }, { principal: OPERATOR })
    expect(nodes.map(({ states }) => states)).toEqual(['a', 'a', 'x'])
    expect(await network.pass(30)).toEqual([])
    expect(network.requestsSent).toBe(0)
  })

  test('answers at the same time share one round', async () => {
    start()
    await Promise.all([1, 2, 3].map(() => network.overview('a')))
    expect(network.requestsSent).toBe(2)
  })
})

test('the map has every member, and a letter for each replica that the caller may see', async () => {
  const records = [
    database('x_a', AWAKE),
    database('x_b', { a: 'stopped', b: 'starting', c: 'lost' }),
    database('y_a', AWAKE),
  ]
  network = new FakeNetwork({ nodes: 'abcd', records })
  network.leaders.set('x_a', 'b').set('y_a', 'c')
  const mapFor = (principal = OPERATOR) => network.node('d').answers.replicaMap({ op: 'replicaMap' }, { principal })
  expect((await mapFor()).nodes.map(({ states }) => states)).toEqual(['asa', 'Lwa', 'axL', ''])
  expect((await mapFor(keyOf('y'))).databases).toEqual(['y_a'])
  expect(await mapFor(keyOf('x', ['b']))).toEqual({
    databases: ['x_b'],
    nodes: [
      { peer_id: 'a', databases: [0], states: 's' },
      { peer_id: 'b', databases: [0], states: 'w' },
      { peer_id: 'c', databases: [0], states: 'x' },
      { peer_id: 'd', databases: [], states: '' },
    ],
  })
})

describe('events', () => {
  const texts = async (peerId: string, principal = OPERATOR): Promise<readonly string[]> =>
    (await network.overview(peerId, principal)).events
      .map(({ database = '', text }) => `${database} ${text}`.trim())
      .reverse()
  const create = (name: string): void => {
    network.change({ ...database(name, AWAKE), established: false })
    network.change(database(name, AWAKE))
  }

  test('each step in the life of a database is one event, although its replicas report one by one', async () => {
    network = new FakeNetwork({ nodes: 'abcd' })
    create('x_one')
    for (const letters of ['saa', 'ssa', 'sss', 'wss', 'ass', 'aws', 'aas', 'aaw', 'aaa']) {
      const [a = 'lost', b = 'lost', c = 'lost'] = [...letters].map(
        (letter) => (({ s: 'stopped', w: 'starting', a: 'active' }) as const)[letter],
      )
      network.change(database('x_one', { a, b, c }))
    }
    network.change(database('x_one', { a: 'active', b: 'active' }))
    const moved = database('x_one', { a: 'active', b: 'active', d: 'active' })
    network.change(moved)
    const next = { ...moved, decree: { ...moved.decree, generation: 2 } }
    for (const record of [{ ...next, name: 'x_one.next', established: false }, next]) network.change(record)
    for (const _ of [1, 2]) network.change({ ...next, deleted: true })
    const steps = ['was created', 'fell asleep', 'woke up', 'moved from db-c to db-d', 'was replaced', 'was deleted']
    expect(await texts('a')).toEqual(steps.map((step) => `one ${step}`))
  })

  test('nodes join, drain, go down, come back and are forgotten; a restarted node invents nothing', async () => {
    start(database('x_old', AWAKE))
    network.start('d')
    network.setMembers('abcd')
    network.change(nodeRecord('d'))
    network.change(nodeRecord('d', { draining: true }))
    network.kill('d')
    network.start('d')
    network.change(database('x_old', AWAKE))
    network.change(database('x_missed', ASLEEP))
    expect(await texts('d')).toEqual([])
    network.setMembers('abc')
    const steps = ['joined the network', 'is being drained', 'is down', 'is up again', 'was removed from the network']
    expect(await texts('a')).toEqual(steps.map((step) => `db-d ${step}`))
  })

  test("one app's flood displaces neither another app's events nor the nodes'", async () => {
    start()
    network.kill('c')
    create('y_quiet')
    for (let index = 0; index < 3 * EVENTS_MAX; index += 1) create(`x_n${index}`)
    expect(await texts('a', keyOf('y'))).toEqual(['db-c is down', 'quiet was created'])
    expect(await texts('a', keyOf('x', ['n149']))).toEqual(['db-c is down', 'n149 was created'])
    const all = await texts('a')
    expect([all.length, all[0], all[1], all.at(-1)]).toEqual([
      EVENTS_MAX,
      'db-c is down',
      'quiet was created',
      'n149 was created',
    ])
    for (let index = 0; index < EVENT_APPS_MAX; index += 1) create(`app${index}_one`)
    expect(await texts('a', keyOf('y'))).toEqual(['db-c is down'])
  })
})

test('a shared log is no database, no problem and no event', async () => {
  start(database('x_one', AWAKE))
  const before = await network.overview('a')
  const log = sharedLogName(['a', 'b', 'c'])
  for (const told of [AWAKE, TWO_LOST]) network.change(database(log, told))
  const { databases, problems, events } = await network.overview('a')
  expect([databases, problems, events]).toEqual([before.databases, [], before.events])
})
