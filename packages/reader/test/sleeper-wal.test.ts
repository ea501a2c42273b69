import { closeSync, existsSync, openSync, readFileSync, rmSync, truncateSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import {
  appendCommit,
  checksumOfPages,
  DATABASE_HEADER,
  emptyFrameIndex,
  type FrameIndex,
  JOURNAL_MODE,
  type PageSums,
  sumPagesNow,
  walBytes,
} from '@dbcluster/base'
import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import {
  type Captured,
  type CaptureJob,
  type DatabaseFile,
  FileReader,
  followWal,
  type PrivateView,
} from '../src/index.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

const PAGE_BYTES = 4_096
const LIMITS = { rowsMax: 100, bytesMax: 100_000 }
const JOB = { stopsAtFailure: true, limits: LIMITS, timeLimitMs: 60_000 }
const BALANCE = 'SELECT text FROM t'

const reader = new FileReader({ program: readerProgram(), processesMax: 1, budgetMs: 1_000 })
const findings: DatabaseFile[] = []
reader.onDamage((file) => findings.push(file))
let source: WrittenFile
let first: DatabaseFile
let index: FrameIndex
let [path, wal, image] = ['', '', Buffer.alloc(0)]

beforeEach(() => {
  source = new WrittenFile()
  source.write("CREATE TABLE t (text); INSERT INTO t VALUES ('first balance')")
  source.checkpoint()
  path = join(source.directory, 'sleeper.sqlite')
  wal = `${path}-wal`
  image = readFileSync(source.file.path)
  writeFileSync(path, image)
  first = { path, run: '1', isImmutable: true, checksum: checksumOfPages(sumPagesNow(path) as PageSums) }
  index = emptyFrameIndex(PAGE_BYTES, '0123456789abcdef')
  findings.length = 0
})
afterEach(async () => {
  await reader.release(path)
  source.remove()
})
afterAll(() => reader.close())

/** Appends the pages that the statements change, after a note. */
const append = (sql: string): DatabaseFile => {
  source.write(sql)
  source.checkpoint()
  const [before, after] = [image, readFileSync(source.file.path)]
  const pageOf = (bytes: Buffer, page: number): Buffer => bytes.subarray((page - 1) * PAGE_BYTES, page * PAGE_BYTES)
  const all = Array.from({ length: after.length / PAGE_BYTES }, (_, at) => ({
    page: at + 1,
    content: pageOf(after, at + 1),
  }))
  const changed = all.filter(({ page, content }) => !content.equals(pageOf(before, page)))
  const descriptor = openSync(wal, index.frames === 0 ? 'wx' : 'r+')
  appendCommit(descriptor, index, { pages: all.length, changed, note: Buffer.from('a note') })
  closeSync(descriptor)
  image = after
  return { ...first, frames: index.frames }
}
const setBalance = (text: string): DatabaseFile => append(`UPDATE t SET text = '${text}'`)

const spoil = (file: string, text: string): void => {
  const descriptor = openSync(file, 'r+')
  writeSync(descriptor, 'X', readFileSync(file).lastIndexOf(text))
  closeSync(descriptor)
}

const open = (file: DatabaseFile, beginsHere: boolean): PrivateView =>
  reader.views.open({ path, file, foreignKeys: false, spillDirectory: source.directory, beginsHere })
const balanceIn = async (view: PrivateView): Promise<unknown> => {
  const [outcome] = (await view.run({ steps: [{ sql: BALANCE }], ...JOB })).outcomes
  return outcome !== undefined && 'rows' in outcome ? outcome.rows[0]?.[0] : outcome
}
const onView = (file: DatabaseFile, beginsHere: boolean): Promise<unknown> => {
  const view = open(file, beginsHere)
  return balanceIn(view).finally(() => view.close())
}
const read = async (file: DatabaseFile, sql: string): Promise<unknown> =>
  JSON.parse(
    (await reader.read({ file, statement: { sql, params: [] }, limits: LIMITS }, new AbortController())).rows,
  )[0][0]
const execute = async (file: DatabaseFile, ...sqls: readonly string[]): Promise<unknown> => {
  const command = { statements: sqls.map((sql) => ({ sql })), transaction: false, returnsRows: true }
  const limits = { timeMs: 60_000, databaseBytes: 2 ** 20, changedBytes: 2 ** 20, resultBytes: 2 ** 16 }
  const job = { file, command, limits, foreignKeys: false, spillDirectory: source.directory }
  const [result] = (await reader.views.execute(job)).results
  return typeof result === 'object' ? result.rows[0]?.[0] : result
}

/** The calling process does not even open the file for a text that begins with a comment. */
const NATIVE = `/* native */ ${BALANCE}`
const READERS: Readonly<Record<string, (file: DatabaseFile) => Promise<unknown>>> = {
  'a read in this process': (file) => read(file, BALANCE),
  'a native read': (file) => read(file, NATIVE),
  'a view in this process': (file) => onView(file, true),
  'a view in another process': (file) => onView(file, false),
  'a command': (file) => execute(file, BALANCE),
}

describe.each(Object.entries(READERS))('%s', (name, balanceOf) => {
  it('follows appends, goes back to earlier states, and leaves the files as they are', async () => {
    const main = readFileSync(path)
    expect(await balanceOf(first)).toBe('first balance')
    const unchanged = append('SELECT 1')
    expect(await balanceOf(unchanged)).toBe('first balance')
    await reader.release(path)
    const second = setBalance('second balance')
    expect(await balanceOf(second)).toBe('second balance')
    const third = append("CREATE TABLE u AS SELECT zeroblob(20000); UPDATE t SET text = 'third balance'")
    const log = readFileSync(wal)
    expect(await balanceOf(third)).toBe('third balance')
    expect(await balanceOf(second)).toBe(name === 'a native read' ? 'third balance' : 'second balance')
    expect([await balanceOf(first), await balanceOf(third)]).toEqual(['first balance', 'third balance'])
    await reader.release(path)
    expect([readFileSync(wal).equals(log), readFileSync(path).equals(main)]).toEqual([true, true])
    expect([existsSync(`${path}-shm`), findings]).toEqual([false, []])
  })

  it.each<[string, () => void]>([
    ['a damaged first commit', () => spoil(wal, 'second balance')],
    ['a damaged last commit', () => spoil(wal, 'third balance')],
    ['a lost commit', () => truncateSync(wal, walBytes(index, index.frames - 2))],
    ['no log', () => rmSync(wal)],
    ['a damaged main file', () => spoil(path, 'CREATE TABLE t')],
  ])('reports %s', async (_, harm) => {
    setBalance('second balance')
    const file = setBalance('third balance')
    harm()
    const hadLog = existsSync(wal)
    await expect(balanceOf(file)).rejects.toMatchObject({ reason: 'damaged' })
    await reader.release(path)
    expect([findings, existsSync(wal)]).toEqual([[file], hadLog])
  })

  it.each(['a frame', 'the main file'])('shows no damage that %s gets while it is open', async (part) => {
    if (part === 'a frame') setBalance('second balance')
    expect(await balanceOf(append('PRAGMA application_id = 1'))).toMatch(/balance/)
    spoil(part === 'a frame' ? wal : path, ' balance')
    await expect(balanceOf(append('PRAGMA application_id = 2'))).rejects.toMatchObject({ reason: 'damaged' })
    expect(findings).toHaveLength(1)
  })

  // Only a reader that had indexed the older frames could miss this damage.
  if (/this process|command/.test(name))
    it('reads only the new frames to move on', async () => {
      expect(await balanceOf(setBalance('second balance'))).toBe('second balance')
      if (name === 'a command')
        await execute(
          { ...first, frames: index.frames },
          "UPDATE t SET text = 'third balance'",
          'PRAGMA application_id=3',
        )
      spoil(wal, 'a note')
      expect(await balanceOf(append("UPDATE t SET text = 'third balance'; PRAGMA application_id = 3"))).toBe(
        'third balance',
      )
    })
})

it.each([true, false])('keeps the state of a view during appends, until a release (begins here: %s)', async (here) => {
  const views = [open(first, here), open(setBalance('second balance'), here)]
  for (const text of ['third balance', 'fourth balance']) {
    setBalance(text)
    expect(await Promise.all(views.map(balanceIn))).toEqual(['first balance', 'second balance'])
  }
  for (const view of views) view.reset()
  expect(await Promise.all(views.map(balanceIn))).toEqual(['first balance', 'second balance'])
  await reader.release(path)
  await expect(balanceIn(views[0] as PrivateView)).rejects.toMatchObject({ reason: 'moved' })
})

it('reads a large imported file, which has no list of sums and is not in WAL mode', async () => {
  source.write('CREATE TABLE padding AS SELECT zeroblob(5000000)')
  source.checkpoint()
  image = readFileSync(source.file.path)
  writeFileSync(
    path,
    Buffer.from(image).fill(JOURNAL_MODE.rollback, DATABASE_HEADER.journalModeAt, DATABASE_HEADER.journalModeAt + 2),
  )
  first = { ...first, checksum: checksumOfPages(sumPagesNow(path) as PageSums) }
  for (const text of ['second balance', 'third balance']) {
    const file = setBalance(text)
    expect([await onView(file, true), await read(file, NATIVE)]).toEqual([text, text])
  }
  spoil(wal, 'third balance')
  await expect(read({ ...first, frames: index.frames }, NATIVE)).rejects.toMatchObject({ reason: 'damaged' })
})

it('gives the header and the hidden rows of each state', () => {
  const later = append('PRAGMA application_id = 7; CREATE TABLE n AS SELECT 5')
  const factsOf = (file: DatabaseFile): unknown => [
    reader.applicationId(file),
    reader.schemaVersion(file),
    reader.hiddenRows(file, 'SELECT * FROM n'),
  ]
  expect([later, first].map(factsOf)).toEqual([
    [7, 3, [[5]]],
    [0, 2, []],
  ])
})

it('takes no command for damaged that a fold has overtaken', async () => {
  const running = execute(setBalance('second balance'), BALANCE)
  const released = reader.release(path)
  writeFileSync(path, image)
  rmSync(wal)
  await Promise.all([expect(running).rejects.toMatchObject({ reason: 'moved' }), released])
  expect(findings).toEqual([])
})

it('captures the pages of the frames since the last capture', async () => {
  const [hashesPath, target] = [join(source.directory, 'hashes'), join(source.directory, 'pages')]
  for (const file of [hashesPath, target]) writeFileSync(file, '')
  const capture = async (file: DatabaseFile, last: CaptureJob['last']): Promise<Captured> => {
    const [view, to] = [open(file, false), { path: target, at: 0, maxBytes: 2 ** 20 }]
    const job = { steps: [], capture: { header: { schemaCookie: 1, applicationId: 0 }, hashesPath, to, last }, ...JOB }
    return (await view.run(job).finally(() => view.close())).captured as Captured
  }
  const whole = await capture(first, { sequence: 0, size: 0, trail: undefined })
  const [second, third] = [setBalance('second balance'), setBalance('third balance')]
  const next = await capture(second, { ...whole, trail: whole.trail && followWal(path, whole.trail) })
  expect([next.pages, next.isComparison, readFileSync(target).includes('second balance')]).toEqual([[3], false, true])
  const last = await capture(third, next)
  expect([last.pages, last.isComparison]).toEqual([[3], false])
  expect(await capture(second, last)).toMatchObject({ pages: [3], isComparison: true })
})
