/** The schemas of the settings. Only `pnpm generate` reads them, by name. */
import { type TOptional, type TProperties, type TUnsafe, Type } from '@sinclair/typebox'
import { SETTING_ROWS, type Setting, type SettingName } from './settings.js'
import { effectOf, SETTING_KINDS, type SettingsChange } from './settings-forms.js'

const describe = (row: Setting): string => (row.default ? `${effectOf(row)}; null: ${row.default}` : effectOf(row))

/** Checks the types of a {@link SettingsChange}. The node that makes the change checks the values. */
export const SETTINGS_CHANGE_FIELDS = Object.fromEntries(
  SETTING_ROWS.map((row) => {
    const { given, syntax } = SETTING_KINDS[row.kind]
    return [row.name, Type.Optional(Type.Unsafe({ ...given, description: `${describe(row)}. Takes ${syntax}` }))]
  }),
) as { [N in SettingName]: TOptional<TUnsafe<Required<SettingsChange>[N]>> }

/** The settings of a database in a response. */
export const SETTINGS_FIELDS: TProperties = Object.fromEntries(
  SETTING_ROWS.map((row) => [row.name, Type.Unsafe({ ...SETTING_KINDS[row.kind].shown, description: describe(row) })]),
)
