import { DbClusterError } from '@dbcluster/protocol'

/** How much of a gateway the holders of one credential may take. It is not checked here: forged ones are counted too. */
export interface ResourceLimits {
  /** Requests of one credential that are under way at once. */
  readonly keyConcurrency: number
  /** Bytes of bodies and unread answers, all together. */
  readonly bufferedMaxBytes: number
}

/** One request while it is under way. */
export interface Reservation {
  /** Counts bytes of its body in. @throws DbClusterError `OVERLOADED`, `RATE_LIMITED` */
  reserveBody(bytes: number): void
  /**
   * Counts bytes of its answer in, which is there already; the returned function counts them out. One that is not
   * small is let go where others wait to be read and there is no room: many that come at once must not all stay.
   * @throws DbClusterError `OVERLOADED`, `RATE_LIMITED`
   */
  reserveResponse(bytes: number): () => void
  /** Ends it, once: what `hold` counted is free. */
  release(): void
}

interface Usage {
  requests: number
  bytes: number
}

/** One credential's share of the buffers: a few that never read leave room for everybody else. */
const SHARES = 4
/** Answers up to this size are always given: letting one go would save less than it costs to ask again. */
const SMALL_RESPONSE_BYTES = 64 * 1024
const RETRY_CONCURRENCY_SECONDS = 0.1
const RETRY_MEMORY_SECONDS = 1

/** Keeps a gateway's memory, and one credential's part of it, within bounds. What is beyond is refused before it is read. */
export class ResourceLimiter {
  readonly #config: ResourceLimits
  readonly #usages = new Map<string, Usage>()
  #bytes = 0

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
      if (usage.requests === 0 && usage.bytes === 0) this.#usages.delete(credential)
    }
    return {
      reserveBody: (bytes) => {
        this.#checkAll(bytes)
        this.#checkShare(usage, bytes)
        bodyBytes += bytes
        count(bytes)
      },
      reserveResponse: (bytes) => {
        // With nothing beside it, it may be as large as it is: otherwise a large answer could never be given.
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
