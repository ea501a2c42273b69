import { isDbClusterError } from '@dbcluster/protocol'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { planStatement } from '../../src/index.js'
import { withoutRewrites } from '../../src/syntax/stored-form.js'
import { dialectOf, openReader } from '../dialect/reader.js'
import { type Rqlited, startRqlited } from '../support/rqlited.js'

/* Random expressions, mostly without parentheses, so that a mistake in the precedence of an operator shows. */

const { DBCLUSTER_TEST_REPEAT: repeat = 1, DBCLUSTER_TEST_VARIANTS: variants } = process.env
const RUNS = (variants === 'first' ? 400 : 1_000) * Number(repeat)
const seed = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)

const TABLE = `CREATE TABLE t AS SELECT column1 AS n, column2 AS "like", column3 AS j, column4 AS offset FROM (VALUES
  (1, 'a1', '{"1":[2,3]}', '2024-01-31'), (-2.5, x'6131', '[4,[5]]', '2024-12-31 23:59:59.9999'), (NULL, '1', '1', NULL), ('-1', '', NULL, 'x'))`

const BAD_ESCAPE = 'ESCAPE expression must be a single character'

const LEAVES = ['n', 't.n', '"like"', 'offset', '1', '-1', '0', '2.5', '1_0', "'1'", "'a%'", "x'31'", 'NULL', '"%1"']
const FORMS = [
  ...['OR', 'AND', '=', '<>', 'IS', 'IS NOT', 'IS NOT DISTINCT FROM', '<', '&', '+', '-', '||'].map(
    (one) => `# ${one} #`,
  ),
  ...[
    '# LIKE #',
    '# NOT LIKE #',
    '# GLOB #',
    "# LIKE # ESCAPE '!'",
    '# BETWEEN # AND #',
    '# NOT IN (#, #)',
    '# NOT NULL',
    '# ISNULL',
  ],
  ...['NOT #', '- #', '+ #', '(#)', '# COLLATE NOCASE', 'CAST(# AS BLOB)', 'CASE # WHEN # THEN # END', '(SELECT #)'],
  ...[
    'EXISTS (SELECT 1 WHERE #)',
    '(SELECT count(*) FROM (SELECT 1) x JOIN (SELECT 2) ON # GROUP BY 1 = 1 LIMIT 1 OFFSET 0)',
  ],
  ...[
    'floor(#)',
    'ceil(#)',
    'trunc(#)',
    'mod(#, 2)',
    'if(#, #)',
    'iif(#, #, #, #)',
    "concat_ws('', #, #)",
    'like(#, #)',
  ],
  ...[
    'j ->> (#)',
    "j -> '1' ->> -1",
    "strftime('%V', offset, # || ' days')",
    "date(offset, '+1 month', 'floor')",
    'unixepoch(#)',
  ],
]

const expressionOf = (depth: number): fc.Arbitrary<string> => {
  const leaf = fc.constantFrom(...LEAVES)
  if (depth === 0) return leaf
  const operands = fc.array(expressionOf(depth - 1), { minLength: 4, maxLength: 4 })
  const filled = fc.tuple(fc.constantFrom(...FORMS), operands).map(([form, all]) => {
    let next = 0
    return form.replaceAll('#', () => all[next++] ?? '')
  })
  return fc.oneof({ arbitrary: leaf, weight: 1 }, { arbitrary: filled, weight: 4 })
}

const reader = openReader()
const dialect = dialectOf()
let rqlited: Rqlited
beforeAll(async () => {
  rqlited = await startRqlited()
  reader(TABLE)
  await rqlited.execute(TABLE)
})
afterAll(() => rqlited?.stop())

const rewrite = (sql: string): string => dialect.rewrite({ plan: planStatement(sql) }).plan.sql

test(`rewritten expressions give the reader's values on both SQLites (seed ${seed})`, async () => {
  let compared = 0
  for (const expression of fc.sample(expressionOf(3), { seed, numRuns: RUNS })) {
    const sql = `SELECT typeof(r), hex(r) FROM (SELECT ${expression} AS r FROM t)`
    let expected: unknown
    try {
      expected = reader(sql)
    } catch {
      continue
    }
    const rewritten = rewrite(sql)
    const [result] = await rqlited.query(rewritten)
    // An operator can make the escape invalid. The reader does not check it beside a blob, as the next test shows.
    if (result?.error === BAD_ESCAPE && /ESCAPE '!' (\|\||[-+&]) /.test(expression)) continue
    expect([expression, result?.error ?? result?.values]).toEqual([expression, expected])
    expect([expression, reader(rewritten)]).toEqual([expression, expected])
    const view = `CREATE VIEW v AS SELECT ${expression} FROM t`
    expect(withoutRewrites(rewrite(view))).toBe(view)
    compared += 1
  }
  expect(compared).toBeGreaterThan(RUNS * 0.8)
})

test('rqlited refuses an invalid ESCAPE beside a blob, which the reader ignores', async () => {
  const sql = "SELECT x'31' LIKE '1' ESCAPE '!!'"
  expect(String(reader(sql))).toBe('0')
  expect(await rqlited.query(rewrite(sql))).toMatchObject([{ error: BAD_ESCAPE }])
})

test(`broken statements cause no other error than a refusal (seed ${seed})`, () => {
  const heads = fc.constantFrom(
    'UPDATE t SET n = ',
    'CREATE INDEX i ON t (',
    'CREATE TABLE u (a AS (',
    'CREATE VIEW v AS SELECT ',
  )
  const others = fc
    .sample(fc.tuple(heads, expressionOf(3), fc.nat(), fc.nat(4)), { seed, numRuns: RUNS })
    .flatMap(([head, expression, at, count]) => {
      const words = expression.split(/\b/)
      words.splice(at % words.length, count)
      try {
        rewrite(head + words.join(''))
        return []
      } catch (error) {
        return isDbClusterError(error) ? [] : [[head + words.join(''), error]]
      }
    })
  expect(others).toEqual([])
})
