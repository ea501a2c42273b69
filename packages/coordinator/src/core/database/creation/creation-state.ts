import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import type { CarriedField } from '../../caller-requests.js'
import type { Round } from './round.js'
import type { Seeding } from './seeding.js'

/** A caller, on this node or another, that waits for the creation of a database. */
export interface CreationRequester {
  /** Undefined for a caller on another node. That node learns the outcome from the record or from `DATABASE_CREATE_ABORT`. */
  readonly askId: string | undefined
  readonly untilMs: number
  /** Whether the caller wants the new database awake. */
  readonly wake: boolean
  /** The caller's options for a new database. A caller with a `seed` accepts only the database that is made from that file. */
  readonly wanted: Pick<Decree, 'replicationFactor' | 'foreignKeys' | 'seed' | CarriedField> & {
    /** A majority of the replicas is enough while nodes are away. */
    readonly onMajority?: true
  }
  /** Set only with a `seed`. Callers with the same seed share this object. */
  readonly seeding?: Seeding
}

/** Whether the caller accepts any database of the name, and not only one from its own file. */
export const takesAny = ({ wanted }: CreationRequester): boolean => wanted.seed === undefined

/** What a proposer knows of a creation in progress. Its decisions and errors follow from this. */
export interface CreationState {
  readonly name: string
  /** What the first caller wants. */
  readonly wanted: CreationRequester['wanted'] | undefined
  readonly seeding: Seeding | undefined
  /**
   * The options for the new database; undefined after a failure. The proposer then closes the generation, unless a majority has
   * already chosen its cluster.
   */
  readonly aim: CreationRequester['wanted'] | undefined
  /** The record of the generation that is being created, if there is one yet. */
  readonly record: DatabaseRecord | undefined
  /** The replicas that failed to start, oldest first. */
  readonly failures: readonly { readonly peerId: string; readonly error: string }[]
  /** Ids of clusters that failed to form. They are not proposed again. */
  readonly abandoned: ReadonlySet<string>
  readonly round: Round
}
