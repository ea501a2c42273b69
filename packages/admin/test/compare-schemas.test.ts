import { expect, test } from '@jest/globals'
import { compareSchemas, type Definition } from '../src/databases/compare-schemas.js'

const table = (sql: string, name = 't'): Definition => ({ type: 'table', name, sql })
const linesOf = (before: string, after: string) => compareSchemas([table(before)], [table(after)])[0]?.lines

test('a table has a line for each column, however it was written', () => {
  expect(
    linesOf(
      'CREATE TABLE t (id INTEGER, price DECIMAL(8, 2), gone, PRIMARY KEY (id, price))',
      "CREATE TABLE t (\n  id INTEGER, -- the key\n  price DECIMAL(9, 2), PRIMARY KEY (id, price), CHECK (id <> ',')) STRICT",
    ),
  ).toEqual([
    ' CREATE TABLE t (',
    '   id INTEGER',
    '-  price DECIMAL(8, 2)',
    '-  gone',
    '+  price DECIMAL(9, 2)',
    '   PRIMARY KEY (id, price)',
    '-)',
    "+  CHECK (id <> ',')",
    '+) STRICT',
  ])
})

test.each([
  ['CREATE TABLE t (a INT, b)', 'create table "T"( [A] int , /* why */ `b`)', false],
  ["CREATE TABLE t (a DEFAULT 'x')", "CREATE TABLE t (a DEFAULT 'X')", true],
  ['CREATE TABLE t (a DEFAULT "x")', 'CREATE TABLE t (a DEFAULT "X")', true],
  ['CREATE TABLE t (a DEFAULT open)', 'CREATE TABLE t (a DEFAULT Open)', true],
  ['CREATE TABLE t (a DEFAULT [null])', 'CREATE TABLE t (a DEFAULT null)', true],
  ['CREATE TABLE t (a DEFAULT null, b DEFAULT 1e3)', 'CREATE TABLE t (a DEFAULT NULL, b DEFAULT 1E3)', false],
  [
    'CREATE TABLE t (a REFERENCES u ON DELETE SET DEFAULT not null)',
    'CREATE TABLE t (a REFERENCES u ON DELETE SET DEFAULT NOT NULL)',
    false,
  ],
  ['CREATE TABLE t (a CHECK (a IN ("open")))', 'CREATE TABLE t (a CHECK (a IN ("Open")))', true],
  ['CREATE TABLE t (a CHECK (a <> "1"))', 'CREATE TABLE t (a CHECK (a <> 1))', true],
  ['CREATE TABLE t (a CONSTRAINT c CHECK (a > 0))', 'CREATE TABLE t (a CONSTRAINT "C" CHECK ("A" > 0))', false],
  ['CREATE TABLE t (a, b)', 'CREATE TABLE t (b, a)', true],
  ['CREATE TABLE t ("a b")', 'CREATE TABLE t (a b)', true],
  ['CREATE TABLE t (ä)', 'CREATE TABLE t (Ä)', true],
])('%s and %s differ: %s', (before, after, differs) => {
  expect(linesOf(before, after) !== undefined).toBe(differs)
})

test('what only one side has is added or removed, and tables come first', () => {
  const index = { type: 'index', name: 'a', sql: 'CREATE INDEX a ON t (x, y)' } as const
  expect(compareSchemas([index], [table('CREATE TABLE u (x)', 'u')])).toEqual([
    { type: 'table', name: 'u', change: 'added', lines: ['+CREATE TABLE u (', '+  x', '+)'] },
    { type: 'index', name: 'a', change: 'removed', lines: ['-CREATE INDEX a ON t (x, y)'] },
  ])
})
