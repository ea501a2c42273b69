import type { Deadline } from '@dbcluster/base'
import {
  DbClusterError,
  type InteractResult,
  type Operation,
  type OutcomeResult,
  type Principal,
} from '@dbcluster/protocol'

/** A request of an open transaction. */
export type InteractOperation = Extract<Operation, { readonly op: 'interact' }>

/** The phase of a transaction. `inDoubt` means that the commit was sent to rqlited, and its outcome is unknown. */
type Phase = 'open' | 'committed' | 'rolledBack' | 'inDoubt'

const OUTCOMES: Readonly<Record<Phase, OutcomeResult['outcome']>> = {
  open: 'open',
  committed: 'committed',
  rolledBack: 'rolled_back',
  inDoubt: 'unknown',
}

/** The message and hint of `TRANSACTION_NOT_FOUND` for each possible cause. The key becomes the error's `details.fate`. */
const FATES = {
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
    'the leader has changed, or the transaction ended long ago. This request has applied nothing. If an earlier one was a commit, ask POST /v1/database/outcome, or look whether its changes are there',
  ],
} as const

/** The state of one transaction. The node keeps it after the transaction ends, because a client may repeat a request whose response was lost. */
export class TransactionState {
  /** Only requests with the same {@link realmOf} find the transaction. */
  readonly realm: string
  #phase: Phase = 'open'
  /**
   * The transaction id ("name") of the latest request. The id changes with every request: each response contains the next one.
   * The list has two ids if a commit is split into two requests ({@link announcesCommit}).
   */
  #lastNames: readonly string[] = []
  /** Lets duplicate requests wait until the pending commit has ended. The field is set as soon as the commit's first request arrives. */
  #commit: { readonly done: Promise<void>; readonly resolve: () => void } | undefined
  #isCommitting = false

  constructor(realm: string) {
    this.realm = realm
  }

  /** Records that a request has started. `name` is the single-use transaction id that the request carries. */
  onRequest(name: string, operation: InteractOperation): void {
    this.#isCommitting = operation.end === 'commit'
    const announced = onlyEnds(operation) ? this.#lastNames : []
    this.#lastNames = [...announced, name]
    if (this.#commit !== undefined || !(this.#isCommitting || announcesCommit(operation))) return
    let resolve = (): void => undefined
    const done = new Promise<void>((settle) => {
      resolve = settle
    })
    this.#commit = { done, resolve }
  }

  /** Sets the phase when a request ends or the transaction expires. On expiry, `idleName` is the transaction id that the client would use next. */
  settle(phase: Phase, idleName?: string): void {
    this.#phase = phase
    if (phase === 'open') this.#lastNames = []
    else if (idleName !== undefined) this.#lastNames = [...this.#lastNames, idleName]
    this.#isCommitting = false
    this.#commit?.resolve()
    this.#commit = undefined
  }

  /** Whether the request with the transaction id `name` announced a commit ({@link announcesCommit}) that has not arrived yet. */
  awaitsCommit(name: string): boolean {
    return this.#commit !== undefined && !this.#isCommitting && this.#lastNames.includes(name)
  }

  /** Returns the transaction's outcome. If its commit is running, waits for the commit first. @throws DbClusterError `TIMEOUT`, `CANCELLED` */
  async outcome(deadline: Deadline): Promise<OutcomeResult> {
    if (this.#isCommitting && this.#commit !== undefined) await deadline.wait(this.#commit.done)
    return { outcome: OUTCOMES[this.#phase] }
  }

  /**
   * Answers a request that reuses a single-use transaction id (`name`). Only a repeat of a successful commit or rollback succeeds.
   * @throws DbClusterError `TRANSACTION_NOT_FOUND`; `OUTCOME_UNKNOWN` if a commit has begun and its outcome is not known
   */
  async answerAgain(name: string, operation: InteractOperation, deadline: Deadline): Promise<InteractResult> {
    // Wait for the running commit, unless this request is a rollback: clients send a rollback after an error, and need a quick response.
    if (this.#commit !== undefined && this.#lastNames.includes(name) && operation.end !== 'rollback')
      await deadline.wait(this.#commit.done).catch(() => undefined)
    const phase = this.#phase
    if (!this.#lastNames.includes(name)) throw notFound('renamed')
    if (phase === 'inDoubt' || this.#commit !== undefined) throw inDoubt()
    if (phase === 'open') throw notFound('renamed')
    if (onlyEnds(operation) && operation.end === (phase === 'committed' ? 'commit' : 'rollback')) return { results: [] }
    throw notFound(phase)
  }
}

/** The database of a request, and the rights of its narrow token. A renewed token continues a transaction, but none commits what it could not write. */
export const realmOf = (clusterId: string, { scope, narrow }: Principal): string =>
  narrow === undefined ? clusterId : JSON.stringify([clusterId, scope, narrow.tables])

/** Whether a request has no statements and only ends the transaction. */
export const onlyEnds = ({ statements, end }: InteractOperation): boolean =>
  end !== undefined && statements.length === 0

/** Whether the client announces that its next request will commit. It does so by sending its last statements with `immediate: false`. */
export const announcesCommit = ({ transaction, immediate, end }: InteractOperation): boolean =>
  transaction !== undefined && immediate === false && end === undefined

/** The error for a request that names no open transaction. `fate` is the reason. */
export const notFound = (fate: keyof typeof FATES): DbClusterError => {
  const [message, hint] = FATES[fate]
  return new DbClusterError('TRANSACTION_NOT_FOUND', message, { hint, details: { fate } })
}

/** The error for a transaction that was rolled back because of `cause`. */
export const endedBy = (cause: DbClusterError): DbClusterError =>
  new DbClusterError('TRANSACTION_NOT_FOUND', `${FATES.rolledBack[0]}: ${cause.message}`, {
    hint: 'begin it again',
    details: { fate: 'rolledBack' },
    cause,
  })

/** The error for a commit whose outcome is unknown. */
export const inDoubt = (): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', 'the commit of the transaction has begun, and may have been applied', {
    hint: 'before you run it again, ask POST /v1/database/outcome or wasCommitted() of the SDK, or read the data',
    details: { outcome: 'unknown', fate: 'inDoubt' },
  })
