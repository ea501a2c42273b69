import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { bytesOfStatements, type CheckedStatement } from '../check-statements.js'
import { FIRST_STATE, type RewriteState } from '../rewrite/rewriter.js'

/** What the writes of one transaction may hold together: the commit sends them as one request. */
const BYTES_MAX = LIMITS.requestMaxBytes
/** What a statement or savepoint takes beside its texts. */
const ENTRY_BYTES = 256
/** What each table takes in the schema that a savepoint keeps. */
const TABLE_BYTES = 64

/** The limits of a {@link Journal}. */
export interface JournalLimits {
  /** Writes, and savepoints. */
  readonly statementsMax: number
  /** Takes memory from the share of the app, until the journal is closed. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
}

/** What the writes up to some point add up to. */
interface Totals {
  readonly state: RewriteState
  /** One write of each verb. They decide how large the database may become. */
  readonly kinds: readonly CheckedStatement[]
  /** As the caller gave them, and with their rewritten forms. */
  readonly givenBytes: number
  readonly heldBytes: number
}

interface Savepoint {
  readonly name: string
  /** How many writes came before it. */
  readonly writes: number
  readonly totals: Totals
  /** Of this savepoint and those before it. */
  readonly bytes: number
}

/** The writes that an open transaction has made so far, in the form that its commit sends, and its savepoints among them. */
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

  /** @param state what the rewriter knows after them. @throws DbClusterError `OVERLOADED` */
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

  /** @throws DbClusterError `REQUEST_TOO_LARGE`, `OVERLOADED` */
  savepoint(name: string): void {
    const [totals, last] = [this.#totals, this.#savepoints.at(-1)]
    const tables = totals.state.schema === last?.totals.state.schema ? 0 : (totals.state.schema?.size ?? 0)
    const bytes = ENTRY_BYTES + name.length + TABLE_BYTES * tables
    this.#checkCount(this.#savepoints.length + 1, 'savepoints')
    this.#checkBytes(bytes)
    this.#savepoints.push({ name, writes: this.#writes.length, totals, bytes: this.#savepointBytes() + bytes })
    this.#hold()
  }

  /** The place of a savepoint. @throws DbClusterError `SQL_ERROR` for an unknown name */
  depthOf(name: string): number {
    const depth = this.#savepoints.findLastIndex((savepoint) => savepoint.name === name)
    if (depth < 0) throw new DbClusterError('SQL_ERROR', `no such savepoint: ${name}`)
    return depth
  }

  /** ROLLBACK TO keeps the savepoint, and RELEASE keeps the writes. @returns the writes that are undone */
  leave(depth: number, kind: 'rollbackTo' | 'release'): readonly CheckedStatement[] {
    const { writes, totals } = this.#savepoints[depth] as Savepoint
    this.#savepoints.length = kind === 'rollbackTo' ? depth + 1 : depth
    if (kind === 'release') return []
    this.#totals = totals
    return this.#writes.splice(writes)
  }

  /** Gives the memory back. */
  close(): void {
    this.#isClosed = true
    this.#free?.()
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
