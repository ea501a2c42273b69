import { expect, test } from '@jest/globals'
import { formatBytes, formatMs } from '../src/format.js'
import { toCsv, toJson } from '../src/pages/database/sql/result-files.js'
import { stepsOf } from '../src/pages/database/sql/script.js'
import { filtersIn } from '../src/pages/databases/search.js'
import { arrange, cellAt, cornerOf, gridFor } from '../src/pages/overview/cells.js'
import { databaseHref, parseRoute } from '../src/routes.js'

test('the search field takes a part of a name or a pattern, and labels', () => {
  expect(['', ' Shop ', 'tenant-* plan=Pro note=a=b'].map(filtersIn)).toEqual([
    {},
    { search: 'shop' },
    { pattern: 'tenant-*', labels: { plan: 'Pro', note: 'a=b' } },
  ])
})

test('an address brings back its view, whatever a table is called', () => {
  const table = 'a/b?c#d&e=%'
  const route = parseRoute(databaseHref({ app: 'demo', database: 'users' }, 'rows', { table }))
  expect(route).toMatchObject({ page: 'database', app: 'demo', database: 'users', tab: 'rows' })
  expect(route.query.get('table')).toBe(table)
})

test.each([
  ['', 'overview'],
  ['#/nodes/', 'nodes'],
  ['#/databases/demo', 'unknown'],
  ['#/databases/demo/users/other', 'unknown'],
  ['#/%', 'unknown'],
])('"%s" is the page %s', (hash, page) => expect(parseRoute(hash).page).toBe(page))

test('a script falls into single statements and whole transactions', () => {
  const trigger = 'CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT 1; END'
  expect(stepsOf(`SELECT ';'; -- a note\nBEGIN; ${trigger}; SAVEPOINT s; ROLLBACK TO s; END;`)).toEqual([
    { statements: ["SELECT ';'"] },
    { statements: [trigger, 'SAVEPOINT s', 'ROLLBACK TO s'], end: 'commit' },
  ])
})

test.each(['BEGIN; DELETE FROM t', 'DELETE FROM t; ROLLBACK', 'BEGIN; BEGIN; COMMIT'])(
  'nothing of "%s" runs',
  (script) => expect(() => stepsOf(script)).toThrow('nothing was run'),
)

test('downloads keep values exact, and texts do not become formulas', () => {
  const rows = [[-5, '-5', ' =A1', 'say "hi"\n', null, '', 2n ** 60n, Uint8Array.of(1)]]
  expect(toCsv(['@a'], rows)).toBe(`\ufeff"'@a"\r\n-5,"'-5","' =A1","say ""hi""\n",,"",1152921504606846976,x'01'\r\n`)
  expect(toJson(['a'], [[2n ** 60n + 1n]])).toBe('{"columns":["a"],"rows":[[1152921504606846977]]}\n')
})

test.each([1, 100, 10_000])('each of %i cells has its own place on the map', (count) => {
  const grid = gridFor(count, 330)
  const cells = [...Array(count).keys()]
  expect(cells.map((cell) => cellAt(grid, ...cornerOf(grid, cell)))).toEqual(cells)
  expect(cornerOf(grid, count - 1)[1] + grid.step).toBe(grid.height)
  expect(grid.height).toBeLessThanOrEqual(200)
})

test('small cells form bands, with the replicas that are down first', () => {
  const node = { peerId: '', databases: [3, 5, 8, 9], states: 'sLxs' }
  expect(arrange(node, gridFor(10_000, 330))).toEqual({ databases: [8, 5, 3, 9], states: 'xLss' })
})

test('figures have units', () => {
  expect([0, 999, 1_234, 56_700_000, null].map(formatBytes)).toEqual(['0 B', '999 B', '1.2 KB', '57 MB', '–'])
  expect([0.256, 12.4, 3_400, 600_000].map(formatMs)).toEqual(['0.26 ms', '12 ms', '3.4 s', '10 min'])
})
