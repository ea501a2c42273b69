import { createHash } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  createChecker,
  decodeMessage,
  encodeMessage,
  HISTORY_REPORTS_MAX,
  type HistoryReport,
  HistoryReportsSchema,
} from '@dbcluster/protocol'
import type { WriterContext } from './context.js'
import type { KnownHistory } from './known-history.js'

/** Sends what this node has stored to the other nodes of each database. A node that misses a report lists the store when it must. */
export class Reporter {
  readonly #context: WriterContext
  readonly #changed = new Set<KnownHistory>()
  readonly #checker = createChecker(HistoryReportsSchema)
  #sent: Promise<unknown> = Promise.resolve()

  constructor(context: WriterContext) {
    this.#context = context
  }

  /** All databases of one pack share a request. */
  add(known: KnownHistory): void {
    if (known.subject.rest === 'ended') return
    if (this.#changed.size === 0)
      this.#sent = Promise.all([this.#sent, nextTurn().then(() => this.#send())]).then(ignore)
    this.#changed.add(known)
  }

  /** Resolves when the other nodes have taken all that was added, or have not responded in time. */
  async sent(): Promise<void> {
    await this.#sent
  }

  /** The reports in the request of another node, if that has the same store. @throws DbClusterError `INVALID_REQUEST` */
  read(payload: Uint8Array): readonly HistoryReport[] {
    const { store, reports } = this.#checker.check(decodeMessage(payload))
    return store === this.#storeDigest() ? reports : []
  }

  #storeDigest(): string {
    return createHash('sha256').update(this.#context.storeName()).digest('base64').slice(0, 16)
  }

  async #send(): Promise<void> {
    const { source, logger, signal } = this.#context
    const byPeer = new Map<string, HistoryReport[]>()
    for (const known of this.#changed) {
      const report = known.report()
      if (report === undefined) continue
      for (const peerId of source.peersOf(known.subject.database)) {
        if (!byPeer.has(peerId)) byPeer.set(peerId, [])
        byPeer.get(peerId)?.push(report)
      }
    }
    this.#changed.clear()
    const store = this.#storeDigest()
    const sending = [...byPeer].map(async ([peerId, reports]) => {
      try {
        while (reports.length > 0)
          await source.report(peerId, encodeMessage({ store, reports: reports.splice(0, HISTORY_REPORTS_MAX) }), signal)
      } catch (error) {
        logger.debug('A node did not take a report on the history', { peer_id: peerId, error: String(error) })
      }
    })
    await Promise.all(sending)
  }
}

const ignore = (): void => undefined
