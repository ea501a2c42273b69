import type { StopRecord } from '@dbcluster/protocol'
import type { LocalReplica } from './events.js'

/**
 * What the core reads, during a step, of sleeping replicas that take writes through a shared log. An event for each write would cost a
 * pass over the replica, and a write to the store.
 */
export interface WrittenFiles {
  /** Where the log of the replica with this stop record ends now, with its deltas. Undefined if the host does not know. */
  endOf(name: string, stopped: StopRecord): Pick<StopRecord, 'lastIndex' | 'lastTerm'> | undefined
  /** Whether the replica may be held for a copy: its deltas are folded, and no pledge binds it. */
  mayHold(name: string): boolean
}

/** The files of a node without shared logs. */
export const UNWRITTEN: WrittenFiles = { endOf: (_name, stopped) => stopped, mayHold: () => true }

/** The last result for each stored record. Callers tell by its identity that no delta has come. */
const moved = new WeakMap<StopRecord, StopRecord>()

/** The stop record of the replica's present run, moved to its last delta. A moved record has no checksum, and is never stored. */
export const currentStop = (files: WrittenFiles, { name, run, stopped }: LocalReplica): StopRecord | undefined => {
  const end = stopped?.run === run ? files.endOf(name, stopped) : undefined
  if (stopped === undefined || end === undefined) return undefined
  if (end.lastIndex === stopped.lastIndex) return stopped
  const [{ clusterId, voters }, { lastIndex, lastTerm }, known] = [stopped, end, moved.get(stopped)]
  if (known?.lastIndex === lastIndex && known.lastTerm === lastTerm) return known
  const record = { clusterId, run, lastIndex, lastTerm, voters }
  moved.set(stopped, record)
  return record
}
