import { Type } from '@sinclair/typebox'

/** A request on `DATA_VERSION_PROTOCOL`. Its response is the version as a text, as soon as that differs from `seen`. */
export const DataVersionRequestSchema = Type.Object(
  { name: Type.String({ maxLength: 200 }), seen: Type.Optional(Type.String({ maxLength: 128 })) },
  { additionalProperties: false },
)
