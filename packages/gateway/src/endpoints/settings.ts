import { SETTINGS_CHANGE_FIELDS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, nullable } from './fields.js'

/** The settings of a database in a response. */
export const SETTINGS_FIELDS = {
  hibernation_timeout: nullable('string', {
    description: '"0" keeps the database awake; null: the default of the nodes',
    examples: ['30s'],
  }),
  max_size: nullable('integer', { description: 'bytes; 0: no limit; null: the default of the nodes' }),
  read_only: Type.Boolean(),
  protected: Type.Boolean(),
  integer_arguments: Type.Optional(Type.Boolean()),
  expires_at: nullable('string', {
    description: 'when the nodes delete the database; null: never',
    examples: ['2030-01-31T12:00:00.000Z'],
  }),
  labels: Type.Object({}, { additionalProperties: Type.String() }),
}

const output = Type.Object({ database: Type.String(), ...SETTINGS_FIELDS })

/** Endpoints that show and change the settings of one database. */
export const settingsEndpoints: readonly Endpoint[] = [
  defineEndpoint('settings', { summary: 'The settings of a database', input: { database: DatabaseField }, output }),
  defineEndpoint('changeSettings', {
    summary: 'Change settings of a database; those that are not named stay, and null unsets one',
    input: { database: DatabaseField, ...SETTINGS_CHANGE_FIELDS },
    output,
  }),
]
