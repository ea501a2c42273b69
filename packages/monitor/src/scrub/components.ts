import type { NameRange } from '@dbcluster/metadata'
import type { DatabaseRecord, Logger } from '@dbcluster/protocol'

/** What a visit of a replica can find. `unknown`: it could not be verified now. */
export const VERDICTS = ['sound', 'mended', 'damaged', 'differing', 'unknown'] as const
export type Verdict = (typeof VERDICTS)[number]

/** What the scrub needs of the coordinator. */
export interface ScrubCoordinator {
  readonly level: number
  readonly admitted: boolean
  database(name: string): DatabaseRecord | undefined
  /** Also of a deleted database. */
  record(name: string): DatabaseRecord | undefined
  records(prefix: string): readonly DatabaseRecord[]
  databases(prefix: string, range?: NameRange): readonly DatabaseRecord[]
  /** Verifies this node's replica, and starts a repair if it is damaged. */
  ask(request: {
    readonly kind: 'verify'
    readonly name: string
    readonly scrub: 'routine' | 'now'
  }): Promise<{ readonly verdict: Verdict }>
}

/** A value that survives a restart. */
export interface Stored<T> {
  /** Undefined if there is none, or it is damaged. */
  read(): T | undefined
  /** Never rejects. */
  write(value: T): Promise<void>
}

/** What the parts of the scrub work with. */
export interface ScrubComponents {
  readonly coordinator: ScrubCoordinator
  readonly peerId: string
  readonly logger: Logger
  /** Milliseconds since 1970. The clock may be wrong, and may jump. */
  readonly nowMs: () => number
}
