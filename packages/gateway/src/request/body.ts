import { isAscii, isUtf8 } from 'node:buffer'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import type { HttpRequest, RequestHeaders } from '../http/request.js'

const JSON_TYPES: readonly string[] = ['application/json', 'application/vnd.dbcluster+json']

/** @throws DbClusterError `UNSUPPORTED_MEDIA_TYPE` unless the request says that its body is JSON in UTF-8 */
export const checkContentType = (headers: RequestHeaders): void => {
  const actual = headers.get('content-type')
  const encoding = headers.get('content-encoding')
  if (actual === 'application/json' && encoding === null) return
  const [type = '', ...parameters] = (actual ?? '')
    .toLowerCase()
    .split(';')
    .map((part) => part.trim())
  const charset = parameters
    .find((part) => part.startsWith('charset='))
    ?.slice('charset='.length)
    .replaceAll('"', '')
  const refuse = (what: string, hint: string): never => {
    throw new DbClusterError('UNSUPPORTED_MEDIA_TYPE', what, { hint })
  }
  if (!JSON_TYPES.includes(type)) {
    refuse(
      actual === null
        ? 'the request has no Content-Type'
        : `the Content-Type is ${JSON.stringify(actual.slice(0, 100))}`,
      'send the header "Content-Type: application/json"',
    )
  }
  if (charset !== undefined && charset !== 'utf-8' && charset !== 'utf8') {
    refuse(`the charset is ${JSON.stringify(charset.slice(0, 40))}`, 'send UTF-8')
  }
  if (encoding !== null && encoding.toLowerCase() !== 'identity') {
    refuse(`the Content-Encoding is ${JSON.stringify(encoding.slice(0, 40))}`, 'send the body as it is')
  }
}

/** How a body is read. */
export interface BodyOptions {
  readonly maxBytes: number
  /** Told of each piece before it is kept. @throws when there is no room for it */
  readonly reserveBody: (bytes: number) => void
}

/** Time that any body gets. */
const READ_GRACE_MS = 10_000
/** A sender may be this slow beyond that: 0.5 Mbit/s. */
const READ_MIN_BYTES_PER_MS = 64
/** How often a body that is under way is looked at. */
const RATE_CHECK_INTERVAL_MS = 1_000

/**
 * Reads a body as text, and no more of it than is allowed, whatever its Content-Length says, and from nobody who sends
 * it drop by drop.
 * @throws DbClusterError `REQUEST_TOO_LARGE`, `REQUEST_TOO_SLOW`, `INVALID_JSON` when it is not UTF-8, and what `hold` throws
 */
export const readBody = async (request: HttpRequest, options: BodyOptions): Promise<string> =>
  decodeUtf8(await readChunks(request, options))

/** The same, as it came. */
export const readChunks = (
  { headers, incoming }: HttpRequest,
  { maxBytes, reserveBody }: BodyOptions,
): Promise<readonly Uint8Array[]> =>
  new Promise((resolve, reject) => {
    const announced = Number(headers.get('content-length') ?? 0)
    if (announced > maxBytes) throw tooLarge(`${announced} bytes, at most ${maxBytes} fit`, maxBytes)
    const chunks: Uint8Array[] = []
    let size = 0
    const startedAt = performance.now()
    const timer = setInterval(() => {
      if (performance.now() - startedAt > READ_GRACE_MS + size / READ_MIN_BYTES_PER_MS) refuse(tooSlow())
    }, RATE_CHECK_INTERVAL_MS)
    const refuse = (error: unknown): void => {
      clearInterval(timer)
      incoming.off('data', onData).pause()
      reject(error)
    }
    const onData = (chunk: Uint8Array): void => {
      size += chunk.length
      if (size > maxBytes) return refuse(tooLarge(`more than the ${maxBytes} bytes that fit`, maxBytes))
      try {
        reserveBody(chunk.length)
        chunks.push(chunk)
      } catch (error) {
        refuse(error)
      }
    }
    const onEnd = (): void => {
      clearInterval(timer)
      resolve(chunks)
    }
    const onClose = (): void => {
      if (!incoming.complete) refuse(interrupted())
    }
    incoming.on('data', onData).on('end', onEnd).on('close', onClose)
    if (incoming.readableEnded) onEnd()
    else if (incoming.destroyed) onClose()
  })

/** The error for a client that goes away while it sends. */
export const interrupted = (cause?: unknown): DbClusterError =>
  new DbClusterError('CANCELLED', 'the connection ended before the body did', { cause })

/** Its connection ends with the answer. */
const tooSlow = (): DbClusterError =>
  new DbClusterError('REQUEST_TOO_SLOW', 'the request body arrived more slowly than 64 KB/s', {
    hint: 'check the connection between the application and the gateway, or send less at once',
  })

const decodeUtf8 = (chunks: readonly Uint8Array[]): string => {
  const [only] = chunks
  const isWhole = only !== undefined && chunks.length === 1
  const bytes = isWhole ? Buffer.from(only.buffer, only.byteOffset, only.byteLength) : Buffer.concat(chunks)
  // Most large bodies are base64. This is five times as fast as UTF-8.
  if (isAscii(bytes)) return bytes.toString('latin1')
  if (!isUtf8(bytes)) throw new DbClusterError('INVALID_JSON', 'the body is not UTF-8', { hint: 'send JSON in UTF-8' })
  const text = bytes.toString()
  return text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text
}

/** Some editors put it before the text. */
const BYTE_ORDER_MARK = '\ufeff'

const tooLarge = (actual: string, maxBytes: number): DbClusterError => {
  const raise =
    maxBytes < LIMITS.requestMaxBytes
      ? `, or raise max_body in the configuration (up to ${LIMITS.requestMaxBytes})`
      : ''
  return new DbClusterError('REQUEST_TOO_LARGE', `the body has ${actual}`, {
    hint: `a blob may have up to ${blobSize(maxBytes)}, because base64 makes it a third larger. Send less at once${raise}`,
    details: { max_bytes: maxBytes },
  })
}

/** The largest blob that fits into a body with little else in it, rounded down. */
const blobSize = (bodyBytes: number): string => {
  const bytes = bodyBytes * 0.75
  return bytes >= 1e6 ? `${Math.floor(bytes / 1e5) / 10} MB` : `${Math.floor(bytes / 1e3)} KB`
}
