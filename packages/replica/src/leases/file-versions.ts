import type { DatabaseFile } from '@dbcluster/reader'
import type { Proof } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import type { RunningReplica } from './running-replica.js'

/** File versions are computed modulo this number, because the lease that a leader sends to a follower has 31 bits for the version. */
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
   * Returns the sum of the file's data version (`entries/data-version.ts`) and its checksum of writes. Leader and follower compare it for a lease.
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

  /**
   * Whether the file has all writes up to some point, with none skipped. Returns false if the file's checksum of writes is unreadable.
   * Returns true if the file cannot be opened at all, so that the caller's own read fails and reports the cause.
   */
  isPastState(replica: RunningReplica, file: DatabaseFile): boolean {
    let version: number | undefined
    try {
      version = this.#reader.applicationId(file)
      if (this.#past?.run === file.run && this.#past.version === version) return true
      if (this.#proofOf(replica, file)?.isPastState === false) return false
      this.#past = { run: file.run, version }
      return true
    } catch {
      return version === undefined
    }
  }

  #proofOf({ hosted }: RunningReplica, file: DatabaseFile): ReturnType<Proof['ofFile']> | undefined {
    return hosted.proof?.ofFile((sql) => this.#reader.hiddenRows(file, sql))
  }
}
