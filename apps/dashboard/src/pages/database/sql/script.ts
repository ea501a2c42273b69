import { type Database, isDbClusterError, type StatementOutcome } from '@dbcluster/client'
import { isRead, planStatement, splitStatements, transactionControl } from '@dbcluster/sql'

/** The editor runs this many statements at most. Longer scripts are imports. */
export const STATEMENTS_MAX = 1_000

/** What one statement did, or why it failed. */
export interface Outcome extends Partial<Pick<StatementOutcome, 'columns' | 'values' | 'rowsAffected'>> {
  readonly sql: string
  /** Inside the nodes. Absent in a transaction. */
  readonly durationMs?: number
  readonly error?: unknown
  /** It ran in a transaction that was rolled back. */
  readonly isUndone?: boolean
}

/** One statement by itself, or all between BEGIN and its end. */
export interface Step {
  readonly statements: readonly string[]
  readonly end?: 'commit' | 'rollback'
}

/** Splits a script. @throws Error for a transaction that is left open or never began. Nothing has run then. */
export const stepsOf = (script: string): readonly Step[] => {
  const all = splitStatements(script)
  if (all.length === 0) throw new Error('There is no statement to run. Type one, such as SELECT 1.')
  if (all.length > STATEMENTS_MAX)
    throw new Error(
      `This script has ${all.length} statements, and the editor runs at most ${STATEMENTS_MAX}. Split it, or import it as a file.`,
    )
  const steps: Step[] = []
  let open: string[] | undefined
  for (const { sql } of all) {
    const kind = transactionControl(sql)?.kind
    if (kind === 'begin') {
      if (open !== undefined)
        throw new Error(
          'A BEGIN stands inside a transaction, so nothing was run. End the first one with COMMIT or ROLLBACK.',
        )
      open = []
    } else if (kind === 'commit' || kind === 'rollback') {
      if (open === undefined)
        throw new Error(
          `${kind.toUpperCase()} has no BEGIN before it, so nothing was run. Run the whole transaction at once.`,
        )
      steps.push({ statements: open, end: kind })
      open = undefined
    } else if (open === undefined) steps.push({ statements: [sql] })
    else open.push(sql)
  }
  if (open !== undefined) throw new Error('The transaction has no end, so nothing was run. Add COMMIT or ROLLBACK.')
  return steps
}

/** The nodes check each statement. What this page does not understand goes to them as a read, for their answer. */
const isWrite = (sql: string): boolean => {
  try {
    return !isRead(planStatement(sql, { sqlMaxBytes: Number.MAX_SAFE_INTEGER }))
  } catch {
    return false
  }
}

/** Runs steps in order, up to the first that fails. */
export async function* runSteps(
  database: Database,
  steps: readonly Step[],
  signal: AbortSignal,
): AsyncGenerator<readonly Outcome[]> {
  for (const { statements, end } of steps) {
    const outcomes =
      end === undefined
        ? [await runAlone(database, statements[0] ?? '', signal)]
        : await runTogether(database, { statements, end }, signal)
    yield outcomes
    if (outcomes.some(({ error }) => error !== undefined)) return
  }
}

const runAlone = async (database: Database, sql: string, signal: AbortSignal): Promise<Outcome> => {
  try {
    const result = await (isWrite(sql) ? database.execute(sql, [], { signal }) : database.query(sql, [], { signal }))
    return { ...result, sql, durationMs: result.meta.durationMs }
  } catch (error) {
    return { sql, error }
  }
}

const runTogether = async (
  database: Database,
  { statements, end }: Required<Step>,
  signal: AbortSignal,
): Promise<readonly Outcome[]> => {
  if (statements.length === 0) return []
  const transaction = database.begin()
  let results: readonly StatementOutcome[]
  try {
    results = await transaction.batch(statements, { signal })
  } catch (error) {
    await transaction.rollback().catch(() => undefined)
    const at = isDbClusterError(error) ? error.statementIndex : undefined
    return [{ sql: statements[at ?? -1] ?? statements.join(';\n'), error, isUndone: true }]
  }
  try {
    await transaction[end]()
  } catch (error) {
    // The error says whether the outcome is known.
    return [{ sql: end.toUpperCase(), error }]
  }
  return results.map((result, at) => ({ ...result, sql: statements[at] ?? '', isUndone: end === 'rollback' }))
}

/** The plan of each statement. Nothing runs, and a database that sleeps goes on sleeping. */
export const explain = async (database: Database, script: string, signal: AbortSignal): Promise<readonly Outcome[]> => {
  const outcomes: Outcome[] = []
  for (const sql of stepsOf(script).flatMap(({ statements }) => statements)) {
    const plan = /^explain\b/i.test(sql) ? sql : `EXPLAIN QUERY PLAN ${sql}`
    outcomes.push(
      await database.query(plan, [], { peek: true, signal }).then(
        ({ columns, values }) => ({ sql, columns, values }),
        (error: unknown) => ({ sql, error }),
      ),
    )
    if (signal.aborted) break
  }
  return outcomes
}
