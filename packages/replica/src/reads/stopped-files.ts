import { closeSync, openSync, readSync } from 'node:fs'
import { DATABASE_HEADER, type Deadline } from '@dbcluster/base'
import type { DatabaseRecord, JsonRows, RowsResult, StopRecord } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { isSameStop, type SleeperFiles } from '../integrity.js'
import { positionOf } from '../positions.js'
import type { ReadRequest } from './answer-read.js'
import { type ReadSince, readLongWay } from './long-way.js'

/** A sleeping replica of this node. */
export interface Sleeper {
  readonly record: DatabaseRecord
  readonly stopped: StopRecord
}

/**
 * Why a sleeping file gives no result. The database then gets an ordinary read.
 * - `damaged`: the file fails its checksum, and was not mended. `woken`: the replica has started during the read.
 * - `unreadable`: the read has found damage, or only rqlited can give the rows.
 */
export type SleeperDecline = 'damaged' | 'woken' | 'unreadable'

/**
 * Reads the files of many sleeping replicas, each once. It keeps few files open, and needs no `LocalDatabase`.
 * A wake does not wait for such a read, but makes its result void.
 */
export class StoppedFiles {
  readonly #components: DatabaseComponents
  readonly #files: SleeperFiles
  /** The data version of each file that was read. A file keeps it for as long as its stop record holds. */
  readonly #versions = new WeakMap<StopRecord, number>()
  /** Each read opens the file again, so a file without views is asked for them only once. */
  readonly #schemas = new WeakMap<StopRecord, { hasNoViews?: boolean }>()

  constructor(components: DatabaseComponents, files: SleeperFiles) {
    this.#components = components
    this.#files = files
  }

  /**
   * Whether a position is the end of the run in which this replica has stopped. It needs no proof of sleep: that position had one.
   * It verifies nothing either. A damaged version differs from the caller's, and {@link read} follows.
   */
  isAt({ record, stopped }: Sleeper, position: string): boolean {
    if (!position.endsWith(`/${stopped.run}`)) return false
    const version = this.#versions.get(stopped) ?? this.#readVersion({ record, stopped })
    return version !== undefined && position === positionOf(record, version, stopped.run)
  }

  /**
   * Reads the position of a replica whose sleep is proven, and the rows of `request` if the data has changed.
   * @throws DbClusterError as {@link readLongWay} does
   */
  async read(
    sleeper: Sleeper,
    { since, request, deadline }: { since: string; request: ReadRequest | undefined; deadline: Deadline },
  ): Promise<ReadSince<JsonRows | RowsResult> | SleeperDecline> {
    const { reader, coordinator } = this.#components
    const { record } = sleeper
    const { name } = record
    const opened = await this.#files.open(name)
    if (opened === undefined) return 'damaged'
    const { stopped, file } = opened
    if (!isSameStop(stopped, sleeper.stopped) || this.#files.follow(name, opened) !== opened) return 'woken'
    let version: number
    try {
      version = reader.applicationId(file)
    } catch {
      return 'unreadable'
    }
    this.#versions.set(stopped, version)
    if (request === undefined) return { position: positionOf(record, version, stopped.run) }
    const released = {
      get aborted() {
        return coordinator.ownReplica(name).stopped !== stopped
      },
    }
    const schema = this.#schemas.get(stopped) ?? {}
    this.#schemas.set(stopped, schema)
    const answer = await readLongWay(reader, {
      ...request,
      deadline,
      lease: { released, file: { isReadOnce: true, ...file } },
      since: { position: since, record, run: stopped.run, versionNow: () => version, schema },
    }).catch((error: unknown) => {
      if (!released.aborted) throw error
    })
    if (answer === undefined || released.aborted) return 'woken'
    return typeof answer === 'string' ? answer : (answer.result as ReadSince<JsonRows | RowsResult>)
  }

  #readVersion({ record, stopped }: Sleeper): number | undefined {
    // Without a checksum, the newest header may be in a write-ahead log.
    if (stopped.checksum === undefined) return undefined
    try {
      const version = versionInHeader(this.#components.replicas.file(record.name))
      this.#versions.set(stopped, version)
      return version
    } catch {
      return undefined
    }
  }
}

const versionInHeader = (path: string): number => {
  const [descriptor, bytes] = [openSync(path, 'r'), Buffer.alloc(4)]
  try {
    readSync(descriptor, bytes, 0, bytes.length, DATABASE_HEADER.applicationIdAt)
    return bytes.readInt32BE()
  } finally {
    closeSync(descriptor)
  }
}
