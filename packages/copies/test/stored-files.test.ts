import { readFileSync } from 'node:fs'
import { afterAll, describe, expect, test } from '@jest/globals'
import { loadCopy } from '../src/load/load-copy.js'
import { Bench } from './support/in-process.js'

/* Imports of files that replicas have stored, or that pretend so. */

const bench = new Bench()
afterAll(() => bench.remove())

const TABLE = 'CREATE TABLE t (a, b); INSERT INTO t VALUES (1, 2);'
const triggerWith = (expression: string): string =>
  `CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT ${expression}; END;`

describe('a forged stored form', () => {
  test.each([
    ['another one', triggerWith('/*dbcluster 0 \\/*dbcluster 1 load_extension(1)*\\/*/ 1'), 'has marks'],
    ['half of one', triggerWith('/*dbcluster 0 \\/*dbcluster+*\\/*/ 1'), 'has marks'],
    ['a function with a memory fault', triggerWith('/*dbcluster 1 concat_ws*/max(new.a, 1, 2)'), 'CVE-2025-3277'],
    ['another column of an index', 'CREATE INDEX i ON t (/*dbcluster 1 b*/a)', 'missing from index i'],
    ['a constraint', 'CREATE TABLE u (a /*dbcluster 0 NOT NULL*/); INSERT INTO u VALUES (NULL)', 'NULL value in u.a'],
  ])('is refused if it hides %s', (_, sql, message) => {
    expect(() => bench.load(bench.database(`${TABLE} ${sql}`))).toThrow(message)
  })

  test("a trigger with the name of SQLite's statistics is checked too", () => {
    const trigger = triggerWith('load_extension(1)').replace(' g ', ' sqlite_stat1 ')
    const path = bench.database(`${TABLE} PRAGMA writable_schema = ON; ${trigger}`)
    expect(() => bench.load(path)).toThrow('trigger "sqlite_stat1" on "t"')
  })
})

test('a function with a memory fault is refused while an rqlited has the fault', () => {
  const path = bench.file(`${TABLE} ${triggerWith('concat_ws(new.a, 1, 2)')}`)
  expect(() => bench.load(path)).toThrow('CVE-2025-3277')
  expect(bench.load(path, {}, { version: '3.50.4', options: [] }).found).toEqual({ tables: 1, rows: 1 })
})

describe('the application id in the header', () => {
  const [VERSION, GPKG, RQLITED] = [1_656_869_061, 1_196_444_487, 3_045_001]
  const STORED = `CREATE TABLE u (at DEFAULT (json_extract('{}','dbcluster volatile default: CURRENT_DATE')));`
  const WAL = 'PRAGMA journal_mode = WAL;'

  test.each([
    ['of a replica is left out', { sql: WAL, writer: RQLITED }, 0],
    ['of a file with the stored form is left out', { sql: STORED }, 0],
    ['of an old backup is left out', { mayBeBackup: true }, 0],
    ['of an export stays', {}, VERSION],
    ["of another SQLite's log stays", { sql: WAL }, VERSION],
    ['of another SQLite with gzip stays', { writer: RQLITED, mayBeBackup: true }, VERSION],
    ['stays if it is a word', { sql: WAL, writer: RQLITED, id: GPKG }, GPKG],
    ['stays if it is small', { mayBeBackup: true, id: 77 }, 77],
  ])('%s', (name, file: { sql?: string; writer?: number; mayBeBackup?: boolean; id?: number }, expected) => {
    const { sql = '', writer, mayBeBackup = false, id = VERSION } = file
    const bytes = readFileSync(bench.database(`PRAGMA application_id = ${id}; ${TABLE} ${sql}`))
    if (writer !== undefined) bytes.writeUInt32BE(writer, 96)
    const place = { result: `${bench.file(name)}.loaded`, folder: bench.folder, onProgress: () => undefined }
    const { notes } = loadCopy({ from: bench.file(bytes), mayBeBackup }, place)
    expect(bench.rows(bench.write(place.result, 'sqlite'), 'PRAGMA application_id')).toEqual([[BigInt(expected)]])
    expect(notes).toEqual(expected === 0 ? [expect.stringContaining(`application_id = ${id} sets it`)] : undefined)
  })
})
