import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Logger } from '@dbcluster/protocol'

/** So many failed databases are remembered. The round finds a further one again. */
const FAILED_MAX = 100
/** A round lasts so many turns at least, so that a small network does not read the same backups all day. */
export const ROUND_TURNS_MIN = 8

/** A database whose last test has failed. */
export interface FailedTest {
  /** The internal name. */
  readonly name: string
  readonly fault: string
}

/** What a node remembers of its tests of restores. */
export interface TestRecord {
  /** When the last turn began. A turn has at most one test. */
  readonly turnAtMs: number
  /** The turns that have begun since one had an outcome. */
  readonly unfinished: number
  /** The turns of this round. */
  readonly turns: number
  /** The place of the last database that this round has tested. */
  readonly after: string
  /** The one that has waited longest comes first. */
  readonly failed: readonly FailedTest[]
  readonly last?: { readonly atMs: number; readonly hasPassed: boolean }
}

/** The record of a node that has tested nothing. */
export const FIRST_RECORD: TestRecord = { turnAtMs: 0, unfinished: 0, turns: 0, after: '', failed: [] }

/** The databases of a network, and the position of one node among its members. */
export interface Share {
  readonly names: readonly string[]
  readonly rank: number
  readonly members: number
}

/** One turn. */
export interface Turn {
  /** The database to test. Absent: none is due. */
  readonly name?: string | undefined
  /** The record for the time after the turn has had an outcome. */
  readonly record: TestRecord
}

/**
 * Chooses the next test. Each database belongs to one member, and comes in the order of its hash, so that a long round samples all apps evenly.
 * While tests have failed, every second turn repeats one of them.
 */
export const nextTurn = (before: TestRecord, { names, rank, members }: Share): Turn => {
  const record = { ...before, unfinished: 0, turns: before.turns + 1 }
  const again = before.failed[0]?.name
  if (again !== undefined && before.turns % 2 === 1) return { name: again, record }
  const own = names.flatMap((name) => {
    const place = hash('sha1', name)
    return Number.parseInt(place.slice(-8), 16) % members === rank ? { name, place } : []
  })
  const firstAfter = (after: string) =>
    own.reduce<(typeof own)[number] | undefined>(
      (best, one) => (one.place > after && (best === undefined || one.place < best.place) ? one : best),
      undefined,
    )
  const next = firstAfter(before.after)
  if (next !== undefined) return { name: next.name, record: { ...record, after: next.place } }
  const first = before.turns >= ROUND_TURNS_MIN ? firstAfter('') : undefined
  if (first === undefined) return { name: again, record }
  return { name: first.name, record: { ...record, turns: 1, after: first.place } }
}

/** Adds the outcome of a test. */
export const withOutcome = (
  record: TestRecord,
  { name, fault, atMs }: { readonly name: string; readonly fault: string | undefined; readonly atMs: number },
): TestRecord => {
  const others = record.failed.filter((one) => one.name !== name)
  const failed = fault === undefined ? others : [...others, { name, fault }].slice(-FAILED_MAX)
  return { ...record, failed, last: { atMs, hasPassed: fault === undefined } }
}

/** Reads a stored record. After a loss or a damage of the file, the tests begin a new round. */
export const readTestRecord = async (file: string, logger: Logger): Promise<TestRecord> => {
  try {
    const record = JSON.parse(await readFile(file, 'utf8')) as TestRecord
    const { turnAtMs, unfinished, turns, after, failed, last } = record
    const numbers = [turnAtMs, unfinished, turns, last === undefined ? 0 : last.atMs]
    const texts = [after, ...failed.flatMap(({ name, fault }) => [name, fault])]
    if (numbers.every(Number.isFinite) && texts.every((text) => typeof text === 'string')) return record
    throw new Error('a field is missing')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      logger.warn('The record of the tests of restores is unreadable', { file, error: String(error) })
    return FIRST_RECORD
  }
}
