import { readFileSync } from 'node:fs'
import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { openDatabase } from '../src/open-database.js'
import { copiesProgram } from './support/copies-program.js'
import { Workshop } from './support/workshop.js'

let workshop: Workshop
beforeEach(() => {
  workshop = new Workshop(copiesProgram())
})
afterEach(() => workshop.remove())

/** As a coordinate, it is stored as the bytes `ZZZQ`. */
const SECRET = 0x5a5a5a51
const SECRET_REAL = Buffer.from('ZZZQ').readFloatBE()
const ROWS = 'FROM (WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 300) SELECT i FROM n)'

it('leaves no deleted value in a spatial index or in the samples of ANALYZE, and keeps the other rows', async () => {
  const [from, to] = [workshop.path('raw.sqlite'), workshop.path('clean.sqlite')]
  const writer = openDatabase(from, { defensive: false })
  writer.exec(`CREATE VIRTUAL TABLE spans USING rtree_i32 (id, a, b, +note, +more);
    INSERT INTO spans VALUES (1, 1, 2, 'kept', 0), (2, ${SECRET}, ${SECRET}, '', 0); DELETE FROM spans WHERE id = 2;
    CREATE VIRTUAL TABLE "a box" USING rtree (id, x0, x1, y0, y1, z0, z1);
    INSERT INTO "a box" SELECT i, i, i, i, i, i, i ${ROWS};
    INSERT INTO "a box" VALUES (999, 0, 0, 0, 0, ${SECRET_REAL}, ${SECRET_REAL}); DELETE FROM "a box" WHERE id = 999;
    CREATE VIRTUAL TABLE areas USING geopoly (name);
    INSERT INTO areas SELECT geopoly_regular(i, i, 1, 4), i ${ROWS};
    CREATE TABLE own_node (nodeno, data); INSERT INTO own_node VALUES (1, x'00000000ff');
    CREATE TABLE names (name); CREATE INDEX by_name ON names (name);
    INSERT INTO names VALUES ('ZZZQ'); ANALYZE names; DELETE FROM names`)
  writer.close()
  await workshop.copies.cleanCopy(from, to, { signal: workshop.signal })
  expect(readFileSync(to).includes('ZZZQ')).toBe(false)
  const found = `SELECT (SELECT note FROM spans WHERE b = 2), (SELECT count(*) FROM "a box" WHERE z1 >= 1),
    (SELECT count(*) FROM areas WHERE geopoly_within(_shape, geopoly_regular(0, 0, 999, 4))), (SELECT hex(data) FROM own_node)`
  expect(workshop.rows('clean.sqlite', found)).toEqual([['kept', 300n, 300n, '00000000FF']])
  expect(workshop.rows('clean.sqlite', 'PRAGMA integrity_check')).toEqual([['ok']])
})
