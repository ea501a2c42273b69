import type { AbortOptions, MultiaddrConnection } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import type { Keystream } from './keystream.js'

export interface ProtectedConnectionInit {
  readonly connection: MultiaddrConnection
  readonly inbound: Keystream
  readonly outbound: Keystream
  /** The connection ended before the other side sent anything. */
  readonly onSilent: () => void
}

/** A connection whose bytes are encrypted with the network key, around the plain one. */
export class ProtectedConnection extends AbstractMultiaddrConnection {
  readonly #connection: MultiaddrConnection
  readonly #outbound: Keystream

  constructor({ connection, inbound, outbound, onSilent }: ProtectedConnectionInit) {
    super({ log: connection.log.newScope('pnet'), remoteAddr: connection.remoteAddr, direction: connection.direction })
    this.#connection = connection
    this.#outbound = outbound
    let isSilent = true
    connection.addEventListener('message', ({ data }) => {
      isSilent = false
      try {
        for (const chunk of data instanceof Uint8Array ? [data] : data) this.onData(inbound.apply(chunk))
      } catch (error) {
        // An error of a listener would end the process.
        this.abort(error instanceof Error ? error : new Error(String(error)))
      }
    })
    connection.addEventListener('drain', () => this.onMuxerDrain())
    connection.addEventListener('close', ({ error, local }) => {
      if (isSilent) onSilent()
      if (error === undefined) this.onTransportClosed()
      else if (local === true) this.abort(error)
      else this.onRemoteReset()
    })
  }

  override sendData(data: Uint8ArrayList): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#connection.send(this.#outbound.apply(data.subarray())) }
  }

  override async sendClose(options?: AbortOptions): Promise<void> {
    await this.#connection.close(options)
  }

  override sendReset(error: Error): void {
    this.#connection.abort(error)
  }

  override sendPause(): void {
    this.#connection.pause()
  }

  override sendResume(): void {
    this.#connection.resume()
  }
}
