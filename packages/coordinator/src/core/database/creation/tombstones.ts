import { effectiveReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord, NodeMessageOf } from '@dbcluster/protocol'
import { Part } from '../../context.js'

/** How long the callers wait for silent members. */
const SILENT_MS = 2_000
/** The same while those have enough replicas to commit a write. */
const MAY_COMMIT_MS = 15_000

/** A tombstone that other members have yet to confirm. */
interface Spreading {
  readonly record: DatabaseRecord
  readonly askIds: readonly string[]
  readonly beganAtMs: number
  readonly confirmed: Set<string>
  againMs: number
}

/**
 * Answers the callers of a deletion once the connected members have its tombstone. Until then, those could acknowledge writes to the
 * database. It exchanges the record as a change of settings does. The deletion is final already, so silence causes no error.
 */
export class Tombstones extends Part {
  readonly #open = new Map<string, Spreading>()

  spread(record: DatabaseRecord, askIds: readonly string[]): void {
    if (askIds.length === 0) return
    const { nowMs, self } = this.context
    const confirmed = new Set([self.peerId])
    this.#open.set(this.context.freshId(), { record, askIds, beganAtMs: nowMs, confirmed, againMs: 0 })
    this.context.isDue(0)
  }

  onResponse(from: string, { exchangeId }: NodeMessageOf<'DATABASE_SETTINGS_RESPONSE'>): void {
    this.#open.get(exchangeId)?.confirmed.add(from)
  }

  tick(): void {
    const { context } = this
    for (const [exchangeId, open] of this.#open) {
      const { record, askIds, beganAtMs, confirmed } = open
      const silent = context.liveMembers().filter((peerId) => !confirmed.has(peerId))
      const holders = effectiveReplicas(record)
      const mayCommit = holders.filter(({ peerId }) => silent.includes(peerId)).length > holders.length / 2
      if (silent.length === 0 || context.isDue(beganAtMs + (mayCommit ? MAY_COMMIT_MS : SILENT_MS))) {
        this.#open.delete(exchangeId)
        for (const askId of askIds) context.answer(askId, { ok: true, record })
      } else if (context.isDue(open.againMs)) {
        open.againMs = context.nowMs + context.config.retryMs
        for (const peerId of silent) context.send(peerId, { type: 'DATABASE_SETTINGS_REQUEST', exchangeId, record })
      }
    }
  }
}
