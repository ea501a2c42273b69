import type { Segment } from '../segment.js'
import type { WriterContext } from './context.js'
import { TaskLimit } from './task-limit.js'

/** So many logs are read at the same time. */
const READS_AT_ONCE = 16
/** A segment of so many bytes is worth a request of its own. In a pack it would be uploaded twice. */
const PACKED_MAX_BYTES = 256 * 1024

/** Resolves when the store has the segment. @throws DbClusterError `BACKUP_STORE_FAILED` */
export type PutSegment = (segment: Segment) => Promise<void>

/** Bounds the memory and the calls to the store of all tails, and brings their segments together in packs. */
export class Shipper {
  readonly #context: WriterContext
  readonly #slots = new TaskLimit(READS_AT_ONCE)

  constructor(context: WriterContext) {
    this.#context = context
  }

  /** Runs a task that reads a log or the store, and may store segments. The next pack waits for it. */
  run<T>(task: (put: PutSegment) => Promise<T>, signal: AbortSignal): Promise<T> {
    const { packer, segments, counts } = this.#context
    const onRead = packer.expect()
    const put = async (segment: Segment, releaseSlot: () => void): Promise<void> => {
      const isPacked = segment.name.bytes < PACKED_MAX_BYTES
      const storing = isPacked ? packer.add(segment) : segments.put(segment, signal)
      onRead()
      if (isPacked) releaseSlot()
      const storedBytes = await storing
      counts.storedBytes += storedBytes
      counts.segments += 1
    }
    return this.#slots.run((release) => task((segment) => put(segment, release)), signal).finally(onRead)
  }
}
