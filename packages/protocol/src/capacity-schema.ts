import { Type } from '@sinclair/typebox'
import { LIMITS } from './limits.js'

/** Checks the load that a plan of capacity is for. */
export const WishSchema = Type.Object(
  {
    databases: Type.Integer({ minimum: 1, maximum: LIMITS.plannedDatabases }),
    awakeShare: Type.Optional(Type.Number({ minimum: 0, maximum: 1 })),
    sizeBytes: Type.Optional(Type.Integer({ minimum: 0, maximum: LIMITS.plannedSizeBytes })),
  },
  { additionalProperties: false },
)
