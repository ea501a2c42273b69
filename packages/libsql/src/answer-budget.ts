import { DbClusterError, LIMITS, type SqlValue } from '@dbcluster/protocol'
import PQueue from 'p-queue'
import { hasFailed, type Outcome } from './executor.js'

/** No statement begins once the rows that wait for their client take so much. */
const BUDGET_BYTES = LIMITS.resultBytes
/** What a value takes in an answer beside its own bytes: `{"type":"integer","value":"1"},`. */
const VALUE_BYTES = 32
/** Rows up to this size are always kept: to drop them would save less than it costs to read them again. */
const SMALL_BYTES = 64 * 1024

/** Reads that run at once. The size of a result is known only when it arrives, so this bounds the rows that are read and then dropped. */
const READING_MAX = 8

/** Counts bytes in somewhere else too, such as for a credential. It throws if there is no room, and returns how to count them out. */
export type Hold = (bytes: number) => () => void

/**
 * The memory for rows that have been read but not sent: those of one HTTP request, or of all streams and cursors of one socket. The
 * result that uses it up is kept whole, so that each result that a node allows can be delivered.
 */
export class AnswerBudget {
  readonly #hold: Hold | undefined
  #bytes = 0
  #reads: PQueue | undefined

  constructor(hold?: Hold) {
    this.#hold = hold
  }

  /** @throws DbClusterError `RESULT_TOO_LARGE` if it is used up */
  check(): void {
    if (this.#bytes < BUDGET_BYTES) return
    throw new DbClusterError(
      'RESULT_TOO_LARGE',
      `earlier results of this request or socket take ${this.#bytes} bytes, and the limit is ${BUDGET_BYTES}`,
      { hint: 'nothing of this statement was applied. Send it in a request of its own, or close cursors first' },
    )
  }

  /** Runs a read when few others are running. */
  throttle<T>(read: () => Promise<T>): Promise<T> {
    this.#reads ??= new PQueue({ concurrency: READING_MAX })
    return this.#reads.add(read)
  }

  /** Takes the place of a read while a long answer is written, because its rows count no longer. */
  occupy(writing: Promise<unknown>): void {
    this.#reads ??= new PQueue({ concurrency: READING_MAX })
    void this.#reads.add(() => writing, { priority: 1 }).catch(() => undefined)
  }

  /**
   * Counts rows in.
   * @returns how to count them out
   * @throws DbClusterError where others have used it up meanwhile: the rows must be dropped
   */
  charge(outcomes: readonly Outcome[]): () => void {
    const bytes = outcomes.reduce((sum, outcome) => sum + bytesOf(outcome), 0)
    if (bytes > SMALL_BYTES) this.check()
    const free = this.#hold?.(bytes)
    this.#bytes += bytes
    return () => {
      this.#bytes -= bytes
      free?.()
    }
  }
}

/** The budget of one HTTP request. Its statements run one after the other, so its reads need no queue. */
export class RequestBudget extends AnswerBudget {
  override throttle<T>(read: () => Promise<T>): Promise<T> {
    return read()
  }
}

const bytesOf = (outcome: Outcome): number => {
  if (hasFailed(outcome)) return 0
  let bytes = 0
  for (const name of outcome.columns ?? []) bytes += VALUE_BYTES + name.length
  for (const row of outcome.rows ?? []) for (const value of row) bytes += VALUE_BYTES + ownBytes(value)
  return bytes
}

const ownBytes = (value: SqlValue): number =>
  typeof value === 'string' || value instanceof Uint8Array ? value.length : 0
