import type { NodeMessageOf, ReplicaAssignment } from '@dbcluster/protocol'

/** The voter that a copy replaces, the newcomer, and the old voters that vote on it. */
export interface CopyChoice {
  readonly leaver: string
  readonly newcomer: ReplicaAssignment
  readonly participants: readonly string[]
}

/** A request that this node repeats until the nodes in `silent` have responded. */
interface Asking<Request> {
  readonly request: Request
  readonly silent: readonly string[]
  readonly againMs: number
}

/** The steps of one ballot. Only the first ballot of a copy ends the leases. */
export interface BallotStep extends Asking<NodeMessageOf<'DATABASE_COPY_PROPOSE'>> {
  readonly step: 'promising' | 'endingLeases' | 'accepting'
  readonly isFirst: boolean
  /** The vote with the highest ballot among the promises. */
  readonly highest?: NodeMessageOf<'DATABASE_COPY_VOTE'>['accepted']
}

/** What this node does for the copy of a sleeping replica. The step times out at `untilMs`. */
export type CopyStep = { readonly untilMs: number } & (
  | (Asking<NodeMessageOf<'DATABASE_COPY_CHECK'>> & {
      readonly step: 'checking'
      readonly choice: CopyChoice
      /** The highest term in the responses. */
      readonly term: number
    })
  | (Asking<NodeMessageOf<'DATABASE_COPY_FETCH'>> & { readonly step: 'fetching' })
  | BallotStep
  /** Another node is at work. */
  | { readonly step: 'waiting' }
)
