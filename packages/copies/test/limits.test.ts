import { writeFileSync } from 'node:fs'
import { LIMITS } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { openDatabase } from '../src/open-database.js'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

let workshop: Workshop
beforeEach(() => {
  workshop = new Workshop(copiesProgram())
})
afterEach(() => workshop.remove())

const MEGABYTES = `WITH c(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM c LIMIT 400)
  SELECT hex(zeroblob(500000)) AS text FROM c`
const ONE_LARGE_VALUE = `SELECT length(group_concat(text)) AS n FROM (${MEGABYTES})`

const exportView = (select: string): Promise<unknown> => {
  const copy = workshop.database('copy', `CREATE VIEW v AS ${select}`)
  return workshop.copies.writeOut({ copy, to: workshop.path('out'), format: 'csv', table: 'v' }, workshop)
}

test.each<readonly [string, () => Promise<unknown>]>([
  ['the export of a view', () => exportView(ONE_LARGE_VALUE)],
  [
    'an import',
    () => {
      writeFileSync(workshop.path('in'), `CREATE TABLE t AS ${ONE_LARGE_VALUE};`)
      return workshop.copies.loadCopy({ from: workshop.path('in'), to: workshop.path('out') }, workshop)
    },
  ],
])('a small input cannot take the memory of the node in %s', async (_, work) => {
  await expect(work()).rejects.toMatchObject({ code: 'RESULT_TOO_LARGE', message: expect.stringContaining('memory') })
})

test('the view of a small database cannot fill the disk', async () => {
  await expect(exportView(MEGABYTES)).rejects.toMatchObject({ code: 'RESULT_TOO_LARGE' })
  expect(workshop.files()).toEqual(['copy'])
})

/** SQLite takes a minute for so many CREATE statements. */
const withViews = (count: number): string => `CREATE TABLE _dbcluster_own (a); PRAGMA writable_schema = ON;
  WITH n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < ${count})
  INSERT INTO sqlite_schema SELECT 'view', 'v' || i, 'v' || i, 0, 'CREATE VIEW v' || i || ' AS SELECT 1' FROM n`
const longViews = (count: number): string =>
  Array.from({ length: count }, (_, at) => `${`CREATE VIEW v${at} AS SELECT '`.padEnd(2 ** 19 - 1, 'x')}';\n`).join('')
const fileOf = (sql: string): string => {
  const database = openDatabase(workshop.path('in'), { defensive: false })
  database.exec(sql)
  database.close()
  return workshop.path('in')
}
const load = (from: string) => workshop.copies.loadCopy({ from, to: workshop.path('out') }, workshop)

test('an import may fill the limit of a schema', async () => {
  await load(fileOf(longViews(16)))
  expect(workshop.rows('out', 'SELECT sum(length(sql)) FROM sqlite_schema')).toEqual([[BigInt(LIMITS.schemaChars)]])
})

test.each([
  ['10001 objects', () => withViews(LIMITS.schemaObjects + 1)],
  [`${17 * 2 ** 19} characters`, () => longViews(17)],
])('a database file with %s in its schema is not imported', async (size, sql) => {
  const message = expect.stringContaining(size)
  await expect(load(fileOf(sql()))).rejects.toMatchObject({ code: 'IMPORT_REFUSED', message })
  expect(workshop.files()).toEqual(['in'])
})

test('SQL text is refused at the line where its schema exceeds the limit', async () => {
  writeFileSync(workshop.path('in'), `${longViews(17)}no statement;`)
  await expect(load(workshop.path('in'))).rejects.toMatchObject({ code: 'IMPORT_REFUSED', details: { line: 17 } })
})
