import { backoffMs } from '@dbcluster/base/portable'
import { canonicalText } from '@dbcluster/metadata'
import type { CopyPosition, SettingValues } from '@dbcluster/protocol'
import type { BackupName } from '../catalog/backup-name.js'

/**
 * The state of what does not change at present: a database sleeps since the end of this awake period, or has `ended`, because it was
 * deleted or replaced. A copy is due for each state.
 */
export type Rest = number | string

/** The {@link Rest} of a database that sleeps since the end of this awake period. Its settings can change meanwhile. */
export const restAfter = (run: number | undefined, settings: SettingValues = {}): Rest | undefined =>
  run === undefined || Object.keys(settings).length === 0 ? run : `${run} ${canonicalText(settings)}`

type RestState = Pick<Subject, 'rest' | 'lastIndex'>

/** Whether a database has neither woken, nor taken a delta, nor got other settings between two states. */
export const isSameRest = (a: RestState, b: RestState): boolean => a.rest === b.rest && a.lastIndex === b.lastIndex

/** A database that this node can copy. */
export interface Subject {
  readonly database: string
  readonly generation: number
  readonly clusterId: string
  /** Absent: it is awake, or has had a delta lately. */
  readonly rest?: Rest | undefined
  /** Where the log of a sleeper ends. Deltas move it within one rest. */
  readonly lastIndex?: number | undefined
  /**
   * Which of its nodes copies a database that rests: that with rank 0. The others follow one after the other, in case it cannot.
   * An awake one is copied by its leader's node.
   */
  readonly rank: number
  /** It waits for no other copy, and its further changes do not restart the wait of a higher rank. */
  readonly isUrgent?: boolean | undefined
  /** The database's own settings. Absent: it has none. */
  readonly settings?: SettingValues | undefined
  /** Its log begins after a snapshot of an empty file. */
  readonly beganEmpty?: boolean | undefined
  /** When this node last learned that a replica was damaged. */
  readonly damagedAtMs?: number | undefined
  /** Of a replica whose database has ended: when this node set it aside, and what it holds. */
  readonly removedAtMs?: number
  readonly position?: CopyPosition | undefined
}

/** What this node knows of the last backup of a database, made here or found in the store. */
export interface LastBackup extends Pick<Subject, 'lastIndex'> {
  /** How the database rested when it was copied. */
  readonly rest?: Rest | undefined
  /** When it was known to hold what the database holds. */
  readonly currentAtMs: number
  /** The backup that holds it. Absent: none is needed, or the subject is the record of the network. */
  readonly backup?: BackupName
  /** Where an image and later segments hold it: when the next image is due. @default never */
  readonly nextDueMs?: number
}

/** What a node remembers of one database. */
export interface Remembered {
  /** Since when the database rests or is awake as it does now, and is this node's to copy. */
  readonly sinceMs: number
  readonly last?: LastBackup | undefined
  /** Attempts that failed since the last success. */
  readonly failures: number
  /** `-Infinity` before the first attempt. */
  readonly triedAtMs: number
}

/** How often what is copied. */
export interface PlanConfig {
  readonly intervalMs: number
}

/** A start and a cleaning look up about this many unchanged sleeping databases in the store at most. */
export const SLEEPERS_VISITED_MAX = 2_000

/** A node of the next rank begins so much later: it looks first whether there is a backup by then. */
const RANK_MS = 10 * 60_000
const URGENT_RANK_MS = 60_000
/** The delay between two checks of the same database. It doubles with each failure. */
const CHECK_BACKOFF = { firstMs: 30_000, maxMs: 3_600_000 }

/**
 * Since when the store should have another backup of a database. `Infinity`: none is due before the database changes.
 */
export const backupDueMs = (subject: Subject, { last, sinceMs }: Remembered, { intervalMs }: PlanConfig): number => {
  if (subject.rest === undefined) return last === undefined ? sinceMs : last.currentAtMs + intervalMs
  const firstMs = last && isSameRest(last, subject) ? (last.nextDueMs ?? Number.POSITIVE_INFINITY) : sinceMs
  return Math.max(firstMs, sinceMs) + subject.rank * (subject.isUrgent ? URGENT_RANK_MS : RANK_MS)
}

/** When to try that: at once, but not again and again. */
export const nextTryMs = (subject: Subject, known: Remembered, config: PlanConfig): number => {
  const { failures, triedAtMs } = known
  const pauseMs = backoffMs(Math.max(0, failures - 1), CHECK_BACKOFF)
  return Math.max(backupDueMs(subject, known, config), triedAtMs + pauseMs)
}
