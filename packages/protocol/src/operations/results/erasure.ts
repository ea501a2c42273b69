/** What an erasure with copies would do now. */
export interface ErasurePreview {
  /** The copies that it would erase too, sorted by name: the first 1,000. */
  readonly erased_copies: readonly string[]
  /** How many copies it would erase. */
  readonly erased_count: number
  /** The first 1,000 copies that it would leave. */
  readonly copies: ErasureReport['copies']
}

/** What an erasure has done, and what it has left. */
export interface ErasureReport {
  /** Ids of the keys out of whose lists it has taken the name. */
  readonly keys: readonly string[]
  /** Branches, restored copies and their copies, sorted by name: the first 1,000. They still have rows of the database. */
  readonly copies: readonly {
    readonly database: string
    /** It was deleted, so only its backups and its replicas in quarantine have the rows. */
    readonly deleted: boolean
  }[]
  /** With `with_copies`: the first 1,000 copies that it has erased too. The other lists then cover them as well. */
  readonly erased_copies?: readonly string[]
  /** Ids of other networks that have backups of this name in the store. */
  readonly other_networks: readonly string[]
  /** The nodes that have not erased it yet. Each does so by itself when it can. */
  readonly pending_nodes: readonly { readonly peer_id: string; readonly name: string }[]
}
