import { type ApiServer, startApi } from '@dbcluster/gateway'
import type { ClientRequest, ClientResponse } from '@dbcluster/protocol'
import type { LeaseHolder } from '@dbcluster/query'
import { LeasedReads, type LeasedReadsComponents, plannerOfLeasedReads } from './leased-reads.js'
import type { ServingInit } from './messages.js'
import { ServingRegistry, SummedMetrics } from './metrics.js'
import { NodeTransport, type RequestAnswer } from './node-transport.js'
import type { RequestRenewal } from './renewals.js'
import type { ServingProcessesComponents } from './serving-processes.js'

/** Collaborators of {@link ServingInNode}. The reader and the usage counter are the node's own. */
interface ServingInNodeComponents
  extends Pick<ServingProcessesComponents, 'query' | 'whyCutOff' | 'peerId' | 'logger'>,
    Pick<LeasedReadsComponents, 'reader' | 'usage'> {}

/**
 * Serves the HTTP API in the node process. It takes the same leases as a serving process, but by function calls.
 * A write or a forwarded read then wakes one process less on its way there, and one less on its way back.
 */
export class ServingInNode {
  readonly #api: ServingInit['api']
  readonly #components: ServingInNodeComponents
  readonly #reads: LeasedReads
  readonly #metrics = new SummedMetrics()
  #server: ApiServer | undefined
  #stopping: Promise<void> | undefined

  constructor({ api, sql }: Pick<ServingInit, 'api' | 'sql'>, components: ServingInNodeComponents) {
    const { query, reader, usage } = components
    const holder: LeaseHolder = { revoke: (path) => this.release(path) }
    const renew: RequestRenewal = async (report) => query.leases.renew(report)
    this.#api = api
    this.#components = components
    this.#reads = new LeasedReads({
      reader,
      usage,
      planner: plannerOfLeasedReads(sql),
      requestLease: (request) => query.grant(request, holder),
      requestRenewal: (report) => renew(report).catch(() => undefined),
    })
  }

  /** @returns the address. @throws DbClusterError `LISTEN_FAILED`, `CONFIG_INVALID` */
  async start(): Promise<string> {
    const { logger, peerId, whyCutOff } = this.#components
    const registry = new ServingRegistry(() => this.metrics())
    for (const counter of Object.values(this.#reads.counters)) registry.registerMetric(counter)
    this.#metrics.add(() => registry.getMetricsAsJSON())
    const transport = new NodeTransport((request, signal) => this.#answer(request, signal), this.#reads)
    this.#server = await startApi(this.#api, {
      transport,
      logger,
      registry,
      peerId,
      whyCutOff: async () => whyCutOff(),
    })
    return this.#server.url
  }

  /** Reads the files of the certificate now, if there are any, and logs the outcome. Never rejects. */
  async reloadCertificate(): Promise<void> {
    await this.#server?.reloadCertificate()
  }

  /** Ends the leases on a file. The node closes the file in its reader. */
  async release(path: string): Promise<void> {
    this.#reads.revoke(path)
  }

  /** The metrics of the HTTP API, as text for Prometheus; up to a second old. */
  metrics(): Promise<string> {
    return this.#metrics.text()
  }

  /** Refuses new requests, and answers those in progress. Idempotent. */
  async stop(): Promise<void> {
    this.#stopping ??= this.#server?.close()
    await this.#stopping
  }

  async #answer(request: ClientRequest, signal: Parameters<RequestAnswer>[1]): Promise<ClientResponse | undefined> {
    if (signal?.aborted) return undefined
    const { response, cancel } = this.#components.query.answer(this.#components.peerId, request)
    signal?.addEventListener('abort', cancel, { once: true })
    try {
      return await response
    } finally {
      signal?.removeEventListener('abort', cancel)
    }
  }
}
