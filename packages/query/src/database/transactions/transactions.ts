import { randomBytes } from 'node:crypto'
import { LruMap, Shares } from '@dbcluster/base'
import {
  DbClusterError,
  type InteractResult,
  type Operation,
  type Principal,
  type Statement,
  toDbClusterError,
  toErrorBody,
} from '@dbcluster/protocol'
import type { Execution } from '../execution.js'
import { mayRetry } from '../failures.js'
import { OpenTransaction, type OpenTransactionComponents } from './open-transaction.js'

/** Transactions that are open on one node, and the bytes of their writes. One app gets half at most ({@link Shares}). */
const OPEN_MAX = 2_000
const BYTES_MAX = 256 * 1024 * 1024
/** A transaction without a request for this long is rolled back. */
const IDLE_MS = 10_000
/** The same while others wait for it. */
const IDLE_WANTED_MS = 2_000
/** The time that a transaction has left when another app needs the place of its database (I10). */
const PLACE_WANTED_MS = 3_000
/** The longest life of a transaction. */
const LIFE_MS = 60_000

/** Former names of transactions that are remembered. */
const NAMES_MAX = 10_000

/** What became of a transaction under one of its names. */
type Fate = 'renamed' | 'committed' | 'rolledBack'

const MESSAGES: Readonly<Record<Fate | 'unknown', readonly [message: string, hint: string]>> = {
  renamed: [
    'this name of the transaction was used already',
    'each answer gives the transaction another name: go on with that of the last one',
  ],
  committed: ['the transaction was committed already: its changes are there', 'begin another one for more'],
  rolledBack: [
    'the transaction has ended, and nothing of it was applied',
    'it was idle for 10 s, or for 2 s while others waited, or was open for 60 s, or another app needed the place of its database, or an error ended it: begin it again',
  ],
  unknown: [
    'the node of the leader knows no transaction of this name',
    'the leader has changed, or the transaction ended long ago. Only a commit applies anything: if your last request was one, look whether its changes are there',
  ],
}

type InteractOperation = Extract<Operation, { readonly op: 'interact' }>

/** An open transaction, and what it holds on this node. */
interface Held {
  readonly open: OpenTransaction
  /** Whether its time is over. It holds nothing then. */
  isExpired: boolean
  /** Its name and its timer between two requests. */
  idle: { readonly name: string; timer: NodeJS.Timeout } | undefined
  /** Gives up what it holds. Idempotent. */
  end(): void
}

/**
 * The open transactions of the databases that this node leads. Each response gives a transaction a new name and ends the old one,
 * so a request that arrives twice runs once.
 */
export class Transactions {
  readonly #components: Omit<OpenTransactionComponents, 'hold'>
  /** The fate of each earlier name. A response may get lost, and its request arrive again. */
  readonly #fates = new LruMap<Fate>(NAMES_MAX)
  readonly #idle = new Map<string, Held>()
  readonly #places = new Shares(OPEN_MAX)
  readonly #bytes = new Shares(BYTES_MAX)

  constructor(components: Omit<OpenTransactionComponents, 'hold'>) {
    this.#components = components
  }

  /**
   * Begins a transaction or goes on with one.
   * @throws DbClusterError `TRANSACTION_NOT_FOUND`, `OVERLOADED`, and what ended the transaction
   */
  async answer(execution: Execution, operation: InteractOperation, { app, scope }: Principal): Promise<InteractResult> {
    const { transaction, immediate, foreignKeys = true, statements, end } = operation
    if (execution.viaFollower) {
      throw new DbClusterError('NO_LEADER', `the node of the leader of ${execution.database.name} can't be reached`, {
        hint: 'send it again when another leader is elected',
      })
    }
    // A follower that has just started knows no leader, and tries requests itself. It must not answer for the leader.
    if (transaction === undefined || !this.#knows(transaction))
      await execution.database.leaseForWrite('weak', execution.deadline)
    const held =
      transaction === undefined ? this.#begin(execution, app, foreignKeys) : this.#take(execution, transaction)
    if (held === undefined) return this.#answerFormer(transaction ?? '', statements.length === 0 ? end : undefined)
    const note = (fate: Fate): void => this.#fates.set(transaction ?? '', fate)
    note('renamed')
    try {
      // A credential that cannot write has no reason to keep writers waiting.
      if (immediate === true && scope !== 'read') await held.open.takeWriteLock(execution)
      const { results, failure, isOver } = await held.open.run(execution, statements as Statement[], end === 'commit')
      const answer = { results, ...(failure && { failure: toErrorBody(failure) }) }
      const isDone = end !== undefined && failure === undefined
      if (isDone || isOver === true) {
        note(isDone && end === 'commit' ? 'committed' : 'rolledBack')
        return answer
      }
      if (held.isExpired || this.#isInTheWay(held)) throw notFound('rolledBack')
      return { transaction: this.#keep(held), ...answer }
    } catch (thrown) {
      const error = toDbClusterError(thrown)
      const isCommit = end === 'commit'
      if (!isCommit || error.code !== 'OUTCOME_UNKNOWN')
        note(isCommit && error.details?.applied === true ? 'committed' : 'rolledBack')
      // Another attempt would only find that the transaction has ended, and hide why.
      throw transaction !== undefined && mayRetry(error, !isCommit) ? endedBy(error) : error
    } finally {
      if (held.idle === undefined) held.end()
    }
  }

  /** Rolls all of them back. */
  close(): void {
    for (const held of [...this.#idle.values()]) this.#expire(held)
  }

  /**
   * Answers a request with a name that no open transaction has.
   * @param end set if the request only commits or rolls back. A repeated one gets the same response again
   */
  #answerFormer(name: string, end: 'commit' | 'rollback' | undefined): InteractResult {
    const fate = this.#fates.get(name)
    const isDone = (fate === 'committed' && end === 'commit') || (fate === 'rolledBack' && end === 'rollback')
    if (isDone) return { results: [] }
    throw notFound(fate ?? 'unknown')
  }

  #knows(transaction: string): boolean {
    return this.#idle.has(transaction) || this.#fates.get(transaction) !== undefined
  }

  #begin(execution: Execution, app: string, foreignKeys: boolean): Held {
    const leave = this.#places.take(app)
    if (leave === undefined) throw overloaded(`${this.#places.of(app)} open transactions`)
    const hold = (bytes: number): (() => void) => {
      const free = this.#bytes.take(app, bytes)
      if (free === undefined) throw overloaded(`${this.#bytes.of(app)} bytes in open transactions`)
      return free
    }
    const open = new OpenTransaction({ hold, ...this.#components }, execution, foreignKeys)
    // It also fires in the middle of a request, so that no request can keep writers waiting for longer.
    const life = setTimeout(() => this.#expire(held), LIFE_MS)
    const end = (): void => {
      clearTimeout(life)
      open.end()
      leave()
    }
    const held: Held = { open, isExpired: false, idle: undefined, end }
    return held
  }

  #take({ database, clusterId }: Execution, transaction: string): Held | undefined {
    const held = this.#idle.get(transaction)
    if (held?.open.database !== database || held.open.clusterId !== clusterId) return undefined
    this.#forgetName(held)
    return held
  }

  /** Keeps a transaction for its next request. @returns its new name */
  #keep(held: Held): string {
    const { open } = held
    const name = randomBytes(16).toString('hex')
    const idleSinceMs = performance.now()
    const check = (): void => {
      const isWanted = open.hasWriteLock && open.database.writeLock.isWanted
      if (isWanted || this.#isInTheWay(held) || performance.now() - idleSinceMs >= IDLE_MS) this.#expire(held)
      else idle.timer = setTimeout(check, IDLE_WANTED_MS / 4)
    }
    const idle = { name, timer: setTimeout(check, IDLE_WANTED_MS) }
    held.idle = idle
    this.#idle.set(name, held)
    return name
  }

  #isInTheWay({ open }: Held): boolean {
    return this.#components.gates.wantedMs(open.database.name) >= PLACE_WANTED_MS
  }

  #expire(held: Held): void {
    if (held.idle !== undefined) this.#fates.set(held.idle.name, 'rolledBack')
    this.#forgetName(held)
    held.isExpired = true
    held.end()
  }

  #forgetName(held: Held): void {
    if (held.idle === undefined) return
    clearTimeout(held.idle.timer)
    this.#idle.delete(held.idle.name)
    held.idle = undefined
  }
}

const notFound = (fate: Fate | 'unknown'): DbClusterError => {
  const [message, hint] = MESSAGES[fate]
  return new DbClusterError('TRANSACTION_NOT_FOUND', message, { hint, details: { fate } })
}

const endedBy = (cause: DbClusterError): DbClusterError =>
  new DbClusterError('TRANSACTION_NOT_FOUND', `${MESSAGES.rolledBack[0]}: ${cause.message}`, {
    hint: 'begin it again',
    details: { fate: 'rolledBack' satisfies Fate },
    cause,
  })

const overloaded = (what: string): DbClusterError =>
  new DbClusterError('OVERLOADED', `this app has ${what} on this node, which is its share`, {
    hint: 'commit or roll back what you have begun, and send it again in a moment',
  })
