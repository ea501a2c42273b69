import type { Subject } from '../../schedule/backup-plan.js'
import { SEED_INDEX } from '../segment-name.js'
import type { ReplicaRead } from './components.js'
import type { WriterContext } from './context.js'

/** A read after this index has no entries, and only says how the replica stands. */
const NO_ENTRIES = Number.MAX_SAFE_INTEGER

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
  readonly #context: WriterContext

  constructor(subject: Subject, context: WriterContext) {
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
}
