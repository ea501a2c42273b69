/*
 * The proof of a database's writes, as it is stored in its file and its log (DESIGN.md). Later releases must read both forms.
 *
 * The leader numbers its entries. Each one adds a value to a hidden table, and that value depends on which of its writes have failed.
 * Each one also carries a claim: the sum of all earlier values, as the leader saw them.
 */
import type { SqlValue } from '@dbcluster/protocol'
import type { RqliteStatement } from '../client/types.js'

/** How many entries may be without a response. The table has a row for each of the last so many. */
export const WINDOW = 32

/** A prime. All sums are taken modulo it. */
const MODULUS = 2 ** 31 - 1
/** A prime. It bounds the temporary table, and keeps each product exact in JavaScript. */
const MISSES_MAX = 65_521

const CREATE =
  'CREATE TABLE IF NOT EXISTS _dbcluster_proof(slot INTEGER PRIMARY KEY,origin,number,open,sum,value,total)WITHOUT ROWID'
const CLAIM =
  /^CREATE TABLE IF NOT EXISTS _dbcluster_proof\([\w ,]+\)WITHOUT ROWID;.*? VALUES\(\d+,(\d+),(\d+),(\d+),(\d+),/

/** The rows for {@link rowsOf}. It fails in a database that has no proof yet. */
export const PROOF_QUERY = 'SELECT origin, number, open, sum, value, total FROM _dbcluster_proof'
/** Gives one row for {@link sumOf}. */
export const SUM_QUERY = 'SELECT coalesce(sum(total), 0) FROM _dbcluster_proof'

/** What an entry says about itself and the entries before it. */
export interface Claim {
  /** Names the cluster and its recovery. A branch or a restore begins with the rows of another origin. */
  readonly origin: number
  readonly number: number
  /** The lowest number whose outcome the leader did not know when it sent the entry. */
  readonly open: number
  /** Of the values of all entries below {@link open}. */
  readonly sum: number
}

/** What an entry has left in the file. */
export interface ProofRow extends Claim {
  readonly value: number
  /** Of the values of all entries that have had this row. */
  readonly total: number
}

/** The {@link Claim.origin} of a cluster. */
export const originOf = (clusterId: string, recovery: number): number =>
  (Number.parseInt(clusterId.slice(0, 7), 16) || 0) + recovery

/** The sum of values, as the table computes it. */
export const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => (sum + value) % MODULUS, 0)

/**
 * The value of an entry. The mix of bits (that of MurmurHash3) keeps two different sets of entries from having the same sum.
 * @param misses 0 if all its writes have succeeded
 */
export const valueOfEntry = (number: number, misses = 0): number => {
  let bits = Math.imul(number ^ (number >>> 16), 0x85ebca6b)
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
  return ((1 + (((bits ^ (bits >>> 16)) >>> 0) % (MODULUS - 1))) * (misses + 1)) % MODULUS
}

/**
 * The statement that records an entry.
 * @param misses an SQL expression, which is 0 if all writes before it have succeeded. The result has its digest as `lastInsertId`
 */
export const recordEntry = (claim: Claim, misses?: string): RqliteStatement => {
  const whole = valueOfEntry(claim.number)
  if (misses === undefined) return { sql: `${CREATE};${upsert(claim, String(whole))}` }
  const digest = `REPLACE INTO temp._dbcluster_misses SELECT iif(m,1+abs(m)%${MISSES_MAX},0)FROM(SELECT ${misses} AS m)`
  const temporary = 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_misses(id INTEGER PRIMARY KEY)'
  return { sql: [CREATE, temporary, digest, upsert(claim, `${whole}*(last_insert_rowid()+1)%${MODULUS}`)].join(';') }
}

/** The statement that takes the number of a request that has not reached the log. If the request still arrives, it adds no value. */
export const voidEntry = (claim: Claim): RqliteStatement => ({ sql: `${CREATE};${upsert(claim, '0')}` })

const upsert = ({ origin, number, open, sum }: Claim, value: string): string =>
  `INSERT INTO _dbcluster_proof VALUES(${number % WINDOW},${origin},${number},${open},${sum},${value},${value})` +
  'ON CONFLICT DO UPDATE SET origin=excluded.origin,number=excluded.number,open=excluded.open,sum=excluded.sum,' +
  `value=excluded.value,total=(total+excluded.value)%${MODULUS} WHERE number<excluded.number`

/** The claim in a statement of the log. No caller can send a statement that begins like this. */
export const claimIn = (sql: string): Claim | undefined => {
  const found = CLAIM.exec(sql)?.slice(1).map(Number)
  if (found === undefined) return undefined
  const [origin = 0, number = 0, open = 0, sum = 0] = found
  return { origin, number, open, sum }
}

/** Decodes the result of {@link PROOF_QUERY}. */
export const rowsOf = (rows: readonly (readonly SqlValue[])[]): readonly ProofRow[] =>
  rows.map((row) => {
    const [origin = 0, number = 0, open = 0, sum = 0, value = 0, total = 0] = row.map(Number)
    return { origin, number, open, sum, value, total }
  })
