import { type Claim, type ProofRow, sumOf, valueOfEntry } from './proof-table.js'

/** What the proof says about the file of one replica. */
export interface Verdict {
  /** The file contradicts a claim: an entry did something else here than at the leader. */
  readonly differs: boolean
  /** Entries in which a write has failed here, and which no claim covers yet. It may have failed on every replica. In rising order. */
  readonly doubts: readonly number[]
  /** The lowest number that no claim covers. */
  readonly open: number
  /** The highest number in the file or the log. */
  readonly last: number
  /** Of all values in the file. */
  readonly sum: number
  /** The numbers from {@link open} on that the file or the log has. */
  readonly found: ReadonlySet<number>
}

/**
 * Compares a file with the claims in it and in its log.
 * @param logged of the last entries that the replica had applied before the rows were read
 */
export const judge = (origin: number, rows: readonly ProofRow[], logged: readonly Claim[]): Verdict => {
  const claims = [...rows, ...logged].filter((claim) => claim.origin === origin)
  const newest = claims.reduce<Claim | undefined>((a, b) => (a === undefined || b.open > a.open ? b : a), undefined)
  const last = Math.max(0, ...rows.map(({ number }) => number), ...claims.map(({ number }) => number))
  const open = newest?.open ?? last + 1
  const recent = rows.filter(({ number }) => number >= open)
  const sum = sumOf(rows.map(({ total }) => total))
  const isWhole = (number: number): boolean =>
    recent.some((row) => row.number === number && row.value === valueOfEntry(number))
  const doubts = logged.flatMap((one) => (one.origin === origin && one.number >= open ? one.number : []))
  return {
    differs: newest !== undefined && sumOf([newest.sum, ...recent.map(({ value }) => value)]) !== sum,
    doubts: doubts.filter((number) => !isWhole(number)).sort((a, b) => a - b),
    open,
    last,
    sum,
    found: new Set(claims.flatMap(({ number }) => (number >= open ? number : []))),
  }
}

/** Whether a file is a state that its database has had. It may lack the last entries: only the log shows that. */
export const isPastState = (origin: number, rows: readonly ProofRow[]): boolean => {
  const { differs, doubts, open, last, found } = judge(origin, rows, rows)
  return !differs && doubts.length === 0 && found.size === last + 1 - open
}
