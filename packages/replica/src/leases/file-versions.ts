import type { DatabaseFile } from '@dbcluster/reader'
import type { Proof } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import type { RunningReplica } from './running-replica.js'

/** A version in a grant has 31 bits. */
const VERSIONS = 2 ** 31

/** Reads what the file of a running replica says about its own state. */
export class FileVersions {
  readonly #reader: DatabaseComponents['reader']
  /** The last version for which {@link isPastState} was true. */
  #past: { readonly run: string; readonly version: number } | undefined

  constructor(reader: DatabaseComponents['reader']) {
    this.#reader = reader
  }

  /**
   * The version for a grant: the data version (`entries/data-version.ts`) plus the proof's checksum over all writes.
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
   * Whether the file holds a state that the database really had at some time. False if the file's proof cannot be read.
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
