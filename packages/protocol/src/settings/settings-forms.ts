// The forms that a setting has in a change, in a result and inside a node. They depend only on the kind in its row.
import { LIMITS } from '../limits.js'
import type { NamedSetting, SETTINGS, Setting, SettingName } from './settings.js'
import { formatSize } from './units.js'

/** For each kind, the JSON Schemas of a value in a change and in a result, and how to write a value. */
export const SETTING_KINDS = {
  switch: { given: { type: ['boolean', 'null'] }, shown: { type: 'boolean' }, syntax: 'true or false' },
  duration: {
    given: { type: ['string', 'number', 'null'], maxLength: 64, examples: ['30s'] },
    shown: { type: ['string', 'null'], examples: ['30s'] },
    syntax: 'a duration such as 30s or 1h30m',
  },
  size: {
    given: { type: ['string', 'number', 'null'], maxLength: 64, examples: ['10MiB'] },
    shown: { type: ['integer', 'null'], title: 'bytes' },
    syntax: 'a size such as 10MiB, or bytes',
  },
  time: {
    given: { type: ['string', 'null'], maxLength: 64, examples: ['2030-01-31T12:00:00Z', '2d'] },
    shown: { type: ['string', 'null'], examples: ['2030-01-31T12:00:00.000Z'] },
    syntax: 'a time such as 2030-01-31T12:00:00Z, or a duration from now such as 2d',
  },
  labels: {
    given: {
      type: ['object', 'null'],
      additionalProperties: { type: ['string', 'null'] },
      maxProperties: 64 * LIMITS.labels,
      examples: [{ plan: 'pro' }],
    },
    shown: { type: 'object', properties: {}, additionalProperties: { type: 'string' } },
    syntax: `at most ${LIMITS.labels} labels. Omitted labels stay unchanged. Set a label to null to remove it`,
  },
} as const satisfies Record<Setting['kind'], { given: object; shown: object; syntax: string }>

/** The types of those schemas, and the type in the record. */
interface Forms {
  switch: { given: boolean; shown: boolean; stored: true }
  duration: { given: string | number; shown: string | null; stored: number }
  size: { given: string | number; shown: number | null; stored: number }
  time: { given: string; shown: string | null; stored: number }
  labels: { given: Readonly<Record<string, string | null>>; shown: Readonly<Record<string, string>>; stored: never }
}

type Rows = typeof SETTINGS
type FormsOf<N extends SettingName> = Forms[Rows[N]['kind']]
type NamesWith<Traits> = { [N in SettingName]: Rows[N] extends Traits ? N : never }[SettingName]
type Shown = { [N in keyof Rows]: FormsOf<N>['shown'] }

/** The settings of one database, as the API shows them. */
export interface Settings extends Shown {}

/** A change of {@link Settings}. What is absent stays, and null unsets. */
export type SettingsChange = { [N in keyof Rows]?: FormsOf<N>['given'] | null }

type NeverAbsent = Exclude<NamesWith<{ kind: 'switch' | 'labels' }>, 'integer_arguments'>

/** The settings of one database inside a node, in milliseconds and bytes. An absent setting has its default. */
export type DatabaseSettings = { readonly [N in NeverAbsent as Rows[N]['property']]: Shown[N] } & {
  readonly [N in Exclude<SettingName, NeverAbsent> as Rows[N]['property']]?: FormsOf<N>['stored']
}

/** A database with all its settings. */
export interface SettingsResult extends Settings {
  readonly database: string
}

/** A `max_size` as a user would write it. */
export const formatMaxSize = (bytes: number): string => (bytes === 0 ? '0' : formatSize(bytes))

/** The value of a setting other than the labels, as a user would write it. Null: the default applies. */
export const writtenSetting = (settings: Settings, { name, kind }: NamedSetting): string | boolean | null => {
  const value = settings[name] ?? null
  if (kind === 'switch') return value === true
  if (value === null) return null
  return kind === 'size' ? formatMaxSize(Number(value)) : String(value)
}

/** What a setting does, and what its value 0 does. */
export const effectOf = ({ description, zero }: Setting): string => (zero ? `${description}; 0 ${zero}` : description)
