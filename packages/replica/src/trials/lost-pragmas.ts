import { LruMap, monotonicMs } from '@dbcluster/base'

/** A client begins its transaction within milliseconds, or after a sync of its embedded replica. */
export const LOST_PRAGMA_MS = 5_000
/** After a refusal, the node of a libSQL client may send the same statements again as an open transaction. */
const RESEND_MS = 250
const CALLERS_MAX = 1_000

/**
 * The callers of one database that have just sent `PRAGMA foreign_keys=OFF` by itself. Some clients then close that connection, and
 * begin their migration on another. Nothing identifies that transaction, so it keeps its foreign keys, but must not fire their actions.
 */
export class LostPragmas {
  readonly #untilMs = new LruMap<number>(CALLERS_MAX)

  onPragma(caller: string): void {
    this.#untilMs.set(caller, monotonicMs() + LOST_PRAGMA_MS)
  }

  onRefused(caller: string): void {
    this.#untilMs.set(caller, Math.max(this.#untilMs.get(caller) ?? 0, monotonicMs() + RESEND_MS))
  }

  /** Whether a transaction that begins now may expect foreign keys to be off. */
  has(caller: string): boolean {
    const untilMs = this.#untilMs.get(caller)
    return untilMs !== undefined && monotonicMs() < untilMs
  }
}
