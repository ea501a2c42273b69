import { LruMap } from '@dbcluster/auth'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import { type KnownSchema, knownSchemaOf } from '@dbcluster/sql'
import { Deadline } from '../deadline.js'
import type { Execution } from '../execution.js'
import { readForNode } from '../reads/read.js'

const MAX_REMEMBERED = 1_000
/** How long reading one may take. */
const READ_LIMIT_MS = 5_000

const TABLES_AND_TRIGGERS = `SELECT type, name, tbl_name, sql FROM sqlite_schema
  WHERE type IN ('table', 'trigger') AND sql IS NOT NULL`

interface Entry {
  /** SQLite's number, and the run of the rqlited that wrote it. */
  readonly version: string | undefined
  readonly schema: Promise<KnownSchema>
}

/**
 * Remembers the tables of databases. SQLite gives each version of a schema a number. The leader reads that number from its own
 * file, and drops an entry when the number has changed.
 */
export class KnownSchemas {
  readonly #entries = new LruMap<Entry>(MAX_REMEMBERED)
  /** Versions that were read in this turn of the event loop: nobody can know of a later one yet. */
  readonly #versions = new Map<DatabaseFile, string | undefined>()

  /** @throws DbClusterError `NOT_LEADER`, and why the schema cannot be read */
  async of(execution: Execution): Promise<KnownSchema> {
    // The file of a follower may be behind.
    if (execution.viaFollower) return readTables(execution)
    const { clusterId, deadline } = execution
    const entry = await this.#currentEntry(execution)
    try {
      return await deadline.wait(entry.schema)
    } catch (error) {
      // If only this caller has gone, the others still wait for it.
      if (deadline.error === undefined && this.#entries.get(clusterId) === entry) this.#entries.delete(clusterId)
      throw error
    }
  }

  async #currentEntry(execution: Execution): Promise<Entry> {
    const { sessions, name, deadline, reader, clusterId } = execution
    const version = await sessions.readLeading(name, deadline, async (file) => this.#versionOf(reader, file))
    const known = this.#entries.get(clusterId)
    const holds = version !== undefined && known?.version === version
    const entry = holds ? known : { version, schema: readForAll(execution) }
    this.#entries.set(clusterId, entry)
    return entry
  }

  /** Undefined for a file that cannot be read now: reading the schema itself tells why. */
  #versionOf(reader: Execution['reader'], file: DatabaseFile): string | undefined {
    if (this.#versions.size === 0) setImmediate(() => this.#versions.clear())
    else if (this.#versions.has(file)) return this.#versions.get(file)
    const version = versionIn(reader, file)
    this.#versions.set(file, version)
    return version
  }
}

const versionIn = (reader: Execution['reader'], file: DatabaseFile): string | undefined => {
  try {
    return `${file.run} ${reader.schemaVersion(file)}`
  } catch {
    return undefined
  }
}

/** Belongs to no single caller: the end of one caller's time ends nothing for the others. */
const readForAll = async (execution: Execution): Promise<KnownSchema> => {
  const deadline = new Deadline(READ_LIMIT_MS)
  try {
    return await readTables({ ...execution, deadline })
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (error.code !== 'TIMEOUT') throw error
    throw new DbClusterError(
      'DATABASE_UNAVAILABLE',
      `the schema of ${execution.name} could not be read within ${READ_LIMIT_MS} ms`,
      { hint: 'its replica may be overloaded: send it again', cause: error },
    )
  } finally {
    deadline.end()
  }
}

const readTables = async (execution: Execution): Promise<KnownSchema> => {
  const { rows } = await readForNode(execution, { sql: TABLES_AND_TRIGGERS, params: [] })
  const texts = rows.map((row) => row.map(String))
  return knownSchemaOf(texts.map(([type = '', name = '', table = '', sql = '']) => ({ type, name, table, sql })))
}
