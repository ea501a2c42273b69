import { setTimeout as pause } from 'node:timers/promises'
import {
  answerQuarantine,
  copiedElsewhere,
  isDrained,
  judge,
  nodesUp,
  type OtherCopiesComponents,
} from '@dbcluster/admin'
import type { Backups } from '@dbcluster/backup'
import { backoffMs } from '@dbcluster/base'
import type { Coordinator } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  finalName,
  isSharedLog,
  type Logger,
  splitInternalName,
  successorName,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { Remains, Remnant } from '@dbcluster/rqlite'
import type { JobRunner } from '../runner.js'
import { isErased } from './is-erased.js'
import { unlessOnlyVersionsStay } from './purge-nodes.js'

/** The collaborators of an {@link Eraser}. */
export interface EraserComponents extends OtherCopiesComponents {
  readonly coordinator: Pick<Coordinator, 'ask' | 'record' | 'records' | 'onChanged' | 'nodes' | 'roster'>
  readonly remains: Remains
  readonly backups: Pick<Backups, 'purge' | 'hasLastCopy'> | undefined
  readonly jobs: Pick<JobRunner, 'erase'>
  /** Deletes the log of pages of a database that has ended. */
  readonly pageLogs: { settle(name: string): Promise<void> }
  readonly peerId: string
  readonly logger: Logger
}

const RETRY = { firstMs: 100, maxMs: 30_000 } as const
/** How many attempts may fail before a warning is logged. Early failures are normal, because the replica needs a moment to stop. */
const QUIET_ATTEMPTS = 8
/** How often a drained node checks whether it may delete its remaining quarantined replicas. */
const DRAINED_MS = 2_000

/**
 * Deletes this node's files of erased databases. On a drained node, it also deletes the quarantined replicas that are no longer needed.
 * A database's record lists this node as `pending` until the files are gone, so the work resumes after a crash or downtime.
 */
export class Eraser {
  readonly #components: EraserComponents
  readonly #stopping = new AbortController()
  /** The databases that this node has yet to erase, by name, with the time of the next attempt. It has at most one entry per database record. */
  readonly #due = new Map<string, { readonly attempts: number; readonly atMs: number }>()
  #wakeUp = new AbortController()
  #unsubscribe = (): void => undefined
  #running: Promise<void> | undefined

  constructor(components: EraserComponents) {
    this.#components = components
  }

  /** Starts erasing. The coordinator and the backups must have started first. */
  start(): void {
    const { coordinator, peerId } = this.#components
    for (const record of coordinator.records('')) this.#onRecord(record)
    this.#unsubscribe = coordinator.onChanged((change) => {
      if (change.type !== 'recordChanged') return
      const { record } = change
      if (record.kind === 'database') this.#onRecord(record)
      else if (record.kind === 'node' && record.peerId === peerId && isDrained(record)) this.#wakeUp.abort()
    })
    this.#running = this.#run()
  }

  async stop(): Promise<void> {
    this.#unsubscribe()
    this.#stopping.abort()
    this.#wakeUp.abort()
    await this.#running
  }

  /** Handles a request on `QUARANTINE_PROTOCOL`. Accept it from members only. */
  async answerDrainedNode(payload: Uint8Array): Promise<Uint8Array> {
    return answerQuarantine(this.#components, payload)
  }

  #onRecord({ name, erasure }: DatabaseRecord): void {
    if (erasure?.pending.includes(this.#components.peerId) !== true || this.#due.has(name)) return
    this.#due.set(name, { attempts: 0, atMs: 0 })
    this.#wakeUp.abort()
  }

  /** Runs the pending erasures one at a time, because they all read the same history files in the backup store. */
  async #run(): Promise<void> {
    const { signal } = this.#stopping
    // Repeat all past erasures in the quarantine folder, in case a restore of the disk has brought erased replicas back.
    await this.#eraseQuarantine(() => true).catch((error: unknown) => this.#warn(undefined, error))
    while (!signal.aborted) {
      this.#wakeUp = new AbortController()
      const hasDrained = await this.#eraseDrained()
      let nextMs = performance.now() + (hasDrained ? DRAINED_MS : RETRY.maxMs)
      for (const [name, { attempts, atMs }] of [...this.#due]) {
        if (atMs <= performance.now() && !signal.aborted) await this.#attempt(name, attempts)
        nextMs = Math.min(nextMs, this.#due.get(name)?.atMs ?? nextMs)
      }
      await pause(Math.max(0, nextMs - performance.now()), undefined, { signal: this.#wakeUp.signal }).catch(() => {})
    }
  }

  async #attempt(name: string, attempts: number): Promise<void> {
    try {
      await this.#erase(name)
      this.#due.delete(name)
      // Check the record again, because the erasure of a later generation may have been requested meanwhile.
      const record = this.#components.coordinator.record(name)
      if (record !== undefined) this.#onRecord(record)
    } catch (error) {
      this.#due.set(name, { attempts: attempts + 1, atMs: performance.now() + backoffMs(attempts, RETRY) })
      if (attempts >= QUIET_ATTEMPTS) this.#warn(name, error)
    }
  }

  async #erase(name: string): Promise<void> {
    const { coordinator, remains, backups, jobs, pageLogs, peerId, logger } = this.#components
    const { generation = 0, pending = [] } = coordinator.record(name)?.erasure ?? {}
    await jobs.erase({ ...splitInternalName(name), generation })
    await pageLogs.settle(name)
    for (const one of [successorName(name), name]) {
      const present = await remains.present(one)
      if (present !== undefined && this.#isErased(present)) throw new Error(`the directory ${one} is still in use`)
    }
    await this.#eraseQuarantine((other) => other === name)
    // A shared log has rows of many databases, and nothing restores it from the quarantine.
    await remains.erase(isSharedLog, () => true)
    // Purge the database from the backup store, even if another node has done so. This node may have uploaded more data after that purge.
    // Do not fail if the bucket retains old object versions. The erase job reports them, and the backup cleaner deletes them later.
    await backups?.purge(name, { signal: this.#stopping.signal, through: generation }).catch(unlessOnlyVersionsStay)
    await coordinator.ask({ kind: 'putErasure', name, generation, pending: pending.filter((one) => one !== peerId) })
    logger.info('A database was erased on this node', { database: name })
  }

  /** If this node is drained, deletes the quarantined replicas that are no longer needed. @returns whether this node is drained */
  async #eraseDrained(): Promise<boolean> {
    const { coordinator, network, remains, peerId, logger } = this.#components
    const isDue = (): boolean => coordinator.nodes().some((one) => one.peerId === peerId && isDrained(one))
    if (!isDue()) return false
    const others = new Set([...nodesUp(network)].filter((one) => one !== peerId))
    try {
      const copied = await copiedElsewhere(this.#components)
      const count = await remains.erase(
        isDue,
        (one) => judge(one, coordinator.record(one.name), { others, copied }) === 'goes',
      )
      if (count > 0) logger.info('This drained node has deleted directories in quarantine', { count })
    } catch (error) {
      logger.warn('Quarantine could not be purged', { error: toDbClusterError(error).message })
    }
    return true
  }

  #eraseQuarantine(isWanted: (name: string) => boolean): Promise<number> {
    const { coordinator, remains } = this.#components
    return remains.erase(
      (name) => isWanted(finalName(name)) && coordinator.record(finalName(name))?.erasure !== undefined,
      (remnant) => this.#isErased(remnant),
    )
  }

  #isErased(remnant: Remnant): boolean {
    const { coordinator, peerId } = this.#components
    const name = finalName(remnant.name)
    return isErased(remnant, {
      record: coordinator.record(name),
      successor: coordinator.record(successorName(name)),
      peerId,
    })
  }

  #warn(database: string | undefined, error: unknown): void {
    if (this.#stopping.signal.aborted) return
    this.#components.logger.warn('A database is not erased on this node yet; it is tried again', {
      database,
      error: toDbClusterError(error).message,
    })
  }
}
