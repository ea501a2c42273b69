import type { SqlValue } from '@dbcluster/protocol'
import type { RaftPeer } from './internals/raft-peer.js'

/** @deprecated Use {@link RaftPeer}. */
export type RecoveryPeer = RaftPeer

const HEX_TEXT = /^x'(?:[0-9a-f]{2})*'$/i

/**
 * Whether an rqlited would change this value if it came as a parameter.
 * @deprecated `bind` of `@dbcluster/sql` sends every value unchanged, on every rqlited.
 */
export const mustInline = (
  capabilities: { readonly blobParameters: 'array' | 'inline'; readonly hexTextIsBlob: boolean },
  value: SqlValue,
): boolean => {
  if (value instanceof Uint8Array) return capabilities.blobParameters === 'inline'
  return typeof value === 'string' && capabilities.hexTextIsBlob && HEX_TEXT.test(value)
}
