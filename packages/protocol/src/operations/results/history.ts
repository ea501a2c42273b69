import { DbClusterError } from '../../errors.js'

/** The position of a write among all writes that a name has ever had. As a text it is `generation.recovery.index`: `1.0.5812`. */
export interface HistoryPosition {
  readonly generation: number
  /** How often an operator had recovered the database, plus 1,000 for each time that its disks were set back. Both use indexes again. */
  readonly recovery: number
  /** In the Raft log. */
  readonly index: number
}

/** A page of a history. */
export interface HistoryPage {
  /** The newest first. Writes that were committed together have the same position. */
  readonly entries: readonly HistoryEntry[]
  /** The gaps in the part of the history that this page covers, the newest first. */
  readonly gaps: readonly HistoryGap[]
  /** Leads to older writes; null on the last page. A page that has one may be empty: it searches for a limited time. */
  readonly cursor: string | null
}

/** One statement of a user, and what became of it. */
export interface HistoryWrite {
  /** Such as `key:ID`, as in the audit log. Null: unknown, or the node itself. */
  readonly caller: string | null
  /** Unless `values` are requested, it has `?` in place of each literal. */
  readonly sql: string
  /** Only if `values` are requested and the statement has arguments. Each is a SQL literal: `'Ada'`, `42`, `x'00'`. */
  readonly args?: readonly string[] | Readonly<Record<string, string>>
  /** `rolled_back`: another statement of its transaction failed. `unknown`: the leader's node did not see the result. */
  readonly outcome: (typeof WRITE_OUTCOMES)[number]
  /** Rows that it changed. Null: unknown, or it was not applied. */
  readonly rows: number | null
  /** The code of its error, if it failed. */
  readonly error?: string
}

/** See `outcome` of {@link HistoryWrite}. */
export const WRITE_OUTCOMES = ['applied', 'failed', 'rolled_back', 'unknown'] as const

/** A write in a history. */
export interface HistoryEntry extends HistoryWrite {
  readonly position: string
  /** RFC 3339, by the clock of the leader's node. */
  readonly time: string
}

/** A time whose writes the store lacks. The borders themselves can be restored. */
export interface HistoryGap {
  /** RFC 3339. */
  readonly from: string
  /** RFC 3339. Null: no image has followed yet. */
  readonly to: string | null
}

/** An entry of a database's Raft log that may write. */
export interface LogEntry {
  readonly index: number
  readonly term: number
  /** By the clock of the leader. */
  readonly appendedAtMs: number
  /** rqlite's command, unchanged. */
  readonly command: Uint8Array
}

/** A part of a replica's Raft log. */
export interface LogRead {
  /** The oldest index that the log still has. Entries between the requested index and this one are gone. */
  readonly firstIndex: number
  /** Some of those entries left the log before a hold had released them. @internal */
  readonly hasUnheldCut?: boolean
  /** The read covers the log up to this index, which is committed and applied. */
  readonly throughIndex: number
  /** False if the limit of bytes has ended the read before the last applied entry. */
  readonly isComplete: boolean
  /** Without reads and changes of members. */
  readonly entries: readonly LogEntry[]
}

/** What the leader's node saw of an entry's results. It has no values. */
export interface EntryOutcome {
  /** For each statement of a user that ran, in order: the rows that it changed, or the code of its error. */
  readonly results: readonly (number | string)[]
  /** The entry was a transaction that failed, so nothing of it was applied. */
  readonly isRolledBack?: true
}

/** An entry as the history stores it. */
export interface HistoryRecord extends LogEntry {
  readonly outcome?: EntryOutcome | undefined
  /** The time in the Raft log, if a wrong clock has dated the entry and `appendedAtMs` is corrected. @internal */
  readonly machineMs?: number | undefined
  /** Present if that correction is a guess. The true time is between this and `appendedAtMs`. @internal */
  readonly notBeforeMs?: number | undefined
}

const POSITION = /^([1-9]\d{0,8})\.(\d{1,9})\.(\d{1,15})$/

/** A position as users see it. */
export const formatPosition = ({ generation, recovery, index }: HistoryPosition): string =>
  `${generation}.${recovery}.${index}`

/** @param field its name, for the error @throws DbClusterError `INVALID_VALUE` */
export const parsePosition = (text: string, field = 'the position'): HistoryPosition => {
  const [, generation, recovery, index] = POSITION.exec(text) ?? []
  if (index !== undefined) return { generation: Number(generation), recovery: Number(recovery), index: Number(index) }
  throw new DbClusterError('INVALID_VALUE', `${field} is ${JSON.stringify(text.slice(0, 60))}`, {
    hint: 'give a position as the history shows it, such as 1.0.5812',
  })
}

/** What a set-back of the disks adds to `recovery` in the backup store. */
export const SET_BACK_STEP = 1_000

/** How often the disks had been set back at a position with this `recovery`. */
export const setBacksOf = (recovery = 0): number => Math.floor(recovery / SET_BACK_STEP)

/** Negative if `a` comes before `b`, and 0 if they are the same. A set-back counts first, because it also uses generations again. */
export const compareHistoryPositions = (a: HistoryPosition, b: HistoryPosition): number =>
  setBacksOf(a.recovery) - setBacksOf(b.recovery) ||
  a.generation - b.generation ||
  a.recovery - b.recovery ||
  a.index - b.index
