import { isRead } from '@dbcluster/sql'
import type { CheckedStatement } from '../../check-statements.js'
import { checkVersion } from '../../entries/data-version.js'
import { withExactRows } from '../../entries/exact-rows.js'
import { UNDO, writeUnits } from '../../entries/write-units.js'
import type { Execution } from '../../execution.js'
import { resultColumns } from '../../lookups/result-columns.js'
import { firstFailure } from '../../results.js'
import { withExactCodes } from '../../writes/exact-codes.js'
import { tryWithoutForeignKeys } from '../../writes/without-foreign-keys.js'
import { differs } from '../commit-failure.js'
import { type Fence, type FencedOutcome, readFenced } from './read-fenced.js'
import { rollsBack } from './rolls-back.js'

interface Next extends Fence {
  /** The writes that the transaction has run so far. */
  readonly earlier: readonly CheckedStatement[]
  /** The new statements, rewritten for rqlited. */
  readonly statements: readonly CheckedStatement[]
}

/**
 * Runs the next statements of an open transaction without a private view. A transaction without writes simply reads the replica's file.
 * Otherwise rqlited repeats the transaction's earlier writes, runs the new statements, and rolls everything back. This costs one Raft log entry.
 * @returns the outcomes of the new statements, and whether a failure among them ends the transaction
 * @throws DbClusterError `SQLITE_BUSY_SNAPSHOT`, or the error of a failed request to the replica
 */
export const runWithoutView = async (
  execution: Execution,
  { earlier, statements, ...fence }: Next,
): Promise<FencedOutcome & { readonly isOver: boolean }> => {
  const all = [...earlier, ...statements]
  if (all.every(({ plan }) => isRead(plan))) return { isOver: false, ...(await readFenced(execution, all, fence)) }
  const { database, deadline, suspendsForeignKeys } = execution
  const given = all.map((one) => one.given ?? one)
  const planned = withExactRows(all, await resultColumns(execution, { given, sent: all }, earlier.length))
  const units = writeUnits(planned, true, { versionCheck: checkVersion(fence.version) })
  const results = await (suspendsForeignKeys === true
    ? tryWithoutForeignKeys(execution, units.statements)
    : database.commit([...units.statements, UNDO], { deadline, transaction: true, returnsRows: true }))
  const ran = units.collect(results.slice(0, units.statements.length))
  const outcomes = await withExactCodes(execution, ran, { statements: given, atomicity: 'transaction' })
  const failure = firstFailure(outcomes)
  if (failure !== undefined && failure.at < earlier.length) throw differs(execution, failure.error)
  const isOver = failure !== undefined && (await rollsBack(execution, all.slice(0, outcomes.length), failure.error))
  return { version: Number(results[0]?.rows[0]?.[0]), outcomes: outcomes.slice(earlier.length), isOver }
}
