import { randomBytes } from 'node:crypto'
import type { AbortOptions, ConnectionProtector, MessageStream, MultiaddrConnection } from '@libp2p/interface'
import { byteStream } from '@libp2p/utils'
import { BOUNDS } from '../bounds.js'
import { Keystream, NONCE_BYTES } from './keystream.js'
import { ProtectedConnection } from './protected-connection.js'

/** What every libp2p connection begins with, in both directions: a length and multistream-select's name. */
export const HELLO = Buffer.from('\x13/multistream/1.0.0\n')

/** A further key. libp2p never gets a connection that was opened with it. */
export interface Detour {
  /** 32 bytes. */
  readonly key: Uint8Array
  /** The connection ends when the promise settles. */
  serve(connection: MultiaddrConnection): Promise<void>
}

export interface PrivateNetworkInit {
  /** 32 bytes each. The first is this host's own, the same on every member; the others are accepted as well. */
  readonly keys: readonly [Uint8Array, ...Uint8Array[]]
  /** Called for each inbound connection. @default none */
  readonly detours?: () => readonly Detour[]
  /** The other side at this address doesn't seem to have the same key. */
  readonly onMismatch?: (address: string) => void
}

/**
 * Each side sends a nonce. Then it encrypts its first 4 KiB with AES under the network key, so only holders of that key
 * can connect. Noise protects all data inside. While operators exchange the key, the side that accepts a connection
 * finds out which accepted key the other side uses, and answers with the same one. So the side that connects needs only
 * one key.
 */
export const privateNetwork = (init: PrivateNetworkInit) => (): ConnectionProtector => ({
  async protect(stream: MessageStream, options: AbortOptions = {}): Promise<MessageStream> {
    // libp2p protects connections only; its types speak of any stream.
    const connection = stream as MultiaddrConnection
    const timeout = AbortSignal.timeout(BOUNDS.protectTimeoutMs)
    const signal = options.signal === undefined ? timeout : AbortSignal.any([options.signal, timeout])
    try {
      const handshake = new Handshake(init, connection, signal)
      return await (connection.direction === 'outbound' ? handshake.dial() : handshake.accept())
    } catch (error) {
      connection.abort(error instanceof Error ? error : new Error(String(error)))
      throw error
    }
  },
})

/** The exchange of nonces on one connection. */
class Handshake {
  readonly #init: PrivateNetworkInit
  readonly #connection: MultiaddrConnection
  readonly #signal: AbortSignal
  readonly #bytes: ReturnType<typeof byteStream<MultiaddrConnection>>
  readonly #nonce = new Uint8Array(randomBytes(NONCE_BYTES))
  #received = new Uint8Array(0)

  constructor(init: PrivateNetworkInit, connection: MultiaddrConnection, signal: AbortSignal) {
    this.#init = init
    this.#connection = connection
    this.#signal = signal
    this.#bytes = byteStream(connection)
  }

  async dial(): Promise<ProtectedConnection> {
    await this.#exchangeNonces()
    return this.#establish(this.#init.keys[0])
  }

  async accept(): Promise<ProtectedConnection> {
    const detours = this.#init.detours?.() ?? []
    const keys = [...this.#init.keys, ...detours.map(({ key }) => key)]
    await this.#exchangeNonces()
    const key = await this.#receive(NONCE_BYTES + HELLO.length).then(
      () => this.#findKey(keys),
      () => undefined,
    )
    if (key === undefined) {
      // A peer that was only too slow has sent no wrong byte.
      if (this.#connection.status === 'open' && this.#findKey(keys) === undefined) this.#onMismatch()
      throw new Error('network key mismatch suspected: the other side did not begin as libp2p does')
    }
    const connection = this.#establish(key)
    const detour = detours.find((candidate) => candidate.key === key)
    if (detour === undefined) return connection
    await detour.serve(connection)
    throw new Error('the connection was not for libp2p')
  }

  async #exchangeNonces(): Promise<void> {
    await this.#bytes.write(this.#nonce, { signal: this.#signal })
    await this.#receive(NONCE_BYTES)
  }

  /** Waits until at least so many bytes have arrived in all. */
  async #receive(count: number): Promise<void> {
    while (this.#received.length < count) {
      const chunk = await this.#bytes.read({ signal: this.#signal })
      if (chunk === null) throw new Error('the other side closed the connection')
      this.#received = Buffer.concat([this.#received, chunk.subarray()])
    }
  }

  /** The key under which the bytes after the nonce begin as libp2p does, as far as they have arrived. */
  #findKey(keys: readonly Uint8Array[]): Uint8Array | undefined {
    const nonce = this.#received.subarray(0, NONCE_BYTES)
    const hello = this.#received.subarray(NONCE_BYTES, NONCE_BYTES + HELLO.length)
    return keys.find((key) => HELLO.subarray(0, hello.length).equals(new Keystream(key, nonce).apply(hello)))
  }

  #establish(key: Uint8Array): ProtectedConnection {
    const connection = this.#bytes.unwrap()
    if (this.#received.length > NONCE_BYTES) connection.unshift(this.#received.subarray(NONCE_BYTES))
    const inbound = new Keystream(key, this.#received.subarray(0, NONCE_BYTES))
    const outbound = new Keystream(key, this.#nonce)
    const onSilent = (): void => {
      // A wrong key is refused at once. After the timeout, either side may only have been too slow.
      if (!this.#signal.aborted) this.#onMismatch()
    }
    return new ProtectedConnection({ connection, inbound, outbound, onSilent })
  }

  #onMismatch(): void {
    this.#init.onMismatch?.(this.#connection.remoteAddr.toString())
  }
}
