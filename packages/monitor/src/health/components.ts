import type { NameRange } from '@dbcluster/metadata'
import type { DatabaseRecord, Logger, MetadataRecord, NodeRecord, Roster } from '@dbcluster/protocol'
import type { Reports, ReportsComponents } from '../reports.js'
import type { Situation, Vitals } from './situation.js'
import type { Post } from './webhook.js'

/** A change of the metadata. */
export type Change =
  | { readonly type: 'recordChanged'; readonly record: MetadataRecord }
  | { readonly type: 'rosterChanged'; readonly roster: Roster }

/** What the health of a network needs of a node. */
export interface HealthComponents {
  readonly coordinator: {
    readonly roster: Roster | undefined
    readonly admitted: boolean
    readonly level: number
    databases(prefix: string, range?: NameRange): readonly DatabaseRecord[]
    nodes(): readonly NodeRecord[]
    trusts(peerId: string): boolean
    ownReplica(name: string): { readonly leads?: boolean }
    onChanged(listener: (change: Change) => void): () => void
  }
  readonly network: Pick<ReportsComponents['network'], 'peerId' | 'connectedPeers' | 'health'> & {
    onHealthChanged(listener: () => void): () => void
    onPeerDisconnected(listener: () => void): () => void
  }
  readonly reports: Pick<Reports, 'define'>
  /** Why this node is dormant, or not admitted. Called only while that is so. */
  readonly admissionWait: () => NonNullable<Situation['waiting']>
  /** Of new databases. */
  readonly replicationFactor: number
  /** It must not reject. */
  readonly measure: () => Promise<Omit<Vitals, 'healthy' | 'unreached' | 'requests'>>
  /** Absent: this node has no webhook. */
  readonly post: Post | undefined
  readonly logger: Logger
  /** Milliseconds since 1970. */
  readonly nowMs: () => number
}
