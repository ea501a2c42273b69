import type { NoInput, OfApp, ShortText } from './fields.js'
import type { KeyHash } from './keys.js'
import type { InventoryResult } from './results/database-status.js'
import type { ListRequest } from './results/lists.js'
import type { NetworkStatus } from './results/network-status.js'

/** The operations on the network and its nodes. */
export interface NetworkOperations {
  /** Lists the nodes of the network. */
  networkStatus: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/network/status' }
    input: NoInput
    output: NetworkStatus
  }

  /** Lists every database with its health, size and activity. */
  inventory: {
    traits: { scope: 'operator'; repeatable: true }
    input: OfApp &
      ListRequest & {
        /** Full names. They replace all other filters. @maxItems LIMITS.databasesPerPage */
        names?: ShortText[]
      }
    output: InventoryResult
  }

  /** Lets one machine join through this node. */
  invite: {
    traits: { scope: 'operator'; audit: 'invite' }
    input: { role: JoinRole; hash: KeyHash }
    output: InviteResult
  }

  /** Moves the replicas of a node away, and places none there. `on: false` ends that. */
  drainNode: {
    traits: { scope: 'operator'; audit: 'drainNode' }
    input: { peerId: PeerId; on: boolean }
    output: { readonly peer_id: string; readonly draining: boolean; readonly databases: number }
  }

  /** Removes a node that is down from the roster, for good. */
  forgetNode: {
    traits: { scope: 'operator'; audit: 'forgetNode' }
    input: { peerId: PeerId }
    output: { readonly peer_id: string; readonly members: number }
  }

  /** Lets the network go on from this node after the loss of a majority of the nodes. */
  recoverNetwork: {
    traits: { scope: 'operator'; audit: 'recoverNetwork' }
    input: NoInput
    output: { readonly members: number }
  }
}

/** @schema PeerIdSchema */
type PeerId = string

/** What an invited machine becomes. */
export type JoinRole = 'node' | 'gateway'

/** An invitation that a node has stored. */
export interface InviteResult {
  /** The multiaddr of the node, with its peer id. */
  readonly inviter: string
  readonly network_id: string
  /** RFC 3339, by the clock of the node. */
  readonly expires_at: string
}
