import { outcomeOf } from '../client/request-error.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import type { ExecuteOptions, RqliteResult, RqliteStatement } from '../client/types.js'
import { isReplicaFault } from '../internals/statement-error.js'
import { type Claim, recordEntry, sumOf, valueOfEntry, WINDOW } from './proof-table.js'
import type { Verdict } from './verdict.js'

/** Where a series begins. */
export interface SeriesInit extends Claim {
  /** Counts the processes of the replica. */
  readonly launch: number
  readonly term: number
}

/** The entries that one process sends as the leader of one term, for as long as it sees the outcome of each. */
export class Series {
  readonly launch: number
  readonly term: number
  /** It takes no further entry, because the value of one is not known. */
  isBroken = false
  /** That entry may have failed because of this machine, so the results of the others may be wrong. */
  isInDoubt = false
  /** Of the next entry. */
  #claim: Claim
  /** The last entry that other replicas cannot prove without a later claim; 0 if there is none. */
  #unclaimed = 0
  /** The last entries whose results were seen, and had no fault of the machine. */
  readonly #seen = new Set<number>()
  /** One for each entry without a response, in the order of their numbers. It resolves after all earlier ones. */
  readonly #ends: Promise<void>[] = []

  constructor({ launch, term, ...claim }: SeriesInit) {
    this.launch = launch
    this.term = term
    this.#claim = claim
  }

  /** The number of the next entry. */
  get next(): number {
    return this.#claim.number
  }

  /** Defined while the series is full. It resolves when an entry has ended. */
  get room(): Promise<void> | undefined {
    return this.#ends.length < WINDOW ? undefined : this.#ends[0]
  }

  /** Whether a write has failed, and no entry in progress or in the log claims that. */
  get owesClaim(): boolean {
    return this.#unclaimed > 0 && this.#ends.length === 0 && !this.isBroken
  }

  /** Resolves when all entries that were sent before this call have ended. */
  async ended(): Promise<void> {
    await this.#ends.at(-1)
  }

  /** Whether this entry has failed, if it did, for a reason that holds on every replica. */
  hasSeen(number: number): boolean {
    return this.#seen.has(number)
  }

  /** The entries without an outcome that have not reached the log, but still may. They count as seen from now on. */
  takeMissing({ open, found }: Verdict): readonly Claim[] {
    const numbers = Array.from({ length: this.next - this.#claim.open }, (_, at) => this.#claim.open + at)
    const missing = numbers.filter((number) => number >= open && !found.has(number) && !this.#seen.has(number))
    for (const number of missing) this.#seen.add(number)
    return missing.map((number) => ({ ...this.#claim, number }))
  }

  /**
   * Sends statements with their proof, which goes before the last one.
   * @returns their results, once all earlier entries have ended: on a replica that has missed one of those, these may be wrong
   */
  async send(
    client: RqliteClient,
    statements: readonly RqliteStatement[],
    options: ExecuteOptions,
  ): Promise<readonly RqliteResult[]> {
    const [claim, at] = [this.#claim, Math.max(0, statements.length - 1)]
    this.#claim = { ...claim, number: claim.number + 1 }
    const sent = client.execute(statements.toSpliced(at, 0, recordEntry(claim, options.proof?.misses)), options)
    const value = sent.then(
      (results) => this.#valueOf(claim.number, { results, proof: results[at], options }),
      (error: unknown) => this.#break(claim.number, outcomeOf(error) === 'unknown'),
    )
    const end = Promise.all([value, this.#ends.at(-1)]).then(([known]) => {
      void this.#ends.shift()
      if (known !== undefined && claim.number === this.#claim.open) this.#advance(claim, known)
    })
    this.#ends.push(end)
    const results = await sent
    await end
    // A transaction that fails in the proof ends with that error.
    return results.length > at + 1 ? results.toSpliced(at, 1) : results
  }

  /** What an entry has added to the table here; undefined if that is not known. */
  #valueOf(number: number, { results, proof, options }: Response): number | undefined {
    if (results.some(isFault)) return this.#break(number, true)
    this.#seen.add(number)
    if (options.transaction === true && results.at(-1)?.error !== undefined) return 0
    if (proof === undefined || proof.error !== undefined) return this.#break(number, false)
    return valueOfEntry(number, options.proof?.misses === undefined ? 0 : Number(proof.lastInsertId))
  }

  #break(number: number, isInDoubt: boolean): undefined {
    this.isBroken = true
    this.isInDoubt ||= isInDoubt
    if (!isInDoubt) this.#seen.add(number)
  }

  #advance({ number, open }: Claim, value: number): void {
    this.#claim = { ...this.#claim, open: number + 1, sum: sumOf([this.#claim.sum, value]) }
    if (value !== valueOfEntry(number)) this.#unclaimed = number
    else if (open > this.#unclaimed) this.#unclaimed = 0
    // The newest claim in the log is at most one window behind.
    this.#seen.delete(number - WINDOW)
  }
}

interface Response {
  readonly results: readonly RqliteResult[]
  readonly proof: RqliteResult | undefined
  readonly options: ExecuteOptions
}

/** Whether a statement has failed because of this machine. */
export const isFault = ({ error }: RqliteResult): boolean =>
  error !== undefined && isReplicaFault(error.code) && outcomeOf(error) === 'unknown'
