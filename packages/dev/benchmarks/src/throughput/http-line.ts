import { connect, type Socket } from 'node:net'

const BUFFER_BYTES = 16 * 1024

/**
 * One connection with one request on its way at a time. It understands just enough of HTTP/1.1 to find the end of an
 * answer: an HTTP library would take more of the processor than the servers that are measured.
 */
export class HttpLine {
  readonly #socket: Socket
  #received = ''
  #resolve: (answer: string) => void = () => undefined
  #reject: (error: Error) => void = () => undefined

  constructor(url: URL) {
    // With a buffer of its own the socket skips Node's streams, which saves a fifth of the time.
    const callback = (bytes: number, buffer: Uint8Array): boolean => {
      this.#receive((buffer as Buffer).toString('latin1', 0, bytes))
      return true
    }
    const onread = { buffer: Buffer.allocUnsafe(BUFFER_BYTES), callback }
    this.#socket = connect({ host: url.hostname, port: Number(url.port), noDelay: true, onread })
    this.#socket.on('error', (error) => this.#reject(error))
    this.#socket.on('close', () => this.#reject(new Error(`${url.host} closed the connection: ${this.#received}`)))
  }

  /** Sends one whole request and resolves with the whole answer. @throws Error unless it is 200 and names no error */
  ask(request: Buffer): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#resolve = resolve
      this.#reject = reject
      this.#socket.write(request)
    })
  }

  close(): void {
    this.#socket.destroy()
  }

  #receive(text: string): void {
    this.#received += text
    if (!isWhole(this.#received)) return
    const answer = this.#received
    this.#received = ''
    if (answer.startsWith('HTTP/1.1 200') && !answer.includes('"error"')) this.#resolve(answer)
    else this.#reject(new Error(answer))
  }
}

const LENGTH = /\r\ncontent-length: (\d+)/i

const isWhole = (text: string): boolean => {
  const head = text.indexOf('\r\n\r\n')
  if (head < 0) return false
  const length = LENGTH.exec(text)?.[1]
  // JSON has no line break of its own, so this can only be the last chunk.
  return length === undefined ? text.endsWith('\r\n0\r\n\r\n') : text.length >= head + 4 + Number(length)
}

/** The body of an answer as JSON. */
export const bodyOf = (answer: string): unknown => {
  const body = answer.slice(answer.indexOf('\r\n\r\n') + 2)
  return JSON.parse(LENGTH.test(answer) ? body : body.replaceAll(/\r\n[0-9a-f]+\r\n/gi, ''))
}

/** A whole request. */
export const requestOf = (url: URL, path: string, json: unknown, headers: readonly string[] = []): Buffer => {
  const body = JSON.stringify(json)
  const head = [
    `POST ${path} HTTP/1.1`,
    `host: ${url.host}`,
    'content-type: application/json',
    `content-length: ${Buffer.byteLength(body)}`,
    ...headers,
  ]
  return Buffer.from(`${head.join('\r\n')}\r\n\r\n${body}`)
}
