import { setTimeout as pause } from 'node:timers/promises'
import { Deadline } from '@dbcluster/base'
import { type DbClusterError, LIMITS, toDbClusterError } from '@dbcluster/protocol'
import { fileInUse } from '@dbcluster/replica'
import { PATIENCE_MS, pauseAfterMs, unavailable } from '../routing/retry-policy.js'
import type { DataVersions } from './data-versions.js'
import type { LiveQuery } from './live-query.js'
import { SharedQuery, type SharedQueryComponents, type Waiter } from './shared-query.js'

/** After a new version, the node asks for the next one this much later. Queries could not keep up with more. */
const VERSION_INTERVAL_MS = 50
/** The node keeps watching a database this long after the last request, because a stream sends its next request soon. */
const LINGER_MS = 5_000

/** What a {@link WatchedDatabase} works with. */
export interface WatchedComponents extends Omit<SharedQueryComponents, 'version' | 'onUnused'> {
  readonly versions: Pick<DataVersions, 'at'>
  /** The node that answers a read now: the leader's, or one with a sleeping replica. */
  findSource(deadline: Deadline): Promise<string>
  onEnded(): void
}

/** The live queries on one lineage of one database at this node. One request for the next version serves all of them. */
export class WatchedDatabase {
  readonly lineage: string
  readonly #name: string
  readonly #components: WatchedComponents
  readonly #queries = new Map<string, SharedQuery>()
  #version: string | undefined
  #deadline: Deadline | undefined
  #linger: NodeJS.Timeout | undefined
  #isStarted = false
  #hasEnded = false

  constructor(name: string, lineage: string, components: WatchedComponents) {
    this.#name = name
    this.lineage = lineage
    this.#components = components
  }

  get waiters(): readonly Waiter[] {
    return [...this.#queries.values()].flatMap(({ waiters }) => [...waiters])
  }

  /** The shared form of a query. The caller adds its waiter at once. */
  share(query: LiveQuery): SharedQuery {
    clearTimeout(this.#linger)
    if (!this.#isStarted) void this.#follow()
    const shared =
      this.#queries.get(query.key) ??
      new SharedQuery(query, { ...this.#components, version: () => this.#version, onUnused: (key) => this.#drop(key) })
    this.#queries.set(query.key, shared)
    return shared
  }

  /** Answers all requests. Without an error, their callers send them again. Idempotent. */
  end(error?: DbClusterError): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearTimeout(this.#linger)
    this.#deadline?.cancel()
    this.#components.onEnded()
    for (const waiter of this.waiters) waiter.end(error)
  }

  #drop(key: string): void {
    this.#queries.delete(key)
    if (this.#queries.size === 0 && !this.#hasEnded) this.#linger = setTimeout(() => this.end(), LINGER_MS).unref()
  }

  /** Never rejects: the waiters get the error. */
  async #follow(): Promise<void> {
    this.#isStarted = true
    let source: string | undefined
    let failing: { readonly sinceMs: number; attempts: number } | undefined
    while (!this.#hasEnded) {
      const isNew = source === undefined
      const deadline = new Deadline(isNew ? PATIENCE_MS : LIMITS.streamWaitMs)
      const startedMs = performance.now()
      this.#deadline = deadline
      try {
        source ??= await this.#components.findSource(deadline)
        // Omit `seen` for a new source, so that it responds at once and proves that it works.
        const seen = isNew ? undefined : this.#version
        this.#onVersion(await this.#components.versions.at(source, { name: this.#name, seen }, deadline))
        failing = undefined
        if (!isNew) await pause(VERSION_INTERVAL_MS)
      } catch (error) {
        if (!isNew && deadline.error?.code === 'TIMEOUT') continue
        source = undefined
        failing ??= { sinceMs: isNew ? startedMs : performance.now(), attempts: 0 }
        failing.attempts += 1
        const failingMs = performance.now() - failing.sinceMs
        if (failingMs >= PATIENCE_MS) this.end(unavailable(this.#name, toDbClusterError(error), failingMs))
        else await pause(pauseAfterMs(failing.attempts))
      } finally {
        deadline.end()
      }
    }
  }

  #onVersion(version: string): void {
    if (!version.startsWith(`${this.lineage}/`)) throw fileInUse('the database is being replaced')
    if (version === this.#version) return
    this.#version = version
    for (const query of [...this.#queries.values()]) query.onChanged()
  }
}
