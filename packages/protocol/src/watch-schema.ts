import { Type } from '@sinclair/typebox'
import { CONSISTENCIES } from './consistency.js'
import { LIMITS } from './limits.js'

/** The fields of a `WatchOperation` beside its database and its statement. */
export const WATCH_FIELDS = {
  consistency: Type.Optional(Type.Union(CONSISTENCIES.map((level) => Type.Literal(level)))),
  cursor: Type.Optional(Type.String({ minLength: 1, maxLength: 1_024 })),
  lastEventId: Type.Optional(Type.String({ minLength: 1, maxLength: LIMITS.eventIdChars })),
  waitMs: Type.Optional(Type.Integer({ minimum: 0, maximum: LIMITS.streamWaitMs })),
}

/** A request on `DATA_VERSION_PROTOCOL`. Its response is the version as a text, as soon as that differs from `seen`. */
export const DataVersionRequestSchema = Type.Object(
  { name: Type.String({ maxLength: 200 }), seen: Type.Optional(Type.String({ maxLength: 128 })) },
  { additionalProperties: false },
)
