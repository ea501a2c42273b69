import { randomBytes } from 'node:crypto'
import { Deadline, holderOf, LruMap, Shares } from '@dbcluster/base'
import {
  DbClusterError,
  type InteractResult,
  type OutcomeResult,
  type Principal,
  type Statement,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import type { Execution } from '../execution.js'
import { mayRetry } from '../failures.js'
import { notePragma } from '../writes/note-pragma.js'
import { OpenTransaction, type OpenTransactionComponents } from './open-transaction.js'
import {
  announcesCommit,
  endedBy,
  type InteractOperation,
  inDoubt,
  notFound,
  onlyEnds,
  realmOf,
  TransactionState,
} from './transaction-state.js'

/** The maximum count and total write size of a node's open transactions. One app may use half of each limit, and one database a quarter. */
const OPEN_MAX = 2_000
const BYTES_MAX = 256 * 1024 * 1024
/** How long a transaction may go without a request before it is rolled back. */
const IDLE_MS = 10_000
/**
 * The idle timeout of a transaction that is blocking other writers. It is counted in steps of a timer, so it grows up to `lateMs` while
 * this node lags. Its next request is then probably waiting to be read.
 */
const IDLE_WANTED = { steps: 20, stepMs: 100, lateMs: 4_000 } as const
/**
 * A transaction is rolled back once it has kept another app's database from waking for this long (invariant I10).
 * An open transaction keeps its own database awake, and a node allows only `max_awake` awake databases.
 */
const PLACE_WANTED_MS = 3_000
/** The longest time that a transaction may stay open. */
const OPEN_MAX_MS = 60_000
/** How long a commit may continue after its request has timed out. */
const COMMIT_GRACE_MS = 10_000

/** How many used transaction ids the node remembers, so that it can answer duplicate requests. Each request uses a new id ("name"). */
const NAMES_MAX = 10_000

/** An open transaction, and the resources that it holds on this node. */
interface Held {
  readonly open: OpenTransaction
  readonly state: TransactionState
  /** Whether the transaction has timed out and released its resources. */
  isExpired: boolean
  /** Set only between requests. `name` is the transaction id that the next request must send, and `timer` enforces the idle timeout. */
  idle: { readonly name: string; timer: NodeJS.Timeout } | undefined
  /** Releases the transaction's resources. Idempotent. */
  end(): void
}

/**
 * Manages the open transactions of the databases that this node leads. A request identifies its transaction by a random id ("name" in the code).
 * Each id works only once, so that a duplicate request does not run again. The response has the id for the next request.
 */
export class Transactions {
  readonly #components: Omit<OpenTransactionComponents, 'hold'>
  /** The states of transactions, keyed by the ids that past requests have used. They let the node answer duplicate requests. */
  readonly #states = new LruMap<TransactionState>(NAMES_MAX)
  readonly #idle = new Map<string, Held>()
  readonly #slots = new Shares(OPEN_MAX)
  readonly #bytes = new Shares(BYTES_MAX)

  constructor(components: Omit<OpenTransactionComponents, 'hold'>) {
    this.#components = components
  }

  /**
   * Runs a request that begins or continues a transaction.
   * @throws DbClusterError `TRANSACTION_NOT_FOUND`, `OVERLOADED`, or the error that ended the transaction
   */
  async answer(execution: Execution, operation: InteractOperation, principal: Principal): Promise<InteractResult> {
    const { transaction, foreignKeys = true } = operation
    const state =
      transaction === undefined ? undefined : this.#stateOf(transaction, realmOf(execution.clusterId, principal))
    // The router can mistake a follower that has only just started for the leader. `leaseForWrite` throws in that case.
    if (state === undefined) await execution.database.leaseForWrite('weak', execution.deadline)
    // An empty transaction that names `foreignKeys` reports the PRAGMA of a libSQL client.
    const isPragma = transaction === undefined && operation.foreignKeys !== undefined && onlyEnds(operation)
    if (isPragma && operation.end === 'rollback' && principal.scope !== 'read') await notePragma(execution, foreignKeys)
    if (transaction === undefined)
      return this.#run(this.#begin(execution, principal, foreignKeys), execution, operation, principal)
    if (state === undefined) throw notFound('unknown')
    const held = this.#take(execution, state, operation)
    if (held === undefined && this.#idle.has(transaction)) throw notFound('unknown')
    if (held === undefined) return state.answerAgain(transaction, operation, execution.deadline)
    if (operation.end !== 'commit' || !held.open.hasWriteLock) return this.#run(held, execution, operation, principal)
    // Give the commit a later deadline than the request. If the request times out, the commit can still finish, and the caller can ask about it.
    const deadline = new Deadline(execution.deadline.leftMs() + COMMIT_GRACE_MS)
    const committing = this.#run(held, { ...execution, deadline }, operation, principal).finally(() => deadline.end())
    return execution.deadline.wait(committing).catch((error: unknown) => {
      throw error === execution.deadline.error ? inDoubt() : error
    })
  }

  /** Looks up the outcome of a transaction. @returns undefined if this node does not know the transaction's name */
  outcomeOf(
    name: string,
    clusterId: string,
    { principal, deadline }: { readonly principal: Principal; readonly deadline: Deadline },
  ): Promise<OutcomeResult> | undefined {
    return this.#stateOf(name, realmOf(clusterId, principal))?.outcome(deadline)
  }

  /** Rolls back all idle transactions. */
  close(): void {
    for (const held of [...this.#idle.values()]) this.#expire(held)
  }

  async #run(
    held: Held,
    execution: Execution,
    operation: InteractOperation,
    { scope }: Principal,
  ): Promise<InteractResult> {
    const { transaction, immediate, statements, end } = operation
    const { open, state } = held
    const isCommit = end === 'commit'
    try {
      // An `immediate` transaction takes the write lock at once. Skip this for a read-only credential, which has no reason to block writers.
      if (immediate === true && scope !== 'read') await open.takeWriteLock(execution)
      const { results, failure, isOver } = await open.run(execution, statements as Statement[], isCommit)
      const answer = { results, ...(failure && { failure: toErrorBody(failure) }) }
      const isDone = end !== undefined && failure === undefined
      if (isDone || isOver === true) {
        state.settle(isDone && isCommit ? 'committed' : 'rolledBack')
        return answer
      }
      if (held.isExpired || this.#isInTheWay(held)) throw notFound('rolledBack')
      if (failure !== undefined || !announcesCommit(operation)) state.settle('open')
      return { transaction: this.#keep(held), ...answer }
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      const isUnknown = error.code === 'OUTCOME_UNKNOWN'
      if (isCommit && isUnknown) state.settle('inDoubt')
      else state.settle(isCommit && error.details?.applied === true ? 'committed' : 'rolledBack')
      // Only a commit can have an unknown outcome. For any other request, report a timeout instead if the deadline has expired.
      if (!isCommit && isUnknown) execution.deadline.check()
      // Do not let the caller retry, because the transaction has ended. A retry would fail with a different error and hide the real cause.
      throw transaction !== undefined && mayRetry(error, !isCommit) ? endedBy(error) : error
    } finally {
      if (held.idle === undefined) held.end()
    }
  }

  #stateOf(name: string, realm: string): TransactionState | undefined {
    const state = this.#idle.get(name)?.state ?? this.#states.get(name)
    return state?.realm === realm ? state : undefined
  }

  #begin(execution: Execution, principal: Principal, foreignKeys: boolean): Held {
    const holder = holderOf(principal)
    const leave = this.#slots.take(holder)
    if (leave === undefined) throw overloaded(this.#slots.usedUp(holder), 'open transactions')
    const hold = (bytes: number): (() => void) => {
      const free = this.#bytes.take(holder, bytes)
      if (free === undefined) throw overloaded(this.#bytes.usedUp(holder), 'bytes in open transactions')
      return free
    }
    const open = new OpenTransaction({ hold, ...this.#components }, execution, foreignKeys)
    // End the transaction after OPEN_MAX_MS even if a request is running, so that a slow request cannot block other writers for longer.
    const expiry = setTimeout(() => this.#expire(held), OPEN_MAX_MS)
    const end = (): void => {
      clearTimeout(expiry)
      open.end()
      leave()
    }
    const held: Held = {
      open,
      state: new TransactionState(realmOf(execution.clusterId, principal)),
      isExpired: false,
      idle: undefined,
      end,
    }
    return held
  }

  /** Resumes the idle transaction that a request refers to. Each response gives the transaction a new id, which the next request must use. */
  #take({ database }: Execution, state: TransactionState, operation: InteractOperation): Held | undefined {
    const { transaction = '' } = operation
    // `commitInSteps` splits a commit into two requests, and the client never sees the id from the first response.
    // Between those requests, also accept the previous id, but only for a commit or rollback without statements.
    const held =
      onlyEnds(operation) && state.awaitsCommit(transaction)
        ? [...this.#idle.values()].find((one) => one.state === state)
        : this.#idle.get(transaction)
    if (held?.idle === undefined || held.open.database !== database) return undefined
    state.onRequest(held.idle.name, operation)
    this.#forgetName(held)
    return held
  }

  /** Keeps a transaction open between requests. @returns the name by which the next request must refer to the transaction */
  #keep(held: Held): string {
    const { open } = held
    const name = randomBytes(16).toString('hex')
    const idleSinceMs = performance.now()
    let steps = 0
    const check = (): void => {
      steps += 1
      const idleMs = performance.now() - idleSinceMs
      const isLong = steps >= IDLE_WANTED.steps || idleMs >= IDLE_WANTED.lateMs
      const isWanted = isLong && ((open.hasWriteLock && open.database.queue.isWanted) || this.#isInTheWay(held))
      if (isWanted || idleMs >= IDLE_MS) this.#expire(held)
      else idle.timer = setTimeout(check, IDLE_WANTED.stepMs)
    }
    const idle = { name, timer: setTimeout(check, IDLE_WANTED.stepMs) }
    held.idle = idle
    this.#idle.set(name, held)
    return name
  }

  #isInTheWay({ open }: Held): boolean {
    return this.#components.gates.wantedMs(open.database.name) >= PLACE_WANTED_MS
  }

  #expire(held: Held): void {
    if (held.idle !== undefined) held.state.settle('rolledBack', held.idle.name)
    this.#forgetName(held)
    held.isExpired = true
    held.end()
  }

  #forgetName(held: Held): void {
    if (held.idle === undefined) return
    clearTimeout(held.idle.timer)
    this.#idle.delete(held.idle.name)
    this.#states.set(held.idle.name, held.state)
    held.idle = undefined
  }
}

const overloaded = ({ of, held }: ReturnType<Shares['usedUp']>, what: string): DbClusterError =>
  new DbClusterError('OVERLOADED', `this ${of} has ${held} ${what} on this node, which is its share`, {
    hint: 'commit or roll back what you have begun, and send it again in a moment',
  })
