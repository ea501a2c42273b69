import { SETTINGS_CHANGE_FIELDS } from '@dbcluster/protocol'
import { SETTINGS_FIELDS } from '@dbcluster/protocol/internal'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField } from './fields.js'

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
