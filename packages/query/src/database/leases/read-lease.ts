import type { DatabaseFile } from '@dbcluster/reader'

/*
 * A read lease answers one question: may this process read the replica's file for a request that arrives now?
 *
 * | role       | the file has every acknowledged write because              | see                 |
 * |------------|------------------------------------------------------------|---------------------|
 * | `leader`   | rqlited has confirmed that it leads and has applied its log | `running-replica.ts` |
 * | `follower` | the leader's node revokes the lease before it sends a write | `follower-lease.ts`, `lease-grantor.ts` |
 * | `asleep`   | a majority of the replicas has confirmed that it sleeps     | `sleeping-file.ts`  |
 *
 * A lease must hold at one moment between the arrival of a request and the start of its read. The read may end after the lease: a
 * write that is acknowledged meanwhile is concurrent with it.
 */

/**
 * The longest lease, counted from the request for its confirmation. After a change of leader, a `weak` read can miss the writes of this
 * time plus those of the old leader's Raft lease.
 */
export const LEASE_MS = 100

/** A lease with less time left is renewed in the background, so that the reads of a busy database never wait for one. */
export const RENEW_MS = LEASE_MS / 2

/** A database is busy after this many reads within {@link LEASE_MS}. With fewer, keeping a lease costs more than forwarding the reads. */
export const BUSY_READS = 3

/** Permission to read the file of one replica. */
export interface ReadLease {
  /** `stale` promises nothing about recent writes. It is for the level `none`. */
  readonly role: 'leader' | 'follower' | 'asleep' | 'stale'
  readonly file: DatabaseFile
  /** The term of the leader, or the last term of a sleeping replica's log; 0 for `stale`. */
  readonly term: number
  /** The lease serves requests that arrive before this time, by `monotonicMs`. */
  readonly untilMs: number
}

/** A lease in the process that reads. */
export interface HeldLease extends Pick<ReadLease, 'file'> {
  /** Aborted when rqlited is about to open, close or replace the file. No read may begin after that. */
  readonly released: Pick<AbortSignal, 'aborted'>
}
