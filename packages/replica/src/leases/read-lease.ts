import type { DatabaseFile } from '@dbcluster/reader'

/*
 * A read lease answers one question: may this process read the replica's file for a request that arrives now?
 *
 * A lease must be valid at some moment between the arrival of a request and the start of its read. The lease may expire during the read.
 * That is safe: any write acknowledged after the expiry is concurrent with the request, so the read need not see that write.
 */

/** How long a serving process may read a file after its node last renewed the lease. */
export const LEASE_MS = 100

/** The minimum read rate for a follower or a sleeping replica to request a read lease. Below this rate, a lease is not worth the extra messages. */
export const IN_USE = { reads: 2, withinMs: 60_000 } as const

/** Permission to read the file of one replica. */
export interface ReadLease {
  /** The role in which the replica serves reads. `stale` is for the consistency `none`, and means that the file may lack recent writes. */
  readonly role: 'leader' | 'follower' | 'asleep' | 'stale'
  readonly file: DatabaseFile
  /** The leader's Raft term. For a sleeping replica, this is the last term in its log. For the role `stale`, it is 0. */
  readonly term: number
  /** The lease is valid for requests that arrive before this time, measured with `monotonicMs()`. */
  readonly untilMs: number
  /** The ids of the heartbeat sessions that back this lease. While all of them stay alive, the lease lasts beyond `untilMs` unless revoked. */
  readonly epochs?: readonly string[]
}

/** The part of a lease that the reading process needs: the file, and a signal to stop reading. */
export interface HeldLease extends Pick<ReadLease, 'file'> {
  /** Aborted when rqlited is about to open, close or replace the file. No read may begin after that. */
  readonly released: Pick<AbortSignal, 'aborted'>
}
