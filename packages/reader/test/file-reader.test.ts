import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, readdirSync, readlinkSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { RowsResult } from '@dbcluster/protocol'
import { valuesOf } from '@dbcluster/protocol'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import { FileReader, type ReadsJob } from '../src/index.js'
import { ReadScheduler } from '../src/process/read-scheduler.js'
import { buildProgram, readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

const LIMITS = { rowsMax: 100_000, bytesMax: 10_000_000 }
/** Takes about forever. */
const ENDLESS = 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n'

let program: string
let written: WrittenFile
let reader: FileReader

beforeAll(() => {
  program = readerProgram()
})

beforeEach(() => {
  written = new WrittenFile()
  written.write('CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT)')
  written.write(`INSERT INTO t VALUES (1, 'one'), (2, 'two')`)
  reader = new FileReader({ program, processesMax: 2, budgetMs: 50 })
})

afterEach(async () => {
  await reader.close()
  written.remove()
})

const read = async (sql: string, signal = new AbortController().signal, file = written.file): Promise<RowsResult> =>
  valuesOf(await reader.read({ file: { ...file }, statement: { sql, params: [] }, limits: LIMITS }, { signal }))

const readerPids = (): readonly number[] =>
  execFileSync('ps', ['-o', 'pid=,args=', '--ppid', String(process.pid)], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => line.includes(program))
    .map((line) => Number.parseInt(line, 10))

/** Resolves when one of these processes is gone: a killed one needs a moment for that. */
const oneEnds = async (pids: readonly number[]): Promise<void> => {
  while (pids.every((pid) => readerPids().includes(pid))) await new Promise((resolve) => setTimeout(resolve, 5))
}

/** Its function needs a reader process. */
const COUNT = "SELECT count(*) FROM t WHERE instr('a', 'a')"

/** Reads leave then. */
const turnEnds = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

describe('a file reader', () => {
  it('notes the time of each statement: here, in a process, and when the caller gives up', async () => {
    const timesOf = async (sqls: readonly string[], signal = new AbortController().signal): Promise<number[]> => {
      const statements = sqls.map((sql) => ({ sql, params: [] }))
      const times: number[] = []
      const job = { file: written.file, statements, limits: LIMITS, stopsAtFailure: false }
      await reader.readTogether(job, { signal }, times).catch(() => undefined)
      return times.map(Math.sign)
    }
    const byKey = 'SELECT name FROM t WHERE id = 1'
    expect(await timesOf([byKey, byKey])).toEqual([1, 1])
    expect(await timesOf([COUNT, 'SELECT * FROM nowhere', byKey])).toEqual([1, 1, 1])
    const stop = new AbortController()
    const endless = timesOf([ENDLESS], stop.signal)
    await turnEnds().then(turnEnds)
    stop.abort()
    expect(await endless).toEqual([1])
  })

  it('keeps a script running until its read has ended, and no longer', () => {
    const job = { file: written.file, statement: { sql: COUNT, params: [] }, limits: LIMITS }
    const script = buildProgram(
      'script',
      fileURLToPath(new URL('../', import.meta.url)),
      `import { FileReader } from './src/file-reader.js'
const reader = new FileReader(${JSON.stringify({ program, processesMax: 2 })})
console.log((await reader.read(${JSON.stringify(job)}, { signal: AbortSignal.timeout(30_000) })).rows)`,
    )
    expect(execFileSync(process.execPath, [script], { encoding: 'utf8', timeout: 20_000 })).toBe('[[2]]\n')
  })

  it('answers many at once, each with its own result or error', async () => {
    const asked = Array.from({ length: 100 }, (_, at) =>
      read(at % 10 === 9 ? 'SELECT missing' : `SELECT ${at}, count(*) FROM t`),
    )
    const answers = await Promise.allSettled(asked)
    for (const [at, answer] of answers.entries()) {
      if (at % 10 === 9)
        expect(answer).toMatchObject({ status: 'rejected', reason: { message: 'no such column: missing' } })
      else expect(answer).toMatchObject({ value: { rows: [[at, 2]] } })
    }
  })

  it('ends a read with its time, and leaves no process at it', async () => {
    await read(COUNT)
    const before = readerPids()
    const end = new AbortController()
    const endless = read(ENDLESS, end.signal)
    // What comes behind it moves to another process.
    expect((await read(COUNT)).rows).toEqual([[2]])
    end.abort(new Error('over'))
    await expect(endless).rejects.toThrow('over')
    expect((await read(COUNT)).rows).toEqual([[2]])
    await oneEnds(before)
  })

  it('kills a process whose read was given up at once', async () => {
    await read(COUNT)
    const [pid = 0] = readerPids()
    const end = new AbortController()
    const endless = read(ENDLESS, end.signal)
    await turnEnds()
    end.abort(new Error('over'))
    await expect(endless).rejects.toThrow('over')
    await oneEnds([pid])
    expect((await read(COUNT)).rows).toEqual([[2]])
  })

  it('reads again what a killed process was reading', async () => {
    await read(COUNT)
    const slow = read(
      'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 3000000) SELECT count(*) FROM n',
    )
    await turnEnds()
    for (const pid of readerPids()) process.kill(pid, 'SIGKILL')
    expect((await slow).rows).toEqual([[3_000_000]])
  })

  it('gives up what two processes were killed at', async () => {
    await read(COUNT)
    let isOver = false
    const endless = read(ENDLESS).finally(() => {
      isOver = true
    })
    const killing = (async () => {
      while (!isOver) {
        await turnEnds()
        for (const pid of readerPids()) process.kill(pid, 'SIGKILL')
      }
    })()
    await expect(endless).rejects.toMatchObject({ reason: 'unavailable' })
    await killing
    expect((await read(COUNT)).rows).toEqual([[2]])
  })

  it('does not blame a read for a process that cannot start', async () => {
    await reader.close()
    reader = new FileReader({ program: `${program}.missing`, processesMax: 2 })
    await expect(read(COUNT)).rejects.toMatchObject({
      reason: 'unavailable',
      message: expect.stringContaining('exit code 1'),
    })
  })

  it.each([0, 1, 2])('does not blame a read for a process with only %d free descriptors', async (free) => {
    await read(COUNT)
    await reader.release(written.file.path)
    const [pid = 0] = readerPids()
    const taken = readdirSync(`/proc/${pid}/fd`).map(Number)
    const limit = Array.from({ length: 100 }, (_, fd) => fd).filter((fd) => !taken.includes(fd))[free]
    execFileSync('prlimit', [`--pid=${pid}`, `--nofile=${limit}:`])
    // The process may also end, and then a new one answers.
    const outcome = await read(COUNT).then(
      () => 'rows',
      ({ reason }) => reason,
    )
    expect(['moved', 'rows']).toContain(outcome)
  })

  it('keeps a process that gets no processor, when its read is given up or its file is released', async () => {
    await read(COUNT)
    const [pid = 0] = readerPids()
    process.kill(pid, 'SIGSTOP')
    await expect(read(COUNT, AbortSignal.timeout(50))).rejects.toThrow()
    const released = reader.release(written.file.path)
    await Promise.race([released, pause(700)])
    expect(readerPids()).toEqual([pid])
    process.kill(pid, 'SIGCONT')
    await released
  })

  it('goes on with the file that took the place of the one that it had open', async () => {
    await read(COUNT)
    const byKey = `SELECT name FROM t WHERE id = 1`
    expect((await read(byKey)).rows).toEqual([['one']])
    written.replace()
    written.write(`CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT); INSERT INTO t VALUES (1, 'new')`)
    expect((await read(byKey)).rows).toEqual([['new']])
    expect((await read('SELECT name FROM t ORDER BY id')).rows).toEqual([['new']])
  })

  it('has ended all reads of a file when it was released', async () => {
    const endless = read(ENDLESS).catch((error: unknown) => error)
    await reader.release(written.file.path)
    expect(await endless).toMatchObject({ reason: 'moved' })
    expect(written.checkpoint()).toEqual({ busy: 0 })
    expect((await read(COUNT)).rows).toEqual([[2]])
  })
})

describe('reads of many files', () => {
  let files: readonly WrittenFile[]
  beforeEach(() => {
    files = Array.from({ length: 40 }, (_, at) => {
      const one = new WrittenFile()
      one.write(`PRAGMA synchronous=OFF; INSERT INTO about VALUES (${at})`)
      return one
    })
  })
  afterEach(async () => {
    await reader.close()
    for (const one of files) one.remove()
  })

  const NUMBER = "SELECT made FROM about WHERE instr('a', 'a')"
  const fileAt = (at: number) => (files[at] as WrittenFile).file
  /** The reader processes that have a file open. */
  /** Undefined if the process has closed the file since it was listed. */
  const targetOf = (link: string): string | undefined => {
    try {
      return readlinkSync(link)
    } catch {
      return undefined
    }
  }
  const holdersOf = (path: string): readonly number[] =>
    readerPids().filter((pid) =>
      readdirSync(`/proc/${pid}/fd`).some((fd) => targetOf(`/proc/${pid}/fd/${fd}`) === path),
    )

  it('each get the rows of their own file, also in one batch', async () => {
    for (let round = 0; round < 3; round += 1) {
      const results = await Promise.all(files.map(({ file }) => read(NUMBER, undefined, file)))
      expect(results.map(({ rows }) => rows)).toEqual(files.map((_, at) => [[at]]))
    }
  })

  it('see a write to a file that stayed open, and the file that has replaced it', async () => {
    const [first] = files as [WrittenFile]
    const readBoth = async () => {
      await read(NUMBER, undefined, fileAt(1))
      return (await read(NUMBER, undefined, first.file)).rows
    }
    expect(await readBoth()).toEqual([[0]])
    first.write('UPDATE about SET made = 7')
    expect(await readBoth()).toEqual([[7]])
    first.replace()
    expect(await readBoth()).toEqual([])
  })

  it('outlast the release of another file in their process', async () => {
    await read(NUMBER, undefined, fileAt(0))
    const end = new AbortController()
    const endless = read(ENDLESS, end.signal, fileAt(1))
    await turnEnds()
    const before = readerPids()
    await reader.release(fileAt(0).path)
    expect(readerPids().filter((pid) => before.includes(pid))).toEqual([])
    end.abort(new Error('still running'))
    await expect(endless).rejects.toThrow('still running')
  })

  if (process.platform === 'linux') {
    it('leave each file open in one process, until it is released', async () => {
      for (const { file } of [...files, ...files]) await read(NUMBER, undefined, file)
      expect(files.map(({ file }) => holdersOf(file.path).length)).toEqual(files.map(() => 1))
      await reader.release(fileAt(0).path)
      expect(holdersOf(fileAt(0).path)).toEqual([])
    })

    it('fill one process after the other, and then close the files of the oldest reads', async () => {
      const pool = new ReadScheduler({ program, processesMax: 2 }, 16)
      for (const { file } of files)
        await pool.read({ file, statement: { sql: NUMBER, params: [] }, limits: LIMITS }, new AbortController().signal)
      const isOpen = files.map(({ file }) => holdersOf(file.path).length > 0)
      await pool.close()
      expect(isOpen).toEqual(files.map((_, at) => at >= 8))
    })
  }
})

describe('several reads together', () => {
  const together = (sqls: readonly string[], more: Partial<ReadsJob> = {}) =>
    reader.readTogether(
      {
        file: written.file,
        statements: sqls.map((sql) => ({ sql, params: [] })),
        limits: LIMITS,
        stopsAtFailure: false,
        ...more,
      },
      { signal: new AbortController().signal },
    )

  const BY_KEY = 'SELECT name FROM t WHERE id = 1'
  const ALL = 'SELECT * FROM t'
  const LARGE = 'SELECT * FROM large WHERE id = 1'

  it.each<[string, 'here' | 'in a process', readonly string[], Partial<ReadsJob>]>([
    ['quick reads', 'here', [BY_KEY, ALL], {}],
    ['32 quick reads', 'here', Array(32).fill(BY_KEY), {}],
    ['reads with too many rows together', 'in a process', [ALL, ALL], { limits: { ...LIMITS, rowsMax: 3 } }],
    ['a failure in the middle', 'in a process', [BY_KEY, `${ALL} LIMIT 'x'`, ALL], {}],
    ['reads that stop at a failure', 'in a process', [BY_KEY, `${ALL} LIMIT 'x'`, ALL], { stopsAtFailure: true }],
    ['33 quick reads', 'in a process', Array(33).fill(BY_KEY), {}],
    ['a quick and a costly read', 'in a process', [BY_KEY, COUNT], {}],
    ['a read of a missing column', 'in a process', [BY_KEY, 'SELECT missing FROM t'], {}],
    ['rows that are large only together', 'in a process', [LARGE, LARGE], {}],
    ['reads with too many bytes together', 'in a process', [ALL, ALL], { limits: { ...LIMITS, bytesMax: 50 } }],
  ])('%s run %s, with the outcomes of a reader process', async (_, where, sqls, more) => {
    written.write(
      'CREATE TABLE large (id INTEGER PRIMARY KEY, text); INSERT INTO large VALUES (1, hex(zeroblob(100000)))',
    )
    const failure = (error: { readonly reason: string }): string => error.reason
    const before = readerPids()
    const outcomes = await together(sqls, more).catch(failure)
    expect(readerPids().some((pid) => !before.includes(pid))).toBe(where === 'in a process')
    expect(written.checkpoint()).toEqual({ busy: 0 })
    const pool = new ReadScheduler({ program, processesMax: 1 })
    const statements = sqls.map((sql) => ({ sql, params: [] }))
    const job = { file: written.file, statements, limits: LIMITS, stopsAtFailure: false, ...more }
    const expected = await pool.read(job, new AbortController().signal).catch(failure)
    await pool.close()
    expect(JSON.stringify(outcomes)).toBe(JSON.stringify(expected))
  })

  it('see the file at one moment', async () => {
    const slow = 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 500000) SELECT count(*) FROM n'
    const writing = setInterval(() => written.write('INSERT INTO t (name) VALUES (NULL)'), 1)
    const [first, , last] = await together([COUNT, slow, COUNT]).finally(() => clearInterval(writing))
    expect(last).toEqual(first)
    expect(written.checkpoint()).toEqual({ busy: 0 })
  })

  it('each have their own error, or end at the first one', async () => {
    const sqls = ['SELECT missing', 'SELECT 1']
    expect(await together(sqls)).toMatchObject([{ failure: 'no such column: missing' }, { rows: '[[1]]' }])
    expect(await together(sqls, { stopsAtFailure: true })).toHaveLength(1)
  })

  it('fail as damaged where the disk has lost a page', async () => {
    written.write('CREATE TABLE large AS SELECT hex(zeroblob(500000)) AS text')
    written.checkpoint()
    // In another process: to close the file here would drop the locks of the writer.
    execFileSync('dd', [
      'if=/dev/zero',
      `of=${written.file.path}`,
      'bs=4096',
      'seek=50',
      'count=50',
      'conv=notrunc',
      'status=none',
    ])
    await expect(together(['SELECT length(text) FROM large'])).rejects.toMatchObject({ reason: 'damaged' })
  })

  it('share the limits of one result', async () => {
    expect(await together(['SELECT zeroblob(9000000)', 'SELECT 1'])).toHaveLength(2)
    const large = 'SELECT hex(zeroblob(3000000))'
    await expect(together([large, large, ENDLESS])).rejects.toMatchObject({ reason: 'bytes' })
    const limits = { ...LIMITS, rowsMax: 3 }
    await expect(together(['SELECT * FROM t', 'SELECT * FROM t', ENDLESS], { limits })).rejects.toMatchObject({
      reason: 'rows',
    })
  })
})

describe('no read takes what others need', () => {
  it('a process ends when SQLite takes too much memory', async () => {
    const values = Array.from({ length: 20 }, (_, at) => `zeroblob(60000000)||${at}`)
    await expect(read(`SELECT length(max(${values}))`)).rejects.toMatchObject({ reason: 'killed' })
    expect((await read(COUNT)).rows).toEqual([[2]])
  })

  it.each(['b', 'a'])(
    'a file of the tenant a with many slow reads leaves a process for a file of %s',
    async (tenant) => {
      await reader.close()
      reader = new FileReader({ program, processesMax: 8, processesPerTenant: 2 })
      const other = new WrittenFile()
      const end = new AbortController()
      const slow = Array.from({ length: 5 }, () => read(ENDLESS, end.signal, { ...written.file, tenant: 'a' }))
      while (readerPids().length < 2) await turnEnds()
      for (let round = 0; round < 20; round += 1) {
        expect((await read("SELECT instr('a', 'a')", undefined, { ...other.file, tenant })).rows).toEqual([[1]])
      }
      end.abort(new Error('over'))
      await Promise.allSettled(slow)
      await reader.release(other.file.path)
      other.remove()
    },
  )
})

it('keeps few files open after one read of many, and all after the second', async () => {
  written.write('PRAGMA wal_checkpoint(TRUNCATE)')
  const paths = Array.from({ length: 150 }, (_, at) => `${written.file.path}.${at}`)
  for (const path of paths) copyFileSync(written.file.path, path)
  const countAfterReads = async (): Promise<number> => {
    for (const path of paths) await read('SELECT name FROM t WHERE id = 1', undefined, { path, run: '1' })
    const links = readdirSync('/proc/self/fd').map((fd) => `/proc/self/fd/${fd}`)
    return links.filter((link) => existsSync(link) && paths.includes(readlinkSync(link))).length
  }
  expect([await countAfterReads(), await countAfterReads()]).toEqual([100, 150])
})
