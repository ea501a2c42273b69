import { existsSync } from 'node:fs'
import { type BoltEntry, BoltFile } from './bolt-file.js'
import { rqliteFiles } from './data-directory.js'
import { replicaFiles } from './replica-files.js'

/** The bucket that has the entries, by their indexes. The other one, `conf`, has the term and the vote. */
export const LOG_BUCKET = 'logs'

/** Where Raft keeps the highest term that a replica has seen. */
export const CURRENT_TERM = { bucket: 'conf', key: Buffer.from('CurrentTerm') } as const

/** The data of a no-op that the host has written in the place of an entry which may have been a write. Raft ignores it. */
export const STAND_IN: Buffer = Buffer.from('stand-in')

/** How an entry ends that holds a configuration: its last field is `Type`, and that is `LogConfiguration` (hashicorp/raft, log.go). */
const CONFIGURATION = Buffer.from('\xa4Type\x05', 'latin1')

/** Where rqlited keeps the Raft log of a replica. */
export const raftLogFile = (directory: string): string => rqliteFiles(replicaFiles(directory).data).raftLog

/** rqlited takes a replica without this file for a new one (store.IsNewNode). */
export const hasRaftLog = (directory: string): boolean => existsSync(raftLogFile(directory))

/** The key of the entry with this index. */
export const keyOf = (index: number): Buffer => {
  const key = Buffer.alloc(8)
  key.writeBigUInt64BE(BigInt(index))
  return key
}

/** The index of the entry with this key; 0 without a key. */
export const indexOf = (key: Buffer | undefined): number => Number(key?.readBigUInt64BE(0) ?? 0)

const readLog = <T>(directory: string, read: (file: BoltFile, log: Buffer | undefined) => Promise<T>): Promise<T> =>
  BoltFile.read(raftLogFile(directory), async (file) => read(file, (await file.buckets()).get(LOG_BUCKET)))

/**
 * The index of the last entry in the Raft log of a stopped replica, as its disk has it; 0 for an empty log.
 * @throws Error when the file cannot be read
 */
export const raftLogEnd = (directory: string): Promise<number> =>
  readLog(directory, async (file, log) => indexOf(await file.keyAt(-1, log)))

/**
 * The last entry after this index that changes the voters of a stopped replica.
 * @throws Error when the file cannot be read
 */
export const lastConfigurationAfter = (directory: string, index: number): Promise<BoltEntry | undefined> =>
  readLog(directory, async (file, log) => {
    let last: BoltEntry | undefined
    for await (const entry of file.entries(log, keyOf(index + 1)))
      if (entry.value.subarray(-CONFIGURATION.length).equals(CONFIGURATION)) last = entry
    return last
  })

/** Whether there is a {@link lastConfigurationAfter} this index. */
export const hasConfigurationAfter = async (directory: string, index: number): Promise<boolean> =>
  (await lastConfigurationAfter(directory, index)) !== undefined

/**
 * How many entries a log has, and how many bytes of its file they use.
 * @throws Error when the file cannot be read, which can happen while rqlited writes it
 */
export const raftLogSize = (directory: string): Promise<{ readonly entries: number; readonly bytes: number }> =>
  readLog(directory, async (file, log) => {
    const [last, first, bytes] = await Promise.all([file.keyAt(-1, log), file.keyAt(0, log), file.usedBytes()])
    return { entries: last === undefined ? 0 : indexOf(last) - indexOf(first) + 1, bytes }
  })

/**
 * The highest term that a stopped replica has seen; 0 if it has never run.
 * @throws Error when the file cannot be read
 */
export const currentTerm = (directory: string): Promise<number> =>
  BoltFile.read(raftLogFile(directory), async (file) => {
    for await (const { key, value } of file.entries((await file.buckets()).get(CURRENT_TERM.bucket)))
      if (key.equals(CURRENT_TERM.key)) return indexOf(value)
    return 0
  })
