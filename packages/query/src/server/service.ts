import { join } from 'node:path'
import {
  type CancelSignal,
  type ClientRequest,
  ClientRequestSchema,
  type ClientResponse,
  type ContentHash,
  createChecker,
  DbClusterError,
  decodeMessage,
  encodeMessage,
  type ForwardRequest,
  ForwardRequestSchema,
  type Principal,
  type ResultMeta,
  timeLimitMs,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import { AuditTrail, type Call } from '../admin/audit-trail.js'
import { type CopiedState, type CopyOptions, copyWhole } from '../admin/transfers/copy-replica.js'
import { withBytes } from '../admin/transfers/part-file.js'
import { Transfers } from '../admin/transfers/transfers.js'
import { plannerOfNetwork } from '../database/check-statements.js'
import { Deadline } from '../database/deadline.js'
import type { DatabaseActivity } from '../database/gates.js'
import { ReplicaSessions } from '../database/leases/running-replica.js'
import { SleepingFiles } from '../database/leases/sleeping-file.js'
import { LocalOperations } from '../database/local-operations.js'
import { Router } from '../routing/router.js'
import { Admission, type Admitted, IN_PROGRESS_MAX } from './admission.js'
import type { LocalReplicas, QueryComponents, QueryNode, RequestContext } from './components.js'
import { type GrantedLease, grantLease, type LeaseRequest } from './grant-lease.js'
import { perform } from './handlers.js'
import { withDatabase } from './only-database.js'
import { queryPlan } from './query-plan.js'

/** A message from a peer, and the signal that cancels it. */
export interface IncomingRequest {
  readonly from: string
  readonly payload: Uint8Array
  readonly signal: CancelSignal
}

/** A request that is being answered. */
export interface Answering {
  readonly response: Promise<ClientResponse>
  /** The caller no longer waits. */
  readonly cancel: () => void
}

/** A request on its way; what is known of it grows. */
type Served = { -readonly [K in keyof Call]: Call[K] }

/** The node's side of the client protocol. Answers always come as a `ClientResponse`; nothing is thrown. */
export class QueryService {
  readonly #node: QueryNode
  readonly #local: LocalOperations
  readonly #admission: Admission
  readonly #clientChecker = createChecker(ClientRequestSchema)
  readonly #forwardChecker = createChecker(ForwardRequestSchema)
  readonly #onIdle: (() => void)[] = []
  /** Many databases may fall asleep at once. They are hashed one after the other. */
  #lastHash: Promise<unknown> = Promise.resolve()
  #inFlight = 0
  #draining = false

  constructor(given: QueryComponents) {
    const components = { ...given, replicas: presentReplicas(given), planner: plannerOfNetwork(given) }
    const { transfersDirectory: directory, network, gates } = components
    const node = {
      ...components,
      sessions: new ReplicaSessions(components.replicas),
      sleepingFiles: new SleepingFiles(components),
      transfers: new Transfers({ directory, peerId: network.peerId, quietMs: () => gates.quietMs() }),
      trail: new AuditTrail(components.audit, components.nowMs),
    }
    this.#local = new LocalOperations(node)
    this.#admission = new Admission(components.admission, () => performance.now())
    this.#node = { ...node, router: new Router({ ...node, local: this.#local }) }
  }

  /** As {@link handleClient}, without encoding: for the HTTP API of this node, which gives the result `withBytes`. */
  answer(from: string, request: ClientRequest): Answering {
    const deadline = deadlineOf(request)
    return {
      response: this.#serve({ from, hops: 0, request, deadline }, () => this.#proven(request)),
      cancel: deadline.cancel,
    }
  }

  /** A request of an application or a gateway: its credential decides. */
  handleClient(incoming: IncomingRequest): Promise<Uint8Array> {
    return this.#handle(incoming, (message) => {
      const request = this.#clientChecker.check(message) as ClientRequest
      return { hops: 0, request, principal: this.#proven(request) }
    })
  }

  /** A request that another node passes on, with the principal it established: let it come from members only. */
  handleForward(incoming: IncomingRequest): Promise<Uint8Array> {
    return this.#handle(incoming, (message) => this.#forwardChecker.check(message) as ForwardRequest)
  }

  #proven({ credential }: ClientRequest): Promise<Principal> {
    return this.#node.authenticator.authenticate(credential)
  }

  /**
   * Lets another process of this node read a database by itself for a moment; undefined where it may not. The request that comes
   * here instead is told why.
   */
  async grant(request: LeaseRequest): Promise<GrantedLease | undefined> {
    if (this.#draining) return undefined
    return grantLease(this.#node, this.#admission, request).catch(() => undefined)
  }

  /** The steps of SQLite's plan for a statement, as {@link queryPlan} gets them. */
  queryPlan(principal: Principal, database: string, sql: string): Promise<readonly string[]> {
    return queryPlan(this.#node, principal, { database, sql })
  }

  /** Copies a database (by its internal name), as {@link copyWhole} does. */
  copyWhole(name: string, options: CopyOptions): Promise<CopiedState | undefined> {
    return copyWhole(this.#node, name, options)
  }

  /** What the replica here of a database that sleeps holds; undefined if it wakes before that is known. */
  hashContent(name: string): Promise<ContentHash | undefined> {
    const { copies, sleepingFiles, transfersDirectory } = this.#node
    const hash = (): Promise<ContentHash | undefined> =>
      sleepingFiles.use(name, 'none', ({ path }, signal) =>
        copies.hashContent(path, join(transfersDirectory, `hash-${name}`), { signal }),
      )
    const hashed = this.#lastHash.then(hash, hash)
    this.#lastHash = hashed
    return hashed
  }

  /** Resolves when the file of a replica that sleeps is not used here any more. */
  releaseFile(path: string): Promise<void> {
    return this.#node.sleepingFiles.release(path)
  }

  /** @deprecated Use `of` of the gates. */
  activity(name: string): DatabaseActivity {
    return this.#node.gates.of(name)
  }

  /** Refuses what comes from now on, and resolves when everything under way was answered. Idempotent. */
  drain(): Promise<void> {
    this.#draining = true
    this.#local.close()
    return this.#inFlight === 0 ? Promise.resolve() : new Promise((resolve) => this.#onIdle.push(resolve))
  }

  /** Ends all exports and imports, and deletes their files. Nothing is served afterwards. */
  close(): Promise<void> {
    return this.#node.transfers.close()
  }

  /** @param read checks the message, and says who asks */
  async #handle(
    { from, payload, signal }: IncomingRequest,
    read: (
      message: unknown,
    ) => Pick<RequestContext, 'hops' | 'request'> & { readonly principal: Principal | Promise<Principal> },
  ): Promise<Uint8Array> {
    const served: Served = { from, hops: 0 }
    const response = await this.#serve(served, async () => {
      const { hops, request, principal } = read(decodeMessage(payload))
      Object.assign(served, { hops, request, deadline: deadlineOf(request, signal) })
      return principal
    })
    if (!response.ok) return encodeMessage(response)
    try {
      return encodeMessage({ ...response, result: await withBytes(response.result) })
    } catch (error) {
      return encodeMessage({ ok: false, error: toErrorBody(toDbClusterError(error)) })
    }
  }

  /** @param open reads the request into `served`, where it is not there yet, and says who asks */
  async #serve(served: Served, open: () => Promise<Principal>): Promise<ClientResponse> {
    const startedMs = performance.now()
    let admitted: Admitted | undefined
    let response: ClientResponse
    this.#inFlight += 1
    try {
      this.#checkFreeSpace()
      served.principal = await open()
      const context = withDatabase(served as RequestContext)
      admitted = this.#admission.enter(context)
      const { result, meta } = await perform(this.#node, context)
      const { rate } = admitted
      const durationMs = performance.now() - startedMs
      const reported: ResultMeta = { servedBy: this.#node.network.peerId, durationMs, ...meta }
      response = { ok: true, result, meta: rate === undefined ? reported : { rate, ...reported } }
    } catch (thrown) {
      response = this.#failure(thrown, served.request?.requestId)
    } finally {
      served.deadline?.end()
      admitted?.leave()
      this.#inFlight -= 1
      if (this.#inFlight === 0) for (const resolve of this.#onIdle.splice(0)) resolve()
    }
    this.#node.trail.answered(served, response)
    this.#log(served, response, performance.now() - startedMs)
    return response
  }

  #checkFreeSpace(): void {
    if (this.#draining)
      throw new DbClusterError('SHUTTING_DOWN', 'this node is stopping', { hint: 'send the request to another node' })
    if (this.#inFlight <= IN_PROGRESS_MAX) return
    throw new DbClusterError(
      'OVERLOADED',
      `this node has ${IN_PROGRESS_MAX} requests in progress, which is its limit`,
      {
        hint: 'send it again in a moment, or to another node',
      },
    )
  }

  #failure(thrown: unknown, requestId: string | undefined): ClientResponse {
    const error = toDbClusterError(thrown)
    if (error.code === 'INTERNAL') {
      const { message, stack } = error
      this.#node.logger.error('A request failed unexpectedly', { request_id: requestId, error: message, stack })
    }
    return {
      ok: false,
      error: {
        ...toErrorBody(error.code === 'INTERNAL' ? UNEXPECTED : error),
        ...(requestId === undefined ? {} : { request_id: requestId }),
      },
    }
  }

  /** Neither the credential nor the statement: both are the tenant's. */
  #log({ request, principal, hops }: Call, response: ClientResponse, durationMs: number): void {
    const operation = request?.operation
    this.#node.logger.debug('Request answered', {
      op: operation?.op,
      app: principal?.app,
      ...(operation !== undefined && 'database' in operation ? { database: operation.database } : {}),
      request_id: request?.requestId,
      hops,
      code: response.ok ? 'ok' : response.error.code,
      duration_ms: Math.round(durationMs * 10) / 10,
    })
  }
}

/**
 * The replicas here, without those of an earlier database of the same name: they run until they are removed, and their leader would
 * still answer with the rows of before, and take writes that nobody sees again.
 */
const presentReplicas = ({ replicas, coordinator }: QueryComponents): LocalReplicas => ({
  get: (name) => {
    const replica = replicas.get(name)
    return replica?.clusterId === coordinator.record(name)?.decree.clusterId ? replica : undefined
  },
  file: (name) => replicas.file(name),
  stopRecord: (name) => replicas.stopRecord(name),
  readFile: (name, read) => replicas.readFile(name, read),
  seeds: replicas.seeds,
})

const deadlineOf = ({ timeoutMs, operation }: ClientRequest, signal?: CancelSignal): Deadline => {
  const deadline = new Deadline(Math.min(timeoutMs, timeLimitMs(operation.op)))
  if (signal?.aborted === true) deadline.cancel()
  signal?.addEventListener('abort', deadline.cancel, { once: true })
  return deadline
}

/** What went wrong inside is for the log: its text may hold paths, and stands for nobody outside. */
const UNEXPECTED = new DbClusterError('INTERNAL', 'the request failed inside the node', {
  hint: 'report it with this request id; the log of the node has the cause',
})
