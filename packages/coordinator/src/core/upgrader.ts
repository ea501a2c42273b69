/**
 * All that the coordinator knows about the stored forms of earlier releases. It converts in memory, so the way back stays open.
 * Records stay as they are, because nodes compare their hashes.
 */
import type { DatabaseRecord, Decree } from '@dbcluster/protocol'
import type { LocalReplica } from './events.js'
import type { PortOffer } from './host-questions.js'

/** What a pass over a replica knows about it. */
interface Pass {
  readonly known: DatabaseRecord | undefined
  readonly saved: LocalReplica
  readonly replica: { readonly processSinceMs: number }
}

/** A stored replica in today's form. Format 1 stored a changed address in a separate field. */
export const upgradeReplica = (stored: LocalReplica & { readonly address?: PortOffer }): LocalReplica => {
  if (!('address' in stored)) return stored
  const { address, ...saved } = stored
  return { ...saved, assignment: { ...saved.assignment, ...address } }
}

/**
 * Whether a decree is from below level 5, where the first replica bootstrapped a Raft cluster and the others joined it. No node
 * continues such a creation. If a majority may have chosen the cluster, it was complete, and a proposer establishes it. Otherwise it
 * has never served, and another decree supersedes it.
 */
export const isBootstrapped = (decree: Decree): boolean => decree.byFiles !== true

/** Whether a replica was left in the middle of such a creation. It stays in the phase `found` until a proposer has decided. */
export const isLeftInBootstrap = ({ known, saved }: Pass): boolean =>
  known?.established === false && known.decree.clusterId === saved.clusterId && isBootstrapped(known.decree)

/** Whether a sleeper without checksums has files from below level 6. They may have been damaged for long, also since their last hash. */
export const hasEarlierFiles = ({ replica, saved }: Pass): boolean =>
  replica.processSinceMs === 0 && saved.role !== 'copy' && !saved.copied
