/** All that this package knows about the forms of earlier releases: the records of jobs, and the owners of copies. */
import { COPY_OF, settingValuesOf, sourcesOf } from '@dbcluster/metadata'
import type { DatabaseRecord, Decree, JobInfo } from '@dbcluster/protocol'

/** A database from which the data of a copy has come. */
export type Ancestor = NonNullable<Decree['ancestors']>[number]

/** Whether the file of a job is deleted once it is read. Release 0.4.0 stored sign-ups, and nothing updates those files now. */
export const isObsoleteJobFile = ({ kind }: JobInfo): boolean => kind === 'create'

/** The ancestors of a copy, whichever release has made it. Its decree keeps the form in which it was decided. */
export const decreedAncestors = (record: DatabaseRecord, original: string): readonly Ancestor[] =>
  record.decree.ancestors ?? ancestorsByName(record, original)

/** Releases up to 0.5.0 stored at most names. The first generation stands in for the unknown one, so a name that was used again owns nothing. */
const ancestorsByName = (record: DatabaseRecord, original: string): readonly Ancestor[] => {
  const { generation, branchPoint, byFiles, owners } = record.decree
  // Only the first database of a name is certain to have had no other source.
  const isFirst = generation === 1
  // From level 5 on, a copy without a list has come from another network, where the name of its original may have had another owner.
  const isPlain = isFirst && !byFiles && sourcesOf(record).every((source) => source === original)
  const names = owners ?? (isPlain ? [original] : [])
  const source = settingValuesOf(record)?.[COPY_OF]?.toString() ?? original
  const named = (database: string): Ancestor => ({
    database,
    generation: (isFirst && database === source && branchPoint?.generation) || 1,
  })
  return [...names.map(named), ...(names.includes(source) ? [] : [{ ...named(source), partly: true as const }])]
}
