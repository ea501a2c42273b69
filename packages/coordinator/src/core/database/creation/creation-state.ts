import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import type { Round } from './round.js'
import type { Seeding } from './seeding.js'

/** A request that waits for a database. */
export interface Caller {
  /** Undefined for a caller of another node, which learns from the record or from `DATABASE_CREATE_ABORT` how this ends. */
  readonly askId: string | undefined
  readonly untilMs: number
  /** How the database is made, if it is made for this caller. A caller with a `seed` takes no database but the one made from that file. */
  readonly wanted: Pick<Decree, 'replicationFactor' | 'foreignKeys' | 'seed' | 'settings' | 'signUp'> & {
    /** A majority of the replicas is enough while nodes are away. */
    readonly onMajority?: true
  }
  /** Present with a `seed`. Callers with the same id share it. */
  readonly seeding?: Seeding
}

/** Any database of the name will do. */
export const takesAny = ({ wanted }: Caller): boolean => wanted.seed === undefined

/** What a proposer knows of a creation in progress. Its decisions and errors follow from this. */
export interface CreationState {
  readonly name: string
  /** What the first caller wants. */
  readonly wanted: Caller['wanted'] | undefined
  readonly seeding: Seeding | undefined
  /** How the database is made. Undefined after a failure: then this proposer closes the generation, unless a majority has chosen its cluster. */
  readonly aim: Caller['wanted'] | undefined
  /** What is known of the generation that is decided. */
  readonly record: DatabaseRecord | undefined
  /** Replicas that did not start, in their order. */
  readonly failures: readonly { readonly peerId: string; readonly error: string }[]
  /** Clusters that did not gather. They are not proposed again. */
  readonly abandoned: ReadonlySet<string>
  readonly round: Round
}
