/** The media type of server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html). */
export const EVENTS_TYPE = 'text/event-stream'

const COMMENT = Buffer.from(':\n\n')

/** The body of a response with server-sent events. It has no queue: its writer waits until the connection has taken each event. */
export class EventStream {
  readonly body: ReadableStream<Uint8Array>
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined
  /** Whether the connection waits for more. */
  #isWanted = false
  #onWanted: (() => void) | undefined

  /** @param onCancel the reader has given up */
  constructor(onCancel: () => void) {
    const source = {
      start: (controller: ReadableStreamDefaultController<Uint8Array>) => {
        this.#controller = controller
      },
      pull: () => {
        this.#isWanted = true
        this.#onWanted?.()
      },
      cancel: () => {
        this.#controller = undefined
        this.#onWanted?.()
        onCancel()
      },
    }
    this.body = new ReadableStream(source, { highWaterMark: 0 })
  }

  get hasEnded(): boolean {
    return this.#controller === undefined
  }

  /** Sends an event; without one, a comment. Resolves when the connection can take more, or the stream has ended. */
  send(event: Uint8Array = COMMENT): Promise<void> {
    return new Promise((resolve) => {
      if (this.#controller === undefined) return resolve()
      this.#onWanted = resolve
      this.#enqueue(event)
    })
  }

  /** Sends a comment, so that proxies keep the connection. A client that does not read gets none, and so runs into its timeout. */
  readonly keepAlive = (): void => {
    if (this.#isWanted) this.#enqueue(COMMENT)
  }

  /** Idempotent. */
  end(last?: Uint8Array): void {
    if (last !== undefined) this.#enqueue(last)
    this.#controller?.close()
    this.#controller = undefined
    this.#onWanted?.()
  }

  #enqueue(bytes: Uint8Array): void {
    this.#isWanted = false
    this.#controller?.enqueue(bytes)
  }
}

/** Encodes an event. @param json has no line break, except at its end */
export const eventOf = (field: 'id' | 'event', value: string, json: string): Uint8Array =>
  Buffer.from(`${field}: ${value}\ndata: ${json.trimEnd()}\n\n`)
