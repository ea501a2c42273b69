import {
  Cancellation,
  DbClusterError,
  isDbClusterError,
  type Operation,
  type OperationName,
} from '@dbcluster/protocol/client'
import { type Deadline, pause, startDeadline } from '../deadline.js'
import { databaseKey, hintsAtLeader } from '../leader-hint.js'
import { ATTEMPTS_MAX, Attempts, backoffMs, isWorthWaiting } from '../retry.js'
import type { OperationOf, Transport, TransportAnswer, TransportCallOptions, TransportStatus } from '../transport.js'
import { checkTexts } from './check-texts.js'
import { exchange, type Nodes } from './exchange.js'
import { hedgedRead, mayHedge } from './hedged-read.js'
import { Locator } from './locator.js'
import { Placements } from './placements.js'
import { Router } from './router.js'

/** Settings after defaults. */
export interface NodeTransportConfig {
  /** Appear in error messages. */
  readonly bootstrapPeers: readonly string[]
  readonly connectTimeoutMs: number
  /** For the jitter of retries. */
  readonly random: () => number
}

/** Sends each request to the node of the leader, if we know it. If a node fails, the next attempt asks another one. */
export class NodeTransport implements Transport {
  readonly network: Nodes['network']
  /** A gateway may pass on the bodies of its requests. */
  readonly takesRaw = true
  readonly #nodes: Nodes
  readonly #config: NodeTransportConfig
  readonly #placements = new Placements()
  readonly #router: Router
  readonly #locator: Locator
  readonly #closing = new Cancellation()
  /** Addresses of nodes that do not seem to have our network key; none once a node is connected. */
  readonly #mismatches = new Set<string>()
  readonly #isSilent = (peerId: string): boolean => this.network.health(peerId).silent === true
  #starting: Promise<void> | undefined
  #started = false
  #wasConnected = false

  constructor(given: Omit<Nodes, 'takingRaw'>, config: NodeTransportConfig) {
    const nodes = { ...given, takingRaw: new Set<string>() }
    const { network } = nodes
    this.#nodes = nodes
    this.network = network
    this.#config = config
    this.#router = new Router(this.#placements, () => network.connectedPeers(), this.#isSilent)
    this.#locator = new Locator(nodes, this.#placements, this.#closing)
    network.onKeyMismatch((address) => this.#mismatches.add(address))
    network.onPeerDisconnected((peerId) => nodes.takingRaw.delete(peerId))
    network.onPeerConnected(() => {
      this.#wasConnected = true
      this.#mismatches.clear()
    })
  }

  async connect(): Promise<void> {
    const deadline = startDeadline({ timeoutMs: this.#config.connectTimeoutMs, closing: this.#closing })
    try {
      await this.#start()
      await this.#anyPeer(deadline)
      if (this.network.connectedPeers().length === 0) throw this.#unreachable(deadline)
    } finally {
      deadline.release()
    }
  }

  status(): TransportStatus {
    if (this.#closing.aborted) return { ready: false, reason: 'the client is closed' }
    if (!this.#started) return { ready: false, reason: 'not connected yet' }
    if (this.network.connectedPeers().length > 0) return { ready: true }
    // A gateway shows this to anybody, so it names no address.
    const where =
      this.#config.bootstrapPeers.length === 0 ? 'there are no bootstrap peers' : 'dialing the bootstrap peers'
    return { ready: false, reason: `connected to no node; ${where}` }
  }

  async close(): Promise<void> {
    if (this.#closing.aborted) return
    this.#closing.abort()
    await this.#starting?.catch(() => undefined)
    if (this.#started) await this.network.stop()
  }

  async call<O extends OperationName>(
    operation: OperationOf<O>,
    options: TransportCallOptions,
  ): Promise<TransportAnswer<O>> {
    checkTexts(operation)
    const deadline = startDeadline({ closing: this.#closing, ...options })
    const attempts = new Attempts(operation)
    try {
      if (deadline.signal.aborted) throw deadline.error(operation.op, false)
      await this.#start()
      return await this.#attempts(operation, options, { deadline, attempts })
    } catch (error) {
      throw attempts.outcome(error)
    } finally {
      // A hedged read may still wait at other nodes.
      deadline.abort()
      deadline.release()
    }
  }

  async #attempts<O extends OperationName>(
    operation: OperationOf<O>,
    options: TransportCallOptions,
    { deadline, attempts }: { readonly deadline: Deadline; readonly attempts: Attempts },
  ): Promise<TransportAnswer<O>> {
    const key = databaseKey(operation, options.credential)
    const failed = new Set<string>()
    let sent = 0
    const send = async (peerId: string, onSilent?: () => void): Promise<TransportAnswer<O>> => {
      sent += 1
      const { credential, requestId } = options
      // A node would not know of an earlier attempt, and some bodies report the attempts.
      const sending = { credential, requestId, deadline, onSilent, raw: sent === 1 ? options.raw : undefined }
      return await exchange<O>(this.#nodes, peerId, attempts.next(operation), sending)
    }
    const choose = (asked: ReadonlySet<string>): string | undefined => this.#router.choose(operation, key, asked)
    let lastResort: string | undefined
    for (let attempt = 1; ; attempt++) {
      if (this.network.connectedPeers().length === 0) await this.#anyPeer(deadline)
      const peerId = lastResort ?? choose(failed)
      if (peerId === undefined) throw this.#unreachable(deadline)
      if (deadline.signal.aborted) throw deadline.error(operation.op, false)
      try {
        const answer = await (mayHedge(operation)
          ? hedgedRead(peerId, { send, choose, isSilent: this.#isSilent })
          : send(peerId))
        const leader = hintsAtLeader(operation, answer.meta, peerId) ? answer.meta.servedBy : undefined
        this.#learn(operation, key, { leader, credential: options.credential })
        return { result: answer.result, meta: { ...answer.meta, attempts: (answer.meta.attempts ?? 1) + sent - 1 } }
      } catch (error) {
        // A node that did not answer in time may stand still: the next call asks another one.
        if (key !== undefined && isDbClusterError(error) && error.status >= 500) this.#placements.drop(key)
        if (!isDbClusterError(error)) throw error
        if (!attempts.failed(error)) throw error
        if (attempt >= ATTEMPTS_MAX && !attempts.isPatient) throw error
        // If there is a node that has not failed yet, we ask it at once. If all have failed, we wait first.
        failed.add(peerId)
        const untried = this.network.connectedPeers().filter((peer) => !failed.has(peer))
        const fresh = !untried.every(this.#isSilent)
        const isFinal = !(attempts.isPatient || isWorthWaiting(error.code))
        if (isFinal && untried.length === 0) throw error
        // A silent node may only have stalled, so it gets the request before the call fails.
        lastResort = !fresh && (isFinal || attempt === ATTEMPTS_MAX - 1) ? untried[0] : undefined
        const waitMs = fresh || lastResort !== undefined ? 0 : backoffMs(attempt, this.#config.random)
        if (waitMs >= deadline.remainingMs()) throw error
        if (waitMs > 0) await pause(waitMs, deadline.signal)
        if (deadline.signal.aborted) throw deadline.error(operation.op, false)
      }
    }
  }

  #learn(
    operation: Operation,
    key: string | undefined,
    { leader, credential }: { readonly leader: string | undefined; readonly credential: string | undefined },
  ): void {
    if (key === undefined || !('database' in operation)) return
    if (operation.op === 'delete') return this.#placements.drop(key)
    if (leader !== undefined) this.#placements.ledBy(key, leader)
    if (this.#placements.get(key) === undefined) this.#locator.locate(key, operation.database, credential)
  }

  #start(): Promise<void> {
    this.#starting ??= this.network.start().then(
      () => {
        this.#started = true
      },
      (error: unknown) => {
        this.#starting = undefined
        throw error
      },
    )
    return this.#starting
  }

  /**
   * Until a node is connected, all of them refuse our network key, or the time is over. A client that was connected
   * before waits longer for its nodes: they may be restarting, and its settings are right.
   */
  #anyPeer(deadline: Deadline): Promise<void> {
    const { bootstrapPeers, connectTimeoutMs } = this.#config
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer)
        stopWaiting()
        stopCounting()
        deadline.signal.removeEventListener('abort', done)
        resolve()
      }
      const timer = this.#wasConnected ? undefined : setTimeout(done, connectTimeoutMs)
      const stopWaiting = this.network.onPeerConnected(done)
      const stopCounting = this.network.onKeyMismatch(() => {
        if (this.#mismatches.size >= bootstrapPeers.length) done()
      })
      deadline.signal.addEventListener('abort', done, { once: true })
      if (deadline.signal.aborted || this.network.connectedPeers().length > 0) done()
    })
  }

  #unreachable(deadline: Deadline): DbClusterError {
    const error = deadline.error('connect', false)
    if (error.code === 'CANCELLED') return error
    const peers = this.#config.bootstrapPeers
    if (this.#mismatches.size > 0) {
      return new DbClusterError(
        'NETWORK_MISMATCH',
        `the network key is probably wrong: ${[...this.#mismatches].join(', ')} closed the connection at its first bytes`,
        {
          hint: 'use the network.key of a node of that network. `dbcluster keys show` prints the fingerprint of a key, to compare two',
        },
      )
    }
    return new DbClusterError(
      'NODE_UNREACHABLE',
      `could not connect to any of ${peers.length} bootstrap peers: ${peers.join(', ')}`,
      {
        hint: 'check that a node runs at that address, that the peer id is right, and that networkKey is the key of that network',
        details: { bootstrapPeers: peers },
      },
    )
  }
}
