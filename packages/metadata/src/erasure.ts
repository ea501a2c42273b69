import { type DatabaseRecord, type Decree, LIMITS, lifeOf, RESTORED_LABEL } from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { incrementClock } from './clock.js'
import { LABEL_PREFIX, settingValuesOf, withSettings } from './settings.js'

/** The order to erase a name, and the nodes that have yet to follow it. */
export type Erasure = NonNullable<DatabaseRecord['erasure']>

/** Among the settings of a database, the name of the one from which it was last copied. Users neither see nor change it. */
export const COPY_OF = 'copy_of'

const LINEAGE: readonly string[] = [COPY_OF, `${LABEL_PREFIX}branch_of`, `${LABEL_PREFIX}${RESTORED_LABEL}`]

/** The later generation wins. Within one, a node is pending only if both sides say so. Returns `a` itself if `b` adds nothing. */
export const joinErasures = (a?: Erasure, b?: Erasure): Erasure | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  if (a.generation !== b.generation) return a.generation > b.generation ? a : b
  const pending = [...new Set(a.pending)].filter((peerId) => b.pending.includes(peerId)).sort()
  return [a, b].find((side) => compareCanonical(side.pending, pending) === 0) ?? { generation: a.generation, pending }
}

/** Adds an erasure, or the news that some nodes have done it. Labels may hold a customer's data, so the settings of an erased database go too. */
export const withErasure = (record: DatabaseRecord, actor: string, change: Erasure): DatabaseRecord => {
  const erasure = joinErasures(record.erasure, { ...change, pending: [...change.pending].sort() })
  if (erasure === undefined || erasure === record.erasure) return record
  const erased = { ...record, erasure, clock: incrementClock(record.clock, actor) }
  if (!record.deleted || lifeOf(record) > erasure.generation) return erased
  const keys = Object.keys(settingValuesOf(record) ?? {}).filter((key) => !LINEAGE.includes(key))
  const cleared = withSettings(erased, actor, Object.fromEntries(keys.map((key) => [key, null])))
  return { ...cleared, decree: erasedDecree(record.decree, erasure.generation) }
}

/** A decree has the labels of a sign-up or a branch. Returns the same decree if it has no settings, or an erasure of this generation does not cover it. */
export const erasedDecree = (decree: Decree, generation: number): Decree => {
  const { settings, ...rest } = decree
  return settings === undefined || decree.generation > generation ? decree : rest
}

/** Whether a database has had a setting since its life began. {@link COPY_OF} does not count. */
export const wasConfigured = (record: DatabaseRecord): boolean => {
  const values = settingValuesOf(record)
  if (values === undefined) return false
  const isOnlyCopy = Object.keys(values).join() === COPY_OF
  return !isOnlyCopy || Object.keys(record.settings?.clock ?? {}).some((actor) => !actor.startsWith('decree/'))
}

/** The databases from which this one was copied, as their app knows them. */
export const sourcesOf = (record: DatabaseRecord): readonly string[] => {
  const values = settingValuesOf(record) ?? {}
  return LINEAGE.flatMap((key) => (values[key] === undefined ? [] : String(values[key])))
}

/** The sources of earlier generations whose backups are not erased. */
export const earlierSourcesOf = ({ decree, erasure }: DatabaseRecord): NonNullable<Decree['earlierSources']> =>
  (decree.earlierSources ?? []).filter(({ generation }) => generation > (erasure?.generation ?? 0))

/** The `earlierSources` for the decree that follows this record. An erasure of one of them must still list this name. */
export const inheritedSources = (record: DatabaseRecord | undefined): Decree['earlierSources'] => {
  if (record === undefined) return undefined
  const { generation } = record.decree
  // Erased generations stay, because they link their sources to their copies.
  const own = record.established ? [...new Set(sourcesOf(record))] : []
  const sources = [
    ...(record.decree.earlierSources ?? []).filter(({ database }) => !own.includes(database)),
    ...own.map((database) => ({ database, generation })),
  ]
  return sources.length === 0 ? undefined : sources.slice(-LIMITS.earlierSources)
}
