import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { SETTING_NAMES } from '../settings/settings.js'
import { VectorClockSchema } from './clock-schema.js'

const closed = { additionalProperties: false } as const

/** One entry for each label, and for each other setting. Each member may add all of them while the network is split. */
const ENTRIES_MAX = (SETTING_NAMES.length - 1 + LIMITS.labels) * LIMITS.rosterMembers

/** The name of a setting, such as `max_size`, or `labels.` and the key of a label. */
export const SettingKeySchema = Type.String({ minLength: 1, maxLength: 'labels.'.length + LIMITS.labelKeyChars })

/** Milliseconds or bytes, a switch that is on, or the text of a label. */
export const SettingValueSchema = Type.Union([
  Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER }),
  Type.Literal(true),
  Type.String({ maxLength: LIMITS.labelValueChars }),
])
export type SettingValue = Static<typeof SettingValueSchema>

const SettingEntrySchema = Type.Object(
  {
    key: SettingKeySchema,
    value: SettingValueSchema,
    /** The write that made this entry: who wrote, and that actor's count in the clock. */
    actor: Type.String({ maxLength: 128 }),
    count: Type.Integer({ minimum: 1, maximum: 2 ** 40 }),
  },
  closed,
)
/** One value of one setting. */
export type SettingEntry = Static<typeof SettingEntrySchema>

export const SettingsRecordSchema = Type.Object(
  {
    /** They belong to the database that began with this generation, and to those that replace it. */
    origin: Type.Integer({ minimum: 1 }),
    /** Sorted. Concurrent writes leave several entries of one key, and the last one counts. */
    entries: Type.Array(SettingEntrySchema, { maxItems: ENTRIES_MAX }),
    /** The writes that are known. An entry that this clock covers and that is not listed was removed. */
    clock: VectorClockSchema,
    /** This generation is deleted only to make way for an import, so the next one inherits the settings. */
    outlives: Type.Optional(Type.Integer({ minimum: 1 })),
  },
  closed,
)
/** The settings in the record of a database. `settingsOf` of `@dbcluster/metadata` reads them. */
export type SettingsRecord = Static<typeof SettingsRecordSchema>

/** Checks {@link SettingValues}. */
export const SettingValuesSchema = Type.Unsafe<SettingValues>({
  type: 'object',
  propertyNames: SettingKeySchema,
  additionalProperties: SettingValueSchema,
  maxProperties: ENTRIES_MAX,
})

/** Values by key, as {@link SettingEntry} has them. In a change, null removes one. */
export type SettingValues<V = SettingValue> = Readonly<Record<string, V>>
