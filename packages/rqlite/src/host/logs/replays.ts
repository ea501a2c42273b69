import { randomBytes } from 'node:crypto'
import { readdir, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { emptyDatabase } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import PQueue from 'p-queue'
import { batchesOf, type ReplaySetting, replay } from '../../history/replay.js'
import type { ReplayRequest } from '../../history/replica-logs.js'
import { replicaFiles } from '../../internals/replica-files.js'
import type { ProcessHost } from '../../process/process-host.js'
import type { ReplicaHostInit } from '../replica-host.js'
import { FLOOR_BYTES } from '../room-watch.js'

/** The folder for replays in the data directory. No database can have this name. */
const REPLAYS = 'replays'

/** How many replays may run at once. Each one needs a whole processor, plus disk space for two copies of its database. */
const RUNNING_MAX = 2
const WAITING_MAX = 64

/** A replay needs `FLOORS * roomFloorBytes` of free disk space. Replicas need only `roomFloorBytes`, so replays stop first as the disk fills. */
const FLOORS = 4

/** The options of {@link Replays}. */
export type ReplaysInit = Pick<ReplicaHostInit, 'dataDir' | 'roomFloorBytes'> &
  Pick<ReplaySetting, 'binary' | 'security' | 'processes' | 'logger'>

/** Runs replays, which apply archived log entries to a backup. Limits how many run at once on a host, and cleans up their processes and files. */
export class Replays {
  readonly #init: ReplaysInit
  readonly #stop = new AbortController()
  readonly #running = new Set<Promise<void>>()
  readonly #queue = new PQueue({ concurrency: RUNNING_MAX })
  #cleared: Promise<void> | undefined

  constructor(init: ReplaysInit) {
    this.#init = init
  }

  /** Applies archived log entries to a database file. See `ReplicaLogs.replay` for details. */
  run(request: ReplayRequest): Promise<void> {
    const signal = request.signal ? AbortSignal.any([request.signal, this.#stop.signal]) : this.#stop.signal
    const running = this.#run(request, signal).finally(() => this.#running.delete(running))
    this.#running.add(running)
    return running
  }

  /** Cleans up the replay processes and files that remain after the node was killed. Only the first call has an effect. Never rejects. */
  clearLeftovers(): Promise<void> {
    const { dataDir, processes, logger } = this.#init
    this.#cleared ??= clearReplays(dataDir, processes).catch((error: unknown) =>
      logger.warn('Cannot remove what an interrupted replay has left', { error: String(error) }),
    )
    return this.#cleared
  }

  /** Aborts all replays, and refuses new ones. Resolves when their processes are gone. */
  async stop(): Promise<void> {
    this.#stop.abort(
      new DbClusterError('SHUTTING_DOWN', 'the node stops, and has ended the replay', { hint: 'try again' }),
    )
    await Promise.allSettled([...this.#running])
  }

  async #run(request: ReplayRequest, signal: AbortSignal): Promise<void> {
    const { dataDir, roomFloorBytes = FLOOR_BYTES } = this.#init
    const rest = batchesOf(request.entries)
    try {
      signal.throwIfAborted()
      if ((await stat(request.file)).size === 0) await writeFile(request.file, emptyDatabase())
      const { value: first } = await rest.next()
      if (first === undefined) return
      await this.clearLeftovers()
      await this.#inQueue(signal, async () => {
        const directory = join(dataDir, REPLAYS, randomBytes(8).toString('hex'))
        try {
          await replay(
            request,
            { first, rest },
            { ...this.#init, directory, signal, freeBytesMin: FLOORS * roomFloorBytes },
          )
        } finally {
          await rm(directory, { recursive: true, force: true })
        }
      })
    } finally {
      await rest.return()
    }
  }

  async #inQueue(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    signal.throwIfAborted()
    if (this.#queue.size >= WAITING_MAX)
      throw new DbClusterError('OVERLOADED', `${WAITING_MAX} replays are waiting on this node`, {
        hint: 'try again when some restores have ended',
      })
    // Give the queue a separate signal, which follows `signal` only until the replay starts. An abort makes the queue free the slot at once,
    // but a running replay must keep the slot until its process and files are gone.
    const waiting = new AbortController()
    const giveUp = (): void => waiting.abort(signal.reason)
    signal.addEventListener('abort', giveUp, { once: true })
    const start = (): Promise<void> => {
      signal.removeEventListener('abort', giveUp)
      return work()
    }
    await this.#queue.add(start, { signal: waiting.signal })
  }
}

/** Kills the processes of all replays in a data directory, and removes their files. */
export const clearReplays = async (dataDir: string, processes: ProcessHost): Promise<void> => {
  for (const name of await readdir(join(dataDir, REPLAYS)).catch(() => [])) {
    const directory = join(dataDir, REPLAYS, name)
    for (const process of await processes.findByLastArgument(replicaFiles(directory).data, 'rqlited')) {
      process.signal('SIGKILL')
      await process.exited
    }
    await rm(directory, { recursive: true, force: true })
  }
}
