import { sourcesOf } from '@dbcluster/metadata'
import { originalOf } from '@dbcluster/metadata/internal'
import { type DatabaseRecord, type Decree, LIMITS } from '@dbcluster/protocol'

/*
 * An erasure covers all that a name has ever held. So a copy goes with a database only if all of that has come from this database.
 * Labels cannot show it: they outlast a replacement, and the names in them are used again.
 */

/** The databases whose erasure with copies takes this one too. A user makes a copy independent by removing its label. */
export const ownersOf = (record: DatabaseRecord | undefined): readonly string[] => {
  const original = record && originalOf(record)
  if (record === undefined || original === undefined) return []
  const { owners, generation } = record.decree
  // Copies of earlier releases have no list. Only the first database of a name is certain to have had no other source.
  return owners ?? (generation === 1 && sourcesOf(record).every((source) => source === original) ? [original] : [])
}

/** The owners of a database that a branch, a restore or a promotion is about to make. @param recordOf also finds deleted databases */
export const nextOwners = (
  recordOf: (database: string) => DatabaseRecord | undefined,
  { source, target }: { readonly source: string; readonly target: string },
): Pick<Decree, 'owners'> => {
  const before = recordOf(target)
  if (source === target) return before === undefined ? {} : { owners: [...ownersOf(before)] }
  const ancestors = [...ownersOf(recordOf(source)), source]
  // A copy that returns to the name of its original becomes that original.
  const owners = ancestors.slice(0, ancestors.includes(target) ? ancestors.indexOf(target) : LIMITS.earlierSources)
  const isUnused = before === undefined || before.erasure?.generation === before.decree.generation
  return { owners: isUnused ? owners : owners.filter((owner) => ownersOf(before).includes(owner)) }
}
