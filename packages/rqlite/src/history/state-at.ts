import { writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { filePieces, freeBytes } from '@dbcluster/base'
import type { LogEntry } from '@dbcluster/protocol'
import { LiveRaftLog } from '../internals/live-raft-log.js'
import { bytesOf } from '../internals/replica-files.js'
import { isSnapshotHalfDone, snapshotFile, storedSnapshot } from '../internals/snapshot-store.js'
import { isMarked } from '../power/snapshot-records.js'
import { readCommitted } from './read-committed.js'

/** An entry of a Raft log. */
export interface LogPosition {
  readonly index: number
  readonly term: number
}

/** A replica and a committed entry of its log. */
export interface StateRequest {
  readonly directory: string
  readonly at: LogPosition
  /** Where the copy goes. */
  readonly to: string
  readonly signal: AbortSignal
}

/** The position of a snapshot that is later than the entry; or else the commands between a copy of the snapshot and the entry. */
export type StateParts = { readonly ahead: LogPosition } | { readonly entries: readonly LogEntry[] }

/** The commands are held in memory. Snapshots are usually 4 MiB apart. */
const COMMANDS_MAX_BYTES = 64 * 1024 * 1024
/** A copy leaves this much of the disk free. */
const SPARE_BYTES = 128 * 1024 * 1024
const ARRIVAL = { tries: 50, everyMs: 100 } as const

/**
 * Collects what leads to a replica's state at one entry. It needs no rqlited. The caller must prevent snapshots meanwhile.
 * @throws Error if the replica has no finished snapshot or lacks the entry, or the disk has no room for the copy
 */
export const collectState = async ({ directory, at, to, signal }: StateRequest): Promise<StateParts> => {
  const snapshot = await storedSnapshot(directory)
  if (snapshot === undefined || isMarked(directory) || (await isSnapshotHalfDone(directory)))
    throw new Error('it has no finished snapshot')
  if (snapshot.index > at.index) return { ahead: { index: snapshot.index, term: snapshot.term } }
  const entries = snapshot.index === at.index ? [] : await commandsBetween(directory, snapshot.index, at)
  const file = snapshotFile(directory, snapshot.id)
  const [needed, free] = [bytesOf(file) + SPARE_BYTES, await freeBytes(dirname(to))]
  if (free < needed) throw new Error(`a copy of its snapshot takes ${needed} bytes, and the disk has ${free} free`)
  await writeFile(to, filePieces(file, signal), { mode: 0o600 })
  if ((await storedSnapshot(directory))?.id !== snapshot.id) throw new Error('the leader has sent a snapshot')
  return { entries }
}

/** Two logs with the same entry are equal up to it, so all these commands are committed. */
const commandsBetween = async (
  directory: string,
  afterIndex: number,
  at: LogPosition,
): Promise<readonly LogEntry[]> => {
  for (let tries = 1; !(await hasEntry(directory, at)); tries += 1) {
    if (tries === ARRIVAL.tries) throw new Error(`its log lacks the entry ${at.index}`)
    await pause(ARRIVAL.everyMs)
  }
  const read = await readCommitted({ directory, appliedIndex: at.index }, { afterIndex, maxBytes: COMMANDS_MAX_BYTES })
  if (read.isComplete && read.firstIndex <= afterIndex + 1) return read.entries
  throw new Error(`its log from ${afterIndex} to ${at.index} has a hole, or more than ${COMMANDS_MAX_BYTES} bytes`)
}

const hasEntry = (directory: string, at: LogPosition): Promise<boolean> =>
  LiveRaftLog.read(directory, async (log) => {
    for await (const { index, term } of log.entries(at.index)) return index === at.index && term === at.term
    return false
  })
