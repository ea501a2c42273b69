/** The end of a database's own Raft log. Each delta takes the next index. */
export interface Position {
  readonly term: number
  readonly index: number
}

/** Names a delta by the state that it leaves. */
export interface DeltaKey {
  /** The internal name of the database. */
  readonly name: string
  /** Names one sleep of the database: its cluster, recovery, run and voters. The core only compares it. */
  readonly sleep: string
  readonly position: Position
}

/** One write to a sleeping database. */
export interface Delta extends DeltaKey {
  /** The state that the write was made on. */
  readonly base: Position
  /** The changed bytes and the command. The core reads only its length. */
  readonly content: Uint8Array
}

/** The state of a shared log after an entry. Each entry repeats it, so the newest entry is enough to go on. */
export interface LogState {
  /** The number of the entry, from 1. */
  readonly number: number
  /** The shift that holds from here on. An entry ends a shift by naming the next one. */
  readonly shift: number
  /** A majority of the replicas has synced each delta up to this entry. */
  readonly settled: number
  /** All voters have synced the log up to this entry, or have noticed that they missed it. */
  readonly passed: number
  /** The entries up to this one are deleted. It is at most `settled`. */
  readonly trimmed: number
  /** The newest entry that has a delta. */
  readonly lastDelta: number
}

/** One row of a shared log. */
export interface Entry extends LogState {
  /** The `run` of the process that wrote it. */
  readonly writer: string
  /** At most one for each database. */
  readonly deltas: readonly Delta[]
  /** The ids of closes. */
  readonly closes: readonly string[]
}

/** A log without entries. */
export const EMPTY_LOG: LogState = { number: 0, shift: 0, settled: 0, passed: 0, trimmed: 0, lastDelta: 0 }

/** Whether two replicas of one Raft cluster end with the same entry. */
export const isSamePosition = (a: Position, b: Position): boolean => a.index === b.index && a.term === b.term

/** Whether a log that ends at `own` has the committed entry at `position`. */
export const reaches = (own: Position, position: Position): boolean =>
  own.index >= position.index && own.term >= position.term

/** Whether a replica in this state may append the delta (S4). */
export const follows = (delta: Delta, state: Pick<DeltaKey, 'sleep' | 'position'>): boolean =>
  delta.sleep === state.sleep && isSamePosition(delta.base, state.position)
