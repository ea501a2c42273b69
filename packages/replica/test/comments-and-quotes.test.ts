import { planStatement } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import { writeUnits } from '../src/entries/write-units.js'
import { readStatement } from '../src/reads/read-statement.js'
import { refusePartialFailure } from '../src/transactions/parts.js'

test.each(['INSERT /**/ OR -- why\n FAIL INTO t VALUES (1)', 'WITH c AS (SELECT 1) UPDATE OR FAIL t SET a = 1'])(
  'an open transaction refuses %j',
  (sql) => expect(() => refusePartialFailure(sql)).toThrow('OR FAIL is not allowed'),
)

test.each([
  "UPDATE t SET a = 'insert or fail' WHERE ok OR fail",
  'CREATE TRIGGER r AFTER DELETE ON t BEGIN INSERT OR FAIL INTO u VALUES (1); END',
])('an open transaction takes %j', (sql) => expect(() => refusePartialFailure(sql)).not.toThrow())

test('a read cannot ask for the last rowid by a quoted name', () => {
  expect(() => readStatement(planStatement('SELECT "last_insert_rowid"()'), [])).toThrow('knows nothing of earlier')
  expect(() => readStatement(planStatement('WITH "changes"(a) AS (SELECT 1) SELECT 2'), [])).not.toThrow()
})

test('a text with the words last_insert_rowid() does not keep the id of an earlier insert', () => {
  const sentFor = (text: string): number => {
    const plans = [1, 2, text].map((value) => planStatement(`INSERT OR IGNORE INTO t VALUES ('${value}')`))
    const planned = plans.map((plan) => ({ plan, bound: { sql: plan.sql } }))
    return writeUnits(planned, true).statements.length
  }
  expect(sentFor('last_insert_rowid()')).toBe(sentFor('other'))
})
