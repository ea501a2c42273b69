import { setTimeout as pause } from 'node:timers/promises'
import { settingsOf } from '@dbcluster/metadata'
import {
  type DatabaseRecord,
  type DatabaseSettings,
  formatDuration,
  SETTING_ROWS,
  type Setting,
  type Settings,
  type SettingsChange,
  type SettingsResult,
  splitInternalName,
} from '@dbcluster/protocol'
import { LEASE_MS } from '@dbcluster/replica'
import type { AdminComponents } from '../components.js'
import { readChange } from './read-change.js'

/** The settings of a database, as the API shows them. */
export const shownSettings = (record: DatabaseRecord): Settings => {
  const settings: Readonly<Record<string, Value>> = settingsOf(record)
  const shown = SETTING_ROWS.map(({ name, kind, property }) => [name, shownValue(kind, settings[property])])
  return Object.fromEntries(shown)
}

type Value = DatabaseSettings[keyof DatabaseSettings]

const shownValue = (kind: Setting['kind'], value: Value): Settings[keyof Settings] => {
  if (value === undefined) return kind === 'switch' ? false : null
  if (kind === 'duration') return formatDuration(Number(value))
  return kind === 'time' ? new Date(Number(value)).toISOString() : value
}

/** The response to a request that reads or changes the settings of a database. */
export const settingsResult = (record: DatabaseRecord): SettingsResult => ({
  database: splitInternalName(record.name).database,
  ...shownSettings(record),
})

/**
 * Changes the given settings atomically, and waits until the connected nodes have applied the change.
 * The optional `life` is the generation at which the database was created. Pass it to avoid changing a newer database that has reused the name.
 * @throws DbClusterError `INVALID_VALUE`, and the errors of the coordinator's `changeSettings` request
 */
export const changeSettings = async (
  { coordinator, nowMs }: Pick<AdminComponents, 'coordinator' | 'nowMs'>,
  record: DatabaseRecord,
  { life, ...given }: SettingsChange & { readonly life?: number | undefined },
): Promise<SettingsResult> => {
  const change = readChange(given, settingsOf(record).labels, nowMs())
  const changed = await coordinator.ask({
    kind: 'changeSettings',
    name: record.name,
    change,
    ...(life !== undefined && { life }),
  })
  // Wait for the read leases to expire, because serving processes use the old value of `integer_arguments` until then.
  if ('integer_arguments' in change) await pause(LEASE_MS)
  return settingsResult(changed.record)
}
