import { Deadline } from '@dbcluster/base'
import { DbClusterError, isDbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { RqliteParameter, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { SentWrites } from '../entries/sent-writes.js'
import { limitGroup } from '../entries/size-limit.js'
import { type Layout, type PlannedStatement, type WriteUnits, writeUnits } from '../entries/write-units.js'
import { writeFailure } from '../failures.js'
import type { StatementOutcome } from '../results.js'
import type { CommitQueue } from './commit-queue.js'

/** The most statements in one group. */
const GROUP_MAX_STATEMENTS = 128
/** The size at which a group of writes is full, in characters of SQL and arguments. */
const GROUP_MAX_CHARS = 1024 * 1024
/** The most statements that can wait in the queue of one database. Further writes fail with `OVERLOADED`. */
const QUEUE_MAX_STATEMENTS = 4_096

/** The maximum time that a commit waits for more writes. The wait lets the callers of the previous commit add their next writes. */
const RETURN_LIMIT_MS = 10
/** Caps a backoff: each consecutive useless wait for more writes doubles the number of commits that skip the wait, up to 2^6. */
const USELESS_WAITS_MAX = 6

/** A database counts as having several writers for this long after two of its writes have overlapped. */
const OVERLAP_MS = 1_000
/** Below both sizes, the Raft entry of a group costs more than its statements. */
const SMALL_GROUP = { statements: 16, chars: 64 * 1024 } as const

/** A lone write that fails in a transaction is sent twice. So after a failure, this many writes must succeed before the next such attempt. */
const SUCCESSES_AFTER_FAILURE = 16

/** Sends statements as one entry of the Raft log. */
export type Commit = (
  statements: readonly RqliteStatement[],
  options: Pick<WriteUnits, 'returnsRows' | 'proof' | 'changesNothing'> & {
    readonly deadline: Deadline
    readonly transaction: boolean
    readonly writes: SentWrites
  },
) => Promise<readonly RqliteResult[]>

interface Queued {
  readonly planned: PlannedStatement
  readonly caller: string
  readonly deadline: Deadline
  readonly settle: (outcome: StatementOutcome) => void
  isSent: boolean
}

/**
 * Saves disk I/O by committing several writes to a database as one Raft log entry. Writes that arrive during a commit form the next group.
 * Each statement still gets its own result or error.
 */
export class GroupCommit {
  readonly #commit: Commit
  readonly #commits: CommitQueue
  readonly #layout: () => Layout
  #queue: Queued[] = []
  #isSending = false
  /** When a write last arrived while another one was in progress. */
  #overlappedAtMs = Number.NEGATIVE_INFINITY
  /** Set while the next commit waits for more writes. `length` is the queue length to wait for, and `end()` stops waiting. */
  #awaited: { readonly length: number; readonly end: () => void } | undefined
  /** How many times in a row waiting for more writes was useless, meaning that fewer than half of the expected writes arrived. */
  #uselessWaits = 0
  /** The number of upcoming groups to send immediately, without waiting for more writes. */
  #waitsToSkip = 0
  /** How many writes have succeeded since the last failure. */
  #successes = Number.POSITIVE_INFINITY

  /** Creates an empty queue. @param layout gives the form and the time of the next log entry */
  constructor(commit: Commit, commits: CommitQueue, layout = (): Layout => ({})) {
    this.#commit = commit
    this.#commits = commits
    this.#layout = layout
  }

  /**
   * Queues one write, and waits until its group is committed. Use this only for writes with a small result.
   * @param caller who sent the write, for the database's history
   * @returns the write's result or error. The error is `OUTCOME_UNKNOWN` if the deadline expires after the write was sent
   * @throws DbClusterError `OVERLOADED`, `TIMEOUT`, `CANCELLED`
   */
  async write(planned: PlannedStatement, deadline: Deadline, caller: string): Promise<StatementOutcome> {
    deadline.check()
    if (this.#queue.length >= QUEUE_MAX_STATEMENTS) throw overloaded()
    return new Promise((resolve) => {
      const settle = (outcome: StatementOutcome): void => {
        stopListening()
        this.#successes = 'error' in outcome ? 0 : this.#successes + 1
        resolve(outcome)
      }
      const queued: Queued = { planned, caller, deadline, settle, isSent: false }
      const stopListening = deadline.onOver((error) =>
        settle({ error: queued.isSent ? writeFailure(error, deadline) : error }),
      )
      this.#queue.push(queued)
      if (this.#awaited?.length === this.#queue.length) this.#awaited.end()
      if (this.#isSending) this.#overlappedAtMs = performance.now()
      else void this.#sendAll()
    })
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true
    // Wait for one turn of the event loop, so that all writes that arrive in this turn join the first group.
    await new Promise(setImmediate)
    while (this.#queue.length > 0) {
      const { size, tookMs } = await (this.#gainsByWaiting()
        ? this.#commits.run(() => this.#sendNext())
        : this.#sendNext())
      if (this.#queue.length > 0 && size > 0) await this.#awaitReturn(size, tookMs)
    }
    this.#isSending = false
    this.#uselessWaits = 0
    this.#waitsToSkip = 0
  }

  /** The group of a single writer cannot grow, and a large group saves little by growing. Neither waits for other databases. */
  #gainsByWaiting(): boolean {
    if (performance.now() - this.#overlappedAtMs >= OVERLAP_MS || this.#queue.length >= SMALL_GROUP.statements)
      return false
    return this.#queue.reduce((chars, { planned }) => chars + charsOf(planned), 0) < SMALL_GROUP.chars
  }

  async #sendNext(): Promise<{ readonly size: number; readonly tookMs: number }> {
    const [group, sentAtMs] = [this.#take(), performance.now()]
    if (group.length > 0) await this.#send(group)
    return { size: group.length, tookMs: performance.now() - sentAtMs }
  }

  /** Takes the next group from the queue, up to the size limits. Skips writes that have timed out or were cancelled. */
  #take(): readonly Queued[] {
    const group: Queued[] = []
    let taken = 0
    for (let chars = 0; group.length < GROUP_MAX_STATEMENTS && chars < GROUP_MAX_CHARS; taken += 1) {
      const next = this.#queue[taken]
      if (next === undefined) break
      if (next.deadline.error !== undefined) continue
      group.push(next)
      chars += charsOf(next.planned)
    }
    this.#queue = this.#queue.slice(taken)
    return group
  }

  /** Commits a group of writes, using the latest of their deadlines. The commit continues even if a caller cancels. */
  async #send(group: readonly Queued[]): Promise<void> {
    const deadline = new Deadline(Math.max(1, ...group.map((one) => Math.ceil(one.deadline.leftMs()))))
    for (const one of group) one.isSent = true
    const settle = async (part: readonly Queued[], sent: Promise<readonly StatementOutcome[] | undefined>) => {
      const outcomes = await sent.catch((error: unknown) => part.map(() => ({ error: toDbClusterError(error) })))
      for (const [index, outcome] of outcomes?.entries() ?? []) part[index]?.settle(outcome)
      return outcomes !== undefined
    }
    const isSettled = this.#triesTransaction(group) && (await settle(group, this.#asTransaction(group, deadline)))
    if (!isSettled)
      await Promise.all(apart(group).map((part) => settle(part, this.#commitUnits(part, part.some(hasKey), deadline))))
    deadline.end()
  }

  /** A transaction also pays for a lone insert: its proof needs no notes, and SQLite commits once instead of three times. */
  #triesTransaction(group: readonly Queued[]): boolean {
    return (
      group.length > 1 ||
      (this.#successes >= SUCCESSES_AFTER_FAILURE && group.every(isPlain) && this.#layout().proves === true)
    )
  }

  /**
   * Sends the group as one transaction, which SQLite runs twice as fast as separate statements.
   * @returns undefined if a statement failed and the transaction was rolled back. The caller must then resend the writes as independent statements
   */
  async #asTransaction(group: readonly Queued[], deadline: Deadline): Promise<readonly StatementOutcome[] | undefined> {
    try {
      const outcomes = await this.#commitUnits(group, true, deadline)
      const failed = outcomes.find((outcome) => 'error' in outcome)
      if (failed === undefined) return outcomes
      // Do not retry after an unknown outcome, because some replicas may have applied the writes.
      return failed.error.code === 'OUTCOME_UNKNOWN' ? group.map(() => failed) : undefined
    } catch (error) {
      if (isDbClusterError(error) && error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY') return undefined
      throw error
    }
  }

  async #commitUnits(
    group: readonly Queued[],
    transaction: boolean,
    deadline: Deadline,
  ): Promise<readonly StatementOutcome[]> {
    const planned = group.map((one) => one.planned)
    const limited = transaction ? limitGroup(planned) : planned
    const { statements, collect, sentBy, ...layout } = writeUnits(limited, transaction, this.#layout())
    const writes = sentBy(group.map((one) => one.caller))
    return collect(await this.#commit(statements, { deadline, transaction, writes, ...layout }))
  }

  /**
   * Delays the next commit briefly, so that callers who just got a response can add their next writes.
   * Otherwise they would always just miss that commit, and busy callers would split into two groups that take turns.
   * @param answered the number of writes in the previous commit
   * @param tookMs the duration of the previous commit. This caps the delay, because waiting longer would cost more than an extra commit
   */
  async #awaitReturn(answered: number, tookMs: number): Promise<void> {
    if (this.#waitsToSkip > 0) {
      this.#waitsToSkip -= 1
      return
    }
    const before = this.#queue.length
    let timer: NodeJS.Timeout | undefined
    await new Promise<void>((end) => {
      timer = setTimeout(end, Math.min(tookMs, RETURN_LIMIT_MS))
      this.#awaited = { length: before + answered, end }
    })
    clearTimeout(timer)
    this.#awaited = undefined
    const returned = this.#queue.length - before
    // The wait was useless if fewer than half of the callers came back. Then skip it for the next few commits.
    this.#uselessWaits = 2 * returned < answered ? Math.min(this.#uselessWaits + 1, USELESS_WAITS_MAX) : 0
    if (this.#uselessWaits > 0) this.#waitsToSkip = 2 ** this.#uselessWaits
  }
}

const hasKey = ({ planned }: Queued): boolean => planned.key !== undefined

/** Whether a write only inserts the rows that it lists, and has no key. A transaction would copy each page that a large write changes. */
const isPlain = ({ planned: { key, plan } }: Queued): boolean =>
  key === undefined && plan.kind === 'write' && plan.isInsert && !/\bselect\b/i.test(plan.sql)

/** Splits a group so that its writes fail independently. Each write with an idempotency key gets its own transaction. The rest share one request. */
const apart = (group: readonly Queued[]): readonly (readonly Queued[])[] =>
  [group.filter((one) => !hasKey(one)), ...group.filter(hasKey).map((one) => [one])].filter(({ length }) => length > 0)

const charsOfParam = (param: RqliteParameter): number => {
  if (param instanceof Uint8Array) return 2 * param.length
  return typeof param === 'string' ? param.length : 20
}

const charsOf = ({ bound: { sql, params = [] } }: PlannedStatement): number =>
  params.reduce<number>((sum, param) => sum + charsOfParam(param), sql.length)

const overloaded = (): DbClusterError =>
  new DbClusterError('OVERLOADED', `${QUEUE_MAX_STATEMENTS} writes wait for this database already`, {
    hint: 'send it again in a moment; to write many rows, use a batch or a transaction',
  })
