import { type DiskSpace, diskSpace } from '@dbcluster/base'
import { type Logger, type NodeInfo, nearlyFullBelow } from '@dbcluster/protocol'

const POLL_MS = 2_000
/** A nearly full disk has room again only with so much more, so that its state does not flap. */
const BACK_AT = 1.2

/** Whether a node with this disk should take no new replicas. */
export const isNearlyFull = ({ freeBytes, totalBytes }: DiskSpace, wasNearlyFull: boolean): boolean =>
  freeBytes < nearlyFullBelow(totalBytes) * (wasNearlyFull ? BACK_AT : 1)

/** Watches the disk of the data directory. While it is nearly full, the remaining room is for the replicas that are here. */
export class DiskWatch {
  readonly #dataDir: string
  readonly #logger: Logger
  #isLow = false

  constructor(dataDir: string, logger: Logger) {
    this.#dataDir = dataDir
    this.#logger = logger
  }

  /** What the node publishes about its disk. */
  get info(): Pick<NodeInfo, 'diskLow'> {
    return this.#isLow ? { diskLow: true } : {}
  }

  /** Measures now, and then at intervals. @returns a function that stops it */
  async start(onChanged: () => void): Promise<() => void> {
    let isStopped = false
    const poll = async (): Promise<void> => {
      const space = await diskSpace(this.#dataDir).catch(() => undefined)
      if (space === undefined || isStopped || isNearlyFull(space, this.#isLow) === this.#isLow) return
      this.#isLow = !this.#isLow
      const about = { data_dir: this.#dataDir, free_bytes: space.freeBytes }
      if (this.#isLow) this.#logger.warn('The disk is nearly full: this node takes no new replicas', about)
      else this.#logger.info('The disk has room for new replicas again', about)
      onChanged()
    }
    await poll()
    const timer = setInterval(() => void poll().catch(() => undefined), POLL_MS).unref()
    return () => {
      isStopped = true
      clearInterval(timer)
    }
  }
}
