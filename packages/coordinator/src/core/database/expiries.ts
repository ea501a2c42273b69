import { effectiveReplicas, settingsOf } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { type CoreContext, Part } from '../context.js'
import { Deadlines } from '../deadlines.js'
import type { Endings } from './creation/endings.js'
import type { Settings } from './settings.js'

/** The node of each further replica waits this much longer, so that usually only one node acts. */
const RANK_MS = 2_000
/** Pause before the next attempt, if the database is still there. */
const AGAIN_MS = 5_000
/** The wall clock can jump, as after a suspend. Timers do not follow it, so it is read this often. */
const CLOCK_POLL_MS = 60_000
/** The same while the clocks of a majority are unknown, as after a start. */
const UNKNOWN_POLL_MS = 1_000
/** Databases whose settings this node reads at once. Others that have expired wait. */
const READS_MAX = 16

interface ExpiriesComponents {
  readonly settings: Pick<Settings, 'read'>
  readonly endings: Pick<Endings, 'expire'>
}

/**
 * Deletes the databases with a replica on this node whose `expires_at` has come. It reads their settings from a majority first, because
 * this node may have missed a later time or a protection.
 */
export class Expiries extends Part {
  /** When to delete each database, by the time that a majority has reached. */
  readonly #deadlines = new Deadlines()
  readonly #reading = new Set<string>()
  readonly #components: ExpiriesComponents

  constructor(context: CoreContext, components: ExpiriesComponents) {
    super(context)
    this.#components = components
  }

  onStarted(): void {
    for (const record of this.context.table.usableDatabases('')) this.onRecord(record)
  }

  onRecord(record: DatabaseRecord): void {
    this.#deadlines.set(record.name, this.#dueAtMs(record))
  }

  tick(): void {
    const { context } = this
    while (this.#deadlines.size > 0 && this.#reading.size < READS_MAX) {
      const waitMs = this.#deadlines.firstMs - context.reachedMs
      const pollMs = context.reachedMs === 0 && context.wallMs > 0 ? UNKNOWN_POLL_MS : CLOCK_POLL_MS
      if (waitMs > 0) return void context.isDue(context.nowMs + Math.min(waitMs, pollMs))
      for (const name of this.#deadlines.takeDue(context.reachedMs, 1)) this.#confirm(name)
    }
  }

  #confirm(name: string): void {
    const { context } = this
    if (this.#reading.has(name)) return
    this.#reading.add(name)
    const beganMs = context.reachedMs
    this.#components.settings.read(name, (result) => {
      this.#reading.delete(name)
      const record = context.usable(name)
      if (record === undefined) return
      const dueAtMs = this.#dueAtMs(record)
      const hasExpired = dueAtMs <= beganMs
      this.#deadlines.set(name, hasExpired ? Math.max(beganMs, context.reachedMs) + AGAIN_MS : dueAtMs)
      if (!hasExpired || !result.ok) return
      const expires_at = new Date(settingsOf(record).expiresAtMs ?? 0).toISOString()
      context.log('info', 'Deleting a database that has expired', { database: name, expires_at })
      this.#components.endings.expire(name, record.decree.generation)
    })
    // `Settings` has already had its tick in this round. Request another round, so that the read starts now.
    context.isDue(context.nowMs)
  }

  /** When this node deletes the database; `Infinity` for never. */
  #dueAtMs(record: DatabaseRecord): number {
    const { expiresAtMs, protected: isProtected } = settingsOf(record)
    if (expiresAtMs === undefined || isProtected || record.deleted || !record.established)
      return Number.POSITIVE_INFINITY
    const rank = effectiveReplicas(record).findIndex(({ peerId }) => peerId === this.context.self.peerId)
    return rank < 0 ? Number.POSITIVE_INFINITY : expiresAtMs + rank * RANK_MS
  }
}
