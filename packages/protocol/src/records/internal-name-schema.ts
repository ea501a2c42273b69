import { Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { SHARED_LOG_PATTERN } from '../shared-log-names.js'

const OF_APP = `[a-z][a-z0-9-]{0,${LIMITS.appNameChars - 1}}_[a-z0-9][a-z0-9_-]{0,${LIMITS.databaseNameChars - 1}}`

/**
 * The name of an app's database among nodes, `myapp_users`, of its successor (`successorName`), or from level 7 of a shared log.
 * It names directories, so nothing else is taken from messages and records, from any sender.
 */
export const InternalNameSchema = Type.String({ pattern: `^(?:${OF_APP}(\\.next)?|${SHARED_LOG_PATTERN})$` })
