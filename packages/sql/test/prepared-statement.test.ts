import { randomBytes } from 'node:crypto'
import type { SqlArgs } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { preparedStatement } from '../src/determinism/prepared-statement.js'
import { bindTyped, knownSchemaOf, planStatement } from '../src/index.js'

const schemaWith = (column: string) =>
  knownSchemaOf([{ type: 'table', name: 't', table: 't', sql: `CREATE TABLE t (a, ${column})` }])
const STAMPED = schemaWith('at NOT NULL DEFAULT CURRENT_TIMESTAMP')

/** Runs one text again and again. */
const textOf = (sql: string) => {
  const plan = planStatement(sql)
  return (args: SqlArgs, nowMs = 0, schema = STAMPED) => {
    const made = preparedStatement({ plan, args }, { schema, nowMs, randomBytes })
    const bound = bindTyped(made.plan, made.args)
    return { plan: made.plan, sql: bound.sql.replaceAll(' ', ''), params: bound.params }
  }
}

test('each run of a text gets the same plan, with its own arguments and its own time', () => {
  const run = textOf('INSERT INTO t (a) VALUES (:x), (:y), (:x)')
  const [first, second] = [run({ x: 1, y: 2 }), run({ y: 4, x: 3 }, 61_000)]
  expect(second.plan).toBe(first.plan)
  expect(second.sql).toBe('INSERTINTOt(a,"at")VALUES(?1,?3),(?2,?3),(?1,?3)')
  expect([first.params, second.params]).toEqual([
    [1, 2, '1970-01-01 00:00:00'],
    [3, 4, '1970-01-01 00:01:01'],
  ])
})

test('each run gets new random values for each call', () => {
  const run = textOf('INSERT INTO t VALUES (random(), uuid()), (randomblob(16), uuid())')
  const [first, second] = [run([]), run([])]
  expect(second.plan).toBe(first.plan)
  expect(new Set([...first.params, ...second.params].map(String)).size).toBe(8)
})

test('another schema gives another plan', () => {
  const run = textOf('INSERT INTO t (a) VALUES (1)')
  expect(run([]).params).toEqual(['1970-01-01 00:00:00'])
  expect(run([], 0, schemaWith('at DEFAULT CURRENT_DATE')).params).toEqual(['1970-01-01'])
  expect(run([], 0, schemaWith('at')).params).toEqual([])
})

test.each([
  ['UPDATE t SET at = datetime(?)', '2020-01-01', 'now'],
  ['REPLACE INTO t (at) VALUES (?)', '2020-01-01', null],
])('a plan that depends on an argument is not used for another one: %s', (sql, plain, meansNow) => {
  const run = textOf(sql)
  expect(run([plain]).params).toEqual([plain])
  expect(run([meansNow]).params).toEqual([meansNow, expect.stringMatching(/^1970/)])
})

test('the largest rowid is refused, although the text is prepared', () => {
  const run = textOf('INSERT INTO t (rowid) VALUES (?)')
  run([1])
  expect(() => run([2n ** 63n - 1n])).toThrow('as a rowid')
})
