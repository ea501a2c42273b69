import type { DatabaseFile } from '@dbcluster/reader'
import type { Proof } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import type { RunningReplica } from './running-replica.js'

/** The number of possible file versions. A version must fit into 31 bits of the leader's lease message. */
const VERSIONS = 2 ** 31

/** Identifies the content of a running replica's SQLite file by two numbers: the data version, and the checksum of all writes (the proof). */
export class FileVersions {
  readonly #reader: DatabaseComponents['reader']
  /** The last version for which {@link isPastState} was true. */
  #past: { readonly run: string; readonly version: number } | undefined

  constructor(reader: DatabaseComponents['reader']) {
    this.#reader = reader
  }

  /**
   * Returns the file's `(data version + checksum of writes) % VERSIONS`. A follower gets a read lease only if it has the same value as the leader.
   * @returns undefined if the file cannot be read now
   */
  of(replica: RunningReplica, file: DatabaseFile): number | undefined {
    try {
      const last = this.#reader.applicationId(file)
      return (last + (this.#proofOf(replica, file)?.sum ?? 0)) % VERSIONS
    } catch {
      return undefined
    }
  }

  /** Whether the file shows a real past state of the database: it may lag, but has skipped no write. False if its checksum of writes is unreadable. */
  isPastState(replica: RunningReplica, file: DatabaseFile): boolean {
    let version: number | undefined
    try {
      version = this.#reader.applicationId(file)
      if (this.#past?.run === file.run && this.#past.version === version) return true
      if (this.#proofOf(replica, file)?.isPastState === false) return false
      this.#past = { run: file.run, version }
      return true
    } catch {
      // If the file could not even be opened, return true, so that the caller tries to read it and gets the actual error.
      return version === undefined
    }
  }

  #proofOf({ hosted }: RunningReplica, file: DatabaseFile): ReturnType<Proof['ofFile']> | undefined {
    return hosted.proof?.ofFile((sql) => this.#reader.hiddenRows(file, sql))
  }
}
