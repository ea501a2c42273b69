import { rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { appendCommit, emptyFrameIndex, type FrameIndex, walBytes } from '@dbcluster/base'
import { encodeNote, endOf, newSalts, withFile } from '../internals/delta-wal.js'
import { FIRST_DELTA_INDEX } from '../internals/first-snapshot.js'
import { currentTerm } from '../internals/raft-log.js'
import { replicaFiles } from '../internals/replica-files.js'
import { votersOnDisk } from '../internals/voters-on-disk.js'
import { isMarked } from '../power/snapshot-records.js'
import { readDataLevel } from '../process/marked-files.js'
import { levelHasDeltas } from '../upgrader.js'
import type { Delta, RefusalReason, SleeperPosition, SleepKey } from './deltas.js'
import { patchPages } from './patch-pages.js'
import type { Subject } from './positions.js'
import type { Settled } from './settle.js'

/** A native reader needs about 1 ms for each MiB of a WAL, and a fold needs a dozen syncs. */
const FOLD_DUE_BYTES = 1024 * 1024

/** What the host keeps in memory of a sleeper. It holds no descriptor, and all of it can be read again. */
export interface OpenSleeper extends Subject, Omit<Settled, 'stop' | 'damage'> {
  readonly position: SleeperPosition
  /** Of its WAL, from the first append on. */
  readonly index?: FrameIndex | undefined
}

/** Reads the position of a settled sleeper. */
export const openSleeper = async (
  name: string,
  directory: string,
  { stop, ...settled }: Settled,
): Promise<OpenSleeper> => {
  const { clusterId, run, checksum, lastTerm, lastIndex } = stop.record
  const { recovery, last } = settled
  // A fold drops the log, so the snapshot must have the voters, and a start must not go back to an earlier one.
  const inSnapshot = isMarked(directory) ? undefined : await votersOnDisk(directory, lastIndex)
  const voters = (inSnapshot ?? stop.record.voters).map(({ id }) => id).sort()
  const position: SleeperPosition = {
    ...{ clusterId, recovery, run, voters, lastTerm: last?.term ?? lastTerm, lastIndex: last?.index ?? lastIndex },
    currentTerm: Math.max(stop.currentTerm ?? (await currentTerm(directory)), last?.term ?? lastTerm),
    takesDeltas:
      inSnapshot !== undefined && checksum !== undefined && levelHasDeltas(readDataLevel(dirname(directory))),
    fileChecksum: checksum,
    frames: last?.wal.frames ?? 0,
    isFoldDue: last !== undefined && walBytesOf(settled) >= FOLD_DUE_BYTES,
  }
  return { name, directory, clusterId, ...settled, position }
}

export const walBytesOf = ({ last }: Pick<Settled, 'last'>): number => (last ? walBytes(last, last.wal.frames) : 0)

/** Why a delta does not apply to the state of a sleeper (S4). */
export const refusalOf = ({ position }: OpenSleeper, { from, term }: Delta): RefusalReason | undefined => {
  if (!isSameSleep(position, from)) return 'otherState'
  if (term <= position.lastTerm && nextIndexOf(from) <= position.lastIndex) return 'passed'
  const isThere = from.lastIndex === position.lastIndex && from.lastTerm === position.lastTerm
  if (!isThere || !(term >= from.lastTerm)) return 'otherState'
  return position.takesDeltas ? undefined : 'unfit'
}

/**
 * Patches the pages of a delta, and appends them. A sleeper with a WAL must have its index.
 * @returns the sleeper afterwards; undefined if the changes do not fit its pages
 * @throws the system's error. Its files are then as before
 */
export const withDelta = (
  sleeper: OpenSleeper,
  { term, changes, command, appendedAtMs }: Delta,
  { storeId, keepsCommands }: { readonly storeId: string; readonly keepsCommands: boolean },
): OpenSleeper | undefined => {
  const { position, raftId, index: known } = sleeper
  const { database, wal } = replicaFiles(sleeper.directory)
  const next = { term, index: nextIndexOf(position) }
  const append = (descriptor: number): FrameIndex | undefined => {
    const patched = withFile(database, 'r', (file) =>
      patchPages({ database: file, wal: known && { descriptor, index: known } }, changes),
    )
    if (patched === undefined) return undefined
    const index = known ?? emptyFrameIndex(patched.pageBytes, newSalts(storeId))
    const hasNote = keepsCommands || patched.changed.length === 0 || known === undefined || term !== position.lastTerm
    const note = hasNote
      ? encodeNote({ ...next, appendedAtMs, command: keepsCommands ? command : undefined })
      : undefined
    appendCommit(descriptor, index, { pages: changes.pages, changed: patched.changed, note })
    return index
  }
  let index: FrameIndex | undefined
  try {
    index = withFile(wal, known === undefined ? 'wx' : 'r+', append)
  } finally {
    if (known === undefined && index === undefined) rmSync(wal, { force: true })
  }
  if (index === undefined) return undefined
  const last = { ...next, raftId, wal: endOf(index), pageBytes: index.pageBytes }
  const moved = { lastTerm: term, lastIndex: next.index, currentTerm: Math.max(position.currentTerm, term) }
  const size = { frames: index.frames, isFoldDue: walBytesOf({ last }) >= FOLD_DUE_BYTES }
  return { ...sleeper, last, index, position: { ...position, ...moved, ...size } }
}

/** The index of the next delta. */
export const nextIndexOf = ({ lastIndex }: Delta['from']): number => Math.max(lastIndex + 1, FIRST_DELTA_INDEX)

/** Whether two states have the same run and the same voters. */
export const isSameSleep = (a: SleepKey, b: SleepKey): boolean =>
  a.clusterId === b.clusterId && a.recovery === b.recovery && a.run === b.run && a.voters.join() === b.voters.join()
