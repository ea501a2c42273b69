import { type Static, Type } from '@sinclair/typebox'

/** A *stamp* stands for a schema: the hash of its definitions, the number of its migrations, and the hash of their names. */
export const StampSchema = Type.String({ pattern: '^[0-9a-f]{16}\\.[0-9]{1,6}\\.[0-9a-f]{16}$' })

/** The hash of an empty list in a stamp. */
export const EMPTY_HASH = '0'.repeat(16)

export const StampRecordSchema = Type.Object(
  {
    /** Of the decree. */
    generation: Type.Integer({ minimum: 1 }),
    /** One more than that of the stamp before. */
    count: Type.Integer({ minimum: 1 }),
    stamp: StampSchema,
    /** When the schema changed, for the display of progress; 0 if that is unknown. */
    atMs: Type.Integer({ minimum: 0 }),
  },
  { additionalProperties: false },
)
/** The stamp that a node last read from a database. */
export type StampRecord = Static<typeof StampRecordSchema>

/** The parts of a stamp. */
export const readStamp = (
  stamp: string,
): { readonly definitions: string; readonly count: number; readonly names: string } => {
  const [definitions = '', count, names = ''] = stamp.split('.')
  return { definitions, count: Number(count), names }
}

/** Whether the stamps alone show that a database lacks a migration of its template. */
export const lacksMigration = (stamp: string, ofTemplate: string): boolean => {
  const [own, wanted] = [readStamp(stamp), readStamp(ofTemplate)]
  return own.count <= wanted.count && own.names !== wanted.names
}
