import { randomBytes } from 'node:crypto'
import type { AbortOptions, ConnectionProtector, MessageStream, MultiaddrConnection } from '@libp2p/interface'
import { byteStream } from '@libp2p/utils'
import { BOUNDS } from '../bounds.js'
import { FIRST_NONCE_BYTES, FirstKeystream, Keystream, NONCE_BYTES } from './keystream.js'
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
  /** The other side is of the first release. An inbound connection goes on with its cipher; an outbound one fails. */
  readonly onFirstRelease?: (connection: MultiaddrConnection) => void
}

/**
 * Each side sends a nonce. Then it encrypts its first 4 KiB with AES under the network key, so only holders of that key
 * can connect. Noise protects all data inside. While operators exchange the key, the side that accepts a connection
 * finds out which accepted key the other side uses, and answers with the same one. So the side that connects needs only
 * one key. It also recognises a peer of the first release by its longer nonce, and answers with that release's cipher.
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

/** A cipher, and the length of its nonces. */
const CURRENT = { Cipher: Keystream, nonceBytes: NONCE_BYTES }
const FIRST = { Cipher: FirstKeystream, nonceBytes: FIRST_NONCE_BYTES }
type Scheme = typeof CURRENT | typeof FIRST

/** The exchange of nonces on one connection. */
class Handshake {
  readonly #init: PrivateNetworkInit
  readonly #connection: MultiaddrConnection
  readonly #signal: AbortSignal
  readonly #bytes: ReturnType<typeof byteStream<MultiaddrConnection>>
  /** Only a peer of the first release gets all of it. */
  readonly #nonce = new Uint8Array(randomBytes(FIRST_NONCE_BYTES))
  #received = new Uint8Array(0)
  #detours: readonly Detour[] = []

  constructor(init: PrivateNetworkInit, connection: MultiaddrConnection, signal: AbortSignal) {
    this.#init = init
    this.#connection = connection
    this.#signal = signal
    this.#bytes = byteStream(connection)
  }

  async dial(): Promise<ProtectedConnection> {
    await this.#exchangeNonces()
    // A later release sends nothing after its nonce before it has our first bytes.
    if (this.#received.length !== FIRST_NONCE_BYTES) return this.#establish(CURRENT, this.#init.keys[0])
    this.#init.onFirstRelease?.(this.#connection)
    throw new Error('the other side is a node of an incompatible version: the first release of dbcluster')
  }

  async accept(): Promise<ProtectedConnection> {
    this.#detours = this.#init.detours?.() ?? []
    await this.#exchangeNonces()
    await this.#receive(FIRST_NONCE_BYTES).catch(() => undefined)
    // The first release now waits for the rest of our nonce. A later one with another key has sent more, and must get
    // nothing: it recognises the wrong key by our silence.
    const isFirst = this.#received.length === FIRST_NONCE_BYTES && this.#findKey(CURRENT) === undefined
    if (isFirst) await this.#bytes.write(this.#nonce.subarray(NONCE_BYTES), { signal: this.#signal })
    const scheme = isFirst ? FIRST : CURRENT
    const key = await this.#receive(scheme.nonceBytes + HELLO.length).then(
      () => this.#findKey(scheme),
      () => undefined,
    )
    if (key === undefined) {
      // A peer that was only too slow has sent no wrong byte.
      if (this.#connection.status === 'open' && this.#findKey(scheme) === undefined) this.#onMismatch()
      throw new Error('network key mismatch suspected: the other side did not begin as libp2p does')
    }
    if (isFirst) this.#init.onFirstRelease?.(this.#connection)
    const connection = this.#establish(scheme, key)
    const detour = this.#detours.find((candidate) => candidate.key === key)
    if (detour === undefined) return connection
    await detour.serve(connection)
    throw new Error('the connection was not for libp2p')
  }

  async #exchangeNonces(): Promise<void> {
    await this.#bytes.write(this.#nonce.subarray(0, NONCE_BYTES), { signal: this.#signal })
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
  #findKey(scheme: Scheme): Uint8Array | undefined {
    const { Cipher, nonceBytes } = scheme
    const keys = [...this.#init.keys, ...(scheme === CURRENT ? this.#detours.map(({ key }) => key) : [])]
    const nonce = this.#received.subarray(0, nonceBytes)
    const hello = this.#received.subarray(nonceBytes, nonceBytes + HELLO.length)
    return keys.find((key) => HELLO.subarray(0, hello.length).equals(new Cipher(key, nonce).apply(hello)))
  }

  #establish({ Cipher, nonceBytes }: Scheme, key: Uint8Array): ProtectedConnection {
    const connection = this.#bytes.unwrap()
    if (this.#received.length > nonceBytes) connection.unshift(this.#received.subarray(nonceBytes))
    const inbound = new Cipher(key, this.#received.subarray(0, nonceBytes))
    const outbound = new Cipher(key, this.#nonce.subarray(0, nonceBytes))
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
