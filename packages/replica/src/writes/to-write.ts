import { mapInSlices } from '@dbcluster/base'
import type { CheckedStatement } from '../check-statements.js'
import { checkVersion } from '../entries/data-version.js'
import { afterFailedDefinition, withExactRows } from '../entries/exact-rows.js'
import { writeUnits } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import { knownSchema, type LeaderSchema } from '../lookups/known-schema.js'
import { resultColumns } from '../lookups/result-columns.js'
import type { Program } from '../program.js'
import { needsColumns } from '../reads/describe.js'
import type { SmallWrite } from './small-write.js'
import { runWithoutForeignKeys } from './without-foreign-keys.js'
import type { LoneWrite, Member } from './write.js'

/** A write as a member of a group. @param sent the program's statements after the rewrite */
export const memberOf = (
  { caller, deadline, foreignKeys }: Execution,
  { atomicity, key, version }: Program,
  sent: readonly CheckedStatement[],
  { small, schema }: { readonly small: SmallWrite; readonly schema: LeaderSchema },
): Member => ({
  planned: withExactRows(sent, small.descriptions, small.guards),
  isAtomic: atomicity === 'transaction' || key !== undefined,
  versionCheck: version === undefined ? undefined : checkVersion(version),
  caller,
  deadline,
  isGuarded: small.guards.length > 0,
  hasDeferredKeys: foreignKeys && schema.effects.hasDeferredKeys,
})

/**
 * A write with its own entry of the Raft log. Its `send` throws the errors of `LocalDatabase.commit`, and `SQLITE_BUSY_SNAPSHOT` if the
 * data has changed since `program.version`.
 * @param sent the program's statements after the rewrite
 */
export const loneWriteOf = async (
  execution: Execution,
  program: Program,
  sent: readonly CheckedStatement[],
): Promise<LoneWrite> => {
  const { database, deadline, caller } = execution
  const { statements: given, atomicity, key, version } = program
  const versionCheck = version === undefined ? undefined : checkVersion(version)
  if (!program.foreignKeys) return { deadline, send: () => runWithoutForeignKeys(execution, sent, versionCheck?.sql) }

  // The commit of an open transaction needs no result rows, because the caller received them when each statement ran.
  const wantsRows = version === undefined && sent.some(needsColumns)
  const descriptions = wantsRows ? await resultColumns(execution, { given, sent }) : []
  const planned = (await mapInSlices(sent, (statement, at) => withExactRows([statement], [descriptions[at]]))).flat()
  const transaction = atomicity === 'transaction' || key !== undefined
  const send: LoneWrite['send'] = async () => {
    const { statements, collect, sentBy, ...layout } = writeUnits(planned, transaction, {
      versionCheck,
      ...database.layout(),
    })
    const outcomes = collect(
      await database.commit(statements, { deadline, transaction, writes: sentBy(caller), ...layout }),
    )
    if (atomicity !== 'batch') return outcomes
    return afterFailedDefinition(outcomes, { statements: sent, descriptions }, () => knownSchema(execution))
  }
  return { deadline, send }
}
