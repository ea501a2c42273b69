import { setTimeout as pause } from 'node:timers/promises'
import type { Progress, SharedLogEvent } from '@dbcluster/shared-log'
import { LogDatabase, type LogDatabaseComponents } from './log-database.js'

/** A follower's rqlited hears of a commit within 100 ms, so more frequent checks would find little. */
const CHECK_EVERY_MS = { awake: 50, asleep: 250 } as const

/** What a node stores of a log, outside the log's directory. */
export interface StoredLog {
  /** Of the log's database. A log that is created again has the same name, but another id. */
  readonly name: string
  readonly voters: readonly string[]
  readonly mark?: number | undefined
  readonly progress?: Progress | undefined
}

/** A shared log of which this node is a voter. It gives the core what has changed in the log's replica here. */
export class OpenLog {
  readonly id: string
  readonly database: LogDatabase
  /** The next sync stores this. */
  stored: StoredLog
  /** The node of its leader, as of the last check. */
  writer: string | undefined
  /** About how many bytes its entries have. */
  bytes = 0
  isLost = false
  readonly #dispatch: (event: SharedLogEvent) => void
  readonly #closing = new AbortController()
  #end = 0

  constructor(
    components: LogDatabaseComponents,
    { id, stored }: Pick<OpenLog, 'id' | 'stored'>,
    dispatch: (event: SharedLogEvent) => void,
  ) {
    this.id = id
    this.stored = stored
    this.database = new LogDatabase(components, stored.name)
    this.#dispatch = dispatch
  }

  open(): void {
    const { voters, mark, progress } = this.stored
    this.#dispatch({ type: 'logOpened', log: this.id, voters, mark, progress })
    void this.#watch()
  }

  /** Its database was deleted or recovered. */
  lose(): void {
    this.close()
    this.isLost = true
    this.writer = undefined
    this.#dispatch({ type: 'logLost', log: this.id })
  }

  close(): void {
    this.#closing.abort()
  }

  /** Checks the writer and the end of the log now. Never rejects. */
  async check(): Promise<void> {
    const writer = await this.database.writer().catch(() => undefined)
    const end = writer === undefined ? undefined : await this.database.end().catch(() => undefined)
    if (this.#closing.signal.aborted) return
    if (end !== undefined) this.bytes = end.bytes
    if (end !== undefined && end.number !== this.#end) {
      this.#end = end.number
      this.#dispatch({ type: 'logGrew', log: this.id, number: end.number })
    }
    if (writer === this.writer) return
    this.writer = writer
    this.#dispatch({ type: 'writerChanged', log: this.id, writer })
  }

  async #watch(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      await this.check()
      await pause(this.database.isAwake ? CHECK_EVERY_MS.awake : CHECK_EVERY_MS.asleep, undefined, { ref: false })
    }
  }
}
