import { Type } from '@sinclair/typebox'
import { JOB_ID_PATTERN } from './jobs.js'
import { KeyHashSchema, KeyNameSchema, ScopeSchema, TimestampSchema } from './key-record.js'
import { LIMITS } from './limits.js'
import { SETTINGS_CHANGE_FIELDS } from './settings-schema.js'

const { labels: _, ...settings } = SETTINGS_CHANGE_FIELDS

/** The labels of a new database. The node checks their keys and texts. */
export const FirstLabelsSchema = Type.Optional(
  Type.Unsafe<Readonly<Record<string, string>>>({
    type: 'object',
    additionalProperties: { type: 'string' },
    maxProperties: 64 * LIMITS.labels,
    description: `at most ${LIMITS.labels}; they take the scope admin`,
    examples: [{ plan: 'pro' }],
  }),
)

/** Checks the types of a sign-up's fields, except the name of its database. */
export const SIGN_UP_FIELDS = {
  from: Type.Optional(
    Type.String({ maxLength: 256, description: 'the database whose rows it begins with; empty when left out' }),
  ),
  labels: FirstLabelsSchema,
  settings: Type.Optional(
    Type.Object(settings, { additionalProperties: false, description: 'they take the scope admin' }),
  ),
  owner: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: LIMITS.ownerChars,
      description: 'whose sign-up this is, such as the id of a user; the same name with another owner is a CONFLICT',
    }),
  ),
  call: Type.Optional(
    Type.String({
      pattern: JOB_ID_PATTERN,
      description: '32 random hex digits; a retry with those of the request that made the database has created: true',
    }),
  ),
  key: Type.Optional(
    Type.Object(
      {
        hash: KeyHashSchema,
        scope: Type.Optional(ScopeSchema),
        name: Type.Optional(KeyNameSchema),
        expiresAtMs: Type.Optional(TimestampSchema),
      },
      { additionalProperties: false },
    ),
  ),
}
