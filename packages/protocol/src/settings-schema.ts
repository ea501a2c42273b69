import { Type } from '@sinclair/typebox'
import { LIMITS } from './limits.js'
import type { SettingsChange } from './settings.js'

type Field<K extends keyof SettingsChange> = Exclude<SettingsChange[K], undefined>

const field = <K extends keyof SettingsChange>(types: readonly string[], options: object) =>
  Type.Optional(Type.Unsafe<Field<K>>({ type: [...types, 'null'], ...options }))

/** Checks the types of a {@link SettingsChange}. The node that makes the change checks the values. */
export const SETTINGS_CHANGE_FIELDS = {
  hibernation_timeout: field<'hibernation_timeout'>(['string', 'number'], {
    maxLength: 64,
    description: 'idle time before the database sleeps; 0 keeps it awake; null: the default of the nodes',
    examples: ['30s'],
  }),
  max_size: field<'max_size'>(['string', 'number'], {
    maxLength: 64,
    description: 'a size with its unit, or bytes; 0: no limit; null: the default of the nodes',
    examples: ['10MiB'],
  }),
  read_only: field<'read_only'>(['boolean'], { description: 'it takes no writes, and is not replaced' }),
  protected: field<'protected'>(['boolean'], { description: 'it is neither deleted nor replaced' }),
  integer_arguments: field<'integer_arguments'>(['boolean'], {
    description: 'whole numbers are bound as INTEGERs, also those that a client sends as REALs',
  }),
  expires_at: field<'expires_at'>(['string'], {
    maxLength: 64,
    description: 'when the nodes delete the database: a time with its zone, or a duration from now; null: never',
    examples: ['2030-01-31T12:00:00Z', '2d'],
  }),
  labels: field<'labels'>(['object'], {
    additionalProperties: { type: ['string', 'null'] },
    maxProperties: 64 * LIMITS.labels,
    description: `at most ${LIMITS.labels}; labels that are not named stay; null removes one, or all`,
    examples: [{ plan: 'pro' }],
  }),
}
