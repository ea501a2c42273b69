import { randomBytes } from 'node:crypto'
import { setTimeout as pause, setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { monotonicMs } from '@dbcluster/base'
import type { EntryOutcome, HistoryRecord, LogEntry } from '@dbcluster/protocol'
import { type DecodedCommand, decodeCommand, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import { noteIdIn, withNote } from './note.js'
import { entryOutcome, failedOutcome, notedWrites, type SentWrites } from './sent-writes.js'
import { UNDO } from './write-units.js'

/** The estimated memory use of one stored outcome. Each statement result in the outcome adds `RESULT_BYTES`. */
const OUTCOME_BYTES = 256
const RESULT_BYTES = 8
/** How long {@link Notebook.annotate} may run before it yields to the event loop for other requests. The time is checked after each log entry. */
const BUSY_MAX_MS = 2

/** The limits of a {@link Notebook}. */
export interface NotebookInit {
  /** The memory limit for write outcomes. At the limit, the older half of the outcomes is dropped. @default 8 MiB, about 30,000 requests */
  readonly memoryMaxBytes?: number
  /** How long one call of `annotate` waits for responses of rqlited. @default 1_000 */
  readonly waitMaxMs?: number
}

type Execute = (statements: readonly RqliteStatement[]) => Promise<readonly RqliteResult[]>

/**
 * Records the sender and the outcome of each write, so that the database's history can show them.
 * The sender's name is stored in the Raft log entry as an SQL comment (the "note"). The outcome is kept in memory.
 */
export class Notebook {
  readonly #halfBytes: number
  readonly #waitMaxMs: number
  /** A random prefix, so that ids are unique across nodes and restarts. */
  readonly #idPrefix = randomBytes(9).toString('base64url')
  #count = 0
  /** The requests that rqlited has not answered yet, by id. The map cannot grow without bound, because the node limits concurrent requests. */
  readonly #pending = new Map<string, Promise<unknown>>()
  #newer = new Map<string, EntryOutcome>()
  #older = new Map<string, EntryOutcome>()
  #newerBytes = 0

  constructor({ memoryMaxBytes = 8 * 1024 * 1024, waitMaxMs = 1_000 }: NotebookInit = {}) {
    this.#halfBytes = memoryMaxBytes / 2
    this.#waitMaxMs = waitMaxMs
  }

  /** Sends a request through `execute`, after appending an SQL comment that names the callers. @returns the promise that `execute` returned */
  send(statements: readonly RqliteStatement[], sent: SentWrites, execute: Execute): Promise<readonly RqliteResult[]> {
    this.#count += 1
    const id = `${this.#idPrefix}${this.#count.toString(36)}`
    const positions = sent.positions()
    const isGroup = sent.isAtomic && typeof sent.callers !== 'string'
    const noted = withNote(statements, { id, isGroup, writes: notedWrites(statements, positions, sent.callers) })
    if (noted === undefined) return execute(statements)
    const answer = execute(noted)
    const remembered = answer.then(
      (results) => this.#remember(id, entryOutcome(sent, positions, results)),
      (error: unknown) => this.#remember(id, failedOutcome(error)),
    )
    this.#pending.set(id, remembered)
    return answer
  }

  /** Turns Raft log entries into history records by adding their outcomes. Drops entries that roll back on purpose. Keeps undecodable entries. */
  async annotate(entries: readonly LogEntry[]): Promise<readonly HistoryRecord[]> {
    const kept: { readonly entry: LogEntry; readonly id: string | undefined }[] = []
    let busySinceMs = monotonicMs()
    for (const entry of entries) {
      const command = decoded(entry)
      if (command === undefined || !isTrial(command))
        kept.push({ entry, id: noteIdIn(command?.statements.at(-1)?.sql) })
      if (monotonicMs() - busySinceMs < BUSY_MAX_MS) continue
      await yieldToEventLoop()
      busySinceMs = monotonicMs()
    }
    // Wait for outstanding responses, because an entry can appear in the log before rqlited has reported its outcome to this process.
    await this.#waitFor(kept.flatMap(({ id = '' }) => this.#pending.get(id) ?? []))
    return kept.map(({ entry, id = '' }) => {
      const outcome = this.#newer.get(id) ?? this.#older.get(id)
      return outcome === undefined ? entry : { outcome, ...entry }
    })
  }

  #remember(id: string, outcome: EntryOutcome | undefined): void {
    this.#pending.delete(id)
    if (outcome === undefined) return
    if (this.#newerBytes >= this.#halfBytes) {
      this.#older = this.#newer
      this.#newer = new Map()
      this.#newerBytes = 0
    }
    this.#newer.set(id, outcome)
    this.#newerBytes += OUTCOME_BYTES + RESULT_BYTES * outcome.results.length
  }

  async #waitFor(responses: readonly Promise<unknown>[]): Promise<void> {
    if (responses.length === 0) return
    await Promise.race([Promise.all(responses), pause(this.#waitMaxMs, undefined, { ref: false })])
  }
}

/**
 * Whether a log entry is a transaction that rolls itself back by ending with a deliberate error (`UNDO`).
 * A replay can skip such an entry, because it changes only connection state: the last rowid, and the timestamp for triggers.
 * Later entries never rely on connection state, because any restart resets it.
 */
const isTrial = ({ isTransaction, statements }: DecodedCommand): boolean =>
  isTransaction && statements.at(-1)?.sql === UNDO.sql

const decoded = ({ command }: LogEntry): DecodedCommand | undefined => {
  try {
    return decodeCommand(command, { onlyLast: true })
  } catch {
    return undefined
  }
}
