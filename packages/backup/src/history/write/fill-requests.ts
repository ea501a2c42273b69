import type { HistoryFill } from '@dbcluster/protocol'
import { encodeMessage, toDbClusterError } from '@dbcluster/protocol'
import type { Subject } from '../../schedule/backup-plan.js'
import { probeStore } from '../../store/probe-store.js'
import type { WriterContext } from './context.js'
import type { Testimony } from './continuity.js'

/** How long a node waits for a silent node that may have the missing entries. It covers a restart. No later write is stored meanwhile. */
const SILENT_MAX_MS = 60_000
/**
 * How long it waits for a node that responds, and cannot read its log yet or cannot write to the store although this node can. A replica
 * that has stopped without its stop record is woken after a minute.
 */
const WAIT_MAX_MS = 5 * 60_000
/** The responses of such a node. */
const MAY_PASS: ReadonlySet<string> = new Set(['NOT_REPLICA', 'BACKUP_STORE_FAILED'])
/** Fewer failures may be bad luck with a store that fails now and then. */
const REQUESTS_MIN = 10
/** A shorter wait is usual after an election. */
const WARN_AFTER_MS = 10_000

/** The response of a node that has not compared its log with the store. Any other response is empty. */
export const NOT_COMPARED = Uint8Array.of(0)

/** Entries that both the store and the log of this node's replica lack. A request for none asks only for a comparison. */
export type Missing = Omit<HistoryFill, 'database' | 'clusterId'>

/** A wait for the entries after an index. */
interface Wait {
  readonly afterIndex: number
  readonly sinceMs: number
  /** When another node last responded that it cannot store them now. */
  silentSinceMs: number
  requests: number
  hasWarned: boolean
}

/** The log of a replica that got a snapshot begins after that snapshot. So its node asks the other nodes to store the earlier entries. */
export class FillRequests {
  readonly #subject: Subject
  readonly #context: WriterContext
  /** It begins again whenever the store has gained entries. */
  #wait: Wait | undefined
  /** What the responses to the last request have said. */
  testimony: Testimony = 'none'

  constructor(subject: Subject, context: WriterContext) {
    this.#subject = subject
    this.#context = context
  }

  /** @returns false if a node may still store them, so that the caller should ask again later */
  async send(missing: Missing, signal: AbortSignal): Promise<boolean> {
    const { source, catalog, logger, nowMs } = this.#context
    const { database, rest } = this.#subject
    const failures = await this.#request(missing, signal)
    const hasWitness = missing.afterIndex === missing.untilIndex && this.testimony === 'compared'
    if (failures.length === 0 || hasWitness) return true
    const [{ afterIndex }, timeMs] = [missing, nowMs()]
    if (this.#wait?.afterIndex !== afterIndex)
      this.#wait = { afterIndex, sinceMs: timeMs, silentSinceMs: timeMs, requests: 0, hasWarned: false }
    const wait = this.#wait
    wait.requests += 1
    if (failures.some(({ code }) => MAY_PASS.has(code))) wait.silentSinceMs = timeMs
    const waitedMs = Math.abs(timeMs - wait.sinceMs)
    if (waitedMs >= WARN_AFTER_MS && !wait.hasWarned) {
      wait.hasWarned = true
      for (const { peerId, code, message: error } of failures)
        logger.warn('The history waits for another node to store entries that this replica lacks', {
          ...{ database, node: source.labelOf(peerId), code, error },
        })
    }
    // Later entries are of use only with a new image, which an ended database never gets.
    if (rest === 'ended') return false
    if (Math.abs(timeMs - wait.silentSinceMs) >= SILENT_MAX_MS) return true
    if (waitedMs < WAIT_MAX_MS || wait.requests < REQUESTS_MIN) return false
    // If the store refuses the writes of all nodes, a gap would gain nothing.
    return probeStore(catalog().store, signal).then(
      () => true,
      () => {
        this.onStoreFailed()
        return false
      },
    )
  }

  /** The wait begins again, because this node could not store anything either. */
  onStoreFailed(): void {
    this.#wait = undefined
  }

  /** @returns the nodes that have not stored what they can */
  async #request(missing: Missing, signal: AbortSignal) {
    const { source } = this.#context
    const { database, clusterId } = this.#subject
    const payload = encodeMessage({ database, clusterId, ...missing })
    this.testimony = 'none'
    const requests = source.peersOf(database).map(async (peerId) => {
      try {
        const response = await source.requestFill(peerId, payload, signal)
        if (response instanceof Uint8Array && response.length === 0) this.testimony = 'compared'
        return []
      } catch (thrown) {
        const { code, message } = toDbClusterError(thrown)
        return [{ peerId, code, message }]
      }
    })
    const failures = (await Promise.all(requests)).flat()
    signal.throwIfAborted()
    return failures
  }
}
