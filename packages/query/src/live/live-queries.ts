import { type AdminComponents, notFound } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { Deadline, holderOf, KeyedLimit, LruMap, Shares } from '@dbcluster/base'
import {
  type CancelSignal,
  createChecker,
  type DatabaseRecord,
  DataVersionRequestSchema,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  internalName,
  isDbClusterError,
  LIMITS,
  type MetadataRecord,
  type OperationResults,
  type ResultMeta,
  streamStopped,
  toDbClusterError,
  tooManyStreams,
  type WatchChange,
  type WatchOperation,
} from '@dbcluster/protocol'
import { type LocalDatabases, lineageKeyOf, type RequestContext } from '@dbcluster/replica'
import { plannerWithin } from '@dbcluster/sql'
import { isAsleepRefusal } from '../routing/peek.js'
import { deletedMeanwhile } from '../routing/retry-policy.js'
import { DataVersions } from './data-versions.js'
import { type LiveQuery, liveQueryOf, type Peek } from './live-query.js'
import type { LastRun, Waiter } from './shared-query.js'
import { WatchedDatabase } from './watched-database.js'

/** The most live queries that run at once. One write can outdate thousands of them, and they must not crowd out ordinary requests. */
const RUNS_MAX = { database: 4, app: 16 } as const
/** A stream uses one unit of the limit per this many bytes of its statement and credential, because the node keeps both in memory. */
const STREAM_BYTES = 2_048
/** The credentials of all streams are checked this long after a key has changed. Further changes share that check. */
const RECHECK_AFTER_MS = 250
/** A request ends this long before its deadline. It is also the shortest interval between checks of a credential that is about to expire. */
const MARGIN_MS = 1_000
/** A peek that meets the start of a wake is refused by all replicas. It is repeated after these pauses. */
const WAKE_PAUSES_MS = [100, 300, 600] as const

/** Sends a read through the ordinary query path. */
export type Read = (
  context: RequestContext,
  operation: Peek,
) => Promise<{ readonly result: unknown; readonly meta?: Partial<ResultMeta> }>

/** The live queries of the clients that have reached this node. DESIGN.md explains the parts. */
export class LiveQueries {
  readonly #components: AdminComponents
  readonly #databases: LocalDatabases
  readonly #read: Read
  readonly #versions: DataVersions
  readonly #watched = new Map<string, WatchedDatabase>()
  readonly #streams = new Shares(LIMITS.streamsPerNode)
  readonly #lastRuns = new LruMap<LastRun>(4 * LIMITS.streamsPerNode)
  readonly #slots = { database: new KeyedLimit(RUNS_MAX.database), app: new KeyedLimit(RUNS_MAX.app) }
  readonly #versionChecker = createChecker(DataVersionRequestSchema)
  /** The deadlines of other nodes' requests that wait here for a new version. */
  readonly #peerWaits = new Set<Deadline>()
  #waiting = 0
  #recheck: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(components: AdminComponents, databases: LocalDatabases, read: Read) {
    this.#components = components
    this.#databases = databases
    this.#read = read
    this.#versions = new DataVersions(components, databases)
  }

  /** The number of waiting requests. */
  get waiting(): number {
    return this.#waiting
  }

  /** @throws DbClusterError `DATABASE_NOT_FOUND`, `CONCURRENCY_LIMITED`, `SHUTTING_DOWN`, and the errors of a query */
  async watch(context: RequestContext, operation: WatchOperation): Promise<OperationResults['watch']> {
    const { coordinator, planner } = this.#components
    const { app, narrow } = context.principal
    if (this.#isClosed) throw streamStopped()
    const record = coordinator.database(internalName(app, operation.database))
    if (record === undefined) throw notFound(operation.database, 'a live query creates none; list shows what is there')
    // A shared run is checked only against the credential of its first request.
    if (narrow !== undefined) plannerWithin(planner, narrow).plan(operation.statement.sql)
    const setting = { lineage: lineageKeyOf(record), isNarrow: narrow !== undefined, level: coordinator.level }
    const query = liveQueryOf(operation, setting, planner)
    const bytes = query.bytes + (context.request.credential?.length ?? 0)
    const holder = holderOf(context.principal)
    const leave = this.#streams.take(holder, Math.ceil(bytes / STREAM_BYTES))
    if (leave === undefined) {
      const { of, held } = this.#streams.usedUp(holder)
      throw tooManyStreams(held, of)
    }
    this.#waiting += 1
    try {
      const change = await this.#wait(context, operation, { record, query })
      return change !== undefined && (await this.#isAllowed(context)) ? { change, ...holder } : holder
    } finally {
      this.#waiting -= 1
      leave()
    }
  }

  /** A request on `DATA_VERSION_PROTOCOL`. Accept it from members only. @throws DbClusterError as `DataVersions.here` does */
  async handleVersion(incoming: { readonly payload: Uint8Array; readonly signal: CancelSignal }): Promise<Uint8Array> {
    const request = this.#versionChecker.check(decodeMessage(incoming.payload))
    if (this.#isClosed) throw streamStopped()
    const deadline = new Deadline(LIMITS.streamWaitMs + LIMITS.queryTimeoutMs, incoming.signal)
    this.#peerWaits.add(deadline)
    try {
      return encodeMessage(await this.#versions.here(request, deadline))
    } finally {
      this.#peerWaits.delete(deadline)
      deadline.end()
    }
  }

  /** Ends the requests on a database that was deleted or replaced, and those whose credential no longer counts. */
  onRecordChanged(record: MetadataRecord): void {
    if (record.kind === 'key' && this.#waiting > 0)
      this.#recheck ??= setTimeout(() => void this.#checkCredentials(), RECHECK_AFTER_MS).unref()
    if (record.kind !== 'database') return
    const watched = this.#watched.get(record.name)
    const present = this.#components.coordinator.database(record.name)
    if (watched === undefined || watched.lineage === lineageKeyOf(present)) return
    // After a restore, the callers send their requests again, and these are checked like new ones.
    watched.end(present === undefined ? deletedMeanwhile(record.name) : undefined)
  }

  /** A disconnected member cannot send recalls. So live queries check their leases as soon as that member's support has expired. */
  onMemberDisconnected(peerId: string): void {
    setTimeout(() => this.#databases.announceLossOf(peerId), this.#databases.leases.config.periodMs + 100).unref()
  }

  /** Ends all requests, and refuses new ones. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#recheck)
    for (const watched of [...this.#watched.values()]) watched.end(streamStopped())
    for (const deadline of this.#peerWaits) deadline.cancel()
  }

  #wait(
    context: RequestContext,
    { lastEventId, waitMs = 0, database }: WatchOperation,
    { record, query }: { readonly record: DatabaseRecord; readonly query: LiveQuery },
  ): Promise<WatchChange | undefined> {
    const { deadline, request, principal } = context
    const validMs = this.#components.authenticator.validForMs(request.credential ?? '')
    const dueMs = Math.min(waitMs, deadline.leftMs() - MARGIN_MS, Math.max(validMs, MARGIN_MS))
    deadline.check()
    const shared = this.#watchedOf(record, { app: principal.app, database }).share(query)
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        context,
        seen: lastEventId,
        isDue: dueMs <= 0,
        end: (outcome) => {
          clearTimeout(timer)
          shared.remove(waiter)
          if (isDbClusterError(outcome)) reject(outcome)
          else resolve(outcome)
        },
      }
      const onDue = (): void => {
        waiter.isDue = true
        if (waiter.confirmedFor !== undefined) waiter.end()
      }
      const timer = waiter.isDue ? undefined : setTimeout(onDue, dueMs)
      deadline.onOver(waiter.end)
      shared.add(waiter)
    })
  }

  #watchedOf(record: DatabaseRecord, { app, database }: Readonly<Record<'app' | 'database', string>>): WatchedDatabase {
    const { name } = record
    this.onRecordChanged(record)
    const watched =
      this.#watched.get(name) ??
      new WatchedDatabase(name, lineageKeyOf(record), {
        versions: this.#versions,
        lastRuns: this.#lastRuns,
        peek: (context, read) => this.#peek(context, read),
        inSlot: (run) => this.#slots.database.run(name, () => this.#slots.app.run(app, run)),
        findSource: (deadline) => this.#findSource(app, database, deadline),
        onEnded: () => this.#watched.delete(name),
      })
    this.#watched.set(name, watched)
    return watched
  }

  /** Finds the node to watch, by sending a read through the router and noting which node serves it. */
  async #findSource(app: string, database: string, deadline: Deadline): Promise<string> {
    const { peerId } = this.#components.network
    const operation: Peek = { op: 'query', database, statement: { sql: 'SELECT 1' }, peek: true }
    const request = { requestId: 'live-queries', timeoutMs: LIMITS.queryTimeoutMs, operation }
    const principal = { app, scope: 'read', subject: 'live queries', mayCreate: false } as const
    const { meta } = await this.#peek({ from: peerId, hops: 0, principal, request, deadline }, operation)
    return meta?.servedBy ?? peerId
  }

  async #peek(context: RequestContext, operation: Peek): ReturnType<Read> {
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await this.#read({ ...context, request: { ...context.request, operation } }, operation)
      } catch (thrown) {
        const [cause, pauseMs] = [toDbClusterError(thrown), WAKE_PAUSES_MS[attempt]]
        if (!isAsleepRefusal(cause)) throw cause
        // Use a retryable error, so that the stream continues when the database is awake again.
        if (pauseMs === undefined)
          throw new DbClusterError('DATABASE_UNAVAILABLE', cause.message, {
            hint: 'wake it: `dbcluster db wake`',
            cause,
          })
        await context.deadline.pause(pauseMs)
      }
    }
  }

  async #checkCredentials(): Promise<void> {
    this.#recheck = undefined
    for (const waiter of [...this.#watched.values()].flatMap(({ waiters }) => waiters))
      if (!(await this.#isAllowed(waiter.context))) waiter.end()
  }

  /** Whether the credential is still valid. If it is not, the request ends without a result, and the client's retry gets the error or brings a new token. */
  async #isAllowed({ request: { credential, operation } }: RequestContext): Promise<boolean> {
    try {
      const principal = await this.#components.authenticator.authenticate(credential)
      authorize(principal, 'read', (operation as WatchOperation).database)
      return true
    } catch {
      return false
    }
  }
}
