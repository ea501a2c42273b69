import { type Deadline, monotonicMs } from '@dbcluster/base'
import { type DatabaseRecord, DbClusterError, successorName } from '@dbcluster/protocol'
import type { DatabaseComponents } from './components.js'

/** A hold ends after this time unless its job renews it, because the node of that job may die. */
const HOLD_MS = 10_000
/** The least time between two requests to decide on a successor. */
const CLOSE_EVERY_MS = 1_000
const POLL_MS = 10

/**
 * Stops the writes to a database that a job is about to replace, because they would be acknowledged and then vanish.
 * The job first *holds* the fence, which is only in memory. From the proposal of the successor to the vote on it, the metadata closes the fence.
 */
export class Fence {
  /** The writes that have passed, and are neither acknowledged nor refused yet. */
  passing = 0
  readonly #coordinator: DatabaseComponents['coordinator']
  readonly #name: string
  readonly #successorName: string
  /** By the id of the job. */
  readonly #holds = new Map<string, { readonly clusterId: string; readonly untilMs: number }>()
  #away: { readonly generation: number; readonly peerIds: readonly string[] } | undefined
  #closedAtMs = Number.NEGATIVE_INFINITY

  constructor(coordinator: DatabaseComponents['coordinator'], name: string) {
    this.#coordinator = coordinator
    this.#name = name
    this.#successorName = successorName(name)
  }

  /** @throws DbClusterError `DATABASE_UNAVAILABLE` while writes are stopped. The router then sends the write again */
  check(record: DatabaseRecord | undefined): void {
    if (this.#proposedGeneration(record) !== undefined) this.#closeAbandoned()
    else if (this.#holds.size === 0 || !this.#isHeld(record)) return
    throw new DbClusterError('DATABASE_UNAVAILABLE', `an import, a restore or a promotion is replacing ${this.#name}`, {
      hint: 'nothing was applied: send it again when `dbcluster jobs` shows the end of that job',
      details: { outcome: 'notApplied' },
    })
  }

  /** Stops the writes to one cluster for {@link HOLD_MS}, and waits for those that have passed. @throws DbClusterError `TIMEOUT` */
  async hold(job: string, clusterId: string, deadline: Deadline): Promise<void> {
    this.#dropExpired()
    this.#holds.set(job, { clusterId, untilMs: monotonicMs() + HOLD_MS })
    await this.#drain(deadline)
  }

  /** Ends the hold of a job. */
  release(job: string): void {
    this.#holds.delete(job)
  }

  /**
   * Waits until this node knows of a proposed successor, and no write is passing.
   * @param away the nodes with a replica that may not know of it
   * @throws DbClusterError `TIMEOUT`
   */
  async close(generation: number, away: readonly string[], deadline: Deadline): Promise<void> {
    while (this.#proposedGeneration() !== generation) await deadline.pause(POLL_MS)
    this.#away = { generation, peerIds: away }
    await this.#drain(deadline)
  }

  /** Whether a node must get no promise for a lease, because it could write past the fence. */
  shutsOut(peerId: string): boolean {
    return this.#away?.peerIds.includes(peerId) === true && this.#away.generation === this.#proposedGeneration()
  }

  /** The successor of an empty database is left out, because a seal guards that one. */
  #proposedGeneration(record = this.#coordinator.database(this.#name)): number | undefined {
    const next = this.#coordinator.record(this.#successorName)
    if (next === undefined || next.deleted || next.decree.ifEmpty || record === undefined) return undefined
    return next.decree.replaces === record.decree.generation ? next.decree.generation : undefined
  }

  #isHeld(record: DatabaseRecord | undefined): boolean {
    this.#dropExpired()
    return [...this.#holds.values()].some(({ clusterId }) => clusterId === record?.decree.clusterId)
  }

  #dropExpired(): void {
    for (const [job, { untilMs }] of this.#holds) if (untilMs <= monotonicMs()) this.#holds.delete(job)
  }

  async #drain(deadline: Deadline): Promise<void> {
    while (this.passing > 0) await deadline.pause(POLL_MS)
  }

  /** Only the nodes of the successor end a creation by themselves, and all of them may have died. */
  #closeAbandoned(): void {
    if (monotonicMs() - this.#closedAtMs < CLOSE_EVERY_MS) return
    this.#closedAtMs = monotonicMs()
    // The request fails only while this node stops.
    void this.#coordinator.ask({ kind: 'closeAbandoned', name: this.#name }).catch(() => undefined)
  }
}
