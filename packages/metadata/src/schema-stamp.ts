import {
  type DatabaseRecord,
  EMPTY_HASH,
  RESTORED_LABEL,
  type SettingValues,
  type StampRecord,
} from '@dbcluster/protocol'
import { compareCanonical } from './canonical.js'
import { incrementClock } from './clock.js'
import { COPY_OF } from './erasure.js'
import { LABEL_PREFIX, settingValuesOf } from './settings.js'
import { isEmptyUntilStamped } from './upgrader.js'

const EMPTY_STAMP = `${EMPTY_HASH}.0.${EMPTY_HASH}`

/** The stamp of a database's schema. Undefined while no node has read it. */
export const stampOf = ({ schema, decree }: DatabaseRecord): string | undefined => {
  if (schema?.generation === decree.generation) return schema.stamp
  return isEmptyUntilStamped(decree) ? EMPTY_STAMP : decree.stamp
}

/** The database of which this one is a branch or a restored copy. */
export const originalOf = (record: DatabaseRecord): string | undefined => originalIn(settingValuesOf(record))

const originalIn = (values: SettingValues | undefined): string | undefined =>
  (values?.[`${LABEL_PREFIX}${RESTORED_LABEL}`] ?? values?.[`${LABEL_PREFIX}branch_of`])?.toString()

/** The template that the settings of a database suggest, such as those in its backup. */
export const templateIn = (values: SettingValues | undefined): string | undefined =>
  originalIn(values) === undefined ? values?.[COPY_OF]?.toString() : undefined

/** The template of a database's sign-up. Copies and replacements have another `COPY_OF`, so their decrees name it. */
export const templateOf = (record: DatabaseRecord): string | undefined => {
  const { template, origin, signUp } = record.decree
  if (template !== undefined) return template
  // A database that is restored into a new network keeps its `COPY_OF`.
  return signUp !== undefined || origin === undefined ? templateIn(settingValuesOf(record)) : undefined
}

/** The later stamp. Of two concurrent ones, either may be right, so each writer reads the database again. */
export const joinStamps = (a?: StampRecord, b?: StampRecord): StampRecord | undefined => {
  if (a === undefined || b === undefined) return a ?? b
  return (a.generation - b.generation || a.count - b.count || compareCanonical([a.stamp, a.atMs], [b.stamp, b.atMs])) <
    0
    ? b
    : a
}

/** Writes a stamp. Returns the same record if it has that stamp, or another generation. */
export const withStamp = (record: DatabaseRecord, actor: string, read: Omit<StampRecord, 'count'>): DatabaseRecord => {
  if (record.deleted || read.generation !== record.decree.generation || read.stamp === stampOf(record)) return record
  const schema = { ...read, count: (record.schema?.count ?? 0) + 1 }
  return { ...record, schema, clock: incrementClock(record.clock, actor) }
}
