import { DbClusterError, isDbClusterError } from '@dbcluster/protocol'
import type { RqliteClient, RqliteParameter } from '@dbcluster/rqlite'
import type { Deadline } from '../deadline.js'
import { writeFailure } from '../failures.js'
import { type PlannedStatement, type StatementOutcome, writeUnits } from './write-units.js'

/** Statements that travel in one request at most. */
const GROUP_MAX_STATEMENTS = 128
/** Characters of their SQL and texts, about; the last one may exceed it. */
const GROUP_MAX_CHARS = 1024 * 1024
/** Statements that wait for one database; further ones are refused with `OVERLOADED`. */
const QUEUE_MAX_STATEMENTS = 4_096

/** Writers that were just answered are not waited for any longer. */
const RETURN_LIMIT_MS = 10
/** After so many misses in a row, every 64th group waits. */
const MISSES_MAX = 6

/** One write, and the caller that waits for it. */
interface Waiting {
  readonly planned: PlannedStatement
  readonly deadline: Deadline
  readonly settle: (outcome: StatementOutcome) => void
  sent: boolean
}

/**
 * Collects writes of one database while a request with writes is under way, and sends them as the next one: a request
 * costs rqlite one entry of the Raft log and its disk writes, however many statements it has. The first write of an idle
 * database goes with those that have arrived in the same turn of the event loop. Between two requests it waits a moment for those
 * who were just answered. Each statement has its own result and its own failure.
 */
export class GroupCommit {
  /** A line is there while a request of it is under way. */
  readonly #lines = new Map<RqliteClient, Line>()

  /**
   * Carries one write out that gives no rows.
   * @throws DbClusterError what the request as a whole failed with; for this caller, whose time may be over earlier than
   * others', `OUTCOME_UNKNOWN` once it was sent
   */
  async write(client: RqliteClient, planned: PlannedStatement, deadline: Deadline): Promise<StatementOutcome> {
    deadline.check()
    const line = this.#lines.get(client)
    if (line !== undefined && line.length >= QUEUE_MAX_STATEMENTS) throw overloaded()
    return new Promise((resolve) => {
      const settle = (outcome: StatementOutcome): void => {
        stopListening()
        resolve(outcome)
      }
      const waiting: Waiting = { planned, deadline, settle, sent: false }
      const stopListening = deadline.onOver((error) =>
        settle({ error: waiting.sent ? writeFailure(error, deadline) : error }),
      )
      if (line === undefined) void this.#run(client, waiting)
      else line.push(waiting)
    })
  }

  async #run(client: RqliteClient, first: Waiting): Promise<void> {
    const line = new Line()
    this.#lines.set(client, line)
    line.push(first)
    await new Promise(setImmediate)
    for (let group = line.take(); group.length > 0; group = line.take()) {
      const sentAtMs = performance.now()
      await send(client, group)
      if (line.length > 0) await line.awaitReturn(group.length, performance.now() - sentAtMs)
    }
    this.#lines.delete(client)
  }
}

/** Writes that wait for one database. */
class Line {
  #waiting: Waiting[] = []
  #enough = Number.POSITIVE_INFINITY
  #onEnough = (): void => undefined
  /** How often in a row nobody came back. */
  #misses = 0
  /** Groups that leave without waiting for anybody. */
  #hurried = 0

  get length(): number {
    return this.#waiting.length
  }

  push(one: Waiting): void {
    this.#waiting.push(one)
    if (this.#waiting.length >= this.#enough) this.#onEnough()
  }

  /**
   * Callers that were just answered often write again at once. A group that left without them would split the callers into two halves
   * that wait for each other. If they do not come back, the next groups leave at once.
   * @param answered writes that were just answered
   * @param tookMs how long that took; waiting for longer would not pay
   */
  async awaitReturn(answered: number, tookMs: number): Promise<void> {
    if (this.#hurried > 0) {
      this.#hurried -= 1
      return
    }
    const before = this.#waiting.length
    await this.#reaches(before + answered, Math.min(tookMs, RETURN_LIMIT_MS))
    const returned = this.#waiting.length - before
    this.#misses = 2 * returned < answered ? Math.min(this.#misses + 1, MISSES_MAX) : 0
    if (this.#misses > 0) this.#hurried = 2 ** this.#misses
  }

  #reaches(length: number, limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer)
        this.#enough = Number.POSITIVE_INFINITY
        resolve()
      }
      const timer = setTimeout(end, limitMs)
      this.#enough = length
      this.#onEnough = end
    })
  }

  /** Takes out what is still wanted, up to the bounds of a request. */
  take(): readonly Waiting[] {
    const group: Waiting[] = []
    let taken = 0
    for (let chars = 0; group.length < GROUP_MAX_STATEMENTS && chars < GROUP_MAX_CHARS; taken += 1) {
      const next = this.#waiting[taken]
      if (next === undefined) break
      if (next.deadline.error !== undefined) continue
      group.push(next)
      chars += charsOf(next.planned)
    }
    this.#waiting = this.#waiting.slice(taken)
    return group
  }
}

const charsOfParam = (param: RqliteParameter): number => {
  if (param instanceof Uint8Array) return 2 * param.length
  return typeof param === 'string' ? param.length : 20
}

const charsOf = ({ bound: { sql, params = [] } }: PlannedStatement): number =>
  params.reduce<number>((sum, param) => sum + charsOfParam(param), sql.length)

/** One caller that cancels does not end the request. It lasts until the latest deadline of its callers. */
const send = async (client: RqliteClient, group: readonly Waiting[]): Promise<void> => {
  const timeoutMs = Math.max(1, ...group.map(({ deadline }) => Math.ceil(deadline.leftMs())))
  for (const one of group) one.sent = true
  try {
    const planned = group.map((one) => one.planned)
    const together = planned.length > 1 ? await allAtOnce(client, planned, timeoutMs) : undefined
    const outcomes = together ?? (await eachByItself(client, planned, timeoutMs))
    for (const [index, { settle }] of group.entries()) settle(outcomes[index] as StatementOutcome)
  } catch (error) {
    for (const { settle, deadline } of group) settle({ error: writeFailure(error, deadline) })
  }
}

/**
 * Carries statements out as one transaction, which takes half of SQLite's time. Undefined if one of them failed: then none
 * was applied, and each must have its own outcome.
 */
const allAtOnce = async (
  client: RqliteClient,
  planned: readonly PlannedStatement[],
  timeoutMs: number,
): Promise<readonly StatementOutcome[] | undefined> => {
  const { statements, collect } = writeUnits(planned, true)
  try {
    const outcomes = collect(await client.execute(statements, { transaction: true, timeoutMs }))
    const failed = outcomes.find((outcome) => 'error' in outcome)
    // The replicas may differ in what they applied: nothing must be sent again.
    if (failed === undefined) return outcomes
    return failed.error.code === 'OUTCOME_UNKNOWN' ? planned.map(() => failed) : undefined
  } catch (error) {
    if (isDbClusterError(error) && error.code === 'SQLITE_CONSTRAINT_FOREIGNKEY') return undefined
    throw error
  }
}

const eachByItself = async (
  client: RqliteClient,
  planned: readonly PlannedStatement[],
  timeoutMs: number,
): Promise<readonly StatementOutcome[]> => {
  const { statements, collect } = writeUnits(planned, false)
  return collect(await client.execute(statements, { timeoutMs }))
}

const overloaded = (): DbClusterError =>
  new DbClusterError('OVERLOADED', `${QUEUE_MAX_STATEMENTS} writes wait for this database already`, {
    hint: 'send it again in a moment; to write many rows, use a batch or a transaction',
  })
