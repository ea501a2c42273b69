import { createChecker, decodeMessage, encodeMessage } from '@dbcluster/protocol'
import { type HistoryFill, HistoryFillSchema } from '@dbcluster/protocol/internal'
import type { Subject } from '../../schedule/backup-plan.js'
import { storeDigestOf, type WriterContext } from './context.js'

/** How long a node waits for a node that may have the missing entries. It covers a restart. No later write is stored meanwhile. */
const WAIT_MAX_MS = 60_000

/** Entries that both the store and the log of this node's replica lack. */
export interface Missing extends Pick<HistoryFill, 'recovery' | 'untilIndex'> {
  readonly afterIndex: number
}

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
  async send({ afterIndex, ...range }: Missing, signal: AbortSignal): Promise<boolean> {
    const { source, nowMs } = this.#context
    const { database, clusterId, rest } = this.#subject
    if (this.#waiting?.afterIndex !== afterIndex) this.#waiting = { afterIndex, sinceMs: nowMs() }
    const { sinceMs } = this.#waiting
    const payload = encodeMessage({ store: storeDigestOf(this.#context), database, clusterId, ...range })
    const peers = source.peersOf?.(database) ?? []
    const responses = await Promise.allSettled(
      peers.map(async (peerId) => source.requestFill?.(peerId, payload, signal)),
    )
    signal.throwIfAborted()
    // Later entries are of use only with a new image, which an ended database never gets.
    const givesUp = rest !== 'ended' && Math.abs(nowMs() - sinceMs) >= WAIT_MAX_MS
    return givesUp || responses.every(({ status }) => status === 'fulfilled')
  }
}

/** Reads the requests of other nodes. A request for another store gives undefined. @throws DbClusterError `INVALID_REQUEST` */
export const createFillReader = (context: WriterContext): ((payload: Uint8Array) => HistoryFill | undefined) => {
  const checker = createChecker(HistoryFillSchema)
  return (payload) => {
    const { store, ...fill } = checker.check(decodeMessage(payload))
    return store === storeDigestOf(context) ? fill : undefined
  }
}
