import type { CopyPosition } from '@dbcluster/protocol'
import { SET_BACK_STEP } from '@dbcluster/protocol'
import type { LastWrite } from '../../catalog/backup-record.js'
import type { Subject } from '../../schedule/backup-plan.js'
import { SEED_INDEX, SEGMENT_MAX_BYTES } from '../segment-name.js'
import type { ReplicaRead } from './components.js'
import type { WriterContext } from './context.js'

/** A read after this index has no entries, and only says how the replica stands. */
const NO_ENTRIES = Number.MAX_SAFE_INTEGER

/** The search for the last write looks back by so many indexes, and then by so many times more. */
const SEARCH_STEP = 64

type LogContext = Pick<WriterContext, 'source' | 'catalog' | 'nowMs'>

/** Which entries are read. */
interface Range {
  /** @default none */
  readonly afterIndex?: number | undefined
  /** @default 0, which gives one entry */
  readonly maxBytes?: number
}

/** The log of one replica on this node, which runs, sleeps or is in quarantine. Its `recovery` is that of the store. */
export class ReplicaLog {
  readonly subject: Subject
  /** Since when the log cannot be read. */
  unreadableSinceMs: number | undefined
  readonly #context: LogContext

  constructor(subject: Subject, context: LogContext) {
    this.subject = subject
    this.#context = context
  }

  /** @returns undefined if the log cannot be read now @throws Error if it is damaged */
  async read({ afterIndex = NO_ENTRIES, maxBytes = 0 }: Range, signal: AbortSignal): Promise<ReplicaRead | undefined> {
    const { source, catalog, nowMs } = this.#context
    const { database, clusterId, rest, position, beganEmpty } = this.subject
    const range = { afterIndex, maxBytes }
    const readEnded = async (): Promise<ReplicaRead | undefined> => {
      const read = position && (await source.removedReplicas.readLog(clusterId, range))
      return read && { ...read, clusterId, recovery: position?.recovery ?? 0, isLeader: false, isAsleep: false }
    }
    this.unreadableSinceMs ??= nowMs()
    const read = await (rest === 'ended' ? readEnded() : source.logs.read(database, { ...range, signal }))
    if (read?.clusterId !== clusterId) return undefined
    this.unreadableSinceMs = undefined
    // The snapshot of an empty file is like a first entry that writes nothing. A history from index 1 needs no image.
    const isWhole = beganEmpty === true && read.recovery === 0 && read.firstIndex === SEED_INDEX + 1
    const recovery = catalog().setBackMarks.storedRecovery(this.subject, read.recovery)
    return { ...read, recovery, firstIndex: isWhole ? SEED_INDEX : read.firstIndex }
  }

  /** The last write up to a position. @returns undefined if the log cannot be read that far @throws Error if it is damaged */
  async lastWriteUpTo({ recovery, index }: CopyPosition, signal: AbortSignal): Promise<LastWrite | undefined> {
    for (let back = SEARCH_STEP; ; back *= SEARCH_STEP) {
      const from = Math.max(0, index - back)
      let found: LastWrite | undefined
      let cutIndex = 0
      for (let afterIndex = from; afterIndex < index; ) {
        const read = await this.read({ afterIndex, maxBytes: SEGMENT_MAX_BYTES }, signal)
        if (read === undefined || read.recovery % SET_BACK_STEP !== recovery || read.throughIndex <= afterIndex)
          return undefined
        cutIndex = read.firstIndex - 1
        const entry = read.entries.findLast((one) => one.index <= index)
        if (entry !== undefined) found = { index: entry.index, term: entry.term, machine_ms: entry.appendedAtMs }
        afterIndex = read.throughIndex
      }
      if (found !== undefined && found.index >= cutIndex) return found
      if (cutIndex >= from) return { index: Math.min(cutIndex, index) }
    }
  }
}

/** The same read, up to an index. */
export const partUpTo = (read: ReplicaRead, lastIndex: number): ReplicaRead => ({
  ...read,
  entries: read.entries.filter(({ index }) => index <= lastIndex),
  throughIndex: Math.min(read.throughIndex, lastIndex),
  isComplete: false,
})

/** Whether a log begins too late to continue an index. No log has the index of a seed, whose image may still wait for the store. */
export const lacksEntries = ({ firstIndex }: ReplicaRead, afterIndex: number): boolean =>
  firstIndex > Math.max(afterIndex, SEED_INDEX) + 1
