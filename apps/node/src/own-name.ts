import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { Logger } from '@dbcluster/protocol'

/** The pause between two lookups while the name does not resolve, and while it does. */
const RETRY_MS = 1_000
const RECHECK_MS = 30_000

/** Whether the advertised name of this node resolves. Otherwise no other replica can reach those of this node. */
export class OwnName {
  readonly #host: string
  readonly #logger: Logger
  readonly #resolve: (host: string) => Promise<unknown>
  #state: 'unknown' | 'resolves' | 'fails'

  /** @param resolve rejects with the error of the system's resolver */
  constructor(host: string, logger: Logger, resolve: (host: string) => Promise<unknown> = lookup) {
    this.#host = host
    this.#logger = logger
    this.#resolve = resolve
    this.#state = isIP(host) === 0 ? 'unknown' : 'resolves'
  }

  /** The name, if its last lookup has failed. */
  get unresolved(): string | undefined {
    return this.#state === 'fails' ? this.#host : undefined
  }

  /** The reason why this node is not ready, from the last lookup; undefined if the name resolves. */
  whyNotReady(): string | undefined {
    return this.#state === 'resolves' ? undefined : `the name of this node, ${this.#host}, does not resolve`
  }

  /** Looks the name up from time to time. @returns a function that stops it */
  watch(): () => void {
    let timer: NodeJS.Timeout | undefined
    let isStopped = isIP(this.#host) !== 0
    const round = (): void => {
      if (isStopped) return
      void this.check().then(() => {
        timer = setTimeout(round, this.#state === 'resolves' ? RECHECK_MS : RETRY_MS).unref()
      })
    }
    round()
    return () => {
      isStopped = true
      clearTimeout(timer)
    }
  }

  /** Looks the name up once. It never rejects. */
  async check(): Promise<void> {
    const fields = { advertise_address: this.#host }
    try {
      await this.#resolve(this.#host)
      if (this.#state === 'fails') this.#logger.info('The name of this node resolves', fields)
      this.#state = 'resolves'
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      // An outage of the resolver would take all nodes out of service at once, although their connections still work.
      if (this.#state === 'fails' || (this.#state === 'resolves' && code === 'EAI_AGAIN')) return
      this.#state = 'fails'
      const hint = 'add the name to DNS, or correct node.advertise_address'
      this.#logger.warn('The name of this node does not resolve', { ...fields, code, hint })
    }
  }
}
