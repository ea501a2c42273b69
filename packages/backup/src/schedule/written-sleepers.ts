import type { Subject } from './backup-plan.js'

/** What a node knows of the writes that its sleepers take through shared logs. */
export interface SleeperWrites {
  /** A sleeper rests again after this time without a delta. */
  readonly quietMs: number
  /** Calls the listener after each delta that a replica here has taken. */
  onDelta(listener: (database: string) => void): void
  /** Where the log of a replica ends, with its deltas. Undefined unless it sleeps. */
  lastIndexOf(database: string): number | undefined
  /** Which node takes the writes of a sleeper. Undefined if its shared log has no writer now. */
  writerOf(database: string): 'here' | 'elsewhere' | undefined
  /** Whether this node, as the writer, has all writes of a sleeper that were acknowledged before the call. */
  confirmWriter(database: string): Promise<boolean>
}

/** Shows a sleeper that has had a delta lately as an awake database, whose leader is the writer of its shared log. */
export class WrittenSleepers {
  readonly writes: SleeperWrites
  readonly #nowMs: () => number
  /** By name, the time of the last delta; the oldest first. It has at most the replicas of this node. */
  readonly #writtenAtMs = new Map<string, number>()
  readonly #listeners: ((database: string) => void)[] = []
  #isListening = false

  /** @param nowMs a clock that is never set */
  constructor(writes: SleeperWrites, nowMs: () => number) {
    this.writes = writes
    this.#nowMs = nowMs
  }

  /** Calls the listener when a sleeper begins or ends its rest. */
  onChanged(listener: (database: string) => void): void {
    this.#listeners.push(listener)
  }

  /** Lets the quiet sleepers rest. Deltas from before the first call count only by the index of their subject. */
  update(): void {
    if (!this.#isListening) this.writes.onDelta((database) => this.#onDelta(database))
    this.#isListening = true
    for (const [database, atMs] of this.#writtenAtMs) {
      if (this.#nowMs() - atMs < this.writes.quietMs) return
      this.#writtenAtMs.delete(database)
      this.#announce(database)
    }
  }

  /** Adds the deltas to what the metadata says of a database. */
  subjectOf(subject: Subject): Subject {
    const { rest, ...awake } = subject
    if (rest === undefined) this.#writtenAtMs.delete(subject.database)
    if (rest === undefined) return subject
    if (this.#writtenAtMs.has(subject.database)) return { ...awake, rank: 0 }
    return { ...subject, lastIndex: this.writes.lastIndexOf(subject.database) }
  }

  /** Whether another node has to copy a database. Only that node knows the outcomes of the last writes. */
  follows(database: string): boolean {
    return this.#writtenAtMs.has(database) && this.writes.writerOf(database) === 'elsewhere'
  }

  /** When a sleeper had its last delta. Undefined if it rests. */
  writtenAtMs(database: string): number | undefined {
    return this.#writtenAtMs.get(database)
  }

  #onDelta(database: string): void {
    const hasRested = !this.#writtenAtMs.delete(database)
    this.#writtenAtMs.set(database, this.#nowMs())
    if (hasRested) this.#announce(database)
  }

  #announce(database: string): void {
    for (const listener of this.#listeners) listener(database)
  }
}
