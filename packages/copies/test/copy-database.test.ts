import { copyFileSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import { copyLog } from '../src/copy/copy-log.js'
import { type Database, openDatabase } from '../src/open-database.js'
import { copiesWhileWritten } from './suites/copies-while-written.js'
import { contentOf } from './support/content-of.js'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

let program: string
let workshop: Workshop

beforeAll(() => {
  program = copiesProgram()
})
beforeEach(() => {
  workshop = new Workshop(program)
})
afterEach(() => workshop.remove())

it('copies a database as it is at one moment, while it is written', () => copiesWhileWritten(workshop, 5, 2_000))

it('copies what only the log has, and leaves a file without one', async () => {
  const from = workshop.path('live.sqlite')
  const writer = openDatabase(from)
  writer.exec('PRAGMA journal_mode = wal; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (a); INSERT INTO t VALUES (1)')
  await workshop.copies.copyDatabase(from, workshop.path('copy.sqlite'), { signal: workshop.signal })
  expect(contentOf(workshop.path('copy.sqlite'))).toEqual(contentOf(from))
  expect(workshop.rows('copy.sqlite', 'PRAGMA journal_mode')).toEqual([['delete']])
  writer.close()
  expect(workshop.files().filter((name) => name.startsWith('copy'))).toEqual(['copy.sqlite'])
})

it('copies, checks and exports a database with a trigger on a table that is named like a part of a full-text index', async () => {
  const { copies, signal } = workshop
  const [from, copy] = [workshop.path('live.sqlite'), workshop.path('copy.sqlite')]
  const writer = openDatabase(from, { defensive: false })
  writer.exec(`PRAGMA journal_mode = wal; CREATE TABLE notes_content (body);
    CREATE VIRTUAL TABLE notes USING fts5(body, content = 'notes_content');
    CREATE TRIGGER indexed AFTER INSERT ON notes_content BEGIN INSERT INTO notes (rowid, body) VALUES (new.rowid, new.body); END;
    INSERT INTO notes_content VALUES ('word')`)
  await copies.copyDatabase(from, copy, { signal }).finally(() => writer.close())
  await copies.checkCopy(copy, { signal })
  await copies.writeOut({ copy, to: workshop.path('out.sqlite'), format: 'sqlite' }, { signal })
  expect(workshop.rows('out.sqlite', "SELECT body FROM notes('word')")).toEqual([['word']])
})

it('copies the first frames of a sleeper, changes none of its files, and refuses a damaged frame', async () => {
  const { copies, signal } = workshop
  const [live, from] = [workshop.path('live.sqlite'), workshop.path('asleep.sqlite')]
  const writer = openDatabase(live)
  writer.exec('PRAGMA journal_mode = wal; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (a); INSERT INTO t VALUES (1)')
  const frames = Math.floor(statSync(`${live}-wal`).size / 4_096)
  writer.exec('INSERT INTO t VALUES (2)')
  for (const end of ['', '-wal']) copyFileSync(`${live}${end}`, `${from}${end}`)
  writer.close()
  const log = readFileSync(`${from}-wal`)
  await copies.copyDatabase(from, workshop.path('copy.sqlite'), { signal, frames })
  expect(workshop.rows('copy.sqlite', 'SELECT CAST(a AS TEXT) FROM t')).toEqual([['1']])
  await copies.hashContent(from, workshop.path('hash'), { signal, isReplica: true, isImmutable: true })
  expect(workshop.files().filter((name) => name.startsWith('asleep'))).toEqual(['asleep.sqlite', 'asleep.sqlite-wal'])
  expect(readFileSync(`${from}-wal`).equals(log)).toBe(true)

  writeFileSync(`${from}-wal`, log.fill(7, frames * 4_096 - 100, frames * 4_096))
  const damaged = copies.copyDatabase(from, workshop.path('damaged.sqlite'), { signal, frames })
  await expect(damaged).rejects.toMatchObject({ code: 'NOT_REPLICA' })
})

it('notices when the log starts over while it is copied', () => {
  const log = workshop.path('log')
  writeFileSync(log, Buffer.alloc(1_000))
  const startOver = (): number => {
    writeFileSync(log, Buffer.alloc(1_000, 1))
    return 1_000
  }
  expect(copyLog(log, workshop.path('mixed'), startOver)).toBe(false)
  expect(copyLog(log, workshop.path('quiet'))).toBe(true)
})

describe('a copy between requests', () => {
  const begin = (): Database => {
    const writer = openDatabase(workshop.path('live.sqlite'))
    writer.exec(
      'PRAGMA journal_mode = wal; PRAGMA wal_autocheckpoint = 0; CREATE TABLE t (a); PRAGMA application_id = 1',
    )
    return writer
  }
  const copiedRows = async (name: string): Promise<number> => {
    const options = { signal: workshop.signal, betweenRequests: true }
    await workshop.copies.copyDatabase(workshop.path('live.sqlite'), workshop.path(name), options)
    return Number(workshop.rows(name, 'SELECT count(*) FROM t')[0]?.[0])
  }

  it('has whole batches, although SQLite commits each of their statements', async () => {
    const writer = begin()
    let rows = 0
    for (const name of ['first', 'second']) {
      const before = rows
      let isDone = false
      const copied = copiedRows(name).finally(() => {
        isDone = true
      })
      // Each batch has 10 rows, and the next one has begun whenever the writer pauses.
      while (!isDone) {
        do {
          writer.exec('INSERT INTO t VALUES (1)')
          if (++rows % 10 === 0) writer.exec(`PRAGMA application_id = ${rows}`)
        } while (rows % 10 !== 5)
        await pause(10)
      }
      expect((await copied) % 10).toBe(0)
      expect(await copied).toBeGreaterThanOrEqual(before)
    }
    writer.close()
  })

  it('has no part of a batch that takes long', async () => {
    const writer = begin()
    writer.exec('INSERT INTO t VALUES (1); PRAGMA application_id = 2; INSERT INTO t VALUES (2)')
    utimesSync(workshop.path('live.sqlite-wal'), 0, 0)
    expect(await copiedRows('copy')).toBe(1)
    writer.close()
  })
})
