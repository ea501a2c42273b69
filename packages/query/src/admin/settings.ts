import { setTimeout as pause } from 'node:timers/promises'
import { settingsOf } from '@dbcluster/metadata'
import {
  BINDING_LEVEL,
  type DatabaseRecord,
  formatDuration,
  type Settings,
  type SettingsChange,
  type SettingsResult,
  type SettingValues,
  splitInternalName,
  toDbClusterError,
} from '@dbcluster/protocol'
import { LEASE_MS } from '../database/leases/read-lease.js'
import type { AdminNode } from './components.js'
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
 * @throws DbClusterError `INVALID_VALUE`, `UPGRADE_REQUIRED`, and the errors of the request `changeSettings`
 */
export const changeSettings = async (
  { coordinator, nowMs }: Pick<AdminNode, 'coordinator' | 'nowMs'>,
  record: DatabaseRecord,
  given: SettingsChange,
): Promise<SettingsResult> => {
  const change = readChange(given, settingsOf(record).labels, nowMs())
  if (change.integer_arguments === true) coordinator.requireLevel?.(BINDING_LEVEL, 'the setting integer_arguments')
  const changed = await coordinator.ask({ kind: 'changeSettings', name: record.name, change })
  // Serving processes keep the former value until their leases end.
  if ('integer_arguments' in change) await pause(LEASE_MS)
  return settingsResult(changed.record)
}

/**
 * Gives a restored database the settings of its backup, except the expiry. The timeout comes separately, because the nodes may have
 * no place to keep the database awake.
 * @returns a note for each part that failed. The rows are restored without it
 */
export const restoreSettings = async (
  { coordinator }: Pick<AdminNode, 'coordinator'>,
  name: string,
  { hibernation_timeout, expires_at: _, ...others }: SettingValues,
): Promise<readonly string[]> => {
  const notes: string[] = []
  for (const change of [others, hibernation_timeout === undefined ? {} : { hibernation_timeout }]) {
    const keys = Object.keys(change).join(', ')
    if (keys === '') continue
    await coordinator.ask({ kind: 'changeSettings', name, change }).catch((error: unknown) => {
      const { message } = toDbClusterError(error)
      notes.push(`Could not restore ${keys}: ${message}. \`dbcluster db set ${name}\` shows and changes the settings`)
    })
  }
  return notes
}
