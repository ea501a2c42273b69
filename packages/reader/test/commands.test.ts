import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import { patchPage, withCommonHeader } from '@dbcluster/base'
import { afterAll, afterEach, beforeEach, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { type CommandResult, FileReader } from '../src/index.js'
import type { CommandJob } from '../src/views/commands/types.js'
import { readerProgram } from './support/reader-program.js'
import { signalViews } from './support/signal-views.js'

const PAGE_BYTES = 4_096
const LIMITS = { timeMs: 60_000, databaseBytes: 2 ** 20, changedBytes: 2 ** 20, resultBytes: 2 ** 16 }
const ENDLESS = 'WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c) SELECT max(i) FROM c'
const TEMPORARY = 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_test(a)'

const program = readerProgram()
const reader = new FileReader({ program, processesMax: 2 })
let [directory, path, version] = ['', '', 0]

const create = (sql: string): void => {
  rmSync(path, { force: true })
  const database = new DatabaseSync(path)
  database.exec(`${sql}; PRAGMA journal_mode=WAL`)
  database.close()
}
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-commands-'))
  path = join(directory, 'db.sqlite')
  create(
    'PRAGMA auto_vacuum=FULL; CREATE TABLE t (x); INSERT INTO t VALUES (1), (2); CREATE VIRTUAL TABLE f USING fts5 (x)',
  )
})
afterEach(async () => {
  await reader.release(path)
  rmSync(directory, { recursive: true })
})
afterAll(() => reader.close())

/** As a node does, it ends with a new version of the data. */
const run = (
  sqls: readonly string[],
  limits: Partial<CommandJob['limits']> = {},
  signal?: AbortSignal,
): Promise<CommandResult> => {
  version += 1
  const statements = [...sqls, `PRAGMA application_id=${version}`].map((sql) => ({ sql }))
  return reader.views.execute(
    {
      file: { path, run: '1' },
      foreignKeys: true,
      spillDirectory: directory,
      command: { statements, transaction: false, returnsRows: true },
      limits: { ...LIMITS, ...limits },
    },
    signal,
  )
}
const commit = ({ changes }: CommandResult): void => {
  const bytes = Buffer.alloc(changes.pages * PAGE_BYTES)
  readFileSync(path).copy(bytes)
  for (const change of changes.changed)
    expect(patchPage(bytes.subarray((change.page - 1) * PAGE_BYTES, change.page * PAGE_BYTES), change)).toBe(true)
  writeFileSync(path, bytes)
}
const rows = async (sql: string): Promise<unknown> => {
  const result = await run([sql])
  commit(result)
  const [first] = result.results
  return typeof first === 'string' ? first : first?.rows
}
/** Only a kept connection has the table. */
const isKept = async (): Promise<boolean> => typeof (await rows('SELECT * FROM temp._dbcluster_test')) !== 'string'

test('a command changes no file, and the next one sees only what was committed', async () => {
  const before = readFileSync(path)
  await run(['INSERT INTO t VALUES (3)', "INSERT INTO f VALUES ('lost')"])
  expect([readFileSync(path).equals(before), readdirSync(directory)]).toEqual([true, ['db.sqlite']])
  expect(await rows("SELECT sum(x), (SELECT count(*) FROM f('lost')) FROM t")).toEqual([[3, 0]])
  // Both schemas have the same version.
  const committed = await run(['CREATE TABLE IF NOT EXISTS _dbcluster_one (a)'])
  await run(['CREATE TABLE IF NOT EXISTS _dbcluster_other (b)'])
  commit(committed)
  expect(await rows('SELECT * FROM _dbcluster_other')).toBe('no such table: _dbcluster_other')
})

test('the connection outlives an ordinary write, but none of its state does', async () => {
  const writes = ['INSERT INTO temp._dbcluster_test VALUES (1)', 'INSERT INTO t VALUES (3), (4)']
  commit(await run([TEMPORARY, 'PRAGMA journal_size_limit=1800000000000', ...writes]))
  const state = 'changes(), last_insert_rowid(), (SELECT count(*) FROM temp._dbcluster_test), *'
  expect(await rows(`SELECT ${state} FROM pragma_journal_size_limit`)).toEqual([[0, 0, 0, -1]])
  commit(await run(['PRAGMA foreign_keys=OFF']))
  expect(await rows('SELECT * FROM pragma_foreign_keys')).toEqual([[1]])
})

test('a release closes the connection', async () => {
  commit(await run([TEMPORARY]))
  expect(await isKept()).toBe(true)
  await reader.release(path)
  expect(await isKept()).toBe(false)
})

test('a file grows and shrinks, also by many small commits', async () => {
  const pages = readFileSync(path).length / PAGE_BYTES
  commit(await run(Array.from({ length: 150 }, () => 'INSERT INTO t VALUES (zeroblob(3000))')))
  expect(readFileSync(path).length).toBeGreaterThan(150 * PAGE_BYTES)
  const shrunk = await run(['DELETE FROM t'])
  expect(shrunk.changes.pages).toBe(pages)
  commit(shrunk)
  expect(await rows('PRAGMA integrity_check')).toEqual([['ok']])
})

test.each([
  ['timeout', ENDLESS, { timeMs: 50 }],
  ['size', 'INSERT INTO t VALUES (zeroblob(1100000))', {}],
  ['bytes', 'SELECT zeroblob(70000)', {}],
  ['large', 'SELECT 1', { databaseBytes: PAGE_BYTES }],
  ['unsupported', 'CREATE VIRTUAL TABLE old USING fts4 (x)', {}],
  ['unsupported', "SELECT geopoly_area('[[0,0],[1,0],[1,1],[0,0]]')", {}],
  ['unsupported', 'SELECT * FROM pragma_compile_options', {}],
  ['unsupported', 'BEGIN', {}],
])('the whole command fails with %s: %s', async (reason, sql, limits) => {
  await expect(run(['INSERT INTO t VALUES (3)', sql], limits)).rejects.toMatchObject({ reason })
  expect(await rows('SELECT sum(x) FROM t')).toEqual([[3]])
})

test('a database in UTF-16 is not supported', async () => {
  create("PRAGMA encoding='UTF-16'; CREATE TABLE t (x)")
  await expect(run(['INSERT INTO t VALUES (1)'])).rejects.toMatchObject({ reason: 'unsupported' })
})

test('a malformed page is not the failure of a statement', async () => {
  writeFileSync(path, readFileSync(path).fill(0xff, 2 * PAGE_BYTES, 3 * PAGE_BYTES))
  await expect(run(['INSERT INTO t VALUES (3)'])).rejects.toMatchObject({ reason: 'damaged' })
})

test('neither is a page that does not match its checksum, although SQLite could use it', async () => {
  const bytes = readFileSync(path)
  const file = { path, run: '1', checksum: crc32(withCommonHeader(Buffer.from(bytes))) }
  const command = { statements: [{ sql: 'SELECT sum(x) FROM t' }], transaction: false, returnsRows: true }
  const read = () =>
    reader.views.execute({ file, foreignKeys: true, spillDirectory: directory, command, limits: LIMITS })
  expect((await read()).results).toMatchObject([{ rows: [[3]] }])
  writeFileSync(path, bytes.fill(1, 2.5 * PAGE_BYTES, 2.5 * PAGE_BYTES + 1))
  // The open connection finds it, and then a new one.
  for (const _ of [1, 2]) await expect(read()).rejects.toMatchObject({ reason: 'damaged' })
})

test('neither is a disk without room for private pages', async () => {
  const job = { file: { path, run: '1' }, foreignKeys: true, spillDirectory: join(path, 'none') }
  const statements = [{ sql: 'INSERT INTO t VALUES (zeroblob(2000000))' }]
  const command = { statements, transaction: false, returnsRows: false }
  const running = reader.views.execute({ ...job, command, limits: { ...LIMITS, changedBytes: 2 ** 22 } })
  await expect(running).rejects.toMatchObject({ reason: 'disk' })
})

test('the time in which its process gets no processor does not count', async () => {
  await run([])
  const [pid = 0] = signalViews(program, 'SIGCONT')
  const running = run([ENDLESS.replace('FROM c)', 'FROM c LIMIT 200000)')], { timeMs: 700 })
  await pause(10)
  process.kill(pid, 'SIGSTOP')
  await pause(800)
  process.kill(pid, 'SIGCONT')
  expect((await running).results[0]).toMatchObject({ rows: [[200_000]] })
})

test('a caller that leaves does not wait for its command', async () => {
  const caller = new AbortController()
  const running = run([ENDLESS], { timeMs: 200 }, caller.signal)
  setImmediate(() => caller.abort('left'))
  await expect(running).rejects.toBe('left')
})

test('a killed process is not the failure of a statement, and the next command gets a new one', async () => {
  await run([])
  const running = run([ENDLESS])
  await new Promise(setImmediate)
  expect(signalViews(program, 'SIGKILL')).not.toEqual([])
  await expect(running).rejects.toMatchObject({ reason: 'unavailable' })
  expect(await rows('SELECT sum(x) FROM t')).toEqual([[3]])
})
