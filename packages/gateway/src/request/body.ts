import { isAscii, isUtf8 } from 'node:buffer'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import type { HttpRequest, RequestHeaders } from './request.js'
import type { SharedInterval } from './shared-interval.js'

const JSON_TYPES: readonly string[] = ['application/json', 'application/vnd.dbcluster+json']

/** @throws DbClusterError `UNSUPPORTED_MEDIA_TYPE` unless the headers declare JSON in UTF-8 */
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

/** Limits for reading a body. */
export interface BodyOptions {
  readonly maxBytes: number
  /** Called before each chunk is buffered. @throws when the memory limit is reached */
  readonly reserveBody: (bytes: number) => void
  /** Runs the checks of the minimum rate. */
  readonly rateChecks: SharedInterval
}

/** Time that a client has to send a body of any size. */
const READ_GRACE_MS = 10_000
/** After the grace period, the client must keep up this rate: 0.5 Mbit/s. */
const READ_MIN_BYTES_PER_MS = 64
/** Interval between checks of that rate. */
export const RATE_CHECK_INTERVAL_MS = 1_000

/**
 * Reads a body as text. It enforces the size limit regardless of Content-Length, and a minimum rate.
 * @throws DbClusterError `REQUEST_TOO_LARGE`, `REQUEST_TOO_SLOW`, `INVALID_JSON` when the body is not UTF-8, and the
 * errors of `reserveBody`
 */
export const readBody = (request: HttpRequest, options: BodyOptions): Promise<string> =>
  readChunks(request, options).then(decodeUtf8)

/** Reads a body as bytes, with the same limits as {@link readBody}. */
export const readChunks = (
  { headers, openBody }: HttpRequest,
  { maxBytes, reserveBody, rateChecks }: BodyOptions,
): Promise<readonly Uint8Array[]> =>
  new Promise((resolve, reject) => {
    const announced = Number(headers.get('content-length') ?? 0)
    if (announced > maxBytes) throw tooLarge(`${announced} bytes, at most ${maxBytes} fit`, maxBytes)
    const body = openBody()
    const chunks: Uint8Array[] = []
    let size = 0
    const startedAt = performance.now()
    const checkRate = (): void => {
      if (performance.now() - startedAt > READ_GRACE_MS + size / READ_MIN_BYTES_PER_MS) refuse(tooSlow())
    }
    const rateCheck = rateChecks.add(checkRate)
    const refuse = (error: unknown): void => {
      rateChecks.delete(rateCheck)
      body.off('data', onData).pause()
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
      rateChecks.delete(rateCheck)
      resolve(chunks)
    }
    const onClose = (): void => {
      if (!body.readableEnded) refuse(interrupted())
    }
    body.on('data', onData).on('end', onEnd).on('close', onClose)
    if (body.readableEnded) onEnd()
    else if (body.destroyed) onClose()
  })

/** The error for a client that disconnects while it sends the body. */
export const interrupted = (cause?: unknown): DbClusterError =>
  new DbClusterError('CANCELLED', 'the connection ended before the body did', { cause })

/** The gateway closes the connection after this error. */
const tooSlow = (): DbClusterError =>
  new DbClusterError('REQUEST_TOO_SLOW', 'the request body arrived more slowly than 64 KB/s', {
    hint: 'check the connection between the application and the gateway, or send less at once',
  })

const decodeUtf8 = (chunks: readonly Uint8Array[]): string => {
  const [only] = chunks
  const isWhole = only !== undefined && chunks.length === 1
  const bytes = isWhole && Buffer.isBuffer(only) ? only : Buffer.concat(chunks)
  // Most large bodies are base64. Decoding them as Latin-1 is five times as fast as UTF-8.
  if (isAscii(bytes)) return bytes.toString('latin1')
  if (!isUtf8(bytes)) throw new DbClusterError('INVALID_JSON', 'the body is not UTF-8', { hint: 'send JSON in UTF-8' })
  const text = bytes.toString()
  return text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text
}

/** Some editors write this mark at the start of a file. */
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

/** Formats the size of the largest blob that fits into a body, rounded down. */
const blobSize = (bodyBytes: number): string => {
  const bytes = bodyBytes * 0.75
  return bytes >= 1e6 ? `${Math.floor(bytes / 1e5) / 10} MB` : `${Math.floor(bytes / 1e3)} KB`
}
