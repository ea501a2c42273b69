import { copyFileSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { diffPage, type FileChanges, pageBytesOf } from '@dbcluster/base'
import { type Decree, LEVEL } from '@dbcluster/protocol'
import { DatabaseSync, type DatabaseSyncInstance } from '@photostructure/sqlite'
import { createNodeProcessHost, createReplicaHost, type ReplicaHost, type RqliteBinary } from '../../src/index.js'
import { encodeCommand } from '../../src/internals/command.js'
import { writeDataLevel } from '../../src/process/marked-files.js'
import type { Delta, SleeperOutcome, SleeperPosition } from '../../src/sleeper/deltas.js'
import { NAME } from './host-bench.js'
import { silentLogger } from './silent-logger.js'
import { testSecurity } from './test-security.js'

/** A real SQLite on a copy of a sleeper's file. Its writes become deltas. */
export class Writer {
  readonly #path: string
  readonly #database: DatabaseSyncInstance
  #image: Buffer

  /** @param file has no WAL. @param scratch a directory that the test removes */
  constructor(file: string, scratch: string) {
    this.#path = join(mkdtempSync(join(scratch, 'writer-')), 'db')
    copyFileSync(file, this.#path)
    this.#image = readFileSync(this.#path)
    this.#database = new DatabaseSync(this.#path)
    this.#database.exec('PRAGMA synchronous = OFF')
  }

  get image(): Buffer {
    return this.#image
  }

  get rows(): string {
    return rowsOf(this.#database)
  }

  /** @param term @default that of `from` */
  delta(from: SleeperPosition, sql: string, term = from.lastTerm): Delta {
    return {
      from,
      term,
      changes: this.#run(sql),
      command: encodeCommand([{ sql }]),
      appendedAtMs: 1_000 + from.lastIndex,
    }
  }

  #run(sql: string): FileChanges {
    this.#database.exec(`${sql}; PRAGMA wal_checkpoint(TRUNCATE)`)
    const [before, after] = [this.#image, readFileSync(this.#path)]
    this.#image = after
    const bytes = pageBytesOf(after)
    const pageOf = (image: Buffer, at: number): Buffer =>
      at * bytes < image.length ? image.subarray(at * bytes, (at + 1) * bytes) : Buffer.alloc(bytes)
    const pages = after.length / bytes
    const changed = Array.from({ length: pages }, (_, at) =>
      pageOf(before, at).equals(pageOf(after, at))
        ? []
        : (diffPage(at + 1, pageOf(before, at), pageOf(after, at)) ?? []),
    )
    return { pages, changed: changed.flat() }
  }
}

export const CREATE = 'CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)'
/** Gives one text that depends on all rows of `t`. */
export const ROWS =
  "SELECT count(*) || ' ' || total(length(v)) || ' ' || ifnull(group_concat(id || substr(v, -8)), '') AS v FROM t"

export const insert = (text: string, bytes = 0): string =>
  `INSERT INTO t (v) VALUES (printf('%.${bytes}c', 'x') || '${text}')`

const rowsOf = (database: DatabaseSyncInstance): string => {
  const first = (sql: string): string => String(Object.values(database.prepare(sql).get() ?? {})[0])
  const check = first('PRAGMA integrity_check')
  if (check !== 'ok') throw new Error(check)
  return first("SELECT count(*) FROM sqlite_schema WHERE name = 't'") === '0' ? 'no table' : first(ROWS)
}

/** What a native SQLite finds in a file and its WAL, without a shared index. */
export const rowsIn = (path: string): string => {
  const database = new DatabaseSync(new URL(`file://${path}?vfs=unix-none&mode=ro`), { readOnly: true })
  try {
    database.exec('PRAGMA locking_mode = EXCLUSIVE')
    return rowsOf(database)
  } finally {
    database.close()
  }
}

/** @throws Error for a refusal */
export const positionOf = async (outcome: Promise<SleeperOutcome>): Promise<SleeperPosition> => {
  const result = await outcome
  if (result.refused !== undefined) throw new Error(JSON.stringify(result))
  return result.position
}

/** Runs statements on the writer, and appends each as a delta on all hosts. */
export const appendAll = async (
  hosts: readonly ReplicaHost[],
  writer: Writer,
  statements: readonly string[],
  term?: number,
): Promise<SleeperPosition> => {
  let position = await positionOf((hosts[0] as ReplicaHost).sleepers.position(NAME))
  for (const sql of statements) {
    const delta = writer.delta(position, sql, term)
    for (const { sleepers } of hosts) position = await positionOf(sleepers.append(NAME, delta))
  }
  return position
}

/** A host on a data directory, as after a restart of its node. */
export const hostOn = (
  dataDir: string,
  binary: RqliteBinary,
  onRelease = (_path: string): void => undefined,
): ReplicaHost =>
  createReplicaHost({ dataDir, binary, timing: 'local', holdsLogs: true, roomFloorBytes: 0 })({
    logger: silentLogger,
    ports: { reserve: () => undefined, release: () => undefined },
    security: testSecurity('key'),
    releaseFile: async (path) => onRelease(path),
    fetchFile: () => Promise.reject(new Error('it has no peers')),
    beforeVotersChange: async () => undefined,
    processes: createNodeProcessHost(),
    pace: () => ({ turn: async () => undefined }),
  })

export const raiseLevel = async (dataDir: string, level = LEVEL): Promise<void> => {
  mkdirSync(dataDir, { recursive: true })
  await writeDataLevel(dataDir, level)
}

const ASSIGNMENT = { peerId: 'one', raftId: 'one', host: '127.0.0.1', httpPort: 0, raftPort: 0 }

/** The only replica of a database that never ran. It has no ports, so it cannot start. */
export const loneReplica = (name = NAME, clusterId = 'c'.repeat(32), seed?: string) => {
  const ballot = { round: 1, proposer: 'one' }
  const decree: Decree = {
    ...{ generation: 1, ballot, clusterId, replicationFactor: 1, foreignKeys: true, rqliteMajor: 8 },
    ...{ replicas: [ASSIGNMENT], byFiles: true, ...(seed && { seed }) },
  }
  return { name, decree, assignment: ASSIGNMENT, voters: [{ id: 'one', address: '127.0.0.1:1' }], isChecked: true }
}
