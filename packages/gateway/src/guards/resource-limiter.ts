import { DbClusterError } from '@dbcluster/protocol'

/** Limits on what clients may use. The gateway does not verify credentials, so forged credentials count too. */
export interface ResourceLimits {
  /** Concurrent requests per credential. */
  readonly keyConcurrency: number
  /** Total bytes of request bodies and unread responses. */
  readonly bufferedMaxBytes: number
}

/** The resources that one request holds while it is in progress. */
export interface Reservation {
  /** Reserves memory for a chunk of the request body. @throws DbClusterError `OVERLOADED`, `RATE_LIMITED` */
  reserveBody(bytes: number): void
  /**
   * Reserves memory for a response that already exists, and returns a function that frees it. A large response is
   * refused if it does not fit beside other unread responses.
   * @throws DbClusterError `OVERLOADED`, `RATE_LIMITED`
   */
  reserveResponse(bytes: number): () => void
  /** Ends the request and frees the memory of its body. Call it once. */
  release(): void
}

interface Usage {
  requests: number
  bytes: number
}

/** One credential may use 1/SHARES of the memory, so a client that never reads cannot block the others. */
const SHARES = 4
/** Responses up to this size are never refused: a retry would cost more than the memory saved. */
const SMALL_RESPONSE_BYTES = 64 * 1024
const RETRY_CONCURRENCY_SECONDS = 0.1
const RETRY_MEMORY_SECONDS = 1

/**
 * Limits the memory of a gateway, and each credential's memory and concurrency. It refuses a request before its body
 * is read.
 */
export class ResourceLimiter {
  readonly #config: ResourceLimits
  readonly #usages = new Map<string, Usage>()
  #bytes = 0
  /** The last credential that had nothing in progress. Its entry stays, because its next request probably follows at once. */
  #unused = ''

  constructor(config: ResourceLimits) {
    this.#config = config
  }

  /** @throws DbClusterError `CONCURRENCY_LIMITED`, `RATE_LIMITED`, `OVERLOADED` */
  reserve(credential: string): Reservation {
    const usage = this.#usages.get(credential) ?? { requests: 0, bytes: 0 }
    const { keyConcurrency } = this.#config
    if (usage.requests >= keyConcurrency) {
      throw new DbClusterError(
        'CONCURRENCY_LIMITED',
        `this credential has ${keyConcurrency} requests in progress here, which is the limit (concurrent_requests)`,
        {
          hint: 'wait for an answer before you send the next request',
          details: { limit: keyConcurrency, remaining: 0, retry_after: RETRY_CONCURRENCY_SECONDS },
        },
      )
    }
    this.#checkAll(0)
    this.#checkShare(usage, 0)
    usage.requests += 1
    this.#usages.set(credential, usage)
    let bodyBytes = 0
    const count = (bytes: number): void => {
      usage.bytes += bytes
      this.#bytes += bytes
      if (usage.requests === 0 && usage.bytes === 0) this.#onUnused(credential)
    }
    return {
      reserveBody: (bytes) => {
        this.#checkAll(bytes)
        this.#checkShare(usage, bytes)
        bodyBytes += bytes
        count(bytes)
      },
      reserveResponse: (bytes) => {
        // A response that is alone in memory may have any size. Otherwise a large response could never be sent.
        if (bytes > SMALL_RESPONSE_BYTES && this.#bytes > bodyBytes) this.#checkAll(bytes)
        if (bytes > SMALL_RESPONSE_BYTES && usage.bytes > bodyBytes) this.#checkShare(usage, bytes)
        count(bytes)
        return () => count(-bytes)
      },
      release: () => {
        usage.requests -= 1
        count(-bodyBytes)
      },
    }
  }

  #onUnused(credential: string): void {
    if (credential === this.#unused) return
    const usage = this.#usages.get(this.#unused)
    if (usage?.requests === 0 && usage.bytes === 0) this.#usages.delete(this.#unused)
    this.#unused = credential
  }

  #checkAll(extraBytes: number): void {
    const { bufferedMaxBytes } = this.#config
    if (this.#bytes + extraBytes <= bufferedMaxBytes) return
    throw new DbClusterError(
      'OVERLOADED',
      `request bodies and unread answers take ${bufferedMaxBytes} bytes here, which is the limit (max_buffered)`,
      {
        hint: 'try again in a moment, or ask another node or gateway',
        details: { retry_after: RETRY_MEMORY_SECONDS },
      },
    )
  }

  #checkShare(usage: Usage, extraBytes: number): void {
    const share = Math.floor(this.#config.bufferedMaxBytes / SHARES)
    if (usage.bytes + extraBytes <= share) return
    throw new DbClusterError(
      'RATE_LIMITED',
      `this credential has ${share} bytes of request bodies and unread answers here, which is the limit`,
      {
        hint: 'read answers as they arrive, and send fewer large requests at the same time',
        details: { limit_bytes: share, retry_after: RETRY_MEMORY_SECONDS },
      },
    )
  }
}
