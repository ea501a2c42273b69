import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { checksumOfPages, type PageSums, pageSumsPath, sumPagesNow } from '@dbcluster/base'
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import { type DatabaseFile, FileReader, readCatalog } from '../src/index.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

const LIMITS = { rowsMax: 100, bytesMax: 100_000 }
const BY_KEY = 'SELECT text FROM t WHERE id = 0'
/** The calling process runs no statement with this function. */
const NATIVE = "SELECT text FROM t WHERE id = 0 AND instr(text, 'euros')"
const ROWS = '[["1100 euros"]]'
const DAMAGED = { reason: 'damaged' }

let written: WrittenFile
let reader: FileReader
let findings: string[]

beforeEach(() => {
  written = new WrittenFile()
  reader = new FileReader({ program: readerProgram(), processesMax: 1, budgetMs: 1_000 })
  findings = []
  reader.onDamage(({ path }) => findings.push(path))
})
afterEach(async () => {
  await reader.close()
  rmSync(written.directory, { recursive: true })
})

const sleeperOf = (kibibytes: number): DatabaseFile => {
  written.write(`CREATE TABLE t (id INTEGER PRIMARY KEY, text); INSERT INTO t VALUES (0, '1100 euros'); PRAGMA application_id = 7;
    CREATE TABLE padding AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ${kibibytes}) SELECT zeroblob(1000) FROM n`)
  written.close()
  return { ...written.file, isImmutable: true, checksum: checksumOfPages(sumPagesNow(written.file.path) as PageSums) }
}

const flip = (path: string, at: number): void => {
  const content = readFileSync(path)
  writeFileSync(path, content.fill((content[at] ?? 0) ^ 0x08, at, at + 1))
}
const flipBalance = (path: string): void => flip(path, readFileSync(path).indexOf('1100 euros'))

const HARMS: Readonly<Record<string, (path: string) => void>> = {
  'a flipped bit': flipBalance,
  'a cut page': (path) => truncateSync(path, readFileSync(path).length - 4_096),
  'a further page': (path) => appendFileSync(path, Buffer.alloc(4_096)),
  'no bytes': (path) => truncateSync(path, 0),
  'no file': (path) => rmSync(path),
}

const read = async (file: DatabaseFile, sql: string, signal = new AbortController().signal): Promise<string> =>
  (await reader.read({ file, statement: { sql, params: [] }, limits: LIMITS }, { signal })).rows

const together = (file: DatabaseFile, sql: string): Promise<unknown> => {
  const statements = [sql, sql].map((text) => ({ sql: text, params: [] }))
  return reader.readTogether({ file, statements, limits: LIMITS, stopsAtFailure: false }, new AbortController())
}

describe.each([
  ['without a list', 10],
  ['with a list', 2_000],
  ['too large for a reader process to verify', 5_000],
])("a sleeper's file %s", (_, kibibytes) => {
  it('is read in this process and in another one, which leave no write-ahead log', async () => {
    const file = sleeperOf(kibibytes)
    await reader.prepare(file)
    expect(reader.readNow({ file, statement: { sql: BY_KEY, params: [] }, limits: LIMITS })).toMatchObject({
      rows: ROWS,
    })
    expect([await read(file, NATIVE), reader.applicationId(file), findings]).toEqual([ROWS, 7, []])
    expect(readdirSync(written.directory)).toEqual(['db.sqlite', ...(kibibytes > 256 ? ['db.sqlite-sums'] : [])])
  })

  it.each(Object.keys(HARMS))('gives no rows with %s, and gives them again once it is mended', async (harm) => {
    const file = sleeperOf(kibibytes)
    const sound = readFileSync(file.path)
    const ways = [BY_KEY, NATIVE].flatMap((sql) => [() => read(file, sql), () => together(file, sql)])
    for (const way of [...ways, () => read({ ...file, isReadOnce: true }, BY_KEY), () => reader.verify(file)]) {
      await reader.prepare(file)
      HARMS[harm]?.(file.path)
      await expect(way()).rejects.toMatchObject(DAMAGED)
      expect(findings.splice(0)).toEqual([file.path])
      await reader.release(file.path)
      writeFileSync(file.path, sound)
    }
    expect(await read(file, BY_KEY)).toBe(ROWS)
  })

  it('gives no damaged version, and no damaged catalog', async () => {
    const file = sleeperOf(kibibytes)
    await reader.prepare(file)
    flip(file.path, 71)
    expect(() => reader.applicationId(file)).toThrow('does not match its checksum')
    expect(() => readCatalog(file, 'SELECT sql FROM sqlite_schema')).toThrow('does not match its checksum')
  })

  it('shows no damage that it gets while it is open', async () => {
    const file = sleeperOf(kibibytes)
    await reader.prepare(file)
    expect([await read(file, 'SELECT 1'), await read(file, "SELECT instr('a', 'a')")]).toEqual(['[[1]]', '[[1]]'])
    flipBalance(file.path)
    for (const sql of [NATIVE, BY_KEY]) await expect(read(file, sql)).rejects.toMatchObject(DAMAGED)
  })
})

describe('a large file', () => {
  it('is read by key without a pass over its other pages', async () => {
    const file = sleeperOf(5_000)
    await reader.prepare(file)
    await reader.release(file.path)
    flip(file.path, 4_000_000)
    await reader.prepare(file)
    expect([await read(file, BY_KEY), findings]).toEqual([ROWS, []])
  })

  it('gets a new list if its list is damaged, but none of damaged pages', async () => {
    const file = sleeperOf(2_000)
    const list = pageSumsPath(file.path)
    await reader.prepare(file)
    const sound = readFileSync(list)
    await reader.release(file.path)
    flip(list, 8)
    await reader.prepare(file)
    expect([readFileSync(list).equals(sound), findings]).toEqual([true, []])

    await reader.release(file.path)
    rmSync(list)
    flipBalance(file.path)
    await expect(reader.prepare(file)).rejects.toMatchObject(DAMAGED)
    expect(existsSync(list)).toBe(false)
  })

  it('keeps no caller waiting for its pass, which goes on, unless the file is released', async () => {
    const [file, caller] = [sleeperOf(5_000), new AbortController()]
    const cancelled = read(file, NATIVE, caller.signal)
    caller.abort(new Error('too late'))
    await expect(cancelled).rejects.toThrow('too late')
    while (!existsSync(pageSumsPath(file.path))) await new Promise(setImmediate)

    await reader.release(file.path)
    const overtaken = read(file, NATIVE)
    await Promise.all([expect(overtaken).rejects.toMatchObject({ reason: 'moved' }), reader.release(file.path)])
  })
})
