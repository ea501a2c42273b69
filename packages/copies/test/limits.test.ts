import { writeFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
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
  [
    'a rehearsal',
    () => {
      const copy = workshop.database('copy', 'CREATE TABLE t (n)')
      return workshop.copies.rehearse({ copy, statements: [`INSERT INTO t ${ONE_LARGE_VALUE}`] }, workshop)
    },
  ],
])('a small input cannot take the memory of the node in %s', async (_, work) => {
  await expect(work()).rejects.toMatchObject({ code: 'RESULT_TOO_LARGE', message: expect.stringContaining('memory') })
})

test('the view of a small database cannot fill the disk', async () => {
  await expect(exportView(MEGABYTES)).rejects.toMatchObject({ code: 'RESULT_TOO_LARGE' })
  expect(workshop.files()).toEqual(['copy'])
})
