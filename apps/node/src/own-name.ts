import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { createNetPortProbe } from '@dbcluster/ports'
import type { Logger } from '@dbcluster/protocol'

/** The pause between two lookups while the name does not resolve, and while it does. */
const RETRY_MS = 1_000
const RECHECK_MS = 30_000
/** DNS caches the old address of a restarted container for about 30 s. An address that stays for this long is that of a NAT. */
const FOREIGN_MS = 120_000

interface Resolver {
  /** Rejects with the error of the system's resolver. */
  resolve(host: string): Promise<readonly string[]>
  /** Whether an address is one of this machine. */
  isOwn(address: string): Promise<boolean>
}

const SYSTEM: Resolver = {
  resolve: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
  isOwn: (address) => createNetPortProbe(address)(0),
}

/** Whether the advertised name of this node leads to it. Otherwise no other replica can reach those of this node. */
export class OwnName {
  readonly #host: string
  readonly #logger: Logger
  readonly #resolver: Resolver
  #state: 'unknown' | 'resolves' | 'fails'
  /** Where the name leads instead of this machine, while the state is unknown. */
  #foreign: { readonly addresses: string; readonly sinceMs: number } | undefined

  constructor(host: string, logger: Logger, resolver: Resolver = SYSTEM) {
    this.#host = host
    this.#logger = logger
    this.#resolver = resolver
    this.#state = isIP(host) === 0 ? 'unknown' : 'resolves'
  }

  /** The name, if its last lookup has failed. */
  get unresolved(): string | undefined {
    return this.#state === 'fails' ? this.#host : undefined
  }

  /** The reason why this node is not ready, from the last lookup; undefined if the name leads to it. */
  whyNotReady(): string | undefined {
    if (this.#state === 'resolves') return undefined
    const fault = this.#foreign
      ? `leads to ${this.#foreign.addresses}, which is no address of this machine`
      : 'does not resolve'
    return `the name of this node, ${this.#host}, ${fault}`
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
      const addresses = await this.#resolver.resolve(this.#host)
      const isCurrent = this.#state === 'resolves' || (await this.#isCurrent(addresses))
      if (this.#state === 'fails') this.#logger.info('The name of this node resolves', fields)
      this.#state = isCurrent ? 'resolves' : 'unknown'
    } catch (error) {
      this.#foreign = undefined
      const { code } = error as NodeJS.ErrnoException
      // An outage of the resolver would take all nodes out of service at once, although their connections still work.
      if (this.#state === 'fails' || (this.#state === 'resolves' && code === 'EAI_AGAIN')) return
      this.#state = 'fails'
      const hint = 'add the name to DNS, or correct node.advertise_address'
      this.#logger.warn('The name of this node does not resolve', { ...fields, code, hint })
    }
  }

  async #isCurrent(addresses: readonly string[]): Promise<boolean> {
    for (const address of addresses) if (await this.#resolver.isOwn(address)) return true
    this.#foreign = { addresses: addresses.join(', '), sinceMs: this.#foreign?.sinceMs ?? performance.now() }
    return performance.now() - this.#foreign.sinceMs >= FOREIGN_MS
  }
}
