import {
  type Call,
  type CopiedState,
  type CopyOptions,
  confirmPosition,
  copyWhole,
  dataVersionHere,
} from '@dbcluster/admin'
import { type JobRunner, withBytes } from '@dbcluster/jobs'
import {
  type CancelSignal,
  type ClientRequest,
  type ClientResponse,
  DbClusterError,
  encodeMessage,
  type HistoryRecord,
  type LogEntry,
  type Principal,
  type ResultMeta,
} from '@dbcluster/protocol'
import { ContentHashes, type LeaseHolder, type RequestContext, withOwnTimes } from '@dbcluster/replica'
import type { LiveQueries } from '../live/live-queries.js'
import { PageLogHandOver } from '../sync/hand-over.js'
import type { PageLogs } from '../sync/page-logs.js'
import { Admission, type Admitted, IN_PROGRESS_MAX } from './admission.js'
import { CatchingUp } from './catching-up.js'
import type { QueryComponents, QueryNode } from './components.js'
import { createNode } from './create-node.js'
import { BackupAdvice, refuseDamagedWakes } from './damaged-databases.js'
import { deadlineOf } from './deadline-of.js'
import { isDormant, refuseIfDormant } from './dormancy.js'
import { failureOf } from './failure.js'
import { checkForwardedList } from './forwarded-lists.js'
import { type GrantedLease, type LeaseRequest, ProcessLeases } from './grant-lease.js'
import { handle } from './handlers.js'
import { createLeaseService, type LeaseService } from './lease-service.js'
import { logAnswer } from './log-answer.js'
import { withPlainErrors } from './narrow-tokens.js'
import { withDatabase } from './only-database.js'
import { queryPlan, schemaNames } from './query-plan.js'
import { RequestCodec } from './request-codec.js'
import { createSharedLogService, type SharedLogService } from './shared-log-service.js'

/** A message from a peer, and the signal that cancels it. */
export interface IncomingRequest {
  readonly from: string
  readonly payload: Uint8Array
  readonly signal: CancelSignal
}

/** A request that is being answered. */
export interface Answering {
  readonly response: Promise<ClientResponse>
  /** Call it when the caller no longer waits for the response. */
  readonly cancel: () => void
}

/** A request in progress. Its fields are filled in as they become known. */
type Served = { -readonly [K in keyof Call]: Call[K] }

/** The server of the client protocol, and of requests between nodes. A failed request gets a `ClientResponse` with its error. */
export class QueryService {
  readonly leases: LeaseService
  readonly sharedLogs: SharedLogService
  readonly live: LiveQueries
  readonly pageLogs: PageLogs
  readonly pageLogHandOver: PageLogHandOver
  readonly hashes: ContentHashes
  readonly sleepers: QueryNode['sleepers']
  readonly #node: QueryNode
  readonly #processes: ProcessLeases
  readonly #admission: Admission
  readonly #backupAdvice: BackupAdvice
  readonly #catchingUp: CatchingUp
  readonly #codec: RequestCodec
  readonly #onIdle: (() => void)[] = []
  #inFlight = 0
  #draining = false

  constructor(given: QueryComponents) {
    const components = createNode(given)
    this.#node = components
    this.live = components.live
    this.pageLogs = components.pageLogs
    this.sleepers = components.sleepers
    this.hashes = new ContentHashes(components, components.databases)
    this.pageLogHandOver = new PageLogHandOver(this.#node)
    this.#admission = new Admission(components.admission, () => performance.now())
    this.#backupAdvice = new BackupAdvice(components)
    this.#catchingUp = new CatchingUp(components)
    refuseDamagedWakes(components)
    this.#processes = new ProcessLeases(this.#node, this.#admission)
    this.#codec = new RequestCodec(components.rawForms)
    this.sharedLogs = createSharedLogService(components)
    this.leases = createLeaseService(this.#node, this.#processes)
  }

  /** Like {@link handleClient}, but without encoding, for this node's HTTP API. The caller must pass the result through `withBytes`. */
  answer(from: string, request: ClientRequest): Answering {
    const deadline = deadlineOf(request)
    const authenticate = (): Promise<Principal> => this.#catchingUp.authenticate(request.credential)
    return { response: this.#serve({ from, hops: 0, request, deadline }, authenticate), cancel: deadline.cancel }
  }

  /** Handles a request from an application or a gateway, and authenticates its credential. */
  handleClient(incoming: IncomingRequest): Promise<Uint8Array> {
    return this.#handle(incoming, (payload) => {
      const request = this.#codec.fromClient(payload)
      return { hops: 0, request, principal: this.#catchingUp.authenticate(request.credential) }
    })
  }

  /** A request that another node has forwarded, with the principal that it authenticated. Accept it from members only. */
  handleForward(incoming: IncomingRequest): Promise<Uint8Array> {
    return this.#handle(incoming, (payload) => this.#codec.fromMember(payload))
  }

  /**
   * Grants a serving process a lease, under which it reads a database by itself.
   * @param holder the process. Without it, only the leader and a sleeping replica grant leases
   * @returns undefined if there is none. The process then sends the request here, and that response says why
   */
  async grant(request: LeaseRequest, holder?: LeaseHolder): Promise<GrantedLease | undefined> {
    if (this.#draining || isDormant(this.#node)) return undefined
    return this.#processes.grant(request, holder).catch(() => undefined)
  }

  /** The steps of SQLite's plan for a statement, as {@link queryPlan} gets them. */
  queryPlan(principal: Principal, database: string, sql: string): Promise<readonly string[]> {
    return queryPlan(this.#node, principal, { database, sql })
  }

  /** The names in a database's schema, as {@link schemaNames} gets them. */
  schemaNames(principal: Principal, database: string): Promise<readonly string[]> {
    return schemaNames(this.#node, principal, database)
  }

  /** Copies a database (by its internal name), as {@link copyWhole} does. */
  copyWhole(name: string, options: CopyOptions): Promise<CopiedState | undefined> {
    return copyWhole(this.#node, name, options)
  }

  /** See {@link confirmPosition}. */
  readonly confirmPosition = (name: string) => confirmPosition(this.#node, name)

  /** See `LocalDatabases.confirmAsleep`. */
  readonly confirmAsleep = (name: string) => this.#node.databases.confirmAsleep(name)

  /** See {@link dataVersionHere}. */
  readonly dataVersionHere = (name: string) => dataVersionHere(this.#node, name)

  /** Entries of a database's log as its history stores them. */
  annotate(entries: readonly LogEntry[]): Promise<readonly HistoryRecord[]> {
    return this.#node.databases.annotate(entries)
  }

  /** Ends the leases on a file, and resolves when no task of this node uses it. Call it before rqlited opens, closes or replaces the file. */
  releaseFile(path: string): Promise<void> {
    return this.#node.databases.release(path)
  }

  /** Refuses new requests, and resolves when all requests in progress are answered. Idempotent. */
  drain(): Promise<void> {
    this.#draining = true
    this.#node.operations.close()
    this.#node.stamper.stop()
    this.#node.creations.drain()
    this.#node.jobs.drain()
    this.live.close()
    this.hashes.stop()
    this.#node.databases.endLeases()
    return this.#inFlight === 0 ? Promise.resolve() : new Promise((resolve) => this.#onIdle.push(resolve))
  }

  /** Reads the jobs, reserved names and logs of pages of an earlier run, and concludes the interrupted jobs. Call it after the coordinator has started. */
  async loadJobs(): Promise<void> {
    this.#node.stamper.start()
    await this.#node.reserved.load()
    await this.pageLogs.load()
    return this.#node.jobs.load(this.#node.coordinator)
  }

  /** The jobs of this node, for its `Eraser` and its elections. */
  get jobs(): Pick<JobRunner, 'erase' | 'worksOn'> {
    return this.#node.jobs
  }

  /** Ends all jobs, deletes their files, and saves the logs of pages. Nothing is served afterwards. */
  async close(): Promise<void> {
    await Promise.all([this.pageLogHandOver.keepAll(), this.#node.jobs.close()])
  }

  /** @param read decodes the message, and returns the request and its principal */
  async #handle(
    { from, payload, signal }: IncomingRequest,
    read: (
      payload: Uint8Array,
    ) => Pick<RequestContext, 'hops' | 'request'> & { readonly principal: Principal | Promise<Principal> },
  ): Promise<Uint8Array> {
    const served: Served = { from, hops: 0 }
    const response = await this.#serve(served, async () => {
      const { hops, request, principal } = read(payload)
      Object.assign(served, { hops, request, deadline: deadlineOf(request, signal) })
      return principal
    })
    if (!response.ok) return encodeMessage(withOwnTimes(served, response))
    try {
      return this.#codec.encode(
        withOwnTimes(served, { ...response, result: await withBytes(response.result) }),
        served.request,
        payload,
      )
    } catch (error) {
      return encodeMessage(failureOf(this.#node.logger, error, served.request?.requestId))
    }
  }

  /** @param open fills in `served` if the request is not there yet, and returns the principal */
  async #serve(served: Served, open: () => Promise<Principal>): Promise<ClientResponse> {
    const startedMs = performance.now()
    let admitted: Admitted | undefined
    let response: ClientResponse
    this.#inFlight += 1
    try {
      this.#checkCapacity()
      served.principal = await open()
      const context = withDatabase(served as RequestContext)
      refuseIfDormant(this.#node, context)
      checkForwardedList(this.#node, context)
      admitted = this.#admission.enter(context)
      const { result, meta } = await this.#catchingUp.run(context, () => handle(this.#node, context))
      const { rate } = admitted
      const durationMs = performance.now() - startedMs
      const reported: ResultMeta = { servedBy: this.#node.network.peerId, durationMs, ...meta }
      response = { ok: true, result, meta: rate === undefined ? reported : { rate, ...reported } }
    } catch (thrown) {
      response = failureOf(this.#node.logger, await this.#backupAdvice.addTo(thrown, served), served.request?.requestId)
    } finally {
      served.deadline?.end()
      admitted?.leave()
      this.#inFlight -= 1
      if (this.#inFlight === 0) for (const resolve of this.#onIdle.splice(0)) resolve()
    }
    this.#node.trail.answered(served, response)
    logAnswer(this.#node.logger, served, { response, durationMs: performance.now() - startedMs })
    // The log has the whole error, and so does a node that has forwarded the request.
    return served.principal?.narrow && served.hops === 0 ? withPlainErrors(response, served.principal) : response
  }

  #checkCapacity(): void {
    if (this.#draining)
      throw new DbClusterError('SHUTTING_DOWN', 'this node is stopping', { hint: 'send the request to another node' })
    if (this.#inFlight - this.live.waiting <= IN_PROGRESS_MAX) return
    const message = `this node has ${IN_PROGRESS_MAX} requests in progress, which is its limit`
    throw new DbClusterError('OVERLOADED', message, { hint: 'send it again in a moment, or to another node' })
  }
}
