import { setImmediate as nextTurn } from 'node:timers/promises'
import type { LogEntry } from '@dbcluster/protocol'
import { decodeTimestampToTimeSpec } from '@msgpack/msgpack'
import { BoltBusyError, LiveBucket } from './live-bolt-file.js'
import { unpack } from './msgpack.js'
import { indexOf, keyOf, LOG_BUCKET, raftLogFile, STAND_IN } from './raft-log.js'

/** `LogCommand` of hashicorp/raft (log.go). The other types are Raft's own: a new leader, a change of members. */
const COMMAND = 0

/** The reads are synchronous, so a scan lets other work run after this time. */
const SLICE_MS = 4

/** From the year 1, where Go's time begins, to 1970. */
const UNIX_EPOCH_SECONDS = 62_135_596_800

/** An entry of any type. Its command shares the memory of a whole leaf. */
export interface RaftEntry extends LogEntry {
  readonly isCommand: boolean
}

/** The Raft log of a replica that may be running. Its newest entries may never be committed. */
export class LiveRaftLog {
  readonly #bucket: LiveBucket

  private constructor(bucket: LiveBucket) {
    this.#bucket = bucket
  }

  /** Opens a log for one piece of work. @throws Error when it is missing or damaged; `BoltBusyError` */
  static async read<T>(directory: string, work: (log: LiveRaftLog) => Promise<T>): Promise<T> {
    const bucket = new LiveBucket(raftLogFile(directory), LOG_BUCKET)
    try {
      return await work(new LiveRaftLog(bucket))
    } finally {
      bucket.close()
    }
  }

  /** The index of the first (0) or the last (-1) entry; 0 for an empty log. */
  async indexAt(end: 0 | -1): Promise<number> {
    return indexOf(await this.#bucket.keyAt(end))
  }

  /** The entries from an index on. Indexes may be missing: a snapshot can cut the log meanwhile, or have replaced a part of it. */
  async *entries(fromIndex: number, signal?: AbortSignal): AsyncGenerator<RaftEntry> {
    let sliceEndsMs = performance.now() + SLICE_MS
    for (let from: Buffer | undefined = keyOf(fromIndex); from !== undefined; ) {
      signal?.throwIfAborted()
      const { entries, next } = await this.#bucket.leafOf(from)
      for (const { key, value } of entries) if (key.compare(from) >= 0) yield entryOf(indexOf(key), value)
      from = next
      if (performance.now() < sliceEndsMs) continue
      await nextTurn()
      sliceEndsMs = performance.now() + SLICE_MS
    }
  }
}

/** Whether an entry says nothing about the one that the database had at its index. */
export const isStandIn = ({ isCommand, command }: RaftEntry): boolean => !isCommand && STAND_IN.equals(command)

/** Whether a write or a read follows this index, and not only entries of Raft's own. @throws as {@link LiveRaftLog.read} */
export const hasCommandAfter = (directory: string, index: number): Promise<boolean> =>
  LiveRaftLog.read(directory, async (log) => {
    for await (const { isCommand } of log.entries(index + 1)) if (isCommand) return true
    return false
  })

/**
 * Whether some entry of a log cannot be read. Its pages have no checksums, so a flipped bit within a command does not show.
 * @throws Error of the file system; `BoltBusyError`; the reason of the signal
 */
export const hasUnreadableEntry = (directory: string, signal?: AbortSignal): Promise<boolean> =>
  LiveRaftLog.read(directory, async (log) => {
    try {
      for await (const _ of log.entries(0, signal));
      return false
    } catch (error) {
      const { syscall, code } = error as NodeJS.ErrnoException
      if (signal?.aborted || error instanceof BoltBusyError || (syscall !== undefined && code !== 'EIO')) throw error
      return true
    }
  })

const entryOf = (index: number, value: Buffer): RaftEntry => {
  const { Index, Term, Type, Data, AppendedAt } = unpack(value)
  if (Index !== index || typeof Term !== 'number' || typeof Type !== 'number')
    throw new Error(`entry ${index} of raft.db has no format that is known here`)
  const command = Buffer.isBuffer(Data) ? Data : Buffer.alloc(0)
  return { index, term: Term, appendedAtMs: timeOf(AppendedAt), command, isCommand: Type === COMMAND }
}

/** Go's binary form of a time has 15 or 16 bytes. Newer encoders write MessagePack's timestamp, of 4, 8 or 12 bytes. */
const timeOf = (time: unknown): number => {
  if (time instanceof Date) return Math.max(0, time.getTime())
  if (!Buffer.isBuffer(time)) return 0
  const { sec, nsec } =
    time.length <= 12
      ? decodeTimestampToTimeSpec(time)
      : { sec: Number(time.readBigInt64BE(1)) - UNIX_EPOCH_SECONDS, nsec: time.readUInt32BE(9) }
  return Math.max(0, sec * 1_000 + Math.floor(nsec / 1e6))
}
