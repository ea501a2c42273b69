import {
  decodeMessage,
  encodeMessage,
  FIRST_LEVEL,
  LEASE_LEVEL,
  LEASE_PROTOCOL,
  type LeaseMessage,
} from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { DatabaseComponents } from '../components.js'
import { LEASE_MS } from './read-lease.js'

/**
 * The leader grants no lease for this long after a write, so a database with many writes pays for no revocations. A follower would
 * gain little from one: Raft reports a commit to it with the next write, or after 50 to 100 ms.
 */
export const QUIET_MS = 100

/** Whether all members of the network know the lease messages. */
export const hasLeases = ({ coordinator }: Pick<DatabaseComponents, 'coordinator'>): boolean =>
  (coordinator.level ?? FIRST_LEVEL) >= LEASE_LEVEL

/** Sends a message and waits as long as a lease lasts: a later response is of no use. @throws DbClusterError what the network says */
export const sendLeaseMessage = async (
  { network }: Pick<DatabaseComponents, 'network'>,
  peerId: string,
  message: LeaseMessage,
): Promise<unknown> =>
  decodeMessage(await network.request(peerId, LEASE_PROTOCOL, encodeMessage(message), { timeoutMs: LEASE_MS }))

/** The version of the data in a file (`writes/data-version.ts`); undefined if the file cannot be read now. */
export const versionOf = ({ reader }: Pick<DatabaseComponents, 'reader'>, file: DatabaseFile): number | undefined => {
  try {
    return reader.applicationId?.(file)
  } catch {
    return undefined
  }
}
