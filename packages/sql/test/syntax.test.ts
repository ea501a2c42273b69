import { describe, expect, test } from '@jest/globals'
import { planStatement } from '../src/index.js'
import { DEPTH_MAX } from '../src/syntax/grammar.js'
import { descendants, type Node } from '../src/syntax/node.js'
import { parse } from '../src/syntax/parse.js'
import { openReader } from './dialect/reader.js'
import { withCode } from './support/with-code.js'

/** Each node as `kind(children)`, or as `kind:text` if it has none. Names are left out of `objectName`. */
const drawn = (sql: string): string => {
  const tree = parse(sql)
  const draw = (node: Node): string =>
    node.children.length === 0 || node.kind === 'objectName'
      ? `${node.kind}:${tree.slice(node)}`
      : `${node.kind}(${node.children.map(draw).join(' ')})`
  return draw(tree.root)
}

describe('the tree', () => {
  // The grammar reads the first and the last item of a list. A shorter way reads the plain ones between them.
  test.each(['1', '1.5e3', "'a'", "x'00'", 'NULL', '?', ':a', '-1', '- 1', '+1', "-'a'", '1 + 1', "'t'.a", '(1)'])(
    'has the same node for %s at each place of a list',
    (value) => {
      const lists = [
        ['SELECT 1 IN (', value, ')'],
        ['SELECT f(', value, ')'],
        ['SELECT (', value, ')'],
        ['INSERT INTO t VALUES ', `(${value})`, ''],
        ['VALUES ', `(${value}, ${value}, ${value})`, ''],
      ] as const
      for (const [head, item, tail] of lists) {
        const tree = parse(head + Array(6).fill(item).join() + tail)
        const list = descendants(tree.root).find(({ children }) => children.length === 6) as Node
        const describe = (node: Node, parent: Node): unknown => [
          node.kind,
          tree.slice(node),
          node.parent === parent,
          node.children.map((one) => describe(one, node)),
        ]
        const items = list.children.map((node) => describe(node, list))
        expect(items).toEqual(Array(6).fill(items[0]))
        expect(list.children.map(({ from }) => from).slice(1)).toEqual(
          list.children.map(({ end }) => end + 1).slice(0, -1),
        )
      }
    },
  )

  test.each([
    [
      'SELECT a, -f(1) b FROM t JOIN g(?) ON c',
      'query(select(result(column:a) result(operation(call(literal:1)) alias:b) from(table(objectName:t) join:JOIN table(objectName:g list(parameter:?) on(column:c)))))',
    ],
    [
      ';EXPLAIN REPLACE INTO main.t(a) VALUES (1), (current_time);',
      'insert(resolution:REPLACE objectName:main.t names(name:a) query(values(row(literal:1) row(now:current_time))))',
    ],
    [
      'INSERT INTO t DEFAULT VALUES RETURNING *',
      'insert(objectName:t defaultValues:DEFAULT VALUES returning(result:*))',
    ],
    [
      'INSERT INTO t VALUES (1) ON CONFLICT(a) WHERE b DO UPDATE SET c = d ON CONFLICT DO NOTHING',
      'insert(objectName:t query(values(row(literal:1))) upsert(indexKey(sortTerm(column:a) where(column:b)) assignment(name:c column:d)) upsert:ON CONFLICT DO NOTHING)',
    ],
    [
      'DELETE FROM t RETURNING a ORDER BY b LIMIT 1',
      'delete(objectName:t returning(result(column:a)) order(sortTerm(column:b)) limit(literal:1))',
    ],
    [
      'ALTER TABLE t ALTER COLUMN a TO a TEXT DEFAULT (1)',
      'alterTable(objectName:t name:a columnDefinition(name:a type:TEXT default(parentheses(literal:1))))',
    ],
    [
      'SELECT window, over, filter, count(*) FILTER (WHERE 1) OVER w WINDOW w AS ()',
      'query(select(result(column:window) result(column:over) result(column:filter) result(call(filter(literal:1) over(name:w))) window(name:w)))',
    ],
  ])('of %s', (sql, expected) => expect(drawn(sql)).toBe(expected))
})

const failureOf = (work: () => unknown): Error => {
  try {
    work()
  } catch (error) {
    return error as Error
  }
  throw new Error('it did not fail')
}

describe('a syntax error', () => {
  const sqlite = openReader()

  test.each([
    'SELECT a, FROM t',
    'SELECT (1',
    'SELECT 1 AS order',
    'INSERT INTO t SELECT * FROM u ON CONFLICT DO NOTHING',
    'CREATE TABLE t (a DEFAULT 1 + 1)',
    'SELECT percentile(0.5) WITHIN GROUP (ORDER BY 1)',
  ])("has SQLite's words and a place: %s", (sql) => {
    const { message } = failureOf(() => sqlite(sql))
    const near = /"(.+)"/.exec(message)?.[1]
    const offset = near === undefined ? sql.length : sql.lastIndexOf(near)
    expect(failureOf(() => planStatement(sql))).toMatchObject({ code: 'SQL_ERROR', message, details: { offset } })
  })

  test.each([
    'DELETE FROM t LIMIT 1 UNION SELECT 2',
    'DELETE FROM t LIMIT 1 RETURNING a',
    'UPDATE t SET LIMIT 1',
    'CREATE TRIGGER g AFTER INSERT ON t BEGIN DELETE FROM t LIMIT 1; END',
    'ALTER TABLE t ALTER COLUMN 1 TO a',
  ])('is found beside the extensions of the grammar: %s', (sql) => {
    expect(() => planStatement(sql)).toThrow(/syntax error/)
  })
})

describe('nesting', () => {
  const many = 100 * DEPTH_MAX

  test.each([
    ['parentheses', `SELECT ${'('.repeat(many)}1${')'.repeat(many)}`],
    ['a chain of operators', `SELECT 1${'+1'.repeat(many)}`],
    ['calls', `SELECT ${'f('.repeat(many)}`],
    ['signs', `SELECT ${'~'.repeat(many)}1`],
    ['subqueries', `SELECT ${'(SELECT '.repeat(many)}1`],
    ['upserts', `INSERT INTO t VALUES (1)${' ON CONFLICT(a) DO NOTHING'.repeat(10 * DEPTH_MAX)}`],
  ])('of %s beyond the limit is refused', (_, sql) => {
    expect(() => planStatement(sql)).toThrow(withCode('SQL_TOO_LARGE'))
  })

  test("up to SQLite's limit for expressions is accepted, also with parentheses around each level", () => {
    const sql = `SELECT ${'('.repeat(999)}1${' AND 1)'.repeat(999)}`
    expect(openReader()(sql)).toEqual([[1]])
    expect(planStatement(sql).kind).toBe('read')
  })
})
