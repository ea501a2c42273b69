import { MetadataTable } from '@dbcluster/metadata'
import { type DatabaseRecord, eachPage, type ListRequest, type Principal } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { type DatabaseSource, Selection } from '../src/selection.js'
import { viewOf } from '../src/view.js'

const ACTOR = 'node/0123456789abcdef'
const APP: Principal = { app: 'app', scope: 'read', subject: 'key:k' }
const OPERATOR: Principal = { ...APP, operator: true }

const recordOf = (name: string, status = 'active'): DatabaseRecord => {
  const decree = { generation: 1, clusterId: 'c', replicationFactor: 1, replicas: [{ peerId: 'node' }] }
  const replicas = { node: { value: { clusterId: 'c', status }, clock: {} } }
  return { kind: 'database', name, decree, established: true, deleted: false, replicas, clock: {} } as never
}

/** A real table, which counts the records that it hands out. */
const sourceOf = (records: readonly DatabaseRecord[]) => {
  const table = new MetadataTable({ actor: ACTOR })
  table.merge(records)
  const reads: number[] = []
  const databases: DatabaseSource['databases'] = (prefix, range) => {
    const found = table.usableDatabases(prefix, range)
    reads.push(found.length)
    return found
  }
  return { table, reads, databases }
}

const read = async (source: DatabaseSource, request: ListRequest, { principal = APP, up = ['node'] } = {}) => {
  const { items, paged } = await new Selection(viewOf(principal, undefined), request, new Set(up)).read(source)
  return { names: items.map(({ name }) => name), ...paged }
}

const labelled = (record: DatabaseRecord, labels: Readonly<Record<string, string>>): DatabaseRecord =>
  sourceOf([record]).table.putSettings(record.name, labels) ?? record

const FEW = sourceOf([
  recordOf('app_007'),
  labelled(recordOf('app_tenant-a'), { 'labels.plan': 'pro', 'labels.region': 'eu' }),
  labelled(recordOf('app_tenant-ab', 'stopped'), { 'labels.plan': 'pro' }),
  recordOf('app_tenant-b', 'stopped'),
  { ...recordOf('app_tenant-c'), deleted: true },
  { ...recordOf('app_tenant-d'), established: false },
  recordOf('other_tenant-a'),
])

test.each<[ListRequest, string]>([
  [{ prefix: 'tenant-a' }, 'tenant-a tenant-ab'],
  [{ prefix: 'app' }, ''],
  [{ prefix: '0' }, '007'],
  [{ pattern: 'tenant-?' }, 'tenant-a tenant-b'],
  [{ pattern: '*b' }, 'tenant-ab tenant-b'],
  [{ pattern: 'tenant-a' }, 'tenant-a'],
  [{ prefix: 't', pattern: '0*' }, ''],
  [{ match: ['tenant-?', '007', 'gone'] }, '007 tenant-a tenant-b'],
  [{ match: ['tenant-*'], exclude: ['*b'] }, 'tenant-a'],
  [{ exclude: ['tenant-a', '0*'] }, 'tenant-ab tenant-b'],
  [{ match: ['*b'], labels: { plan: 'pro' } }, 'tenant-ab'],
  [{ search: 'T-A' }, 'tenant-a tenant-ab'],
  [{ labels: { plan: 'pro' } }, 'tenant-a tenant-ab'],
  [{ labels: { plan: 'pro', region: 'eu' } }, 'tenant-a'],
  [{ status: 'hibernating' }, 'tenant-ab tenant-b'],
  [{ status: 'hibernating', labels: { plan: 'pro' } }, 'tenant-ab'],
])('%j selects %p', async (request, wanted) => {
  const { names, next_cursor } = await read(FEW, request)
  expect([names.join(' ').replaceAll('app_', ''), next_cursor]).toEqual([wanted, null])
})

test('a request without filter and limit gets everything, and no cursor', async () => {
  expect(await read(FEW, {})).toEqual({ names: ['app_007', 'app_tenant-a', 'app_tenant-ab', 'app_tenant-b'] })
})

test('the table counts the databases that lists have', () => {
  expect(['app', 'none', undefined].map((app) => FEW.table.countUsable(app))).toEqual([4, 0, 5])
})

test('a database on a node that is down is unavailable', async () => {
  expect((await read(FEW, { status: 'unavailable' }, { up: [] })).names).toHaveLength(4)
})

test('an operator filters by the name with or without its app', async () => {
  const names = async (request: ListRequest) => (await read(FEW, request, { principal: OPERATOR })).names
  expect(await names({ pattern: 'tenant-a' })).toEqual(['app_tenant-a', 'other_tenant-a'])
  expect(await names({ prefix: 'other_' })).toEqual(['other_tenant-a'])
})

test('a credential for some databases gets only those, also as cursors', async () => {
  const principal = { ...APP, databases: ['tenant-b', 'tenant', 'missing', '007'] }
  expect(await read(FEW, { limit: 1 }, { principal })).toEqual({ names: ['app_007'], next_cursor: 'app_007' })
  expect(await read(FEW, { limit: 1, cursor: 'app_007' }, { principal })).toEqual({
    names: ['app_tenant-b'],
    next_cursor: null,
  })
})

test.each<ListRequest>([
  { prefix: 'tenant-*' },
  { prefix: 'Tenant' },
  { pattern: '' },
  { pattern: 'tenant-%' },
  { cursor: 'tenant-a' },
  { cursor: 'other_tenant-a' },
])('%j is refused', async (request) => {
  await expect(read(FEW, request)).rejects.toMatchObject({ code: 'INVALID_VALUE' })
})

test('a pattern matches like its regular expression', () => {
  const text = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 8 })
  fc.assert(
    fc.property(text('a', 'b'), text('a', 'b', '*', '?'), (name, pattern) => {
      const expression = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`)
      const selection = new Selection(viewOf(APP, undefined), { pattern }, new Set())
      expect(selection.includes(`app_${name}`, undefined)).toBe(expression.test(name))
    }),
    { numRuns: 1_000 },
  )
})

const MANY = Array.from({ length: 3_500 }, (_, at) => recordOf(`app_${String(at).padStart(4, '0')}`))

test('a page reads one record more than its size, and a rare match lets other work run', async () => {
  const source = sourceOf(MANY)
  await read(source, { limit: 10, cursor: 'app_2000' })
  await read(source, { limit: 10, pattern: '3*' })
  expect(source.reads.splice(0)).toEqual([11, 11])
  const readsBeforeOtherWork = new Promise((resolve) => setImmediate(() => resolve(source.reads.length)))
  expect(await read(source, { limit: 10, pattern: '*3499' })).toEqual({ names: ['app_3499'], next_cursor: null })
  expect([await readsBeforeOtherWork, source.reads]).toEqual([1, [11, 1_000, 1_000, 1_000, 489]])
})

test('a page that a filter has filled has a cursor, although the next match comes later', async () => {
  const page = await read(sourceOf(MANY.slice(0, 20)), { limit: 1, pattern: '*0' })
  expect(page).toEqual({ names: ['app_0000'], next_cursor: 'app_0000' })
})

test('each database that stays is on one page, while others come and go', async () => {
  const source = sourceOf(MANY)
  const seen: string[] = []
  for await (const { names } of eachPage((position) => read(source, { limit: 700, ...position }))) {
    seen.push(...names)
    // The database of the cursor goes, and one arrives before the cursor.
    source.table.putTombstone(names.at(-1) ?? '')
    source.table.merge([recordOf(`${names[0]}-new`)])
  }
  expect(seen).toEqual(MANY.map(({ name }) => name))
  expect(source.table.countUsable('app')).toBe(source.databases('app_').length)
})

test.each<[ListRequest, string]>([
  [{ match: ['t*'] }, 'app_t1'],
  [{ match: ['t*', 't1-before'] }, 'app_t1 app_t1-before'],
  [{ match: ['t*'], copies: true }, 'app_t1 app_t1-before'],
  [{ pattern: 't*' }, 'app_t1 app_t1-before'],
  [{ match: ['t1-*'] }, 'app_t1-before'],
  [{ match: ['t*', '*-before'] }, 'app_t1 app_t1-before'],
  // Neither another filter nor a later page turns a pattern into one for copies.
  [{ match: ['t*'], exclude: ['t1'] }, ''],
  [{ match: ['t*'], prefix: 't1-' }, ''],
  [{ match: ['t*'], cursor: 'app_t1' }, ''],
])('of a database and its restored copy, %j selects %s', async (request, names) => {
  const copy = labelled(recordOf('app_t1-before'), { 'labels.restored_from': 't1' })
  expect((await read(sourceOf([recordOf('app_t1'), copy]), request)).names.join(' ')).toBe(names)
})

test.each<[string, Record<string, string>, string]>([
  ['whose original was deleted', { t1: 't0' }, 't1 t2'],
  ['whose original does not fit the pattern', { t1: 'shop' }, 't1 t2'],
  ['but not its own copies', { t1: 't0', t3: 't1', t4: 't3' }, 't1 t2'],
  ['that was restored over its original', { t1: 't3', t3: 't1' }, 't1 t2 t3'],
])('a pattern selects a restored copy %s', async (_, originals, names) => {
  const copies = Object.entries(originals).map(([name, original]) =>
    labelled(recordOf(`app_${name}`), { 'labels.restored_from': original }),
  )
  const source = sourceOf([...copies, ...['app_shop', 'app_t2', 'other_t0'].map((name) => recordOf(name))])
  for (const [principal, match] of [
    [APP, 't*'],
    [OPERATOR, 'app_t*'],
  ] as const)
    expect((await read(source, { match: [match] }, { principal })).names.join(' ').replaceAll('app_', '')).toBe(names)
})

test('an operator excludes by the full name or by the name in the app', async () => {
  const request = { match: ['tenant-a'], exclude: ['other_*'] }
  expect((await read(FEW, request, { principal: OPERATOR })).names).toEqual(['app_tenant-a'])
})
