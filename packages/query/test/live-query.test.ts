import { Deadline } from '@dbcluster/base'
import type { Principal, SqlValue, WatchOperation } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import { LiveQueries } from '../src/live/live-queries.js'
import { liveQueryOf } from '../src/live/live-query.js'

const planner = createSqlPlanner()
const sql = 'SELECT id FROM t WHERE id > :after ORDER BY id'
const queryOf = (fields: Partial<WatchOperation> = {}, history = 'first') =>
  liveQueryOf(
    { op: 'watch', database: 'users', statement: { sql }, cursor: 'id', ...fields },
    { lineage: history, isNarrow: false, level: 7 },
    planner,
  )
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

test('the credentials of one database get only its share of the live queries of a node', async () => {
  const coordinator = { database: (name: string) => ({ name, decree: {} }) }
  const components = { coordinator, planner, authenticator: { validForMs: () => Infinity }, network: {} }
  const live = new LiveQueries(components as never, {} as never, () => new Promise(() => undefined))
  const deadline = new Deadline(60_000)
  // A stream of this size counts 25 times. So 100 of them are a quarter of what a node holds.
  const statement = { sql: 'SELECT ?', args: ['x'.repeat(50_000)] }
  const watch = (database: string, subject: string): Promise<unknown> => {
    const operation = { op: 'watch', database, statement } as const
    const principal: Principal = { app: 'app', scope: 'read', subject, databases: [database] }
    const request = { requestId: 'r1', timeoutMs: 60_000, operation }
    return live
      .watch({ from: 'app', hops: 0, principal, request, deadline }, operation)
      .catch((error: unknown) => error)
  }
  const within = Array.from({ length: 100 }, (_, index) => watch('acme', `token ${index}`))
  const [beyond, other] = [watch('acme', 'one more'), watch('beta', 'another')]
  live.close()
  deadline.end()
  expect(await beyond).toMatchObject({ code: 'CONCURRENCY_LIMITED', message: expect.stringContaining('this database') })
  expect(await Promise.all([...within, other])).toEqual(Array(101).fill(refused('SHUTTING_DOWN')))
})
