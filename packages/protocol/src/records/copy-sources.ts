import { Type } from '@sinclair/typebox'

const closed = { additionalProperties: false } as const

/** A database from which data of a copy has come. */
export const AncestorSchema = Type.Object(
  {
    database: Type.String({ maxLength: 256 }),
    /** The earliest of its generations that was copied. It tells the lives of a name apart. */
    generation: Type.Integer({ minimum: 1 }),
    /** Only a part of the data has come from it, so its erasure does not take the copy. */
    partly: Type.Optional(Type.Literal(true)),
  },
  closed,
)

/** A copy remembers so many of the databases that its data has come through. */
export const BRANCH_POINTS_MAX = 8

/** The state in which the data of a copy has left another database. */
export const BranchPointSchema = Type.Object(
  {
    database: Type.String({ maxLength: 256 }),
    generation: Type.Integer({ minimum: 1 }),
    /** Absent if the copy has got other data since. */
    dataVersion: Type.Optional(Type.Integer()),
  },
  closed,
)
