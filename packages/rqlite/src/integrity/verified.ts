/** What is wrong with the files of a replica. */
export interface Damage {
  /**
   * - `state`: its rows are sound, but the Raft log or a small file is not
   * - `twins`: its SQLite file and its snapshot differ, and nothing here shows which one is right
   * - `rows`: neither of the two is right
   */
  readonly kind: 'state' | 'twins' | 'rows'
  /** For people. */
  readonly finding: string
}

/** The outcome of verifying a replica. It is empty if the files allow no check. */
export interface Verified {
  /** Of the SQLite file of a sleeping replica. Replicas with equal checksums have equal rows. */
  readonly checksum?: number
  /** Damage that the host cannot mend. */
  readonly damage?: Damage
  /** The finding about a file that the host has mended, or rebuilds. */
  readonly mended?: string
}

/** The log message for a file that the host mends. Operators' lists of repairs depend on it. */
export const MENDED = 'A damaged file was mended'

export const TWINS_DIFFER: Damage = { kind: 'twins', finding: 'its SQLite file differs from its snapshot' }

export const DAMAGED_FRAME = 'its write-ahead log had a damaged frame'
