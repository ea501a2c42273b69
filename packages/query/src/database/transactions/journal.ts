import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { bytesOfStatements, type CheckedStatement } from '../check-statements.js'

/** What the writes of one transaction may hold together: the commit sends them as one request. */
const BYTES_MAX = LIMITS.requestMaxBytes
/** What a statement or savepoint takes beside its texts. */
const ENTRY_BYTES = 256

/** The limits of a {@link Journal}. */
export interface JournalLimits {
  /** Writes, and savepoints. */
  readonly statementsMax: number
  /** Takes memory from the share of the app, until the journal is closed. @throws DbClusterError `OVERLOADED` */
  readonly hold: (bytes: number) => () => void
}

interface Savepoint {
  readonly name: string
  /** How many writes came before it. */
  readonly writes: number
}

/** The writes that an open transaction has made so far, as they were given, and its savepoints among them. */
export class Journal {
  readonly #limits: JournalLimits
  #writes: readonly CheckedStatement[] = []
  readonly #savepoints: Savepoint[] = []
  /** Of the writes and the savepoints. */
  #bytes = 0
  #free: (() => void) | undefined

  constructor(limits: JournalLimits) {
    this.#limits = limits
  }

  get writes(): readonly CheckedStatement[] {
    return this.#writes
  }

  /**
   * Reserves memory for writes before they are tried.
   * @throws DbClusterError `REQUEST_TOO_LARGE`, `OVERLOADED`
   */
  reserve(writes: readonly CheckedStatement[]): void {
    this.#checkCount(this.#writes.length + writes.length, 'writes')
    this.#hold(this.#bytes + bytesOf(writes))
  }

  add(writes: readonly CheckedStatement[]): void {
    this.#writes = [...this.#writes, ...writes]
    this.#bytes += bytesOf(writes)
  }

  /** @throws DbClusterError as {@link reserve} does */
  savepoint(name: string): void {
    this.#checkCount(this.#savepoints.length + 1, 'savepoints')
    this.#hold(this.#bytes + ENTRY_BYTES + name.length)
    this.#bytes += ENTRY_BYTES + name.length
    this.#savepoints.push({ name, writes: this.#writes.length })
  }

  /** ROLLBACK TO keeps the savepoint, and RELEASE keeps the writes. @throws DbClusterError `SQL_ERROR` for an unknown name */
  leave(name: string, kind: 'rollbackTo' | 'release'): void {
    const at = this.#savepoints.findLastIndex((savepoint) => savepoint.name === name)
    const savepoint = this.#savepoints[at]
    if (savepoint === undefined) throw new DbClusterError('SQL_ERROR', `no such savepoint: ${name}`)
    for (const gone of this.#savepoints.splice(kind === 'rollbackTo' ? at + 1 : at)) {
      this.#bytes -= ENTRY_BYTES + gone.name.length
    }
    if (kind === 'release' || savepoint.writes === this.#writes.length) return
    this.#bytes -= bytesOf(this.#writes.slice(savepoint.writes))
    this.#writes = this.#writes.slice(0, savepoint.writes)
  }

  /** Gives the memory back. */
  close(): void {
    this.#free?.()
  }

  #checkCount(count: number, what: string): void {
    const { statementsMax } = this.#limits
    if (count > statementsMax)
      throw tooLarge(`${count} ${what}, and the limit (sql.max_statements) is ${statementsMax}`)
  }

  #hold(bytes: number): void {
    if (bytes > BYTES_MAX) throw tooLarge(`${bytes} bytes of statements and arguments, and the limit is ${BYTES_MAX}`)
    this.close()
    this.#free = this.#limits.hold(bytes)
  }
}

const bytesOf = (writes: readonly CheckedStatement[]): number => bytesOfStatements(writes) + ENTRY_BYTES * writes.length

const tooLarge = (what: string): DbClusterError =>
  new DbClusterError('REQUEST_TOO_LARGE', `the transaction would have ${what}`, {
    hint: 'commit or roll back what it has, and divide the work into smaller transactions',
  })
