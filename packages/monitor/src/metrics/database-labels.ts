/** Databases that have a label of their own; further ones count as `other`. Twice as many as a node holds by default. */
export const DATABASE_LABELS_MAX = 200
/** A label is kept for this long after its last use. So a node begins at most 200 new series of a metric in that time. */
const KEPT_MS = 3_600_000

/** The values of the label `database`. When all are taken, those that were not used for long make room. */
export class DatabaseLabels {
  readonly #usedAtMs = new Map<string, number>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** The label of a database that is in use. */
  of(database: string): string {
    if (this.#usedAtMs.size >= DATABASE_LABELS_MAX && !this.#usedAtMs.has(database)) return 'other'
    this.#usedAtMs.set(database, this.#nowMs())
    return database
  }

  /** The databases that have a label. */
  get databases(): readonly string[] {
    return [...this.#usedAtMs.keys()]
  }

  /** Makes room, if there is none. @returns the databases that lost their label */
  expire(): readonly string[] {
    if (this.#usedAtMs.size < DATABASE_LABELS_MAX) return []
    const oldMs = this.#nowMs() - KEPT_MS
    const expired = [...this.#usedAtMs].flatMap(([database, atMs]) => (atMs < oldMs ? database : []))
    for (const database of expired) this.#usedAtMs.delete(database)
    return expired
  }
}
