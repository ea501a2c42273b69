/**
 * All that this package knows about the records of earlier releases. Nodes compare the hashes of records, so a record keeps the form
 * in which it was decided. These functions give its fields in today's form.
 */
import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import { COPY_OF } from './erasure.js'
import { settingValuesOf } from './settings.js'

/** The state in which the data of a copy has left another database. */
export type BranchPoint = NonNullable<Decree['branchPoints']>[number]

/** The branch points of a copy, the most distant first. A branch of level 5 has only that in its own source. */
export const branchPointsOf = (record: DatabaseRecord | undefined): readonly BranchPoint[] => {
  const { branchPoints, branchPoint } = record?.decree ?? {}
  if (branchPoints !== undefined) return branchPoints
  const source = record && settingValuesOf(record)?.[COPY_OF]
  return branchPoint === undefined || source === undefined ? [] : [{ database: String(source), ...branchPoint }]
}

/** Whether a database is empty until its record has a stamp. Below level 5, nodes changed schemas without stamping them. */
export const isEmptyUntilStamped = ({ byFiles, seed }: Decree): boolean => byFiles === true && seed === undefined
