import {
  addStatement,
  addTotals,
  byOwnTime,
  type CountedDatabase,
  type DatabaseTally,
  emptyStatement,
  emptyTotals,
  type StatementTally,
  type Totals,
} from './tallies.js'

/** Fingerprints of one database. At this bound, those with the least own time are dropped. */
export const STATEMENTS_PER_DATABASE = 100
/** Fingerprints of all databases. At this bound, the apps that have the most lose some. */
export const STATEMENTS_MAX = 10_000
/** The share that stays at a bound. The free room lets new statements gather time, and makes the sorting rare. */
const KEPT = 0.8

/** The counts of one database in a table. */
export interface UsageEntry extends CountedDatabase {
  readonly totals: Totals
  readonly statements: Map<string, StatementTally>
}

/** Counts by database and fingerprint. The totals are exact. The fingerprints are bounded. */
export class UsageTable {
  /** By cluster id. One entry for each database that exists: the owner of the table removes the others. */
  readonly #entries = new Map<string, UsageEntry>()
  #statements = 0

  /** The entry of a database, if anything was counted for it. */
  get(clusterId: string): UsageEntry | undefined {
    return this.#entries.get(clusterId)
  }

  /** All entries. */
  entries(): Iterable<UsageEntry> {
    return this.#entries.values()
  }

  /** The entry of a database. It is made if it is missing. */
  entryOf({ app, database, clusterId }: CountedDatabase): UsageEntry {
    const known = this.#entries.get(clusterId)
    if (known !== undefined) return known
    const entry: UsageEntry = { app, database, clusterId, totals: emptyTotals(), statements: new Map() }
    this.#entries.set(clusterId, entry)
    return entry
  }

  /** The tally of a fingerprint. It is made if it is missing, and others may be dropped for it. */
  statementOf(entry: UsageEntry, fingerprint: string): StatementTally {
    const known = entry.statements.get(fingerprint)
    if (known !== undefined) return known
    if (entry.statements.size >= STATEMENTS_PER_DATABASE) this.#trim(entry)
    if (this.#statements >= STATEMENTS_MAX) this.#trimAll()
    const tally = emptyStatement(fingerprint)
    entry.statements.set(fingerprint, tally)
    this.#statements += 1
    return tally
  }

  /** Adds what was counted elsewhere. */
  add(tally: DatabaseTally): void {
    const entry = this.entryOf(tally)
    addTotals(entry.totals, tally.totals)
    for (const statement of tally.statements) addStatement(this.statementOf(entry, statement.fingerprint), statement)
  }

  /** Forgets a database. */
  delete(clusterId: string): void {
    this.#statements -= this.#entries.get(clusterId)?.statements.size ?? 0
    this.#entries.delete(clusterId)
  }

  #trim(entry: UsageEntry): void {
    const sorted = [...entry.statements.values()].sort(byOwnTime)
    for (const tally of sorted.slice(KEPT * STATEMENTS_PER_DATABASE)) this.#drop(entry, tally)
  }

  /** Keeps statements round-robin over the apps, and within an app over its databases. Each database begins with its top statement. */
  #trimAll(): void {
    const apps = new Map<string, Ranked[]>()
    for (const entry of this.#entries.values()) {
      const ofApp = apps.get(entry.app) ?? []
      apps.set(entry.app, ofApp)
      for (const [rank, tally] of [...entry.statements.values()].sort(byOwnTime).entries())
        ofApp.push({ entry, tally, rank })
    }
    const all = [...apps.values()].flatMap((ofApp) =>
      ofApp.sort(byRank).map(({ entry, tally }, rank) => ({ entry, tally, rank })),
    )
    for (const { entry, tally } of all.sort(byRank).slice(KEPT * STATEMENTS_MAX)) this.#drop(entry, tally)
  }

  #drop(entry: UsageEntry, { fingerprint }: StatementTally): void {
    entry.statements.delete(fingerprint)
    this.#statements -= 1
  }
}

/** An entry as plain data. */
export const tallyOf = (entry: UsageEntry): DatabaseTally => ({ ...entry, statements: [...entry.statements.values()] })

interface Ranked {
  readonly entry: UsageEntry
  readonly tally: StatementTally
  readonly rank: number
}

const byRank = (a: Ranked, b: Ranked): number => a.rank - b.rank || byOwnTime(a.tally, b.tally)
