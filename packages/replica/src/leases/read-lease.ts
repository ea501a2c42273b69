import type { DatabaseFile } from '@dbcluster/reader'

/*
 * A read lease answers one question: may this process read the replica's file for a request that arrives now?
 *
 * A lease must hold at one moment between the arrival of a request and the start of its read. The read may end after the lease: a
 * write that is acknowledged meanwhile is concurrent with it.
 */

/** How long a serving process may read after the last renewal from its node. */
export const LEASE_MS = 100

/** Permission to read the file of one replica. */
export interface ReadLease {
  /** `stale` promises nothing about recent writes. It serves the consistency `none`. */
  readonly role: 'leader' | 'follower' | 'asleep' | 'stale'
  readonly file: DatabaseFile
  /** The term of the leader, or the last term of a sleeping replica's log; 0 for `stale`. */
  readonly term: number
  /** The lease serves requests that arrive before this time, by `monotonicMs`. */
  readonly untilMs: number
  /** Only a standing lease has epochs. It stays valid after `untilMs` while all of them have support, unless it is revoked. */
  readonly epochs?: readonly string[]
}

/** A lease in the process that reads. */
export interface HeldLease extends Pick<ReadLease, 'file'> {
  /** Aborted when rqlited is about to open, close or replace the file. No read may begin after that. */
  readonly released: Pick<AbortSignal, 'aborted'>
}
