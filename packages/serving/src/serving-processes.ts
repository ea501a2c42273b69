import cluster, { type Worker } from 'node:cluster'
import type { Duplex } from 'node:stream'
import type { UsageLedger } from '@dbcluster/monitor/usage'
import { fromErrorBody, type LogFields, type Logger } from '@dbcluster/protocol'
import type { QueryService } from '@dbcluster/query'
import { Link } from './link.js'
import type { NodeMessage, ServingInit, ServingMessage } from './messages.js'
import { SummedMetrics } from './metrics.js'

/** A process that ended is followed by another one after this time. */
const RESTART_MS = 500
/** A process that does not say that it let a file go is ended. */
const RELEASE_LIMIT_MS = 2_000
/** An answer about usage waits no longer for a process. Its counts are in a later answer. */
const FLUSH_LIMIT_MS = 2_000
/** Without it, glibc keeps what large pieces of a file have taken: 30 MB in each process (mallopt(3), M_MMAP_THRESHOLD). */
const GIVES_MEMORY_BACK = { MALLOC_MMAP_THRESHOLD_: String(256 * 1024) }

/** Settings of {@link ServingProcesses}. */
export interface ServingProcessesInit extends ServingInit {
  /** Path of a program that calls `serve` with file descriptor 4. */
  readonly program: string
  readonly processes: number
}

/** Collaborators of {@link ServingProcesses}. */
export interface ServingProcessesComponents {
  readonly query: Pick<QueryService, 'answer' | 'grant'>
  /** Gets the counts of the reads that the processes answer by themselves. */
  readonly ledger?: Pick<UsageLedger, 'add'>
  /** Peer id of this node. */
  readonly peerId: string
  readonly logger: Logger
}

interface Serving {
  readonly worker: Worker
  readonly link: Link<NodeMessage, ServingMessage>
  /** Cancels the requests that are under way for it. */
  readonly asked: Map<number, () => void>
  /** It asked for a grant, without which it opens no database. */
  mayHaveFiles: boolean
}

/**
 * Serves the HTTP API of a node in processes that share one port. Each parses, checks and answers lookups by itself; the
 * node does the rest.
 */
export class ServingProcesses {
  readonly #init: ServingProcessesInit
  readonly #components: ServingProcessesComponents
  readonly #serving = new Set<Serving>()
  readonly #metrics = new SummedMetrics()
  #isStopping = false

  constructor(init: ServingProcessesInit, components: ServingProcessesComponents) {
    this.#init = init
    this.#components = components
  }

  /** @returns the address. @throws DbClusterError `LISTEN_FAILED`, `CONFIG_INVALID` */
  async start(): Promise<string> {
    cluster.setupPrimary({
      exec: this.#init.program,
      args: [],
      stdio: ['ignore', 'inherit', 'inherit', 'ipc', 'pipe'],
    })
    // The first one says whether the port is free. The others share it, also where the system chooses it.
    const url = await this.#startOne()
    await Promise.all(Array.from({ length: this.#init.processes - 1 }, () => this.#startOne()))
    return url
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
    await Promise.all(
      readers.map(async ({ link }) => {
        const { id, answer } = link.ask((number) => ({ type: 'flushUsage', id: number }))
        const timer = setTimeout(() => link.cancel(id), FLUSH_LIMIT_MS)
        await answer
        clearTimeout(timer)
      }),
    )
  }

  /** Accepts no more requests, answers those under way, and ends. */
  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all([...this.#serving].map(({ link }) => link.ask((id) => ({ type: 'stop', id })).answer))
  }

  async #startOne(): Promise<string> {
    const worker = cluster.fork(GIVES_MEMORY_BACK)
    const asked = new Map<number, () => void>()
    const stream = worker.process.stdio[4] as unknown as Duplex
    const link = new Link<NodeMessage, ServingMessage>(stream, (message) => this.#onMessage(one, message))
    const one: Serving = { worker, link, asked, mayHaveFiles: false }
    this.#serving.add(one)
    stream.on('error', () => undefined) // its end is what counts
    const removeMetrics = this.#metrics.add(
      async () => (await link.ask<'metrics'>((id) => ({ type: 'collectMetrics', id })).answer)?.figures,
    )
    worker.once('exit', () => {
      this.#serving.delete(one)
      link.end()
      removeMetrics()
      for (const id of asked.keys()) this.#cancel(one, id)
    })
    const { sql, reader, debug, api, slowQueryMs = 0 } = this.#init
    const init = { sql, reader, debug, api, slowQueryMs }
    const answer = await link.ask<'listening' | 'failed'>((id) => ({ type: 'start', id, init })).answer
    if (answer?.type === 'listening') {
      const { pid } = worker.process
      worker.once('exit', (code, signal) =>
        this.#replace('A process that serves HTTP ended; another one takes its place', {
          pid,
          exit_code: code,
          signal,
        }),
      )
      return answer.url
    }
    const { exitCode, signalCode } = worker.process
    worker.process.kill('SIGKILL')
    if (answer?.type === 'failed') throw fromErrorBody(answer.error)
    throw new Error(`a process that serves HTTP ended with ${signalCode ?? `exit code ${exitCode}`} while it started`)
  }

  #onMessage(one: Serving, message: ServingMessage): void {
    if (message.type === 'ask') void this.#answer(one, message)
    else if (message.type === 'askGrant') void this.#grant(one, message)
    else if (message.type === 'askSums') void this.#sums(one, message)
    else if (message.type === 'cancel') this.#cancel(one, message.id)
    else if (message.type === 'usage') this.#components.ledger?.add(message.delivery)
    else if (message.type === 'log') this.#components.logger[message.level](message.message, message.fields)
  }

  async #answer({ asked, link }: Serving, { id, request }: Extract<ServingMessage, { type: 'ask' }>): Promise<void> {
    const { query, peerId } = this.#components
    const { response, cancel } = query.answer(peerId, request)
    asked.set(id, cancel)
    const answer = await response
    if (asked.delete(id)) link.send({ type: 'answer', to: id, response: answer })
  }

  #cancel({ asked }: Serving, id: number): void {
    const cancel = asked.get(id)
    asked.delete(id)
    cancel?.()
  }

  async #grant(one: Serving, { id, request }: Extract<ServingMessage, { type: 'askGrant' }>): Promise<void> {
    one.mayHaveFiles = true
    one.link.send({ type: 'grant', to: id, grant: await this.#components.query.grant(request) })
  }

  async #sums({ link }: Serving, { id }: Extract<ServingMessage, { type: 'askSums' }>): Promise<void> {
    link.send({ type: 'sums', to: id, text: await this.metrics() })
  }

  async #release(one: Serving, path: string): Promise<void> {
    // One that still starts would answer too late, on a busy machine.
    if (!one.mayHaveFiles) return
    const timer = setTimeout(() => one.worker.process.kill('SIGKILL'), RELEASE_LIMIT_MS)
    await one.link.ask((id) => ({ type: 'release', id, path })).answer
    clearTimeout(timer)
  }

  /** Tries until a process listens again. */
  #replace(why: string, fields: LogFields): void {
    if (this.#isStopping) return
    this.#components.logger.error(why, fields)
    setTimeout(() => {
      if (this.#isStopping) return
      this.#startOne().catch((error: unknown) =>
        this.#replace('A process that serves HTTP could not be started; it is tried again', { error: String(error) }),
      )
    }, RESTART_MS)
  }
}
