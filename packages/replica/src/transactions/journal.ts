import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { bytesOfStatements, type CheckedStatement } from '../check-statements.js'
import { FIRST_STATE, type RewriteState } from '../rewrite/rewrite-state.js'

/** The maximum total size of a transaction's writes. It equals the maximum request size, because the commit sends all writes in one request. */
const BYTES_MAX = LIMITS.requestMaxBytes
/** The estimated fixed memory cost of each statement or savepoint in the journal. It excludes SQL text, arguments and savepoint names. */
const ENTRY_BYTES = 256
/** The estimated memory per table in a savepoint's copy of the schema. */
const TABLE_BYTES = 64

/** The limits of a {@link Journal}. */
export interface JournalLimits {
  /** The maximum number of writes in a transaction. The same limit applies to its savepoints. */
  readonly statementsMax: number
  /** Reserves memory from the app's quota, and returns a function that frees it. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
}

interface Totals {
  readonly state: RewriteState
  /** One write for each SQL verb used so far. The database's size limit depends on the verbs: it is higher for a DELETE than for an INSERT. */
  readonly kinds: readonly CheckedStatement[]
  /** The size of the writes before the rewrite (`givenBytes`) and after it (`heldBytes`). */
  readonly givenBytes: number
  readonly heldBytes: number
}

interface Savepoint {
  readonly name: string
  /** The number of writes before the savepoint. */
  readonly writes: number
  readonly totals: Totals
  /** The estimated memory use of this savepoint plus all savepoints before it. */
  readonly bytes: number
}

/** Records the writes and savepoints of an open transaction. Writes are stored after rewriting, ready to be sent at commit. */
export class Journal {
  readonly #limits: JournalLimits
  readonly #writes: CheckedStatement[] = []
  readonly #savepoints: Savepoint[] = []
  #totals: Totals = { state: FIRST_STATE, kinds: [], givenBytes: 0, heldBytes: 0 }
  #free: (() => void) | undefined
  #isClosed = false

  constructor(limits: JournalLimits) {
    this.#limits = limits
  }

  get writes(): readonly CheckedStatement[] {
    return this.#writes
  }

  get savepoints(): readonly Pick<Savepoint, 'writes'>[] {
    return this.#savepoints
  }

  get totals(): Pick<Totals, 'state' | 'kinds'> {
    return this.#totals
  }

  /** Checks writes against the limits before they run. @throws DbClusterError `REQUEST_TOO_LARGE` */
  check(writes: readonly CheckedStatement[]): void {
    this.#checkCount(this.#writes.length + writes.length, 'writes')
    this.#checkBytes(bytesOf(writes))
  }

  /** Appends writes to the journal. `state` is the rewriter's state after these writes. @throws DbClusterError `OVERLOADED` */
  add(writes: readonly CheckedStatement[], state: RewriteState): void {
    const { kinds, givenBytes, heldBytes } = this.#totals
    for (const write of writes) this.#writes.push(write)
    this.#totals = {
      state,
      kinds: [...new Map([...kinds, ...writes].map((write) => [write.plan.verb, write])).values()],
      givenBytes: givenBytes + bytesOf(writes.map((write) => write.given ?? write)),
      heldBytes: heldBytes + bytesOf(writes),
    }
    if (writes.length > 0) this.#hold()
  }

  /** Adds a savepoint after the writes recorded so far. @throws DbClusterError `REQUEST_TOO_LARGE`, `OVERLOADED` */
  savepoint(name: string): void {
    const [totals, last] = [this.#totals, this.#savepoints.at(-1)]
    const tables = totals.state.schema === last?.totals.state.schema ? 0 : (totals.state.schema?.size ?? 0)
    const bytes = ENTRY_BYTES + name.length + TABLE_BYTES * tables
    this.#checkCount(this.#savepoints.length + 1, 'savepoints')
    this.#checkBytes(bytes)
    this.#savepoints.push({ name, writes: this.#writes.length, totals, bytes: this.#savepointBytes() + bytes })
    this.#hold()
  }

  /** The index of a savepoint in the stack. @throws DbClusterError `SQL_ERROR` for an unknown name */
  depthOf(name: string): number {
    const depth = this.#savepoints.findLastIndex((savepoint) => savepoint.name === name)
    if (depth < 0) throw new DbClusterError('SQL_ERROR', `no such savepoint: ${name}`)
    return depth
  }

  /** Rolls back to the savepoint at `depth`, or releases it. A rollback keeps the savepoint itself. @returns the writes that a rollback has undone */
  leave(depth: number, kind: 'rollbackTo' | 'release'): readonly CheckedStatement[] {
    const { writes, totals } = this.#savepoints[depth] as Savepoint
    this.#savepoints.length = kind === 'rollbackTo' ? depth + 1 : depth
    if (kind === 'release') return []
    const [undone, { past }] = [this.#writes.splice(writes), this.#totals.state]
    this.#totals = totals
    this.#limitPast({
      changes: past.changes && !undone.some(({ plan }) => plan.kind === 'write'),
      lastInsertRowid: past.lastInsertRowid && !undone.some(({ plan }) => plan.isInsert),
    })
    return undone
  }

  /** Notes a statement that has failed. In SQLite, a failed write sets `changes()`. */
  fail({ plan }: CheckedStatement): void {
    this.#limitPast({ changes: plan.kind !== 'write', lastInsertRowid: true })
  }

  /** Frees the memory that the journal has reserved from the app's quota. */
  close(): void {
    this.#isClosed = true
    this.#free?.()
  }

  /** SQLite would report on a write that the commit does not run. So the rewriter must refuse that function until a later write sets it. */
  #limitPast({ changes, lastInsertRowid }: RewriteState['past']): void {
    const { state } = this.#totals
    const past = {
      changes: changes && state.past.changes,
      lastInsertRowid: lastInsertRowid && state.past.lastInsertRowid,
    }
    this.#totals = { ...this.#totals, state: { ...state, past } }
  }

  #savepointBytes(): number {
    return this.#savepoints.at(-1)?.bytes ?? 0
  }

  #checkCount(count: number, what: string): void {
    const { statementsMax } = this.#limits
    if (count > statementsMax)
      throw tooLarge(`${count} ${what}, and the limit (sql.max_statements) is ${statementsMax}`)
  }

  #checkBytes(added: number): void {
    const bytes = this.#totals.givenBytes + this.#savepointBytes() + added
    if (bytes > BYTES_MAX) throw tooLarge(`${bytes} bytes of statements and arguments, and the limit is ${BYTES_MAX}`)
  }

  #hold(): void {
    this.#free?.()
    if (!this.#isClosed) this.#free = this.#limits.hold(this.#totals.heldBytes + this.#savepointBytes())
  }
}

const bytesOf = (writes: readonly CheckedStatement[]): number => bytesOfStatements(writes) + ENTRY_BYTES * writes.length

const tooLarge = (what: string): DbClusterError =>
  new DbClusterError('REQUEST_TOO_LARGE', `the transaction would have ${what}`, {
    hint: 'commit or roll back what it has, and divide the work into smaller transactions',
  })
