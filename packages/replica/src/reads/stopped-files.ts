import { closeSync, openSync, readSync } from 'node:fs'
import { DATABASE_HEADER, type Deadline } from '@dbcluster/base'
import type { DatabaseRecord, JsonRows, RowsResult, StopRecord } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { mayReadAsleep } from '../integrity.js'
import { leaseOnStopped } from '../leases/sleeping-file.js'
import { changeBetween, positionOf } from '../positions.js'
import { answerRead, type ReadRequest } from './answer-read.js'
import { type ReadSource, read } from './read.js'
import { dependsOnlyOnData, type ReadSince, readViews } from './read-since.js'

/** A sleeping replica of this node. */
export interface Sleeper {
  readonly record: DatabaseRecord
  readonly stopped: StopRecord
}

/**
 * Reads the files of many sleeping replicas, each once. It keeps no file open, and needs no `LocalDatabase`.
 * A wake does not wait for such a read, but makes its result void.
 */
export class StoppedFiles {
  readonly #components: DatabaseComponents
  /** The data version of each file that was read. A file keeps it for as long as its stop record holds. */
  readonly #versions = new WeakMap<StopRecord, number>()
  /** Each read opens the file again, so a file without views is asked for them only once. */
  readonly #withoutViews = new WeakSet<StopRecord>()

  constructor(components: DatabaseComponents) {
    this.#components = components
  }

  /** Whether a position is the end of the run in which this replica has stopped. It needs no proof of sleep: that position had one. */
  isAt({ record, stopped }: Sleeper, position: string): boolean {
    if (!position.endsWith(`/${stopped.run}`)) return false
    const version = this.#versions.get(stopped) ?? this.#readVersion({ record, stopped })
    return version !== undefined && position === positionOf(record, version, stopped.run)
  }

  /**
   * Reads the position of a replica whose sleep is proven, and the rows of `request` if the data has changed.
   * @returns undefined if the replica has woken, or if its file cannot be trusted
   * @throws DbClusterError as {@link answerRead} does
   */
  async read(
    sleeper: Sleeper,
    { since, request, deadline }: { since: string; request: ReadRequest | undefined; deadline: Deadline },
  ): Promise<ReadSince<JsonRows | RowsResult> | undefined> {
    const { reader, replicas, coordinator } = this.#components
    const { record, stopped } = sleeper
    const { name } = record
    if (!(await mayReadAsleep(this.#components, name))) return undefined
    const lease = await leaseOnStopped(this.#components, name, { stopped, untilMs: 0 })
    const version = lease && this.#readVersion(sleeper)
    if (lease === undefined || version === undefined) return undefined
    const position = positionOf(record, version, stopped.run)
    if (request === undefined || changeBetween(since, position) === undefined) return { position }
    // The check of a checksum has also shown that the write-ahead log is empty.
    const isImmutable = stopped.run === 0 || (stopped.checksum !== undefined && replicas.integrity !== undefined)
    const released = {
      get aborted() {
        return coordinator.ownReplica(name).stopped !== stopped
      },
    }
    const held = { released, file: { isImmutable, isReadOnce: true, ...lease.file } }
    const context = { reader, deadline, limits: request.limits }
    const source: ReadSource = (reads) => read(context, held, reads)
    const result = await answerRead(source, request).catch((error: unknown) => {
      if (!released.aborted) throw error
    })
    if (result === undefined) return undefined
    const views = this.#withoutViews.has(stopped) ? [] : await readViews(source)
    if (released.aborted) return undefined
    if (views?.length === 0) this.#withoutViews.add(stopped)
    return {
      position: dependsOnlyOnData(request, views) ? position : positionOf(record, undefined),
      result: result as JsonRows | RowsResult,
    }
  }

  #readVersion({ record, stopped }: Sleeper): number | undefined {
    const { replicas, reader } = this.#components
    const path = replicas.file(record.name)
    try {
      // A replica of an earlier release may have stopped with commits in its write-ahead log.
      const version =
        stopped.checksum === undefined && stopped.run > 0
          ? reader.applicationId({ path, run: `asleep in ${stopped.run}` })
          : versionInHeader(path)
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
