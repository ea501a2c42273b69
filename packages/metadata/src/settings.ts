import {
  compareText,
  type DatabaseRecord,
  type DatabaseSettings,
  type Decree,
  SETTING_ROWS,
  type SettingEntry,
  type SettingsRecord,
  type SettingValue,
  type SettingValues,
} from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { clockEntry, EMPTY_CLOCK, joinClocks } from './clock.js'
import { stamp } from './stamped.js'

/** In front of a label's key, where labels stand among the other settings. */
export const LABEL_PREFIX = 'labels.'

const DEFAULTS: DatabaseSettings = Object.freeze({ readOnly: false, protected: false, labels: Object.freeze({}) })

/** The settings of a database. Those of a deleted database of the same name do not count. */
export const settingsOf = (record: DatabaseRecord | undefined): DatabaseSettings => {
  if (record?.settings === undefined) return DEFAULTS
  const values = settingValuesOf(record) ?? {}
  const labels: Record<string, string> = {}
  for (const [key, value] of Object.entries(values))
    if (key.startsWith(LABEL_PREFIX)) labels[key.slice(LABEL_PREFIX.length)] = String(value)
  const set: Record<string, SettingValue> = {}
  for (const { name, kind, property } of SETTING_ROWS) {
    const value = values[name]
    if (value !== undefined && typeof value === (kind === 'switch' ? 'boolean' : 'number')) set[property] = value
  }
  return { readOnly: false, protected: false, ...set, labels }
}

/** The values that are set, by key. Undefined if this database never had a setting. */
export const settingValuesOf = (record: DatabaseRecord): SettingValues | undefined =>
  valuesOf(ownSettings(record), record.decree)

/** The same for a generation that has ended. The record keeps those of a deleted database until the next one of its name gets some. */
export const formerSettingValues = (record: DatabaseRecord, generation: number): SettingValues | undefined => {
  if (generation >= originOf(record)) return settingValuesOf(record)
  return (record.settings?.origin ?? 0) <= generation ? valuesOf(record.settings, record.decree) : undefined
}

/** Sets values, and removes those that are null. Returns the same record if that changes nothing. */
export const withSettings = (
  record: DatabaseRecord,
  actor: string,
  change: SettingValues<SettingValue | null>,
): DatabaseRecord => {
  const present = new Map(Object.entries(settingValuesOf(record) ?? {}))
  const changed = new Map(Object.entries(change).filter(([key, value]) => value !== (present.get(key) ?? null)))
  if (changed.size === 0) return record
  const before = ownSettings(record) ?? { origin: originOf(record), entries: [], clock: EMPTY_CLOCK }
  const { register, clock } = stamp(null, { actor, clock: record.clock, previous: { value: null, ...before } })
  const count = clockEntry(clock, actor)
  const added = [...changed].flatMap(([key, value]) =>
    value === null ? [] : { key, value: stored(key, value, record.decree), actor, count },
  )
  const entries = [...before.entries.filter(({ key }) => !changed.has(key)), ...added].sort(compareEntries)
  return { ...record, settings: { ...before, entries, clock: register.clock }, clock }
}

/**
 * Adds the settings that the decree of an established database names, instead of inherited ones. Every node that does so writes the same entries, so they merge
 * into one, and a later change removes them for good.
 */
export const withFirstSettings = (record: DatabaseRecord): DatabaseRecord => {
  const { decree } = record
  if (decree.settings === undefined || !record.established) return record
  const actor = `decree/${decree.clusterId}`
  const first = Object.entries(decree.settings).map(([key, value]) => ({
    key,
    value: stored(key, value, decree),
    actor,
    count: 1,
  }))
  const before = ownSettings(record) ?? { origin: originOf(record), entries: [], clock: EMPTY_CLOCK }
  if (clockEntry(before.clock, actor) > 0 || (record.settings?.origin ?? 0) > before.origin) return record
  const inherited = before.entries.filter(({ key }) => !first.some((entry) => entry.key === key))
  const entries = [...inherited, ...first].sort(compareEntries)
  return { ...record, settings: { ...before, entries, clock: { ...before.clock, [actor]: 1 } } }
}

/** Lets the settings outlive the deletion of the present generation. Returns the same record if there are none. */
export const withSettingsKept = (record: DatabaseRecord): DatabaseRecord => {
  const settings = ownSettings(record)
  const { generation } = record.decree
  if (settings === undefined || (settings.outlives ?? 0) >= generation) return record
  return { ...record, settings: { ...settings, outlives: generation } }
}

/**
 * The `origin` for the decree that follows this record. A database passes its settings on, unless a user has deleted it. A creation
 * that never ended passes on what it has inherited.
 */
export const inheritedOrigin = (record: DatabaseRecord | undefined): number | undefined => {
  if (record === undefined || !record.established) return record?.decree.origin
  return !record.deleted || record.settings?.outlives === record.decree.generation ? originOf(record) : undefined
}

/**
 * The join of two records' settings. The later origin wins as a whole. Within one origin they form an observed-remove set: an entry
 * stays unless the other side has seen it and no longer has it (DESIGN.md, "Settings").
 */
export const joinSettings = (a?: SettingsRecord, b?: SettingsRecord): SettingsRecord | undefined => {
  if (a === undefined || b === undefined || a === b) return a ?? b
  if (a.origin !== b.origin) return a.origin > b.origin ? a : b
  const isNewTo = ({ clock }: SettingsRecord, entry: SettingEntry): boolean =>
    entry.count > clockEntry(clock, entry.actor)
  const entries = [
    ...a.entries.filter((entry) => isNewTo(b, entry) || b.entries.some((other) => compareEntries(entry, other) === 0)),
    ...b.entries.filter((entry) => isNewTo(a, entry)),
  ].sort(compareEntries)
  const outlives = Math.max(a.outlives ?? 0, b.outlives ?? 0)
  const joined = { origin: a.origin, entries, clock: joinClocks(a.clock, b.clock), ...(outlives > 0 && { outlives }) }
  return [a, b].find((side) => compareCanonical(side, joined) === 0) ?? joined
}

const originOf = ({ decree }: DatabaseRecord): number => decree.origin ?? decree.generation

const ownSettings = (record: DatabaseRecord): SettingsRecord | undefined =>
  record.settings?.origin === originOf(record) ? record.settings : undefined

/** An expiry is stored as `TIME@CLUSTERID`. So it does not apply to a database that inherits the other settings. */
const stored = (key: string, value: SettingValue, { clusterId }: Decree): SettingValue =>
  key === 'expires_at' ? `${value}@${clusterId}` : value

const valuesOf = (settings: SettingsRecord | undefined, decree: Decree): SettingValues | undefined =>
  settings &&
  Object.fromEntries(
    settings.entries.flatMap(({ key, value }): [string, SettingValue][] => {
      if (key !== 'expires_at') return [[key, value]]
      const [atMs, clusterId] = String(value).split('@')
      return clusterId === decree.clusterId ? [[key, Number(atMs)]] : []
    }),
  )

const compareEntries = (a: SettingEntry, b: SettingEntry): number =>
  compareText(a.key, b.key) || a.count - b.count || compareText(a.actor, b.actor) || compareCanonical(a.value, b.value)
