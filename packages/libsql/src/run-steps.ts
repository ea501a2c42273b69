import { DbClusterError, isDbClusterError, isStatementRefusal, toDbClusterError } from '@dbcluster/protocol'
import { refersTo } from './conditions.js'
import type { Connection } from './connection.js'
import { type Executor, hasFailed, type Outcome, type Statement } from './executor.js'
import { type Ahead, DONE, Progress, type StepOutcome } from './progress.js'
import type { Step } from './steps.js'

/**
 * Runs the steps of a batch as one connection to SQLite would, in as few requests as possible: a transaction from BEGIN to COMMIT is
 * one, and so are statements that follow each other.
 * @throws DbClusterError as the functions of `Executor` do
 */
export const runSteps = async (connection: Connection, steps: readonly Step[]): Promise<readonly StepOutcome[]> => {
  const progress = new Progress(steps, connection.autocommit)
  try {
    for (let step = progress.next; step !== undefined; step = progress.next) await runStep(connection, progress, step)
    return progress.outcomes
  } catch (error) {
    // The error does not say how far the batch got, and the client may have sent the rest of its transaction already.
    if (leavesOpen(steps.slice(progress.states.length))) await connection.abort(toDbClusterError(error))
    throw error
  }
}

const runStep = async (connection: Connection, progress: Progress, step: Step): Promise<void> => {
  if (!progress.runs(step)) progress.push(undefined)
  else if (step.kind === 'fault') progress.push({ error: step.error })
  else if (step.kind === 'foreignKeys') {
    // SQLite, too, ignores it within a transaction.
    if (progress.autocommit) connection.foreignKeys = step.on
    progress.push(DONE)
  } else if (step.kind === 'begin' && progress.autocommit) await begin(connection, progress, step.immediate)
  else if (step.kind === 'statement' && progress.autocommit) await runStatements(connection, progress)
  else if (step.kind === 'begin' || progress.autocommit) progress.push({ error: outOfPlace(step) })
  else await goOn(connection, progress, step)
}

/** Whether steps begin a transaction that they do not commit. */
const leavesOpen = (steps: readonly Step[]): boolean =>
  steps.findLast(({ kind }) => kind === 'begin' || kind === 'commit')?.kind === 'begin'

/** Runs the next statement, and with it those that follow if it succeeds. */
const runStatements = async ({ executor, foreignKeys }: Connection, progress: Progress): Promise<void> => {
  const ahead = progress.ahead()
  const [first] = ahead.statements
  if (!foreignKeys && first?.isRead === false) {
    const [outcome] = await executor.together([first], false)
    return progress.push(outcome)
  }
  const from = progress.states.length
  const isChain = ahead.steps.some(({ step }) => refersTo(step.condition, from))
  const outcomes = isChain
    ? await untilFailure(executor, ahead.statements)
    : await untilRefusal(executor, ahead.statements)
  progress.pushAll(ahead, outcomes, isChain)
}

/** Runs each statement by itself, up to one that a node refuses. */
const untilRefusal = async (executor: Executor, statements: readonly Statement[]): Promise<readonly Outcome[]> => {
  try {
    return await executor.each(statements)
  } catch (thrown) {
    const { at, error } = refusalIn(thrown)
    const before = at === 0 ? [] : await untilRefusal(executor, statements.slice(0, at))
    return before.length < at ? before : [...before, { error }]
  }
}

/** A node runs nothing of a request in which it refuses one statement. @throws any other error */
const refusalIn = (thrown: unknown): { readonly at: number; readonly error: DbClusterError } => {
  if (!isDbClusterError(thrown) || !isStatementRefusal(thrown) || thrown.statementIndex === undefined) throw thrown
  return { at: thrown.statementIndex, error: thrown }
}

/** Runs statements in order, up to the one that fails. */
const untilFailure = async (executor: Executor, statements: readonly Statement[]): Promise<readonly Outcome[]> => {
  if (statements.length === 1) return executor.each(statements)
  const outcomes = await executor.together(statements, true).catch((thrown: unknown) => {
    const { at, error } = refusalIn(thrown)
    return [...statements.slice(0, at).map(() => DONE), { error }]
  })
  const last = outcomes.at(-1)
  if (last === undefined || !hasFailed(last) || outcomes.length === 1) return outcomes
  // The failure has undone those before it. They run once more without it, and others may have written meanwhile.
  const before = await untilFailure(executor, statements.slice(0, outcomes.length - 1))
  return before.some(hasFailed) ? before : [...before, last]
}

/** Begins a transaction. If it ends in the same batch, it need not stay open. */
const begin = async (connection: Connection, progress: Progress, immediate: boolean): Promise<void> => {
  const ahead = progress.ahead(true)
  if (ahead.end?.kind === 'commit' && (await isSettledAtOnce(connection, progress, ahead))) return
  if (!connection.foreignKeys) return progress.push({ error: unsupportedWithoutForeignKeys() })
  connection.begin(immediate)
  progress.push(DONE)
  progress.autocommit = false
}

/** Runs a whole transaction as one request. @returns whether what comes next agrees with what has become of it */
const isSettledAtOnce = async (connection: Connection, progress: Progress, ahead: Ahead): Promise<boolean> => {
  const from = progress.states.length
  const outcomes = await outcomesOf(connection, ahead.statements)
  if (outcomes === undefined) return false
  progress.push(DONE)
  progress.pushAll(ahead, outcomes, true)
  if (!outcomes.some(hasFailed)) {
    progress.push(DONE)
    return true
  }
  // Nothing of it is there. That is right if the client rolls it back now; any other step wants what came before the failure.
  progress.autocommit = false
  while (progress.next !== undefined && !progress.runs(progress.next)) progress.push(undefined)
  if (progress.next?.kind === 'rollback') {
    connection.begin(false)
    return true
  }
  progress.rewind(from, true)
  return false
}

/** Undefined where the commit failed, or a node refused a statement: only an open transaction shows what the others give. */
const outcomesOf = async (
  { executor, foreignKeys }: Connection,
  statements: readonly Statement[],
): Promise<readonly Outcome[] | undefined> => {
  if (statements.length === 0) return []
  try {
    return await executor.together(statements, foreignKeys)
  } catch (error) {
    if (!isDbClusterError(error)) throw error
    if (error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY' || (foreignKeys && isStatementRefusal(error))) return undefined
    throw error
  }
}

/** Goes on in the open transaction: with statements, its end, or both. */
const goOn = async (connection: Connection, progress: Progress, step: Step): Promise<void> => {
  if (step.kind === 'rollback') {
    await connection.rollback()
    progress.push(DONE)
  } else {
    const ahead = progress.ahead()
    const commits = ahead.end?.kind === 'commit'
    const outcomes = await connection.run(ahead.statements, commits ? 'commit' : undefined)
    progress.pushAll(ahead, outcomes, true)
    if (commits && !outcomes.slice(0, ahead.statements.length).some(hasFailed)) {
      progress.push(outcomes[ahead.statements.length] ?? DONE)
    }
  }
  progress.autocommit = connection.autocommit
}

const unsupportedWithoutForeignKeys = (): DbClusterError =>
  new DbClusterError('SQL_FORBIDDEN', 'without foreign keys, a transaction must begin and end in the same batch', {
    hint: 'send PRAGMA foreign_keys=OFF with BEGIN, all statements and COMMIT, as migrate() of libSQL clients does',
  })

/** In SQLite's words. */
const outOfPlace = ({ kind }: Step): DbClusterError => {
  if (kind === 'begin') return new DbClusterError('SQL_ERROR', 'cannot start a transaction within a transaction')
  return new DbClusterError('SQL_ERROR', `cannot ${kind} - no transaction is active`)
}
