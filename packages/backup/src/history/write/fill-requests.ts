import { encodeMessage, toDbClusterError } from '@dbcluster/protocol'
import type { HistoryFill } from '@dbcluster/protocol/internal'
import type { Subject } from '../../schedule/backup-plan.js'
import type { WriterContext } from './context.js'

/** How long a node waits for a silent node that may have the missing entries. It covers a restart. No later write is stored meanwhile. */
const WAIT_MAX_MS = 60_000

/** Entries that both the store and the log of this node's replica lack. */
export type Missing = Omit<HistoryFill, 'database' | 'clusterId'>

/** The log of a replica that got a snapshot begins after that snapshot. So its node asks the other nodes to store the earlier entries. */
export class FillRequests {
  readonly #subject: Subject
  readonly #context: WriterContext
  /** The wait begins again whenever the store has gained entries. */
  #waiting: { readonly afterIndex: number; readonly sinceMs: number } | undefined

  constructor(subject: Subject, context: WriterContext) {
    this.#subject = subject
    this.#context = context
  }

  /** @returns false if a node may still store them, so that the caller should ask again later */
  async send(missing: Missing, signal: AbortSignal): Promise<boolean> {
    const { source, nowMs } = this.#context
    const { database, clusterId, rest } = this.#subject
    const payload = encodeMessage({ database, clusterId, ...missing })
    const peers = source.peersOf?.(database) ?? []
    const responses = await Promise.allSettled(
      peers.map(async (peerId) => source.requestFill?.(peerId, payload, signal)),
    )
    signal.throwIfAborted()
    const errors = responses.flatMap((one) => (one.status === 'rejected' ? toDbClusterError(one.reason) : []))
    if (errors.length === 0) return true
    if (errors.some(({ code }) => code === 'BACKUP_STORE_FAILED')) this.onStoreFailed()
    const { afterIndex } = missing
    if (this.#waiting?.afterIndex !== afterIndex) this.#waiting = { afterIndex, sinceMs: nowMs() }
    // Later entries are of use only with a new image, which an ended database never gets.
    return rest !== 'ended' && Math.abs(nowMs() - this.#waiting.sinceMs) >= WAIT_MAX_MS
  }

  /** The wait begins again, because no node could store anything. */
  onStoreFailed(): void {
    this.#waiting = undefined
  }
}
