import { Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'

/**
 * The name of an app's database among nodes, `myapp_users`, or of its successor
 * (`successorName`): it names directories, so nothing else is taken from messages and records, from any sender.
 */
export const InternalNameSchema = Type.String({
  pattern: `^[a-z][a-z0-9-]{0,${LIMITS.appNameChars - 1}}_[a-z0-9][a-z0-9_-]{0,${LIMITS.databaseNameChars - 1}}(\\.next)?$`,
})
