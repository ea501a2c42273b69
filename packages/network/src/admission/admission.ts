import { randomBytes } from 'node:crypto'
import { toDbClusterError } from '@dbcluster/protocol'
import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import { BOUNDS } from '../bounds.js'
import type { NetworkConfig } from '../config.js'
import type { Authors } from '../peers/authors.js'
import type { Violations } from '../peers/violations.js'
import { ADMISSION_PROTOCOL, type HandshakeInit, ProofError, proveAsDialer, proveAsListener } from './handshake.js'
import type { MemberKeys } from './member-keys.js'
import { checkMembership, MEMBERSHIP_PROTOCOL, proveMembership } from './membership.js'
import { RUN_BYTES } from './proof.js'

interface Entry {
  readonly connection: Connection
  /** The other side has proven itself: what it asks is served. */
  proven: boolean
  /** Both sides have: streams may be opened to it. */
  ready: boolean
  /** This node has given a client its signatures. Each connection gets them once. */
  signed?: true
  /** Resolves when `ready` becomes true, and rejects when it never will. */
  readonly settled: Promise<void>
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

/** The parts of the host that {@link Admission} uses. */
export interface AdmissionParts {
  readonly config: NetworkConfig
  readonly self: string
  readonly violations: Violations
  readonly gossip: { readonly authors: Authors }
  readonly connections: { gained(peerId: string): void; lost(peerId: string): void }
}

/**
 * Tells members from other holders of the network key. Each connection between two nodes begins with a proof,
 * both ways, that the other side holds the cluster key; the connection's encryption, keyed to the peer ids in that
 * proof, protects whatever follows on it against forging, replay and reordering. A client proves nothing. It uses
 * a connection at once, or after the node's proof if it has the public key of the members.
 */
export class Admission {
  /** Names this run in gossip. */
  readonly run = new Uint8Array(randomBytes(RUN_BYTES))
  readonly #parts: AdmissionParts
  readonly #entries = new Map<string, Entry>()

  constructor(parts: AdmissionParts) {
    this.#parts = parts
  }

  /** Begins to watch a host's connections. */
  async attach(libp2p: Libp2p): Promise<void> {
    const { memberKeys } = this.#parts.config
    libp2p.addEventListener('connection:open', ({ detail }) => this.#opened(detail, memberKeys))
    libp2p.addEventListener('connection:close', ({ detail }) => this.#closed(detail))
    if (memberKeys === undefined) return
    await libp2p.handle(ADMISSION_PROTOCOL, (stream, connection) => this.#answer(stream, connection, memberKeys), {
      maxInboundStreams: 1,
      maxOutboundStreams: 1,
    })
    await libp2p.handle(MEMBERSHIP_PROTOCOL, (stream, connection) => this.#sign(stream, connection, memberKeys), {
      maxInboundStreams: 1,
    })
  }

  /** Whether the other side of this connection has proven itself. */
  isProven(connection: Connection): boolean {
    return this.#entries.get(connection.id)?.proven === true
  }

  /** Whether streams may be opened on this connection. */
  isReady(connection: Connection): boolean {
    return this.#entries.get(connection.id)?.ready === true
  }

  /** Calls the listener once both sides have proven themselves, however long that takes. */
  onReady(connection: Connection, listener: () => unknown): void {
    this.#entries
      .get(connection.id)
      ?.settled.then(listener)
      .catch(() => undefined)
  }

  /**
   * Waits until both sides have proven themselves. The time limit ends only this wait, because a busy member may prove itself later.
   * @throws Error when the proof fails or takes too long
   */
  async ready(connection: Connection): Promise<void> {
    const entry = this.#entries.get(connection.id)
    if (entry === undefined) throw new Error('the connection is closed')
    await new Promise<void>((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('no proof of membership came')), BOUNDS.admissionTimeoutMs)
      void entry.settled.then(resolve, reject).finally(() => clearTimeout(timer))
    })
  }

  #opened(connection: Connection, memberKeys: MemberKeys | undefined): void {
    let resolve = (): void => undefined
    let reject = (_error: Error): void => undefined
    const settled = new Promise<void>((fulfil, fail) => {
      resolve = fulfil
      reject = fail
    })
    // Most connections of applications never prove anything, and nobody waits for them.
    settled.catch(() => undefined)
    const entry: Entry = { connection, proven: false, ready: false, settled, resolve, reject }
    this.#entries.set(connection.id, entry)
    if (memberKeys !== undefined) {
      if (connection.direction === 'outbound') void this.#ask(entry, memberKeys)
    } else if (this.#parts.config.publicKeys.length > 0) void this.#check(entry)
    else this.#admit(entry)
  }

  #closed(connection: Connection): void {
    const entry = this.#entries.get(connection.id)
    if (entry === undefined) return
    this.#entries.delete(connection.id)
    entry.reject(new Error('the connection was closed before both sides had proven themselves'))
    if (entry.ready && !this.#hasReady(connection)) this.#parts.connections.lost(connection.remotePeer.toString())
  }

  async #ask(entry: Entry, keys: MemberKeys): Promise<void> {
    const signal = AbortSignal.timeout(BOUNDS.admissionTimeoutMs)
    try {
      const stream = await entry.connection.newStream(ADMISSION_PROTOCOL, { signal })
      const run = await proveAsDialer(this.#handshake(entry, { stream, keys, signal }))
      this.#admit(entry, run)
      await stream.close({ signal })
    } catch (error) {
      this.#refuse(entry, error)
    }
  }

  async #answer(stream: Stream, connection: Connection, keys: MemberKeys): Promise<void> {
    const entry = this.#entries.get(connection.id)
    if (entry === undefined || entry.proven) return stream.abort(new Error('proven already'))
    const signal = AbortSignal.timeout(BOUNDS.admissionTimeoutMs)
    try {
      const run = await proveAsListener(this.#handshake(entry, { stream, keys, signal }), () => {
        entry.proven = true
      })
      this.#admit(entry, run)
      await stream.close({ signal })
    } catch (error) {
      this.#refuse(entry, error)
    }
  }

  async #check(entry: Entry): Promise<void> {
    const signal = AbortSignal.timeout(BOUNDS.admissionTimeoutMs)
    try {
      const stream = await entry.connection.newStream(MEMBERSHIP_PROTOCOL, { signal })
      await checkMembership(this.#handshake(entry, { stream, signal }), this.#parts.config.publicKeys)
      this.#admit(entry)
      await stream.close({ signal })
    } catch (error) {
      this.#refuse(entry, error)
    }
  }

  async #sign(stream: Stream, connection: Connection, keys: MemberKeys): Promise<void> {
    const entry = this.#entries.get(connection.id)
    if (entry === undefined || entry.signed) return stream.abort(new Error('signed already'))
    entry.signed = true
    const signal = AbortSignal.timeout(BOUNDS.admissionTimeoutMs)
    try {
      await proveMembership(this.#handshake(entry, { stream, keys, signal }))
      await stream.close({ signal })
    } catch (error) {
      stream.abort(toDbClusterError(error))
    }
  }

  #handshake<T>({ connection }: Entry, init: T): T & Pick<HandshakeInit, 'self' | 'remote' | 'run'> {
    return { ...init, self: this.#parts.self, remote: connection.remotePeer.toString(), run: this.run }
  }

  #admit(entry: Entry, run?: Uint8Array): void {
    const { connection } = entry
    if (this.#entries.get(connection.id) !== entry) return
    const isFirst = !this.#hasReady(connection)
    entry.proven = true
    entry.ready = true
    const peerId = connection.remotePeer.toString()
    if (run !== undefined) this.#parts.gossip.authors.connected(peerId, run)
    if (isFirst) this.#parts.connections.gained(peerId)
    entry.resolve()
  }

  /** A connection that this node dialled is for members; a connection without a valid proof is of no use either. */
  #refuse(entry: Entry, error: unknown): void {
    // Only the end of the handshake's stream failed.
    if (entry.ready) return
    const reason = toDbClusterError(error)
    entry.proven = false
    entry.reject(reason)
    if (error instanceof ProofError) {
      this.#parts.violations.add(entry.connection.remotePeer.toString(), 'admissionsRefused', reason.message)
    }
    entry.connection.abort(reason)
  }

  #hasReady({ remotePeer }: Connection): boolean {
    return [...this.#entries.values()].some(
      ({ ready, connection }) => ready && connection.remotePeer.equals(remotePeer),
    )
  }
}
