import type { DatabaseFile } from '@dbcluster/reader'
import type { Proof } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import type { RunningReplica } from './running-replica.js'

/** The number of possible versions. The version that the leader sends with a follower's lease has 31 bits. */
const VERSIONS = 2 ** 31

/** Reads the data version and the proof of writes from the file of a running replica. */
export class FileVersions {
  readonly #reader: DatabaseComponents['reader']
  /** The last version for which {@link isPastState} was true. */
  #past: { readonly run: string; readonly version: number } | undefined

  constructor(reader: DatabaseComponents['reader']) {
    this.#reader = reader
  }

  /**
   * The version that leader and follower compare for a lease: the data version (`entries/data-version.ts`) plus the checksum over all writes.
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
   * Whether the file holds a state that the database really had at some time. False if the file's proof of writes cannot be read.
   * True if the file cannot be opened at all, because the read that follows then fails and reports the cause.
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
