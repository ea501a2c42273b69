import { join } from 'node:path'
import type { DbClusterError, Logger } from '@dbcluster/protocol'
import { snapshotSince } from '../internals/snapshot-files.js'
import type { ReplicaProcess } from '../process/replica-process.js'
import { tellFailure } from './host-errors.js'
import type { Hosted } from './hosted.js'
import { RebuildBudget } from './rebuild-budget.js'
import { noRoom } from './room-watch.js'
import type { Turns } from './turns.js'

export interface RebuildsComponents {
  readonly dataDir: string
  readonly logger: Logger
  readonly turns: Turns
  readonly hosted: ReadonlyMap<string, Hosted>
  /** When there was last enough room on the disk. */
  readonly hadRoomAtMs: () => number
  /** Kills a replica's process, so that it takes no snapshot as it stops. */
  readonly end: (name: string) => Promise<void>
}

/**
 * Stops replicas that may lack what their log has. The next start rebuilds their SQLite file from snapshot and log:
 * unless a snapshot was taken of it meanwhile, it is what it should be then.
 */
export class Rebuilds {
  readonly #components: RebuildsComponents
  readonly #budget = new RebuildBudget()

  constructor(components: RebuildsComponents) {
    this.#components = components
  }

  /** The disk is full. */
  onShort(freeBytes: number): void {
    const { dataDir, hosted, logger } = this.#components
    const about = { data_dir: dataDir, free_bytes: freeBytes, replicas: hosted.size }
    logger.error('The disk is full: replicas stop until there is free space', about)
    for (const name of hosted.keys()) this.#rebuild(name, noRoom(dataDir))
  }

  /** A write failed on this replica for want of room or memory, or of a sound disk; it may not have on the others. */
  onFault(name: string, process: ReplicaProcess, error: DbClusterError): void {
    const hosted = this.#components.hosted.get(name)
    if (hosted?.process !== process || hosted.end.signal.aborted) return
    const mayRebuild = this.#budget.take(name)
    const then = mayRebuild ? 'it is rebuilt' : 'rebuilding it did not help, and is not tried again for now'
    const about = { database: name, error: error.message }
    this.#components.logger.error(`A replica could not carry out a statement: ${then}`, about)
    if (mayRebuild) this.#rebuild(name, error)
  }

  /** Drops what is known of a database that is no longer here. */
  forget(name: string): void {
    this.#budget.forget(name)
  }

  #rebuild(name: string, reason: DbClusterError): void {
    const { logger, turns, hadRoomAtMs } = this.#components
    const wholeAtMs = hadRoomAtMs()
    turns
      .queue(name, () => this.#stop(name, reason, wholeAtMs))
      .catch((error: unknown) => {
        logger.error('A replica could not be stopped', { database: name, error: String(error) })
      })
  }

  async #stop(name: string, reason: DbClusterError, wholeAtMs: number): Promise<void> {
    const { dataDir, hosted, end } = this.#components
    const replica = hosted.get(name)
    if (replica === undefined || replica.end.signal.aborted) return
    await end(name)
    const { listener } = replica
    if (await snapshotSince(join(dataDir, name), wholeAtMs))
      listener({ type: 'replicaLost', reason: `${reason.message}, and it took a snapshot then` })
    else tellFailure(listener)(reason)
  }
}
