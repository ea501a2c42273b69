import { DbClusterError } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import type { CheckedStatement } from '../src/check-statements.js'
import type { Execution } from '../src/execution.js'
import { runWithoutForeignKeys } from '../src/writes/without-foreign-keys.js'

const given = [{ plan: createSqlPlanner().plan('UPDATE t SET a = 1') }] as unknown as readonly CheckedStatement[]

test.each([
  ['SQLITE_FULL', 'OUTCOME_UNKNOWN'],
  ['SQLITE_IOERR', 'OUTCOME_UNKNOWN'],
  ['SQLITE_CONSTRAINT_UNIQUE', 'SQLITE_CONSTRAINT_UNIQUE'],
] as const)('a transaction without foreign keys that fails with %s reports %s', async (cause, code) => {
  const error = new DbClusterError(cause, 'a reason')
  const commit = async (statements: readonly { readonly sql: string }[]) =>
    statements.map(({ sql }) => ({ rows: [], ...(sql.includes('UPDATE t') ? { error } : {}) }))
  const database = { commit, layout: () => ({}), seal: { guard: 'SELECT 1' }, time: { nowMs: Date.now } }
  expect(await runWithoutForeignKeys({ database } as unknown as Execution, given)).toMatchObject([{ error: { code } }])
})
