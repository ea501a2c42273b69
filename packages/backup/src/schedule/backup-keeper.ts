import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import type { BackupName } from '../catalog/backup-name.js'
import {
  backupDueMs,
  isSameRest,
  type LastBackup,
  nextTryMs,
  type PlanConfig,
  type Remembered,
  type Subject,
} from './backup-plan.js'
import type { StoredSleepers } from './stored-sleepers.js'

/** How often a node looks for databases that are due. */
const LOOK_EVERY_MS = 10_000
/** How often it saves which sleeping databases are stored, if that has changed. */
const SAVE_EVERY_MS = 5 * 60_000

/** What a keeper works with. */
export interface KeeperComponents {
  /** What this node can copy, beside the databases that {@link changes} reports. It is read at each check. */
  subjects(): Promise<readonly Subject[]>
  /** By cluster id: the databases that changed since the last call. Undefined: this node cannot copy that one any more. */
  changes(): ReadonlyMap<string, Subject | undefined>
  /**
   * Makes sure that the store has a database as it is now.
   * @returns what the store has; undefined when another node has to copy this database
   */
  backUp(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined>
  readonly sleepers: Pick<StoredSleepers, 'take' | 'save'> & { readonly wasDeleted?: boolean }
  readonly logger: Logger
  nowMs(): number
  /** From 0 to 1, for nodes that were started together. */
  random(): number
}

/** How the backups of a node are doing. */
export interface KeeperStatus {
  /** Databases whose last attempt failed. */
  readonly failing: number
  /** Attempts that failed since the start. */
  readonly failures: number
  /** How long the store has lacked a backup that it should have, of the database that waits longest; 0 when it has all. */
  readonly lateMs: number
}

/** A database, and what is known of it. */
interface Known extends Remembered {
  readonly subject: Subject
  /** Why the last attempt failed. */
  readonly reason?: string
}

/** Copies the databases of a node when they are due, one at a time. A failed one is tried again, after longer and longer pauses. */
export class BackupKeeper {
  readonly #config: PlanConfig
  readonly #components: KeeperComponents
  /** By the id of their clusters: a name may have several generations, of which one goes on. */
  readonly #known = new Map<string, Known>()
  /** Those of them that failed, or will be due without a change. A sleeping database that has its backup is not among them. */
  readonly #pending = new Map<string, Known>()
  /** What `subjects` gave last, and what `changes` has reported. */
  #polled: ReadonlyMap<string, Subject> = new Map()
  readonly #reported = new Map<string, Subject>()
  readonly #ending = new AbortController()
  #timer: NodeJS.Timeout | undefined
  #working: Promise<void> = Promise.resolve()
  #urgentWork: Promise<unknown> | undefined
  #failures = 0
  #lookedAtMs = 0
  /** When `#known` first changed after it was saved. */
  #unsavedSinceMs: number | undefined

  constructor(config: PlanConfig, components: KeeperComponents) {
    this.#config = config
    this.#components = components
  }

  start(): void {
    const pauseMs = LOOK_EVERY_MS * (0.5 + this.#components.random())
    this.#timer = setTimeout(() => {
      const failed = (error: unknown): void =>
        this.#components.logger.warn('Databases that are due for a backup were not found', { error: String(error) })
      this.#working = this.look()
        .catch(failed)
        .finally(() => {
          if (!this.#ending.signal.aborted) this.start()
        })
    }, pauseMs)
  }

  /** Breaks off what is under way; nothing of it is listed in the store. */
  async stop(): Promise<void> {
    clearTimeout(this.#timer)
    this.#ending.abort(new Error('the node stops'))
    await this.#working
    await this.#saveAfter(0)
  }

  status(): KeeperStatus {
    const nowMs = this.#components.nowMs()
    let [failing, lateMs] = [0, 0]
    for (const known of this.#pending.values()) {
      if (known.failures > 0) failing += 1
      lateMs = Math.max(lateMs, nowMs - backupDueMs(known.subject, known, this.#config))
    }
    return { failing, failures: this.#failures, lateMs }
  }

  /** The databases whose last attempt failed, and why. */
  failing(): readonly { readonly database: string; readonly reason: string }[] {
    return [...this.#pending.values()].flatMap(({ subject: { database }, failures, reason }) =>
      failures > 0 && reason !== undefined ? { database, reason } : [],
    )
  }

  /** Whether the store has all that this node keeps of a deleted or replaced database, or is not meant to have it. */
  hasLastCopy(clusterId: string): boolean {
    return this.#known.get(clusterId)?.last?.rest === 'ended'
  }

  /** Ends the pauses after failures, because the store works again. */
  retryNow(): void {
    for (const known of this.#pending.values())
      if (known.failures > 0) this.#set({ ...known, triedAtMs: Number.NEGATIVE_INFINITY })
  }

  /** Forgets the failures of a database that was just backed up on request. */
  onBackedUp(clusterId: string): void {
    const known = this.#known.get(clusterId)
    if (known !== undefined) this.#set({ ...known, failures: 0 })
  }

  /** Makes databases due again whose backup has left the store. A database that sleeps would otherwise never get another one. */
  async recheck(isPresent: (backup: BackupName) => Promise<boolean>): Promise<void> {
    for (const [clusterId, { last }] of [...this.#known]) {
      if (last?.backup !== undefined && (await isPresent(last.backup))) continue
      const known = this.#known.get(clusterId)
      if (last === undefined || known?.last !== last) continue
      this.#set({ ...known, last: undefined, sinceMs: this.#components.nowMs() })
    }
  }

  /** Copies everything that is due, that which has waited longest first. */
  async look(): Promise<void> {
    const { nowMs, subjects } = this.#components
    this.#update(await subjects())
    this.#followClockBack(nowMs())
    await this.#tryUrgent()
    const due = [...this.#pending.values()]
      .filter(({ subject }) => subject.isUrgent !== true)
      .map((known) => ({ known, dueMs: nextTryMs(known.subject, known, this.#config) }))
      .filter(({ dueMs }) => dueMs <= nowMs())
      .sort((a, b) => a.dueMs - b.dueMs)
    // A large database or a backlog can take hours.
    const timer = setInterval(() => void this.#lookForUrgent().catch(() => undefined), LOOK_EVERY_MS)
    try {
      for (const { known } of due) {
        if (this.#ending.signal.aborted) return
        await this.#try(known)
      }
    } finally {
      clearInterval(timer)
      await this.#urgentWork
    }
    await this.#saveAfter(SAVE_EVERY_MS)
  }

  async #lookForUrgent(): Promise<void> {
    const subjects = await this.#components.subjects()
    if (this.#urgentWork !== undefined || this.#ending.signal.aborted) return
    for (const subject of subjects) if (subject.isUrgent) this.#remember(subject)
    await this.#tryUrgent()
  }

  async #tryUrgent(): Promise<void> {
    const nowMs = this.#components.nowMs()
    const due = [...this.#pending.values()].filter(
      (known) => known.subject.isUrgent && nextTryMs(known.subject, known, this.#config) <= nowMs,
    )
    this.#urgentWork ??= Promise.all(due.map((known) => this.#try(known))).finally(() => {
      this.#urgentWork = undefined
    })
    await this.#urgentWork
  }

  /** After the clock was set back, nothing waits for its old time. */
  #followClockBack(nowMs: number): void {
    const backMs = this.#lookedAtMs - nowMs
    this.#lookedAtMs = nowMs
    if (backMs <= 0) return
    for (const known of [...this.#pending.values()]) {
      const last = known.last && { ...known.last, currentAtMs: Math.min(known.last.currentAtMs, nowMs) }
      this.#set({ ...known, last, sinceMs: Math.min(known.sinceMs, nowMs), triedAtMs: known.triedAtMs - backMs })
    }
  }

  async #saveAfter(delayMs: number): Promise<void> {
    const { nowMs, sleepers } = this.#components
    if (sleepers.wasDeleted === true) this.#unsavedSinceMs ??= nowMs()
    if (this.#unsavedSinceMs === undefined || Math.abs(nowMs() - this.#unsavedSinceMs) < delayMs) return
    this.#unsavedSinceMs = undefined
    await sleepers.save(this.#known.values())
  }

  async #try(known: Known): Promise<void> {
    const { backUp, logger, nowMs } = this.#components
    const { database, lastIndex } = known.subject
    const triedAtMs = nowMs()
    try {
      const last = await backUp(known.subject, this.#ending.signal)
      const sinceMs = last === undefined ? nowMs() : known.sinceMs
      this.#set({ ...known, sinceMs, failures: 0, triedAtMs, last: last && { ...last, lastIndex } })
    } catch (thrown) {
      if (this.#ending.signal.aborted) return
      const { code, message } = toDbClusterError(thrown)
      const failures = known.failures + 1
      this.#failures += 1
      this.#set({ ...known, failures, triedAtMs, reason: message })
      logger.warn('A backup failed; it is tried again', { database, code, error: message, attempts: failures })
    }
  }

  #update(subjects: readonly Subject[]): void {
    const changes = this.#components.changes()
    for (const [clusterId, subject] of changes)
      if (subject === undefined) this.#reported.delete(clusterId)
      else this.#reported.set(clusterId, subject)
    const before = this.#polled
    this.#polled = new Map(subjects.map((subject) => [subject.clusterId, subject]))
    for (const clusterId of new Set([...this.#polled.keys(), ...changes.keys(), ...before.keys()])) {
      const subject = this.#polled.get(clusterId) ?? this.#reported.get(clusterId)
      if (subject !== undefined) this.#remember(subject)
      else this.#forget(clusterId)
    }
  }

  #forget(clusterId: string): void {
    this.#pending.delete(clusterId)
    if (this.#known.delete(clusterId)) this.#unsavedSinceMs ??= this.#components.nowMs()
  }

  /** A replica that fell asleep, woke or ended begins its new state now. */
  #remember(subject: Subject): void {
    const known = this.#known.get(subject.clusterId)
    const isWaiting = subject.isUrgent && known?.last?.rest !== known?.subject.rest
    const sinceMs = isWaiting || (known && isSameRest(known.subject, subject)) ? known?.sinceMs : undefined
    this.#set({
      ...(known ?? {
        failures: 0,
        triedAtMs: Number.NEGATIVE_INFINITY,
        last: this.#components.sleepers.take(subject),
      }),
      subject,
      sinceMs: sinceMs ?? this.#components.nowMs(),
    })
  }

  #set(known: Known): void {
    const { subject, failures } = known
    const before = this.#known.get(subject.clusterId)
    if (before !== undefined && before.last !== known.last) this.#unsavedSinceMs ??= this.#components.nowMs()
    this.#known.set(subject.clusterId, known)
    const isPending = failures > 0 || backupDueMs(subject, known, this.#config) < Number.POSITIVE_INFINITY
    if (isPending) this.#pending.set(subject.clusterId, known)
    else this.#pending.delete(subject.clusterId)
  }
}
