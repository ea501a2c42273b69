/** The settings of a node's shared logs. */
export interface SharedLogConfig {
  readonly peerId: string
  /** A random id that changes each time the node starts. At most 64 characters. */
  readonly run: string
  /** The pause before a request, a read or an append is repeated. @default 100 */
  readonly retryMs: number
  /** How long a caller waits for a write, a release or a current file. @default 5000 */
  readonly timeoutMs: number
  /** A node syncs a log's deltas at most once in this time. @default 1000 */
  readonly syncMs: number
  /** The writer ends the shift after this time without a delta. @default 10000 */
  readonly shiftIdleMs: number
  /** The longest pause between two attempts to mend replicas, or to get a log trimmed. @default 600000 */
  readonly pauseMaxMs: number
  /** The deltas of one entry. A larger delta gets an entry of its own. @default 4 MiB */
  readonly entryBytes: number
  /** The deltas that may wait for an entry of one log. An app leaves as many bytes free as it uses. @default 64 MiB */
  readonly waitingBytes: number
  /** Above this size, a log keeps no entry for an absent node or the backup store. Above twice as much, it refuses deltas. @default 256 MiB */
  readonly keptBytes: number
  /** The databases with a pledge in one shift. At this bound the writer ends the shift, which drops all pledges. @default 20000 */
  readonly pledgesMax: number
  /** The callers of each kind that may wait for one log. Further ones are refused. @default 10000 */
  readonly callersMax: number
}

/** What the creator of a core gives. */
export type SharedLogInit = Pick<SharedLogConfig, 'peerId' | 'run'> & Partial<SharedLogConfig>

const MIB = 1024 * 1024

/** Fills in the defaults. */
export const resolveConfig = (init: SharedLogInit): SharedLogConfig => ({
  retryMs: 100,
  timeoutMs: 5_000,
  syncMs: 1_000,
  shiftIdleMs: 10_000,
  pauseMaxMs: 600_000,
  entryBytes: 4 * MIB,
  waitingBytes: 64 * MIB,
  keptBytes: 256 * MIB,
  pledgesMax: 20_000,
  callersMax: 10_000,
  ...init,
})
