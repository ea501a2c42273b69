import { Deadline, LruMap } from '@dbcluster/base'
import { DbClusterError, type RowsResult, splitInternalName, toDbClusterError } from '@dbcluster/protocol'
import type { KnownSchema } from '@dbcluster/sql'
import type { Execution } from '../execution.js'
import { readDefinitions, schemaOfRows } from '../reads/definitions.js'
import type { Columns } from '../reads/describe.js'
import { type Effects, effectsOf } from './effects.js'
import { readAtLeader } from './read-for-write.js'

/** The time limit for reading the schema. */
const READ_LIMIT_MS = 5_000

/** The limits of one database's cache of result columns: the number of entries, and their approximate size. */
const COLUMNS_MAX = { entries: 500, chars: 512 * 1024, charsOfColumn: 128 } as const
/** Databases of an app with equal definitions share one object, and so the rewrites of their texts. */
const SHARED = new LruMap<KnownSchema>(100, { size: { max: 4 * 1024 * 1024, of: (_, key) => key.length } })
/** The schema that each database had last. After a change, only the new definitions are parsed. */
const LATEST = new WeakMap<Execution['database'], WeakRef<KnownSchema>>()

/** The schema of a database at its leader, and what its writes have found out under it. */
export interface LeaderSchema {
  readonly known: KnownSchema
  readonly effects: Effects
  /** The result columns of statements. */
  readonly columns: LruMap<Columns>
}

/** Returns the leader's schema, from the cache if possible. @throws DbClusterError `NOT_LEADER`, or the error from reading the schema */
export const leaderSchema = async (execution: Execution): Promise<LeaderSchema> => {
  const { database, deadline, reader } = execution
  const { file } = await database.leaseForWrite('weak', deadline)
  database.schema.check(file, () => reader.schemaVersion(file))
  return database.schema.peek<LeaderSchema>('') ?? deadline.wait(database.schema.get('', () => load(execution)))
}

/** Its tables and definitions. @throws DbClusterError as {@link leaderSchema} does */
export const knownSchema = async (execution: Execution): Promise<KnownSchema> => (await leaderSchema(execution)).known

const load = async (execution: Execution): Promise<LeaderSchema> => {
  const { database } = execution
  const earlier = LATEST.get(database)?.deref()
  const rows = await readForAll(execution)
  const key = JSON.stringify([splitInternalName(database.name).app, rows.map((row) => row.map(String))])
  const known = SHARED.get(key) ?? (await schemaOfRows(rows, earlier))
  LATEST.set(database, new WeakRef(known))
  SHARED.set(key, known)
  const { entries, chars, charsOfColumn } = COLUMNS_MAX
  return {
    known,
    effects: effectsOf(known),
    columns: new LruMap<Columns>(entries, {
      size: { max: chars, of: ({ columns }, text) => text.length + charsOfColumn * columns.length },
    }),
  }
}

/** Reads the schema once for all waiting requests. The read has its own deadline, so that one request's timeout does not fail the others. */
const readForAll = async (execution: Execution): Promise<RowsResult['rows']> => {
  const deadline = new Deadline(READ_LIMIT_MS)
  try {
    const rows = await readDefinitions((reads) => readAtLeader({ ...execution, deadline }, 'weak', reads))
    if (rows === undefined) throw new DbClusterError('INTERNAL', 'a read has no result')
    return rows
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (error.code !== 'TIMEOUT') throw error
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `the schema of ${execution.database.name} could not be read within ${READ_LIMIT_MS} ms`,
      { hint: 'its replica may be overloaded: send it again', cause: error },
    )
  } finally {
    deadline.end()
  }
}
