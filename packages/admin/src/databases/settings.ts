import { setTimeout as pause } from 'node:timers/promises'
import { settingsOf } from '@dbcluster/metadata'
import {
  BINDING_LEVEL,
  type DatabaseRecord,
  formatDuration,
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
  const { hibernationTimeoutMs, maxSizeBytes, expiresAtMs, ...settings } = settingsOf(record)
  return {
    hibernation_timeout: hibernationTimeoutMs === undefined ? null : formatDuration(hibernationTimeoutMs),
    max_size: maxSizeBytes ?? null,
    read_only: settings.readOnly,
    protected: settings.protected,
    integer_arguments: settings.integerArguments === true,
    expires_at: expiresAtMs === undefined ? null : new Date(expiresAtMs).toISOString(),
    labels: settings.labels,
  }
}

/** The response to both operations on settings. */
export const settingsResult = (record: DatabaseRecord): SettingsResult => ({
  database: splitInternalName(record.name).database,
  ...shownSettings(record),
})

/**
 * Changes all the given settings, or none. Resolves when the change is in force on the connected nodes.
 * With `life`, the change never reaches a later database of this name.
 * @throws DbClusterError `INVALID_VALUE`, `UPGRADE_REQUIRED`, and the errors of the request `changeSettings`
 */
export const changeSettings = async (
  { coordinator, nowMs }: Pick<AdminComponents, 'coordinator' | 'nowMs'>,
  record: DatabaseRecord,
  { life, ...given }: SettingsChange & { readonly life?: number | undefined },
): Promise<SettingsResult> => {
  const change = readChange(given, settingsOf(record).labels, nowMs())
  if (change.integer_arguments === true) coordinator.requireLevel(BINDING_LEVEL, 'the setting integer_arguments')
  const changed = await coordinator.ask({
    kind: 'changeSettings',
    name: record.name,
    change,
    ...(life !== undefined && { life }),
  })
  // Serving processes keep the former value until their leases end.
  if ('integer_arguments' in change) await pause(LEASE_MS)
  return settingsResult(changed.record)
}
