import { freeBytes } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import { DbClusterError } from '@dbcluster/protocol'

/** A file system that fills up at full speed is noticed before much is missed. */
const LOOK_EVERY_MS = 250
/** Room is back only when there is so much more than what it takes, or replicas would come and go. */
const BACK_AT = 2

/** Room is tight below so many times the floor. */
const TIGHT_AT = 4

/** For what a replica writes until it is stopped, and for the node's own store. */
export const FLOOR_BYTES = 16 * 1024 * 1024

interface RoomWatchInit {
  readonly dataDir: string
  /** Less free room than this is too little. @default 16 MiB */
  readonly roomFloorBytes?: number
}

interface RoomWatchComponents {
  readonly logger: Logger
  /** Deletes what can be spared, as soon as room is short. */
  readonly makeRoom: () => Promise<void>
  /** Called once each time that room becomes tight, which is before writes fail. */
  readonly onTight: () => void
  /** Told once each time that room becomes short, and stays so. */
  readonly onShort: (freeBytes: number) => void
}

/** Watches the free room of a file system. Where that can't be learnt there is enough. */
export class RoomWatch {
  readonly #init: RoomWatchInit
  readonly #components: RoomWatchComponents
  #timer: NodeJS.Timeout | undefined
  #watching = false
  #tight = false
  #short = false

  constructor(init: RoomWatchInit, components: RoomWatchComponents) {
    this.#init = init
    this.#components = components
  }

  /** Whether there was too little at the last look. */
  get short(): boolean {
    return this.#short
  }

  /** Looks again and again from now on. Idempotent. */
  start(): void {
    if (this.#watching) return
    this.#watching = true
    this.#lookLater()
  }

  stop(): void {
    this.#watching = false
    clearTimeout(this.#timer)
  }

  /** Looks now. @returns whether there is too little */
  async look(): Promise<boolean> {
    const { dataDir, roomFloorBytes: floorBytes = FLOOR_BYTES } = this.#init
    const { logger, makeRoom, onTight, onShort } = this.#components
    const isShort = (freeBytes = Number.POSITIVE_INFINITY): boolean =>
      freeBytes < (this.#short ? BACK_AT * floorBytes : floorBytes)
    let freeBytes = await this.#freeBytes()
    const wasTight = this.#tight
    this.#tight = freeBytes !== undefined && freeBytes < TIGHT_AT * floorBytes
    if (this.#tight && !wasTight) onTight()
    if (isShort(freeBytes)) {
      await makeRoom().catch(() => undefined)
      freeBytes = await this.#freeBytes()
    }
    const short = isShort(freeBytes)
    const changed = short !== this.#short
    this.#short = short
    if (!changed || freeBytes === undefined) return short
    if (short) onShort(freeBytes)
    else logger.info('The disk has free space again: replicas start', { data_dir: dataDir, free_bytes: freeBytes })
    return short
  }

  #freeBytes(): Promise<number | undefined> {
    return freeBytes(this.#init.dataDir).catch(() => undefined)
  }

  #lookLater(): void {
    if (!this.#watching) return
    this.#timer = setTimeout(() => void this.look().then(() => this.#lookLater()), LOOK_EVERY_MS)
    this.#timer.unref()
  }
}

/** A replica would soon write what there is no room for. */
export const noRoom = (dataDir: string): DbClusterError =>
  new DbClusterError('DISK_FULL', `there is too little room in ${dataDir}`, {
    hint: 'make room on that disk: the replicas then start by themselves',
  })
