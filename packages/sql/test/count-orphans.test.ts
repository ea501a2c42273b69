import { randomBytes } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { deterministicStatement } from '../src/determinism/make-deterministic.js'
import { NO_PAST, planStatement } from '../src/index.js'

const fixed = (value: string): string =>
  deterministicStatement(planStatement(`INSERT INTO t VALUES (${value})`), [], {
    schema: new Map(),
    past: NO_PAST,
    nowMs: 0,
    randomBytes,
  }).plan.sql

test.each([
  '( select COUNT(*) FROM pragma_foreign_key_check )',
  "(SELECT count(*) FROM pragma_foreign_key_check('t'))",
  '(SELECT sum((SELECT count(*) FROM pragma_foreign_key_check(name))) FROM sqlite_schema)',
])('a write may count the rows whose foreign key has no parent: %s', (count) => {
  expect(fixed(count)).toBe(`INSERT INTO t VALUES (${count})`)
})

test.each([
  '(SELECT "table" FROM pragma_foreign_key_check)',
  '(SELECT count(*) FROM pragma_foreign_key_check GROUP BY parent)',
  '(SELECT count(*) FROM (SELECT * FROM pragma_foreign_key_check))',
  '(SELECT count(*) FROM pragma_foreign_key_check(name) GROUP BY parent)',
  '(SELECT "table" FROM pragma_foreign_key_check(name))',
  '(SELECT count(*) FROM pragma_page_count)',
])('a write may not use %s', (value) => {
  expect(() => fixed(value)).toThrow(expect.objectContaining({ code: 'NONDETERMINISTIC_SQL' }))
})
