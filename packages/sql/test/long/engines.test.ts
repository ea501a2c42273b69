import type { SqlArgs, SqlArgument } from '@dbcluster/protocol'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { conversionOf } from '../../src/alter-column/conversion.js'
import { missingFunction } from '../../src/dialect/missing-functions.js'
import { type Dialect, OLDEST_ENGINE, planStatement, withLiterals } from '../../src/index.js'
import { literalOf } from '../../src/with-literals.js'
import { CASES } from '../dialect/cases.js'
import { dialectOf, openReader } from '../dialect/reader.js'
import { type Rqlited, startRqlited } from '../support/rqlited.js'
import { type Judge, openJudge } from '../support/sqlite.js'

/* Three SQLites: that of reads, that of a real rqlited, and 3.50.4 as WebAssembly, which rqlite 8.43 has. */

const reader = openReader()
const oldest = dialectOf()
const newer = dialectOf({ version: '3.50.4', options: [] })
let rqlited: Rqlited
let wasm: Judge
beforeAll(async () => {
  ;[rqlited, wasm] = await Promise.all([startRqlited(), openJudge('SELECT 1')])
})
afterAll(() => rqlited?.stop())

const inRqlited = async (sql: string): Promise<unknown> => {
  const [result] = await rqlited.query(sql)
  return result?.error ?? result?.values
}

/** The type and the value of the column `r`, in a form that reaches JavaScript unchanged from each engine. */
const exactly = (select: string): string =>
  `SELECT typeof(r), CASE WHEN typeof(r) <> 'real' THEN hex(r) WHEN abs(r) > 1e15 THEN printf('%.13e', r) ELSE r END FROM (${select})`

const rewritten = (dialect: Dialect, sql: string, given: readonly SqlArgument[] = []): string => {
  const { plan, args } = dialect.rewrite({ plan: planStatement(sql), args: given as SqlArgs })
  return withLiterals(plan, args)
}

/** A mixed network runs the form for its oldest SQLite on all of them. */
const expectSame = async (write: (form: (sql: string, args?: readonly SqlArgument[]) => string) => string) => {
  const expected = reader(write((sql, args) => withLiterals(planStatement(sql), args)))
  const forOldest = write((sql, args) => rewritten(oldest, sql, args))
  expect(await inRqlited(forOldest)).toEqual(expected)
  expect(reader(forOldest)).toEqual(expected)
  expect(wasm.rows(forOldest)).toEqual(expected)
  expect(wasm.rows(write((sql, args) => rewritten(newer, sql, args)))).toEqual(expected)
}

const overRows = (expression: string, rows: readonly (readonly SqlArgument[])[]): Promise<void> => {
  const values = rows.map((row) => `(${row.map(literalOf)})`)
  return expectSame((form) => `WITH v(a, b) AS (VALUES ${values}) ${exactly(form(`SELECT ${expression} AS r FROM v`))}`)
}

describe.each(CASES.map(([expression, a = [null], b = [null]]) => ({ expression, a, b })))(
  '$expression',
  ({ expression, a, b }) => {
    const pairs = a.flatMap((one) => b.map((other) => [one, other]))

    test('gives the same on each SQLite for columns', () => overRows(expression, pairs))

    test('gives the same on each SQLite for arguments', () => {
      const sql = `SELECT ${expression.replace(/(?<![\w'%])[ab](?![\w'%!])/g, (name) => (name === 'a' ? '?1' : '?2'))} AS r WHERE ?2 IS ?2`
      const some = pairs.filter((_, at) => at % Math.ceil(pairs.length / 24) === 0)
      return expectSame((form) => some.map((pair) => exactly(form(sql, pair))).join(' UNION ALL '))
    })
  },
)

test('IS TRUE means the same on each SQLite in all rows of VALUES', async () => {
  const tests = [
    '5 IS TRUE',
    '5 IS NOT (true)',
    "'x' IS FALSE",
    'NULL IS NOT FALSE',
    '5 IS DISTINCT FROM TRUE',
    '5 IS NOT DISTINCT FROM TRUE',
  ]
  const sql = rewritten(oldest, `VALUES (7), ${tests.map((one) => `(${one})`)}`)
  const expected = reader(`SELECT 7, ${tests}`)
    .flat()
    .map((value) => [value])
  expect([await inRqlited(sql), reader(sql), wasm.rows(sql)]).toEqual([expected, expected, expected])
})

describe('numbers that a seed gives', () => {
  let state = 20_240_131
  const random = (): number => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }

  test('have the same remainder, also next to a multiple of the divisor', () => {
    const rows = Array.from({ length: 600 }, (_, at) => {
      const divisor = (random() + 0.01) * 10 ** ((at % 7) - 3)
      const quotient = random() * 10 ** (at % 8)
      return [divisor * (at % 3 === 0 ? Math.round(quotient) : -quotient), divisor]
    })
    return overRows('mod(a, b)', rows)
  })

  test('are the same REALs as literals', async () => {
    const literals = Array.from({ length: 5_000 }, (_, at) => (random() * 180).toFixed(5 + (at % 9)))
    const risky = literals.filter((one) => rewritten(oldest, `SELECT ${one}`) !== `SELECT ${one}`)
    expect(risky.length).toBeLessThan(literals.length / 10)
    const sql = `VALUES ${literals.map((one) => `(${one})`)}`
    expect(await inRqlited(rewritten(oldest, sql))).toEqual(literals.map((one) => [Number(one)]))
  })
})

test('each function that reads have and rqlited lacks is known as optional', async () => {
  const names = 'SELECT DISTINCT name FROM pragma_function_list'
  const present = ((await inRqlited(names)) as string[][]).flat()
  const unknown = reader(names)
    .flat()
    .filter((name) => !present.includes(String(name)) && missingFunction(OLDEST_ENGINE, String(name)) === undefined)
  // The first is rewritten, and the second is forbidden.
  expect(['if', 'load_extension']).toEqual(expect.arrayContaining(unknown))
})

test('all versions refuse the same values for a new type of a column', async () => {
  const reals = Array.from({ length: 3_000 }, (_, at) => Math.sin(at + 1) * 10 ** ((at % 18) - 6))
  const short = reals.map((real) => Number(real.toPrecision(15)))
  const lost = async (type: string, values: readonly SqlArgument[]): Promise<unknown> => {
    const { losses } = conversionOf(`CREATE TABLE t(c ${type})`, 'c')
    const rows = values.map((value) => `(${literalOf(value)})`)
    const sql = `SELECT count(*) FROM (${losses.replaceAll('main."t"', `(SELECT column1 AS c FROM (VALUES ${rows}))`)})`
    return [await inRqlited(sql), reader(sql), wasm.rows(sql)].flat(2)
  }
  const long = reals.filter((real, at) => real !== short[at]).length
  expect(await lost('TEXT', short)).toEqual([0, 0, 0])
  expect(await lost('TEXT', reals)).toEqual([long, long, long])
  expect(await lost('REAL', short.map(String))).toEqual([0, 0, 0])
  expect(await lost('REAL', reals.map(String))).toEqual([0, 0, 0])
})
