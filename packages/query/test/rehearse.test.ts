import { mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Deadline } from '@dbcluster/base'
import type { Operation } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { planStatements } from '../src/database/check-statements.js'
import type { Execution } from '../src/database/execution.js'
import { Rehearsals } from '../src/database/writes/rehearse.js'

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dbcluster-rehearsal-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

const MIGRATION = {
  op: 'transaction',
  database: 'users',
  foreignKeys: false,
  statements: [{ sql: 'DELETE FROM t' }, { sql: 'DROP TABLE u' }],
} satisfies Operation

/** Rehearses a migration of a database of this size, whose last statement fails. @returns what was run, and what came of it */
const rehearseMigration = async (bytes: number): Promise<readonly unknown[]> => {
  const file = join(directory, 'db.sqlite')
  writeFileSync(file, '')
  truncateSync(file, bytes)
  const ran: unknown[] = []
  const components = {
    replicas: {
      file: () => file,
      readFile: (_: string, read: (path: string, ending: AbortSignal) => unknown) =>
        read(file, new AbortController().signal),
    },
    copies: {
      copyDatabase: async () => undefined,
      rehearse: async ({ statements }: { readonly statements: readonly string[] }) => {
        ran.push(...statements)
        return { failed: { at: 1, message: 'no such table: u' } }
      },
    },
    transfersDirectory: directory,
  } as never
  const deadline = new Deadline(10_000)
  const statements = planStatements(createSqlPlanner(), MIGRATION.statements)
  const schema = { check: () => undefined, get: async () => new Map() }
  const database = { name: 'app_users', path: file, schema, leaseForWrite: async () => ({}) }
  const run = { database, statements, deadline, limits: {} } as unknown as Execution
  try {
    return [ran, await new Rehearsals(components).check(run, { isMigration: true, known: 0 })]
  } finally {
    deadline.end()
    expect(readdirSync(directory)).toEqual(['db.sqlite'])
  }
}

test('a migration of a small database is not rehearsed', async () => {
  expect(await rehearseMigration(1_000_000)).toEqual([[], undefined])
})

test('one of a large database that fails on a copy ends there, with the statement that failed', async () => {
  const [ran, result] = await rehearseMigration(20_000_000)
  expect(ran).toEqual(['DELETE FROM t', 'DROP TABLE u'])
  expect(result).toMatchObject([{ result: { rowsAffected: 0 } }, { error: { code: 'SQL_ERROR' } }])
})
