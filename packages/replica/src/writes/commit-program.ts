import { returnsOwnRows } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { checkVersion } from '../entries/data-version.js'
import { afterFailedDefinition, withExactRows } from '../entries/exact-rows.js'
import { writeUnits } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import { knownSchema } from '../lookups/known-schema.js'
import { resultColumns } from '../lookups/result-columns.js'
import type { Program } from '../program.js'
import { type Description, needsColumns } from '../reads/describe.js'
import type { StatementOutcome } from '../results.js'
import { runWithoutForeignKeys } from './without-foreign-keys.js'

/**
 * Commits a write as one Raft log entry, which may also contain the writes of other callers.
 * @param sent the program's statements after the rewrite
 * @throws DbClusterError the errors of `LocalDatabase.commit`; `SQLITE_BUSY_SNAPSHOT` if the data has changed since `program.version`
 */
export const commitProgram = async (
  execution: Execution,
  program: Program,
  sent: readonly CheckedStatement[],
): Promise<readonly StatementOutcome[]> => {
  const { database, deadline, caller } = execution
  const { statements: given, atomicity, key, version } = program
  const versionCheck = version === undefined ? undefined : checkVersion(version)
  if (!program.foreignKeys) return runWithoutForeignKeys(execution, sent, versionCheck?.sql)

  // The commit of an open transaction needs no result rows, because the caller received them when each statement ran.
  const wantsRows = version === undefined && sent.some(needsColumns)
  const descriptions = wantsRows ? await resultColumns(execution, { given, sent }) : []
  const planned = withExactRows(sent, descriptions)
  const [only] = planned
  if (only !== undefined && fitsGroup(program, descriptions[0]))
    return [await database.group.write(only, deadline, caller)]

  const transaction = atomicity === 'transaction' || key !== undefined
  const units = writeUnits(planned, transaction, {
    versionCheck,
    proves: database.proves,
    nowMs: database.time.nowMs(),
  })
  const { statements, collect, sentBy, ...layout } = units
  const outcomes = collect(
    await database.commit(statements, { deadline, transaction, writes: sentBy(caller), ...layout }),
  )
  if (atomicity !== 'batch') return outcomes
  return afterFailedDefinition(outcomes, { statements: sent, descriptions }, () => knownSchema(execution))
}

/**
 * Whether a write may share a transaction with other callers' writes (a group commit). VACUUM may not, because it cannot run in a transaction.
 * Nor may a write whose result could be large, because an oversized result would make the whole group fail.
 */
const fitsGroup = ({ atomicity, statements: [only] }: Program, description: Description | undefined): boolean => {
  if (atomicity !== 'single' || only === undefined) return false
  if (description === undefined) return only.plan.verb !== 'VACUUM'
  return 'mayBeLarge' in description && description.mayBeLarge === false && returnsOwnRows(only.plan)
}
