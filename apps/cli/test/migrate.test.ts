import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { prepareMigrations } from '@dbcluster/client'
import { DbClusterError } from '@dbcluster/protocol'
import { splitStatements } from '@dbcluster/sql'
import { expect, jest, test } from '@jest/globals'
import type { Outcome } from '../src/commands/migrate/each.js'
import { readMigrationFolder } from '../src/commands/migrate/files.js'
import { problemLines, summaryLine } from '../src/commands/migrate/report.js'
import { eachDatabase } from '../src/selection/each-database.js'

test('a folder is read as tools write it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'dbcluster-migrate-'))
  const files = ['10_c/migration.sql', '10_c/down.sql', '2_b.up.sql', '2_b.down.sql', '1_a.SQL', '._1_a.sql']
  try {
    for (const file of [
      ...files,
      'meta/_journal.json',
      'seeds/dev/1_rows.sql',
      '2026/12/V3__d.sql',
      'migration_lock.toml',
    ]) {
      await mkdir(dirname(join(folder, file)), { recursive: true })
      await writeFile(join(folder, file), 'SELECT 1')
    }
    const { migrations, skipped } = await readMigrationFolder(folder, '.')
    expect(migrations.list.map(({ name }) => name)).toEqual(['1_a', '2_b', 'V3__d', '10_c'])
    expect(skipped).toEqual(['2_b.down.sql', '10_c/down.sql', 'seeds/dev/1_rows.sql'])
    await expect(readMigrationFolder(folder, 'meta')).rejects.toThrow('meta has no migrations')
    await expect(readMigrationFolder(folder, 'gone')).rejects.toThrow('gone cannot be read: it does not exist')
    await writeFile(join(folder, 'meta/_journal.json'), '{"entries":[{"tag":"1_a"}]}')
    expect((await readMigrationFolder(folder, '.')).migrations.list).toMatchObject([{ name: '1_a' }])
    await writeFile(join(folder, '4_backfill.go'), '')
    await expect(readMigrationFolder(folder, '.')).rejects.toThrow('4_backfill.go is a program')
  } finally {
    await rm(folder, { recursive: true })
  }
})

test('a run that the process leaves early, as after a closed pipe, sets the exit code', async () => {
  const [once, write] = [jest.spyOn(process, 'once'), jest.spyOn(process.stderr, 'write').mockReturnValue(true)]
  const onOutcome = (): void => once.mock.calls.find(([event]) => event === 'exit')?.[1](0)
  try {
    await eachDatabase(['a', 'b'], { concurrency: 1, maxFailures: 1, onOutcome }, async () => ({}))
    expect([process.exitCode, write.mock.calls]).toEqual([1, [[expect.stringContaining('after 1 of 2 databases')]]])
  } finally {
    process.exitCode = undefined
    jest.restoreAllMocks()
  }
})

test('a run keeps to its number of databases at a time, stops after its failures, and lists them', async () => {
  const names = Array.from({ length: 30 }, (_, at) => `d${at}`)
  const error = new DbClusterError('SQL_ERROR', '1_a.sql:3: \u001b[2Jno')
  const running = { now: 0, most: 0 }
  const work = async (database: string): Promise<Outcome> => {
    running.most = Math.max(running.most, ++running.now)
    await new Promise(setImmediate)
    running.now--
    return { database, applied: [], recorded: [], missing: [], ...(database !== 'd0' && { error }) }
  }
  const outcomes = await eachDatabase(names, { concurrency: 4, maxFailures: 5, onOutcome: () => undefined }, work)
  const run = { outcomes, notTried: names.slice(outcomes.length) }
  expect(running.most).toBe(4)
  expect(summaryLine(run)).toBe('30 databases: 1 up to date, 8 failed, 21 not tried')
  expect(problemLines(run)).toEqual([
    expect.stringContaining('1_a.sql:3: ␛[2Jno (SQL_ERROR)'),
    '  in 8 databases: d1, d2, d3, d4, d5, d6, d7, d8',
    expect.stringContaining('Stopped after 8 failures'),
  ])
})

test('the SDK splits a text where the nodes do', async () => {
  const pieces = [
    ';',
    '; ',
    '; END',
    'a',
    "';'''",
    '";"',
    '`;`',
    '[;]',
    '-- ;\n',
    '/*;*/',
    '(a;b)',
    '-',
    'é',
    "x'00'",
    '\n',
  ]
  const heads = ['a', 'CREATE TRIGGER g', 'create temp trigger', 'CREATE VIRTUAL TABLE v']
  let state = 1
  const pick = (list: readonly string[]): string => {
    state = (state * 48_271) % 2_147_483_647
    return list[state % list.length] as string
  }
  for (let round = 0; round < 500; round++) {
    const sql = [pick(heads), ...Array.from({ length: 12 }, () => pick(pieces))].join(' ')
    const expected = splitStatements(sql).map((statement) => statement.sql)
    const [migration] = (await prepareMigrations([{ name: 'a', sql }])).list
    // END on its own is a COMMIT, which the SDK leaves out.
    expect([sql, migration?.statements.map((one) => one.sql)]).toEqual([sql, expected.filter((one) => one !== 'END')])
  }
})
