/** A replica has its past in up to three places: the entries that folds have kept, its Raft log, and the deltas in its WAL. */

import { readWholeWal } from '../internals/delta-wal.js'
import { FIRST_DELTA_INDEX } from '../internals/first-snapshot.js'
import { isStandIn, type LiveRaftLog, type RaftEntry } from '../internals/live-raft-log.js'
import { keptFiles, readKept } from './kept-entries.js'

interface Past {
  readonly directory: string
  readonly appliedIndex: number
}

const NO_COMMAND = new Uint8Array(0)

/** The oldest index that a replica still has; 0 if it has none. */
export const firstIndexOf = async (log: LiveRaftLog, of: Past): Promise<number> => {
  const [kept] = keptFiles(of.directory)
  if (kept !== undefined) return kept.first
  for await (const { index } of pastEntries(log, of, { fromIndex: 0 })) return index
  return 0
}

/** The entries from an index on, in order. Indexes may be missing. */
export async function* pastEntries(
  log: LiveRaftLog,
  { directory, appliedIndex }: Past,
  { fromIndex, signal }: { readonly fromIndex: number; readonly signal?: AbortSignal | undefined },
): AsyncGenerator<RaftEntry> {
  let next = fromIndex
  for (const file of keptFiles(directory)) {
    signal?.throwIfAborted()
    const range = file.last < next ? undefined : await readKept(file)
    if (range === undefined) continue
    const writes = new Map(range.entries.map((entry) => [entry.index, entry]))
    for (next = Math.max(next, range.first); next <= range.last; next += 1) {
      const write = writes.get(next)
      yield write ? { ...write, isCommand: true } : noWriteAt(next, range.term)
    }
  }
  for await (const entry of log.entries(next, signal)) {
    if (isStandIn(entry)) continue
    next = entry.index + 1
    yield entry
  }
  if (next > appliedIndex) return
  const { notes } = readWholeWal(directory) ?? {}
  // A gap would be final, although another replica has these writes.
  if (notes?.every(({ index, command }) => command !== undefined && index < appliedIndex))
    throw new Error(`the WAL in ${directory} is damaged`)
  for (const { command, ...note } of notes ?? []) {
    if (note.index < next || command === undefined) continue
    // A database that never ran has left this index free for the first entry of a start.
    if (note.index === FIRST_DELTA_INDEX && next < FIRST_DELTA_INDEX) yield noWriteAt(note.index - 1, note.term)
    yield { ...note, command, isCommand: true }
  }
}

const noWriteAt = (index: number, term: number): RaftEntry => ({
  index,
  term,
  appendedAtMs: 0,
  command: NO_COMMAND,
  isCommand: false,
})
