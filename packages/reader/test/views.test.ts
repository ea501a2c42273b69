import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { FileReader, type PrivateView, type ViewStep } from '../src/index.js'
import { readerProgram } from './support/reader-program.js'
import { signalViews } from './support/signal-views.js'
import { WrittenFile } from './support/written-file.js'

const program = readerProgram()
const reader = new FileReader({ program, processesMax: 2 })
const { views } = reader
let written: WrittenFile
beforeEach(() => {
  written = new WrittenFile()
  written.write('CREATE TABLE t (x); INSERT INTO t VALUES (1), (2)')
})
afterEach(async () => {
  await reader.release(written.file.path)
  written.remove()
})
afterAll(() => reader.close())

const SUM = 'SELECT sum(x) FROM t'
const NUMBERS = 'WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c)'
const ENDLESS = `${NUMBERS} SELECT max(i) FROM c`

const spills = () => join(written.directory, 'spills')
const open = (history: readonly string[] = [], tenant = 'a') =>
  views.open({
    path: written.file.path,
    foreignKeys: true,
    spillDirectory: spills(),
    tenant,
    history: () => ['BEGIN', ...history].map((sql) => ({ sql })),
  })
const run = (view: PrivateView, given: readonly (string | ViewStep)[], timeLimitMs = 60_000) => {
  const steps = given.map((step) => (typeof step === 'string' ? { sql: step } : step))
  return view.run({ steps, stopsAtFailure: true, limits: { rowsMax: 100, bytesMax: 10_000 }, timeLimitMs })
}
const rows = async (view: PrivateView, ...steps: readonly (string | ViewStep)[]) => {
  const last = (await run(view, steps)).outcomes.at(-1)
  return last !== undefined && 'rows' in last ? last.rows : last
}

test('a view keeps its moment, and its writes stay private even after a commit', async () => {
  const view = open()
  await rows(view)
  written.write('INSERT INTO t VALUES (100)')
  expect(await rows(view, 'INSERT INTO t VALUES (10)', 'COMMIT', SUM)).toEqual([[13]])
  expect(await rows(open(), SUM)).toEqual([[103]])
})

test('values keep their types, and texts in double quotes work as in rqlited', async () => {
  const params = [2n ** 62n, { $real: 2 }, 2, '\ufeffa\0b', '', new Uint8Array(), null, -0]
  const { outcomes } = await run(open(), [{ sql: 'SELECT ?, ?, ?, ?, ?, typeof(?), ?, ?, "text"', params }])
  expect(outcomes).toMatchObject([
    { rows: [[2n ** 62n, 2, 2, '\ufeffa\0b', '', 'blob', null, -0, 'text']], reals: [1] },
  ])
})

test.each([
  "SELECT soundex('Robert'), soundex(NULL), geopoly_area('[[0,0],[1,0],[1,1],[0,0]]'), hex(geopoly_regular(0, 0, 1, 3))",
  'SELECT median(x) OVER w, percentile(x, 33) OVER w, percentile_disc(x, 0.7) OVER w FROM t WINDOW w AS (ROWS 3 PRECEDING)',
  "SELECT percentile_cont(x, '0.9'), typeof(median(2)), median(NULL), percentile(x, 0), percentile(x, 100) FROM t",
  ...['percentile(x, 101)', 'percentile(x, x)', "median('a')", 'median(9e999)'].map((call) => `SELECT ${call} FROM t`),
  'PRAGMA encoding',
  "SELECT typeof(uuid7_timestamp_ms(uuid7())), uuid7_timestamp_ms('01890a5d-ac96-774b-bcce-b302099a8057')",
  "SELECT x REGEXP '^-?\\d\\.\\d$', x'610062' REGEXP 'a$', x'' REGEXP '^$', typeof(1 REGEXP 1), length(uuid()) FROM t",
  "SELECT count(DISTINCT uuid()), 'a' REGEXP '(a)\\1' FROM t",
  "SELECT count(DISTINCT uuid()), hex(vector32('[1,2]')), typeof(vector('[]')), vector_extract(x'') FROM t",
  "SELECT vector_distance_cos('[1,'||x||']', '[3,4]'), vector_distance_l2(vector32('['||x||']'), '[1]') FROM t WHERE x",
  ...["'[0]', '[1]'", "'[1]', '[1,2]'", "x, '[1]'"].map((pair) => `SELECT vector_distance_cos(${pair}) FROM t`),
])('it gives the answer of a read to %s', async (sql) => {
  written.write('INSERT INTO t VALUES (NULL), (-7.3), (2), (0.1), (1e9), (5)')
  const job = { file: written.file, statement: { sql, params: [] }, limits: { rowsMax: 100, bytesMax: 10_000 } }
  const read = await reader.read(job, new AbortController()).then(
    (found) => JSON.parse(found.rows),
    ({ message }) => ({ failure: message, code: 1 }),
  )
  expect(await rows(open(), sql)).toEqual(read)
})

test('an index that another SQLite has computed does not end a write early', async () => {
  written.write("CREATE INDEX i ON t (x || ''); INSERT INTO t VALUES (0.1 + 0.2), (4)")
  expect(await run(open(), ['DELETE FROM t WHERE rowid', SUM])).toMatchObject({
    isEstimate: true,
    outcomes: [{}, { rows: [[null]] }],
  })
})

test('a view with costly writes keeps its process beside the slow job of another tenant', async () => {
  // Without a history, it would lose these writes by a move.
  const [view, slow] = [open([], 'b'), open()]
  const write = `${NUMBERS} INSERT INTO t SELECT 0 * max(i) FROM (SELECT i FROM c LIMIT 500000)`
  await rows(view, 'DELETE FROM t')
  for (const untilMs = performance.now() + 1_500; performance.now() < untilMs; ) await rows(view, write)
  const ended = run(slow, [ENDLESS], 600_000).catch(() => undefined)
  expect(await rows(view, SUM)).toEqual([[0]])
  slow.close()
  await ended
})

test('changes that outgrow the memory go to files without a name, and can be undone', async () => {
  const view = open([`${NUMBERS} INSERT INTO t SELECT printf('%d%.2000c', i * 7919 % 4000, 'x') FROM c LIMIT 4000`])
  const before = await rows(view, SUM)
  await rows(view, 'SAVEPOINT a', 'CREATE INDEX i ON t (x)', 'UPDATE t SET x = 1 || x', 'ROLLBACK TO a')
  expect([await rows(view, SUM), await rows(view, 'PRAGMA integrity_check')]).toEqual([before, [['ok']]])
  expect(readdirSync(spills())).toEqual([])
})

test.each([
  ['timeout', ENDLESS, 200],
  // One instruction of SQLite, which only a kill ends.
  ['timeout', "SELECT instr(printf('%.9000000c', 'a'), printf('%.4000000cb', 'a'))", 200],
  ['rows', `${NUMBERS} SELECT i FROM c`, 60_000],
  ['bytes', 'SELECT zeroblob(20000)', 60_000],
  ['memory', "SELECT length(zeroblob(900000000) || 'a')", 60_000],
])('a job ends with %s, and the view goes on without its steps: %s', async (reason, sql, limitMs) => {
  const view = open(['INSERT INTO t VALUES (10)'])
  await rows(view)
  await expect(run(view, ['DELETE FROM t', sql], limitMs)).rejects.toMatchObject({ reason })
  expect(await rows(view, SUM)).toEqual([[13]])
})

test('a process that gets no processor outlasts the time limit of its job', async () => {
  const view = open()
  await rows(view)
  const stopped = signalViews(program, 'SIGSTOP')
  const late = run(view, [SUM], 50).catch(() => undefined)
  await Promise.race([late, pause(800)])
  expect(signalViews(program, 'SIGCONT')).toEqual(expect.arrayContaining([...stopped]))
  await late
})

test.each([
  ['SIGKILL', true, 'unavailable'],
  ['SIGABRT', false, 'unavailable'],
  ['SIGABRT', true, 'memory'],
] as const)(
  'processes end with %s, and the system has memory: %s. The reason is %s',
  async (signal, hasMemory, reason) => {
    const allocate = Buffer.allocUnsafeSlow
    using _ = jest.spyOn(Buffer, 'allocUnsafeSlow').mockImplementation((bytes) => {
      if (!hasMemory && bytes > 2 ** 20) throw new RangeError('Array buffer allocation failed')
      return allocate(bytes)
    })
    // The history is read just before the job goes to a process.
    const history = (): readonly ViewStep[] => {
      signalViews(program, signal)
      return []
    }
    const view = views.open({ path: written.file.path, foreignKeys: true, spillDirectory: spills(), history })
    await expect(run(view, [SUM])).rejects.toMatchObject({ reason })
  },
)

test('the slow jobs of one tenant leave a process to another one, whose view moves there', async () => {
  const view = open(['INSERT INTO t VALUES (10)'], 'b')
  await rows(view)
  written.write('DELETE FROM t')
  const slow = [open(), open(), open()]
  const ended = Promise.allSettled(slow.map((one) => run(one, [ENDLESS], 600_000)))
  expect(await rows(view, SUM)).toEqual([[13]])
  for (const one of slow) one.close()
  expect(await ended).toMatchObject(slow.map(() => ({ reason: { reason: 'moved' } })))
})

test('the slow jobs of one database leave a process to another one of its tenant', async () => {
  const [own, other] = [new FileReader({ program, processesMax: 4 }), new WrittenFile()]
  const openOn = ({ file: { path } }: WrittenFile) =>
    own.views.open({
      path,
      foreignKeys: true,
      spillDirectory: spills(),
      tenant: 'a',
      history: () => [{ sql: 'BEGIN' }],
    })
  const slow = [openOn(written), openOn(written), openOn(written)]
  const ended = Promise.allSettled(slow.map((one) => run(one, [ENDLESS], 600_000)))
  try {
    expect(await rows(openOn(other), 'SELECT 1')).toEqual([[1]])
  } finally {
    for (const one of slow) one.close()
    await ended
    await own.close()
    other.remove()
  }
})

test('more views than a process keeps open still have their moments', async () => {
  const all = []
  for (let count = 0; count < 20; count += 1) {
    all.push(open())
    await rows(all[count] as PrivateView)
    written.write('INSERT INTO t VALUES (1)')
  }
  for (const [at, view] of all.entries()) expect(await rows(view, SUM)).toEqual([[3 + at]])
})

test('a table of a module that views lack makes an estimate, which still shows an endless statement', async () => {
  written.write('CREATE VIRTUAL TABLE f USING fts4("a b" TEXT, c, tokenize=porter)')
  const view = open()
  expect(await run(view, [SUM])).toMatchObject({ isEstimate: false })
  const uses = [
    'INSERT INTO f (docid, "a b") VALUES (1, 2)',
    "SELECT offsets(f), snippet(f), * FROM f WHERE f MATCH 'a'",
  ]
  expect(await run(view, uses)).toMatchObject({ isEstimate: true, outcomes: [{ rows: [] }, { rows: [] }] })
  await expect(run(view, [`${NUMBERS} INSERT INTO f SELECT i, i FROM c`], 200)).rejects.toMatchObject({
    reason: 'timeout',
  })
})

test('the local time of a view is UTC, as in rqlited', async () => {
  const time = '2024-02-29 13:14:15'
  expect(await rows(open(), `SELECT datetime('${time}', 'localtime'), datetime('${time}', 'utc')`)).toEqual([
    [time, time],
  ])
})

describe('a checkpoint', () => {
  const checkpoint = (isRequired: boolean) =>
    views.checkpoint(written.file.path, isRequired, async () => expect(written.checkpoint()).toEqual({ busy: 0 }))

  test('waits for open views, and new ones wait for it', async () => {
    const view = open()
    const ran = checkpoint(false)
    const pending = views.pendingCheckpoint(written.file.path)
    view.close()
    expect([pending === undefined, await ran, await pending]).toEqual([false, true, undefined])
  })

  test('is postponed by a view that stays; a required one ends only the views that writes have overtaken', async () => {
    const [old, latest] = [open(), open(['INSERT INTO t VALUES (10)'])]
    await rows(old)
    written.write('INSERT INTO t VALUES (100)')
    await rows(latest)
    expect([await checkpoint(false), await rows(old, SUM)]).toEqual([false, [[3]]])
    expect(await checkpoint(true)).toBe(true)
    await expect(rows(old, SUM)).rejects.toMatchObject({ reason: 'outdated' })
    expect(await rows(latest, SUM)).toEqual([[113]])
  })
})
