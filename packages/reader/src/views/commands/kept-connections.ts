import { LruMap } from '@dbcluster/base'
import { openFilesMax } from '../../open-files-max.js'
import type { ViewEngine } from '../engine/view-engine.js'
import type { SumsOf } from '../marked-pages.js'
import { CommandConnection } from './command-connection.js'
import type { CommandJob, CommandResult } from './types.js'

/** While SQLite uses more memory than this, the oldest connections are closed. */
const MEMORY_MAX_BYTES = 128 * 1024 * 1024

/** The connections for commands in one process, by the paths of their files. They are only a cache. */
export class KeptConnections {
  readonly #engine: ViewEngine
  readonly #sumsOf: SumsOf
  readonly #kept = new LruMap<CommandConnection>(openFilesMax(), { onEvict: (connection) => connection.close() })

  constructor(engine: ViewEngine, sumsOf: SumsOf) {
    this.#sumsOf = sumsOf
    this.#engine = engine
  }

  /** @throws ViewFailure; after any other error, the engine must not be called again */
  run(job: CommandJob): CommandResult {
    const { path } = job.file
    if (this.#kept.peek(path)?.follows(job) === false) this.close(path)
    const connection = this.#kept.get(path) ?? new CommandConnection(this.#engine, job, this.#sumsOf)
    this.#kept.set(path, connection)
    const result = connection.run(job)
    if (!connection.isReusable) this.close(path)
    while (this.#kept.size > 0 && this.#engine.sqlite.usedBytes > MEMORY_MAX_BYTES) this.#kept.pop()
    return result
  }

  /** Call it after a failure, too. */
  close(path: string): void {
    this.#kept.peek(path)?.close()
    this.#kept.delete(path)
  }
}
