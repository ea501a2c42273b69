import { originalOf } from '@dbcluster/metadata'
import { type DatabaseRecord, isOfLife, LIMITS } from '@dbcluster/protocol'
import { type Ancestor, decreedAncestors } from '../upgrader.js'

/*
 * An erasure covers all that a name has ever held. So a copy goes with a database only if all of that has come from this database.
 * Labels cannot show it: they outlast a replacement, and the names in them are used again. A copy stays if its records leave a doubt.
 */

/** Finds the record of a database of the same app, also of a deleted one. */
type RecordOf = (database: string) => DatabaseRecord | undefined

/**
 * Whether an erasure of `database` with copies takes `copy` too. The copy must stem from the last life of that name, and no copy
 * between the two may have become independent.
 */
export const goesWith = (recordOf: RecordOf, copy: DatabaseRecord, database: string): boolean => {
  const ancestors = ancestorsOf(copy)
  const at = ancestors.findIndex((one) => one.database === database && !one.partly)
  const [owner, record] = [ancestors[at], recordOf(database)]
  if (owner === undefined || record === undefined || !isOfLife(record, owner)) return false
  return ancestors.slice(at + 1).every((between) => isStillCopy(between, recordOf(between.database)))
}

/** The ancestors of a copy. A user makes a copy independent by removing its label, and then it has none. */
const ancestorsOf = (record: DatabaseRecord | undefined): readonly Ancestor[] => {
  const original = record && originalOf(record)
  if (record === undefined || original === undefined) return []
  return decreedAncestors(record, original)
}

const isStillCopy = ({ generation }: Ancestor, record: DatabaseRecord | undefined): boolean => {
  if (record === undefined || originalOf(record) === undefined) return false
  if (isOfLife(record, { generation })) return true
  // That life has ended with its labels. If it was independent and is not erased, the present life has no owner.
  return generation > (record.erasure?.generation ?? 0) && ancestorsOf(record).some(({ partly }) => !partly)
}

/**
 * The ancestors of a database that a branch, a restore or a promotion is about to make.
 * @param copy.generation the generation of the source that was copied; 0 for a backup of another network
 */
export const nextAncestors = (
  recordOf: RecordOf,
  { source, generation, target }: { readonly source: string; readonly generation: number; readonly target: string },
): Ancestor[] => {
  const before = recordOf(target)
  const earlier = ancestorsOf(before)
  if (generation === 0) return []
  if (source === target) return [...earlier]
  const line = [...ancestorsOf(recordOf(source)), { database: source, generation }]
  // A copy that returns to the name of its original becomes that original.
  const end = line.findIndex(({ database }) => database === target)
  const added = end < 0 ? line : line.slice(0, end)
  const isUnused = before === undefined || before.erasure?.generation === before.decree.generation
  const all = isUnused ? added : join(earlier, added)
  // The most distant ancestors are dropped, because each owner depends on all entries after it.
  return all.some(({ partly }) => !partly) ? all.slice(-LIMITS.earlierSources) : []
}

/** The ancestors of a name that holds the data of two copies. Only their common owners own all of it. */
const join = (a: readonly Ancestor[], b: readonly Ancestor[]): Ancestor[] => {
  const both = [...a, ...b]
  const joined = [...new Set(both.map(({ database }) => database))].map((database): Ancestor => {
    const same = both.filter((one) => one.database === database)
    const isOwner = same.length === 2 && same.every(({ partly }) => !partly)
    return { database, generation: Math.min(...same.map((one) => one.generation)), ...(!isOwner && { partly: true }) }
  })
  return [...joined.filter(({ partly }) => !partly), ...joined.filter(({ partly }) => partly)]
}
