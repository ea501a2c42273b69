import type { LogEntry, LogRead } from '@dbcluster/protocol'
import { mayWrite } from '../internals/command.js'
import { LiveRaftLog, type RaftEntry } from '../internals/live-raft-log.js'
import { newestSnapshotName } from '../internals/snapshot-files.js'
import { firstIndexOf, pastEntries } from './past-entries.js'
import type { LogRange } from './replica-logs.js'

/** Indexes of one log that are known to be committed, and to have no hole. A caller keeps this between reads, which update it. */
export interface VerifiedRun {
  first: number
  last: number
}

/** A replica's log, and how far it is applied. */
export interface CommittedLog {
  readonly directory: string
  readonly appliedIndex: number
  /** @default nothing is known */
  readonly verified?: VerifiedRun
}

/**
 * Reads the commands that may write, up to an applied index.
 *
 * A follower that gets a snapshot from its leader keeps its old entries, also those that never were committed. A hole follows them. So an
 * entry counts only if the log goes on from it to the applied index without a hole, however few entries the caller wants.
 * @throws Error when the log is missing or damaged; `BoltBusyError`; the reason of the signal
 */
export const readCommitted = (of: CommittedLog, { afterIndex, maxBytes, signal }: LogRange): Promise<LogRead> =>
  LiveRaftLog.read(of.directory, async (log) => {
    const { directory, appliedIndex, verified = { first: 0, last: 0 } } = of
    const nothing = { firstIndex: appliedIndex + 1, throughIndex: appliedIndex, isComplete: true, entries: [] }
    const oldest = await firstIndexOf(log, of)
    if (oldest === 0 || oldest > appliedIndex) return nothing
    if (afterIndex >= appliedIndex) return { ...nothing, firstIndex: oldest }

    const snapshot = await newestSnapshotName(directory)
    let batch = new Batch(afterIndex + 1, maxBytes)
    let expected = afterIndex + 1
    const isVerified = (): boolean => batch.first >= verified.first && expected <= verified.last
    const scan = async (): Promise<void> => {
      for await (const entry of pastEntries(log, of, { fromIndex: expected, signal })) {
        if (entry.index > appliedIndex) return
        if (entry.index === snapshot?.index && entry.term !== snapshot.term) continue
        if (entry.index !== expected) batch = new Batch(entry.index, maxBytes)
        expected = entry.index + 1
        batch.add(entry)
        if (batch.isFull && isVerified()) return
      }
    }
    await scan()
    if (batch.isFull && isVerified()) {
      expected = verified.last + 1
      await scan()
    }
    if (expected <= appliedIndex) return nothing
    if (batch.first > verified.last + 1 || batch.first < verified.first) verified.first = batch.first
    verified.last = Math.max(verified.last, appliedIndex)
    const { first, throughIndex, isFull, entries } = batch
    return {
      firstIndex: first > afterIndex + 1 ? first : Math.min(oldest, first),
      throughIndex,
      isComplete: !isFull,
      entries,
    }
  })

/** Collects the commands of consecutive entries, up to a number of bytes. */
class Batch {
  readonly first: number
  readonly entries: LogEntry[] = []
  throughIndex: number
  isFull = false
  #bytesLeft: number

  constructor(first: number, maxBytes: number) {
    this.first = first
    this.throughIndex = first - 1
    this.#bytesLeft = maxBytes
  }

  add({ index, term, appendedAtMs, command, isCommand }: RaftEntry): void {
    if (this.isFull) return
    if (isCommand && mayWrite(command)) {
      this.#bytesLeft -= command.length
      this.isFull = this.#bytesLeft < 0 && this.entries.length > 0
      if (this.isFull) return
      this.entries.push({ index, term, appendedAtMs, command: new Uint8Array(command) })
    }
    this.throughIndex = index
  }
}
