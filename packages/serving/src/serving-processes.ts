import { Child, type Handlers } from '@dbcluster/base'
import { type Certificate, type CertificateWatch, watchCertificate } from '@dbcluster/gateway'
import type { UsageLedger } from '@dbcluster/monitor/usage'
import type { LogFields, Logger } from '@dbcluster/protocol'
import type { LeaseHolder, QueryService } from '@dbcluster/query'
import type { NodeMethods, ServingInit, ServingMethods } from './messages.js'
import { SummedMetrics } from './metrics.js'

/** The delay before a process that ended is replaced. */
const RESTART_DELAY_MS = 500
/** A process that does not close a file within this much processor time is killed. */
const RELEASE_TIMEOUT_MS = 2_000
/** A usage report waits this long for a process. Counts that arrive later are in the next report. */
const FLUSH_TIMEOUT_MS = 2_000
/** Without this, glibc keeps the memory of large file chunks: 30 MB in each process (mallopt(3), M_MMAP_THRESHOLD). */
const MALLOC_ENV = { MALLOC_MMAP_THRESHOLD_: String(256 * 1024) }

/** Settings of {@link ServingProcesses}. */
export interface ServingProcessesInit extends ServingInit {
  /** Path of a program that calls `serve` with file descriptor 4. */
  readonly program: string
  readonly processes: number
}

/** Collaborators of {@link ServingProcesses}. */
export interface ServingProcessesComponents {
  readonly query: Pick<QueryService, 'answer' | 'grant' | 'leases'>
  /** Gets the counts of the reads that the processes answer by themselves. */
  readonly ledger: Pick<UsageLedger, 'add'>
  /** Why this node reaches no majority of its network, or undefined if it does. */
  readonly whyCutOff: () => string | undefined
  /** Peer id of this node. */
  readonly peerId: string
  readonly logger: Logger
}

interface ServingProcess {
  readonly child: Child<ServingMethods, NodeMethods>
  /** Whether it has requested a lease. Without one it opens no database. */
  mayHaveFiles: boolean
}

/**
 * Serves the HTTP API of a node in processes that share one port. Each process parses and checks requests, and answers
 * the reads for which the node grants it a lease. The node does the rest.
 */
export class ServingProcesses {
  readonly #init: ServingProcessesInit
  readonly #components: ServingProcessesComponents
  readonly #serving = new Set<ServingProcess>()
  readonly #metrics = new SummedMetrics()
  #api: ServingProcessesInit['api']
  #certificate: CertificateWatch | undefined
  #boundPort: number | undefined
  #isStopping = false

  constructor(init: ServingProcessesInit, components: ServingProcessesComponents) {
    this.#init = init
    this.#api = init.api
    this.#components = components
  }

  /** @returns the address. @throws DbClusterError `LISTEN_FAILED`, `CONFIG_INVALID` */
  async start(): Promise<string> {
    const { tls } = this.#api
    const { logger } = this.#components
    this.#certificate = tls && (await watchCertificate(tls, { onChange: (pair) => this.#setCertificate(pair), logger }))
    // The first process binds the port. The others share it, even when the system has chosen it.
    const url = await this.#startOne()
    if (this.#api.listen.port === 0) this.#boundPort = Number(new URL(url).port)
    await Promise.all(Array.from({ length: this.#init.processes - 1 }, () => this.#startOne()))
    return url
  }

  /** Reads the files of the certificate now, if there are any, and logs the outcome. Never rejects. */
  async reloadCertificate(): Promise<void> {
    await this.#certificate?.reload()
  }

  /** Resolves when no serving process has this file open. */
  async release(path: string): Promise<void> {
    await Promise.all([...this.#serving].map((one) => this.#release(one, path)))
  }

  /** The metrics of all processes together, as text for Prometheus; up to a second old. */
  metrics(): Promise<string> {
    return this.#metrics.text()
  }

  /** Resolves when the ledger has the counts of all reads that were answered before this call. */
  async flushUsage(): Promise<void> {
    const readers = [...this.#serving].filter(({ mayHaveFiles }) => mayHaveFiles)
    await Promise.allSettled(
      readers.map(({ child }) => child.channel.request('flushUsage', undefined, AbortSignal.timeout(FLUSH_TIMEOUT_MS))),
    )
  }

  /** Refuses new requests, answers those in progress, and ends all processes. Idempotent. */
  async stop(): Promise<void> {
    this.#isStopping = true
    this.#certificate?.stop()
    await Promise.all(
      [...this.#serving].map(({ child }) => child.channel.request('stop', undefined).catch(() => child.kill())),
    )
  }

  async #startOne(): Promise<string> {
    const { program, sql, reader, debug, slowQueryMs = 0 } = this.#init
    // Port 0 means the same port only while a process listens on it. After that, the system would choose another one.
    if (this.#serving.size === 0 && this.#boundPort !== undefined)
      this.#api = { ...this.#api, listen: { ...this.#api.listen, port: this.#boundPort } }
    const holder: LeaseHolder = { revoke: (path) => child.channel.request('revoke', path) }
    const handlers = this.#handlers((request) => {
      serving.mayHaveFiles = true
      return this.#components.query.grant(request, holder)
    })
    const child = new Child<ServingMethods, NodeMethods>({ kind: 'server', program, env: MALLOC_ENV }, handlers)
    const serving: ServingProcess = { child, mayHaveFiles: false }
    this.#serving.add(serving)
    const removeMetrics = this.#metrics.add(() =>
      child.channel.request('collectMetrics', undefined).catch(() => undefined),
    )
    void child.exited.then(() => {
      this.#serving.delete(serving)
      removeMetrics()
    })
    const url = await child.channel
      .request('start', {
        sql,
        reader,
        debug,
        api: this.#api,
        slowQueryMs,
        certificate: this.#certificate?.current,
        peerId: this.#components.peerId,
      })
      .catch((error: unknown) => {
        child.kill()
        throw error
      })
    if (url === undefined) {
      const { code, signal, startError } = await child.exited
      const how = startError ?? signal ?? `exit code ${code}`
      throw new Error(`a process that serves HTTP ended with ${how} while it started`)
    }
    void child.exited.then(({ code, signal }) => {
      const fields = { pid: child.pid, exit_code: code, signal }
      this.#replace('A process that serves HTTP ended; another one takes its place', fields)
    })
    return url
  }

  async #setCertificate(certificate: Certificate): Promise<void> {
    await Promise.all([...this.#serving].map(({ child }) => child.channel.request('setCertificate', certificate)))
  }

  #handlers(grant: Handlers<NodeMethods>['grant']): Handlers<NodeMethods> {
    const { query, peerId, ledger, logger, whyCutOff } = this.#components
    return {
      answer: (request, incoming) => {
        const { response, cancel } = query.answer(peerId, request)
        incoming.onCancel = cancel
        return response
      },
      grant,
      renew: (report) => query.leases.renew(report),
      summedMetrics: () => this.metrics(),
      whyCutOff: () => whyCutOff() ?? null,
      addUsage: (delivery) => ledger.add(delivery),
      log: ({ level, message, fields }) => logger[level](message, fields),
    }
  }

  async #release({ child, mayHaveFiles }: ServingProcess, path: string): Promise<void> {
    // On a busy machine, a process that is still starting would respond too late.
    if (!mayHaveFiles) return
    // After a failure the file may still be open, so only the exit ends the wait.
    const released = child.channel.request('release', path).catch(() => child.exited)
    await child.killUnless<unknown>(released, RELEASE_TIMEOUT_MS, () =>
      this.#components.logger.error('Killing a process that serves HTTP: it does not close a database', {
        pid: child.pid,
        path,
      }),
    )
  }

  /** Retries until a new process listens. */
  #replace(message: string, fields: LogFields): void {
    if (this.#isStopping) return
    this.#components.logger.error(message, fields)
    setTimeout(() => {
      if (this.#isStopping) return
      this.#startOne().catch((error: unknown) =>
        this.#replace('A process that serves HTTP could not be started; it is tried again', { error: String(error) }),
      )
    }, RESTART_DELAY_MS)
  }
}
