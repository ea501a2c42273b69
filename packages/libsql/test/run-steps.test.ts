import { createSqlPlanner } from '@dbcluster/sql'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { Connection } from '../src/connection.js'
import { hasFailed, type Statement } from '../src/executor.js'
import { DONE, Progress, type StepOutcome } from '../src/progress.js'
import { runSteps } from '../src/run-steps.js'
import { type Step, stepOf } from '../src/steps.js'
import type { WireCondition } from '../src/wire.js'
import { SqliteExecutor } from './support/sqlite-executor.js'

const planner = createSqlPlanner()
const TABLES = ['CREATE TABLE t (a UNIQUE)', 'CREATE TABLE c (a REFERENCES t(a) ON DELETE CASCADE)']
/** A stream knows `changes()` and `last_insert_rowid()` from its first write on. */
const FIRST = 'INSERT INTO t (rowid, a) VALUES (7, 0)'

/** What SQLite does by itself: one connection, one step after the other. */
const runInTurn = (sqlite: SqliteExecutor, sqls: readonly string[], steps: readonly Step[]): readonly StepOutcome[] => {
  const progress = new Progress(steps, new Connection(sqlite))
  for (const [at, step] of steps.entries()) {
    if (!progress.runs(step)) {
      progress.push(undefined)
      continue
    }
    const sql = sqls[at] ?? ''
    progress.push(
      step.kind === 'blank' ? DONE : sqlite.run({ sql, args: [], isRead: /^SELECT|foreign_keys$/.test(sql) }),
    )
    progress.autocommit = !sqlite.isInTransaction
  }
  return progress.outcomes
}

const SQL = fc.constantFrom(
  'BEGIN',
  'BEGIN IMMEDIATE',
  'COMMIT',
  'ROLLBACK',
  'SELECT a FROM t ORDER BY a',
  'INSERT INTO t VALUES (1)',
  'INSERT INTO t VALUES (2)',
  'INSERT INTO t VALUES (3)',
  'DELETE FROM t WHERE a = 1',
  'SELECT missing FROM t',
  'PRAGMA foreign_keys=ON;',
  '/* tool */ pragma main."foreign_keys"(0)',
  'PRAGMA foreign_keys',
  'SAVEPOINT a',
  'SAVEPOINT b',
  'RELEASE a',
  'ROLLBACK TO a',
  'VACUUM',
  '-- nothing',
  'INSERT INTO c VALUES (1)',
  'INSERT OR IGNORE INTO t VALUES (last_insert_rowid() % 3)',
  'SELECT last_insert_rowid(), changes() + 1',
)

/** Conditions of the step at this place. */
const conditionOf = (at: number): fc.Arbitrary<WireCondition | null> => {
  if (at === 0) return fc.constant(null)
  const step = fc.nat({ max: at - 1 })
  const simple: fc.Arbitrary<WireCondition> = fc.oneof(
    { weight: 5, arbitrary: fc.constant({ type: 'ok' as const, step: at - 1 }) },
    step.map((one) => ({ type: 'ok' as const, step: one })),
    step.map((one) => ({ type: 'error' as const, step: one })),
    fc.constant({ type: 'is_autocommit' as const }),
  )
  return fc.oneof(
    { weight: 2, arbitrary: fc.constant(null) },
    { weight: 4, arbitrary: simple },
    simple.map((cond) => ({ type: 'not' as const, cond })),
    fc.array(simple, { maxLength: 2 }).map((conds) => ({ type: 'and' as const, conds })),
  )
}

const BATCH = fc
  .array(SQL, { minLength: 1, maxLength: 12 })
  .chain((sqls) => fc.tuple(fc.constant(sqls), fc.tuple(...sqls.map((_, at) => conditionOf(at)))))

const told = (outcome: StepOutcome): unknown => {
  if (outcome === undefined) return 'skipped'
  if (hasFailed(outcome)) return 'failed'
  return outcome.columns?.length ? [outcome.columns, outcome.rows] : 'done'
}

test('a batch gives what SQLite gives step by step, however few requests it takes', async () => {
  const property = fc.asyncProperty(BATCH, async ([sqls, conditions]) => {
    const steps = sqls.map((sql, at) => stepOf(planner, sql, {}, conditions[at]))
    const [alone, together] = [new SqliteExecutor(), new SqliteExecutor()]
    const connection = new Connection(together)
    for (const sql of [...TABLES, FIRST]) {
      alone.run({ sql, args: [], isRead: false })
      await runSteps(connection, [stepOf(planner, sql, {})])
    }
    const outcomes = await runSteps(connection, steps)
    expect(outcomes.map(told)).toEqual(runInTurn(alone, sqls, steps).map(told))
    expect(connection.autocommit).toBe(!alone.isInTransaction)
    // What stays open holds the same rows. A migration that has failed as a whole does not stay open.
    if (!connection.autocommit && !together.isInTransaction && outcomes.map(told).includes('failed')) return
    const all: Statement = { sql: 'SELECT a FROM t UNION ALL SELECT -a FROM c ORDER BY 1', args: [], isRead: true }
    expect(told(await connection.ask(all))).toEqual(told(alone.run(all)))
    await connection.rollback()
  })
  await fc.assert(property, { numRuns: 500, seed: Number(process.env.DBCLUSTER_TEST_SEED ?? 1) })
})

test('an open transaction does not ask a node for last_insert_rowid() behind an insert, whose table may have no rowids', async () => {
  const sqlite = new SqliteExecutor()
  const sqls = ['CREATE TABLE t (a)', FIRST, 'BEGIN', 'INSERT INTO t VALUES (1)', 'SELECT last_insert_rowid()']
  const steps = sqls.map((sql) => stepOf(planner, sql, {}))
  expect((await runSteps(new Connection(sqlite), steps)).at(-1)).toMatchObject({ rows: [[8]] })
  expect(sqlite.requests.slice(-2)).toEqual(['interact 1', 'interact 1'])
})

test('a stream answers changes() behind ROLLBACK TO itself, because a node refuses it', async () => {
  const sqlite = new SqliteExecutor()
  const connection = new Connection(sqlite)
  const run = (...sqls: string[]) =>
    runSteps(
      connection,
      sqls.map((sql) => stepOf(planner, sql, {})),
    )
  await run('CREATE TABLE t (a)', 'BEGIN', FIRST)
  const outcomes = await run(
    'SAVEPOINT a',
    'INSERT INTO t VALUES (1), (2)',
    'ROLLBACK TO a',
    'SELECT changes(), last_insert_rowid()',
  )
  expect(outcomes[3]).toMatchObject({ rows: [[2, 9]] })
  await run('INSERT INTO t VALUES (1)', 'ROLLBACK TO a', 'SELECT changes()')
  expect(sqlite.requests.slice(-2)).toEqual(['interact 2', 'interact 1'])
})
