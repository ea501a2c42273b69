import { Deadline } from '@dbcluster/base'
import { DbClusterError, isDbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { RqliteParameter, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { SentWrites } from '../entries/sent-writes.js'
import { limitGroup } from '../entries/size-limit.js'
import { type PlannedStatement, type WriteUnits, writeUnits } from '../entries/write-units.js'
import { writeFailure } from '../failures.js'
import type { StatementOutcome } from '../results.js'

/** The most statements in one group. */
const GROUP_MAX_STATEMENTS = 128
/** The approximate limit for the SQL and arguments of a group. The last statement may exceed it. */
const GROUP_MAX_CHARS = 1024 * 1024
/** Statements that wait for one database. Further ones are refused with `OVERLOADED`. */
const QUEUE_MAX_STATEMENTS = 4_096

/** How long a group waits at most for the callers of the previous group to write again. */
const RETURN_LIMIT_MS = 10
/** Limits the backoff: after this many useless waits in a row, the next 64 groups do not wait. */
const USELESS_WAITS_MAX = 6

/** Sends statements as one entry of the Raft log. */
export type Commit = (
  statements: readonly RqliteStatement[],
  options: Pick<WriteUnits, 'returnsRows' | 'proof' | 'changesNothing'> & {
    readonly deadline: Deadline
    readonly transaction: boolean
    readonly writes: SentWrites
  },
) => Promise<readonly RqliteResult[]>

/** One write, and the caller that waits for it. */
interface Queued {
  readonly planned: PlannedStatement
  readonly caller: string
  readonly deadline: Deadline
  readonly settle: (outcome: StatementOutcome) => void
  isSent: boolean
}

/**
 * Collects the writes of one database while a commit is in progress, and sends them as the next one. A commit costs one entry of the
 * Raft log and its disk writes, however many statements it has. Each statement has its own result and its own failure.
 */
export class GroupCommit {
  readonly #commit: Commit
  readonly #proves: () => boolean
  #queue: Queued[] = []
  #isSending = false
  /** Ends the wait for returning writers when the queue has this length. */
  #awaited: { readonly length: number; readonly end: () => void } | undefined
  /** The number of consecutive waits in which most callers did not write again. */
  #uselessWaits = 0
  /** How many of the next groups are sent without a wait. */
  #waitsToSkip = 0

  /** @param proves whether entries get a proof now */
  constructor(commit: Commit, proves = (): boolean => false) {
    this.#commit = commit
    this.#proves = proves
  }

  /**
   * Commits one write whose result is small.
   * @param caller the name that the history records
   * @returns its outcome, or the error of the whole commit. If the caller's deadline passes after the write was sent: `OUTCOME_UNKNOWN`
   * @throws DbClusterError `OVERLOADED`, `TIMEOUT`, `CANCELLED`
   */
  async write(planned: PlannedStatement, deadline: Deadline, caller: string): Promise<StatementOutcome> {
    deadline.check()
    if (this.#queue.length >= QUEUE_MAX_STATEMENTS) throw overloaded()
    return new Promise((resolve) => {
      const settle = (outcome: StatementOutcome): void => {
        stopListening()
        resolve(outcome)
      }
      const queued: Queued = { planned, caller, deadline, settle, isSent: false }
      const stopListening = deadline.onOver((error) =>
        settle({ error: queued.isSent ? writeFailure(error, deadline) : error }),
      )
      this.#queue.push(queued)
      if (this.#awaited?.length === this.#queue.length) this.#awaited.end()
      if (!this.#isSending) void this.#sendAll()
    })
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true
    // Writes that arrive in the same turn of the event loop share the first group.
    await new Promise(setImmediate)
    for (let group = this.#take(); group.length > 0; group = this.#take()) {
      const sentAtMs = performance.now()
      await this.#send(group)
      if (this.#queue.length > 0) await this.#awaitReturn(group.length, performance.now() - sentAtMs)
    }
    this.#isSending = false
    this.#uselessWaits = 0
    this.#waitsToSkip = 0
  }

  /** Takes the writes whose callers still wait, up to the limits of a group. */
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

  /** A caller that cancels does not end the commit. It lasts until the latest deadline of its callers. */
  async #send(group: readonly Queued[]): Promise<void> {
    const deadline = new Deadline(Math.max(1, ...group.map((one) => Math.ceil(one.deadline.leftMs()))))
    for (const one of group) one.isSent = true
    const settle = async (part: readonly Queued[], sent: Promise<readonly StatementOutcome[] | undefined>) => {
      const outcomes = await sent.catch((error: unknown) => part.map(() => ({ error: toDbClusterError(error) })))
      for (const [index, outcome] of outcomes?.entries() ?? []) part[index]?.settle(outcome)
      return outcomes !== undefined
    }
    const isSettled = group.length > 1 && (await settle(group, this.#asTransaction(group, deadline)))
    if (!isSettled)
      await Promise.all(apart(group).map((part) => settle(part, this.#commitUnits(part, part.some(hasKey), deadline))))
    deadline.end()
  }

  /**
   * Sends the group as one transaction, which SQLite runs twice as fast as separate statements.
   * @returns undefined if a statement failed. Then none was applied, and each must get its own outcome
   */
  async #asTransaction(group: readonly Queued[], deadline: Deadline): Promise<readonly StatementOutcome[] | undefined> {
    try {
      const outcomes = await this.#commitUnits(group, true, deadline)
      const failed = outcomes.find((outcome) => 'error' in outcome)
      if (failed === undefined) return outcomes
      // The replicas may differ in what they applied, so nothing may be sent again.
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
    const { statements, collect, sentBy, ...layout } = writeUnits(limited, transaction, { proves: this.#proves() })
    const writes = sentBy(group.map((one) => one.caller))
    return collect(await this.#commit(statements, { deadline, transaction, writes, ...layout }))
  }

  /**
   * Callers that were just answered often write again at once. A group without them would split the callers into two halves that wait
   * for each other. If they do not return, the next groups are sent without a wait.
   * @param answered the size of the last group
   * @param tookMs how long its commit took. A longer wait would not pay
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
    this.#uselessWaits = 2 * returned < answered ? Math.min(this.#uselessWaits + 1, USELESS_WAITS_MAX) : 0
    if (this.#uselessWaits > 0) this.#waitsToSkip = 2 ** this.#uselessWaits
  }
}

const hasKey = ({ planned }: Queued): boolean => planned.key !== undefined

/** Splits a group into requests in which each write succeeds or fails by itself. A write with an idempotency key needs its own transaction. */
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
