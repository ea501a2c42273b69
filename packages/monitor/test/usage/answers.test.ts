import type { DatabasePageRequest, DatabaseRecord, Principal, ReplicaState } from '@dbcluster/protocol'
import { planStatement } from '@dbcluster/sql'
import { beforeEach, expect, test } from '@jest/globals'
import { Reports } from '../../src/reports.js'
import { answerActivity } from '../../src/usage/answer-activity.js'
import { answerDatabases } from '../../src/usage/answer-databases.js'
import { answerUsage } from '../../src/usage/answer-usage.js'
import type { UsageComponents } from '../../src/usage/components.js'
import { emptyStatement, emptyTotals } from '../../src/usage/tallies.js'
import { UsageCounter } from '../../src/usage/usage-counter.js'
import { UsageLedger } from '../../src/usage/usage-ledger.js'

const PEERS = ['a', 'b', 'c']
const principal: Principal = { app: 'app', scope: 'read', subject: 'key:k' }
const SIZES: Readonly<Record<string, number>> = { app_one: 10, app_two: 30, app_three: 20 }

let nowMs: number
let records: Map<string, DatabaseRecord>
let up: Set<string>
let nodes: Map<string, ReturnType<typeof startNode>>

const startNode = (peerId: string) => {
  const metadata = { database: (name: string) => records.get(name), nowMs: () => nowMs }
  const ledger = new UsageLedger(metadata)
  const logger = { warn: () => undefined }
  const counter = new UsageCounter({ slowQueryMs: 0 }, { logger, deliver: (delivery) => ledger.add(delivery) })
  const reports: Reports = new Reports({
    coordinator: { roster: { members: PEERS.map((id) => ({ peerId: id })) } as never },
    network: {
      peerId,
      connectedPeers: () => [...up],
      health: () => ({ state: 'healthy' }),
      request: (to, _protocol, payload): Promise<Uint8Array> => at(to).reports.handle({ payload }),
    },
  })
  const components: UsageComponents = {
    ...{ peerId, reports, ledger, ...metadata },
    own: {
      awakeBecause: () => 'it was used',
      lastQuery: () => null,
      dataBytes: async (name) => SIZES[name] ?? 0,
      diskBytes: async () => 100,
    },
    databases: (prefix, { after = '' } = {}) =>
      [...records.keys()]
        .sort()
        .flatMap((name) => (name > after && name.startsWith(prefix) && records.get(name)) || []),
    count: (app) => [...records.keys()].filter((name) => app === undefined || name.startsWith(`${app}_`)).length,
    reachable: () => up,
    stuckReplicas: () => 0,
    candidates: () => undefined,
    flush: async () => counter.flush(),
    explain: async () => ['SCAN t'],
    schemaNames: async () => ['t', 'Name'],
  }
  const [usage, databases, activity] = [
    answerUsage(components),
    answerDatabases(components),
    answerActivity(components),
  ]
  return { ledger, counter, reports, usage, databases, activity }
}

const at = (peerId: string) => nodes.get(peerId) as ReturnType<typeof startNode>

const put = (name: string, status: ReplicaState['status'], clusterId = name): void => {
  const replicas = Object.fromEntries(PEERS.map((peerId) => [peerId, { value: { clusterId, status }, clock: {} }]))
  const decree = { clusterId, replicationFactor: 3, replicas: PEERS.map((peerId) => ({ peerId })) }
  const record = { kind: 'database', name, decree, established: true, deleted: false, replicas } as DatabaseRecord
  records.set(name, record)
  for (const { ledger } of nodes.values()) ledger.observe(record)
}

const read = (peerId: string, name: string, durationMs: number): void => {
  const [app = '', database = ''] = name.split('_')
  const source = planStatement(`SELECT * FROM t WHERE a = ${durationMs}`)
  const statements = [{ source, isRead: true, rowsReturned: 1, rowsChanged: 0, code: undefined }]
  at(peerId).counter.count(
    { app, database, clusterId: name, subject: 's' },
    { statements, durationMs, code: undefined },
  )
}

const usageOfOne = () => at('a').usage({ op: 'usage', database: 'one' }, { principal })
const page = (request: DatabasePageRequest, over: Partial<Principal> = {}) =>
  at('b').databases({ op: 'databases', ...request }, { principal: { ...principal, ...over } })
const names = async (...given: Parameters<typeof page>) =>
  (await page(...given)).databases.map(({ app, database }) => `${app}_${database}`)

beforeEach(() => {
  nowMs = Date.UTC(2030, 0, 1)
  records = new Map()
  up = new Set(PEERS)
  nodes = new Map(PEERS.map((peerId) => [peerId, startNode(peerId)]))
  for (const name of ['app_one', 'app_two', 'other_one']) put(name, 'active')
  put('app_three', 'stopped')
})

test.each([
  ['SELECT §, "name" FROM "t" WHERE § = "t"."name" OR instr("NAME", §) ORDER BY §'],
  ['INSERT INTO "t" ("name") SELECT upper(§) AS "n" FROM "gone" "g" WHERE "g"."a" ORDER BY "n" RETURNING §'],
])('usage shows a name in double quotes only if it is no string: %s', async (sql) => {
  for (const value of ['"alice"', '"b""ob"']) {
    const source = planStatement(sql.replaceAll('§', value))
    const statements = [{ source, isRead: true, rowsReturned: 1, rowsChanged: 0, code: undefined }]
    const account = { app: 'app', database: 'one', clusterId: 'app_one', subject: 's' }
    at('b').counter.count(account, { statements, durationMs: 1, code: undefined })
  }
  expect((await usageOfOne()).statements).toMatchObject([{ fingerprint: sql.replaceAll('§', '?'), count: 2 }])
})

test('usage sums the requests of all nodes, and has each wake once', async () => {
  for (const [index, peerId] of PEERS.entries()) read(peerId, 'app_one', 10 * (index + 1))
  for (const status of ['stopped', 'starting', 'active', 'stopped'] as const) {
    nowMs += 10_000
    put('app_one', status)
  }
  nowMs += 10_000
  const statement = { fingerprint: 'SELECT * FROM t WHERE a = ?', count: 3, total_ms: 60, p99_ms: 30, full_scan: true }
  expect(await usageOfOne()).toMatchObject({
    reads: 3,
    time_ms: 60,
    wakes: 1,
    seconds_awake: 30,
    statements: [statement],
  })
  up.delete('c')
  expect(await usageOfOne()).toMatchObject({ reads: 2, wakes: 1, silent_nodes: ['c'] })
  up.delete('b')
  expect(await usageOfOne()).toMatchObject({ reads: 1, statements: [{ full_scan: null }] })
})

test('statements are ranked by their own time', async () => {
  const account = { app: 'app', database: 'one', clusterId: 'app_one', subject: 's' }
  const tally = (table: string, times: { totalMs: number; ownMs: number }) => {
    const databases = [
      { ...account, totals: emptyTotals(), statements: [{ ...emptyStatement(table), count: 1, ...times }] },
    ]
    at('b').ledger.add({ databases, apps: [], codes: [] })
  }
  tally('lookup', { totalMs: 900, ownMs: 1 })
  tally('scan', { totalMs: 60, ownMs: 50 })
  const ranked = async (sort?: 'total') => {
    const { statements } = await at('a').usage({ op: 'usage', database: 'one', ...(sort && { sort }) }, { principal })
    return statements.map(({ fingerprint, own_ms }) => `${fingerprint} ${own_ms}`)
  }
  expect(await ranked()).toEqual(['scan 50', 'lookup 1'])
  expect(await ranked('total')).toEqual(['lookup 1', 'scan 50'])
})

test('the statements of a request keep their own times, and share its waits', async () => {
  const counted = { isRead: true, rowsReturned: 0, rowsChanged: 0, code: undefined }
  const statements = [80, 2].map((ownMs) => ({ source: planStatement(`SELECT * FROM t${ownMs}`), ownMs, ...counted }))
  const account = { app: 'app', database: 'one', clusterId: 'app_one', subject: 's' }
  at('a').counter.count(account, { statements, durationMs: 102, code: undefined })
  expect((await usageOfOne()).statements).toMatchObject([
    { own_ms: 80, total_ms: 90 },
    { own_ms: 2, total_ms: 12 },
  ])
})

test('a new database of the same name starts at 0, also if counts of the old one come late', async () => {
  read('a', 'app_one', 1)
  await usageOfOne()
  const old = records.get('app_one') as DatabaseRecord
  read('a', 'app_one', 1)
  put('app_one', 'active', 'next')
  expect(await usageOfOne()).toMatchObject({ reads: 0, statements: [] })
  expect(at('a').ledger.entryOf(old)).toBeUndefined()
})

test('a page in the order of the names has a cursor, and the total of all pages', async () => {
  expect(await page({ limit: 2 })).toMatchObject({ total: 3, next_cursor: 'app_three' })
  expect(await page({ limit: 1, offset: 1 })).toMatchObject({ total: 3, next_cursor: 'app_three' })
  const last = { databases: [{ database: 'two' }], next_cursor: null }
  expect(await page({ limit: 2, cursor: 'app_three' })).toMatchObject({ ...last, total: 3 })
  expect(await page({ prefix: 't', cursor: 'app_three' })).toMatchObject({ ...last, total: 2 })
  await expect(page({ sort: 'size', cursor: 'app_one' })).rejects.toMatchObject({ code: 'INVALID_VALUE' })
})

test('a page is searched, filtered, sorted and cut', async () => {
  for (const peerId of PEERS) read(peerId, 'app_two', 1)
  for (const ms of [5, 5]) read('c', 'app_three', ms)
  expect(await names({})).toEqual(['app_one', 'app_three', 'app_two'])
  expect(await names({ sort: 'requests' })).toEqual(['app_two', 'app_three', 'app_one'])
  expect(await names({ sort: 'time' })).toEqual(['app_three', 'app_two', 'app_one'])
  expect(await names({ search: 'T', filter: 'awake' })).toEqual(['app_two'])
  expect(await names({ search: 'app' })).toEqual([])
  expect(await page({ sort: 'size', offset: 1, limit: 1 })).toMatchObject({
    total: 3,
    databases: [{ database: 'three', data_bytes: 20, log_bytes: 80, reads: 2, awake_because: null }],
  })
  expect(await names({ filter: 'unhealthy' })).toEqual([])
  up.delete('c')
  expect(await names({ filter: 'unhealthy' })).toHaveLength(3)
})

test('a page has only what the credential may see', async () => {
  expect(await page({ sort: 'size' }, { databases: ['one'] })).toMatchObject({
    total: 1,
    databases: [{ database: 'one' }],
  })
  expect(await names({ search: 'one' }, { operator: true })).toEqual(['app_one', 'other_one'])
  await expect(page({ app: 'other' })).rejects.toMatchObject({ code: 'FORBIDDEN' })
})

test('activity has the steps of one app, or of all for an operator', async () => {
  const activity = (over: Partial<Principal> = {}) =>
    at('a').activity({ op: 'activity', period: 'hour' }, { principal: { ...principal, ...over } })
  for (const peerId of PEERS) read(peerId, peerId === 'c' ? 'other_one' : 'app_one', 8)
  put('app_three', 'active')
  for (const { ledger } of nodes.values()) ledger.replicaWoke('app_three', 200)
  put('app_three', 'stopped')
  await activity()
  nowMs += 90_000
  const { points, step_seconds } = await activity()
  expect([points.length, step_seconds]).toEqual([60, 60])
  expect(points.slice(-3)).toMatchObject([
    { seconds: 0, requests: 0, p50_ms: null },
    { seconds: 60, requests: 2, p99_ms: 8, awake: 3, wakes: 1, wake_ms: 200 },
    { seconds: 30, requests: 0, awake: 2, wakes: 0, wake_ms: null },
  ])
  expect((await activity({ operator: true })).points.at(-2)).toMatchObject({ requests: 3, awake: 4 })
  await expect(activity({ databases: ['one'] })).rejects.toMatchObject({ code: 'FORBIDDEN' })
})
