import type { SqlValue, WatchOperation } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import { liveQueryOf } from '../src/live/live-query.js'

const planner = createSqlPlanner()
const sql = 'SELECT id FROM t WHERE id > :after ORDER BY id'
const queryOf = (fields: Partial<WatchOperation> = {}, history = 'first') =>
  liveQueryOf({ op: 'watch', database: 'users', statement: { sql }, cursor: 'id', ...fields }, history, planner)
const rowsOf = (...ids: SqlValue[]) => ({ columns: ['id'], rows: ids.map((id) => [id]) })
const refused = (code: string) => expect.objectContaining({ code })

test.each([7, 2.5, 1e-7, 1e21, 2 ** 60, 2n ** 63n - 1n, '', '12', 'é\n😀'])(
  'the id of the position %p binds it again',
  (after) => {
    const lastEventId = queryOf().idOf(rowsOf(after))
    expect(lastEventId).toMatch(/^[\w.+-]+$/)
    const next = queryOf({ lastEventId, statement: { sql, args: { after: -1 } } })
    expect(next.read.statement.args).toEqual({ after })
    expect(next.idOf(rowsOf())).toBe(lastEventId)
  },
)

test.each([
  ['repeat the last row', [0, 1]],
  ['fall', [2, 1]],
  ['have a value twice', ['a', 'a']],
  ['have NULL', [null]],
  ['have a blob', [Uint8Array.of(1)]],
  ['have a text that fits into no header', ['x'.repeat(378)]],
])('a feed whose rows %s is refused', (_, ids) => {
  expect(() => queryOf().idOf(rowsOf(...ids))).toThrow(refused('INVALID_REQUEST'))
})

test('a feed refuses positional arguments, a foreign id, and the id of another history', () => {
  expect(() => queryOf({ statement: { sql, args: [1] } })).toThrow(refused('INVALID_REQUEST'))
  expect(() => queryOf({ lastEventId: '42' })).toThrow(refused('INVALID_VALUE'))
  expect(() => queryOf({ lastEventId: queryOf().idOf(rowsOf(1)) }, 'second')).toThrow(refused('CONFLICT'))
})

test('queries share a run only if their database, arguments, level and position are equal', () => {
  const withArgument = (a: unknown) => queryOf({ statement: { sql, args: { after: a } } })
  const queries = [
    queryOf(),
    queryOf({}, 'second'),
    queryOf({ consistency: 'strong' }),
    queryOf({ lastEventId: queryOf().idOf(rowsOf(1)) }),
    ...[1, '1'].map(withArgument),
  ]
  expect(new Set(queries.map(({ key }) => key)).size).toBe(queries.length)
  expect(queryOf({ consistency: 'none' })).toMatchObject({ key: queryOf().key, read: { consistency: 'weak' } })
})
