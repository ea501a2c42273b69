import { Type } from '@sinclair/typebox'
import { DatabaseRecordSchema } from '../records/records.js'

const closed = { additionalProperties: false } as const
const exchange = { exchangeId: Type.String({ pattern: '^[0-9a-f]{32}$' }), record: DatabaseRecordSchema }

/** The sender has changed the settings in this record. */
export const SettingsRequestSchema = Type.Object(
  { type: Type.Literal('DATABASE_SETTINGS_REQUEST'), ...exchange },
  closed,
)

/** The change is on the sender's disk, and in force there. The record has what else the sender knows. */
export const SettingsResponseSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_SETTINGS_RESPONSE'),
    ...exchange,
    /** Of the sender's roster. */
    epoch: Type.Optional(Type.Integer({ minimum: 1 })),
  },
  closed,
)
