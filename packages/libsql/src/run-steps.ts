import { Slices } from '@dbcluster/base'
import { DbClusterError, isDbClusterError, isStatementRefusal, toDbClusterError } from '@dbcluster/protocol'
import { untilFailure, untilRefusal } from './autocommit.js'
import { refersTo } from './conditions.js'
import type { Connection } from './connection.js'
import { hasFailed, type Outcome, type Statement } from './executor.js'
import { mayWrite, switchKeysOff, switchKeysOn, withdrawPragma } from './foreign-keys.js'
import { type Ahead, DONE, Progress, type StepOutcome } from './progress.js'
import { commits, type Session, savepointsAfter } from './session.js'
import type { Step } from './steps.js'

/**
 * Runs the steps of a batch as one connection to SQLite would, in as few requests as possible: a transaction from BEGIN to COMMIT is
 * one, and so are statements that follow each other.
 * @throws DbClusterError as the functions of `Executor` do
 */
export const runSteps = async (connection: Connection, steps: readonly Step[]): Promise<readonly StepOutcome[]> => {
  const progress = new Progress(steps, connection)
  const slices = new Slices()
  try {
    for (let step = progress.next; step !== undefined; step = progress.next) {
      if (slices.isOver) await slices.next()
      await runStep(connection, progress, step)
    }
    return progress.outcomes
  } catch (error) {
    // The error does not say how far the batch got, and the client may have sent the rest of its transaction already.
    if (leavesOpen(steps.slice(progress.states.length))) await connection.abort(toDbClusterError(error))
    throw error
  }
}

const runStep = async (connection: Connection, progress: Progress, step: Step): Promise<void> => {
  const rest = (): readonly Step[] => progress.steps.slice(progress.states.length)
  if (!progress.runs(step)) progress.push(undefined)
  else if (step.kind === 'fault') progress.push({ error: step.error })
  else if (step.kind === 'blank') progress.push(DONE)
  // SQLite, too, ignores the PRAGMA within a transaction.
  else if (step.kind === 'foreignKeys' && !progress.autocommit) progress.push(DONE)
  else if (step.kind === 'foreignKeys')
    progress.push(await (step.on ? switchKeysOn(connection) : switchKeysOff(connection, rest())))
  else {
    if (connection.session.isReported && rest().some(mayWrite)) await withdrawPragma(connection)
    await (progress.autocommit ? runOutside : runWithin)(connection, progress, step)
  }
}

/** Whether steps begin a transaction that they do not commit. */
const leavesOpen = (steps: readonly Step[]): boolean => {
  let isOpen = false
  let savepoints: Session['savepoints']
  for (const step of steps) {
    if (!isOpen) savepoints = step.kind === 'savepoint' ? [] : undefined
    isOpen = isOpen ? !commits(savepoints, step) : step.kind === 'begin' || step.kind === 'savepoint'
    savepoints = savepointsAfter(savepoints, step)
  }
  return isOpen
}

/** Runs a step while no transaction is open. Errors are in SQLite's words. */
const runOutside = async (connection: Connection, progress: Progress, step: Step): Promise<void> => {
  switch (step.kind) {
    case 'begin':
      Object.assign(connection.session, { readOnly: step.readOnly === true, savepoints: undefined })
      return begin(connection, progress, step.immediate)
    case 'savepoint':
      // It begins a transaction, and is its first statement.
      Object.assign(connection.session, { readOnly: false, savepoints: [] })
      connection.begin(false)
      progress.autocommit = false
      return runWithin(connection, progress, step)
    case 'statement':
      // A node would accept it among statements that travel as one transaction, and its table would end with that request.
      if (step.refusalOutside !== undefined) return progress.push({ error: step.refusalOutside })
      if (step.plan.verb !== 'VACUUM') return runStatements(connection, progress)
      // Statements that travel together may be a transaction, which VACUUM cannot be in.
      return progress.push((await connection.executor.each([step.statement]))[0])
    case 'release':
    case 'rollbackTo':
      return progress.push(sqlError(`no such savepoint: ${step.name}`))
    default:
      return progress.push(sqlError(`cannot ${step.kind} - no transaction is active`))
  }
}

/** Runs the next statement, and with it those that follow if it succeeds. */
const runStatements = async (connection: Connection, progress: Progress): Promise<void> => {
  const ahead = progress.ahead()
  const from = progress.states.length
  const isChain = ahead.steps.some(({ step }) => refersTo(step.condition, from))
  progress.pushAll(ahead, await (isChain ? untilFailure : untilRefusal)(connection, ahead.statements), isChain)
}

/** Begins a transaction. If it ends in the same batch, it need not stay open. */
const begin = async (connection: Connection, progress: Progress, immediate: boolean): Promise<void> => {
  const ahead = progress.ahead(true)
  if (ahead.commits && (await isSettledAtOnce(connection, progress, ahead))) return
  connection.begin(immediate)
  progress.push(DONE)
  progress.autocommit = false
}

/** Runs a whole transaction as one request. @returns whether what comes next agrees with what has become of it */
const isSettledAtOnce = async (connection: Connection, progress: Progress, ahead: Ahead): Promise<boolean> => {
  const mark = progress.mark()
  const outcomes = await outcomesOf(connection, ahead.statements)
  if (outcomes === undefined) return false
  progress.push(DONE)
  progress.pushAll(ahead, outcomes, true)
  const failure = outcomes.find(hasFailed)
  if (failure === undefined) {
    progress.push(DONE)
    return true
  }
  // Nothing of it is there. That is right if the client rolls it back now; any other step wants what came before the failure.
  progress.autocommit = false
  while (progress.next !== undefined && !progress.runs(progress.next)) progress.push(undefined)
  if (progress.next?.kind === 'rollback') connection.begin(false)
  // A migration may copy large tables. It does not run once more only for the client to close the stream.
  else if (progress.next === undefined && !connection.session.foreignKeys) await connection.abort(failure.error)
  else {
    progress.rewind(mark)
    return false
  }
  return true
}

/** Undefined where the commit failed, or a node refused a statement: only an open transaction shows what the others give. */
const outcomesOf = async (
  connection: Connection,
  statements: readonly Statement[],
): Promise<readonly Outcome[] | undefined> => {
  if (statements.length === 0) return []
  try {
    return await connection.together(statements)
  } catch (error) {
    if (isDbClusterError(error) && isStatementRefusal(error)) return undefined
    throw error
  }
}

/** Goes on in the open transaction: with statements, its end, or both. */
const runWithin = async (connection: Connection, progress: Progress, step: Step): Promise<void> => {
  if (step.kind === 'begin') return progress.push(sqlError('cannot start a transaction within a transaction'))
  if (step.kind === 'statement' && !step.statement.isRead && connection.session.readOnly) {
    const message = 'attempt to write a readonly database: the transaction has the mode read'
    return progress.push({ error: new DbClusterError('SQLITE_READONLY', message) })
  }
  if (step.kind === 'rollback') {
    await connection.rollback()
    progress.push(DONE)
  } else {
    const ahead = progress.ahead()
    const outcomes = await connection.run(ahead.statements, ahead.commits ? 'commit' : undefined)
    progress.pushAll(ahead, outcomes, true)
    if (ahead.commits && !outcomes.slice(0, ahead.statements.length).some(hasFailed)) {
      progress.push(outcomes[ahead.statements.length] ?? DONE)
    }
  }
  progress.autocommit = connection.autocommit
}

const sqlError = (message: string): Outcome => ({ error: new DbClusterError('SQL_ERROR', message) })
