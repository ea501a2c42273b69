import { setTimeout as pause } from 'node:timers/promises'
import { monotonicMs } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'
import type { Entry, Progress, SharedLogEvent } from '@dbcluster/shared-log'
import type { DatabaseComponents } from '../components.js'
import { LogDatabase, type LogDatabaseComponents } from './log-database.js'
import type { LogPeers } from './log-peers.js'

/** A follower's rqlited hears of a commit within 100 ms, so more frequent checks would find little. */
const CHECK_EVERY_MS = { awake: 50, asleep: 250 } as const
/** While the local replica of a log cannot be read, it is verified this often. */
const VERIFY_EVERY_MS = 60_000

/** What a node stores of a log, outside the log's directory. */
export interface StoredLog {
  /** Of the log's database. A log that is created again has the same name, but another id. */
  readonly name: string
  readonly voters: readonly string[]
  readonly mark?: number | undefined
  readonly progress?: Progress | undefined
  /**
   * What the loss of the node's store has left unknown. At first that is the mark, so no replica of the log may start or vote.
   * Afterwards only the files show where the sleepers stand, until a `catchUp` has read them all.
   */
  readonly unknown?: 'mark' | 'positions' | undefined
}

/** What an {@link OpenLog} works with. */
export interface OpenLogComponents extends LogDatabaseComponents, Pick<DatabaseComponents, 'logger' | 'network'> {
  readonly peers: LogPeers
  dispatch(event: SharedLogEvent): void
  isIdle(id: string): boolean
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
  readonly #components: OpenLogComponents
  readonly #closing = new AbortController()
  #end = 0
  #reached: readonly string[] = []
  #verifyAtMs = 0

  constructor(components: OpenLogComponents, { id, stored }: Pick<OpenLog, 'id' | 'stored'>) {
    this.id = id
    this.stored = stored
    this.database = new LogDatabase(components, stored.name)
    this.#components = components
  }

  open(): void {
    if (this.stored.unknown !== 'mark') this.#show()
    void this.#watch()
  }

  /** Its database was deleted or recovered. */
  lose(): void {
    this.close()
    this.isLost = true
    this.writer = undefined
    // All shifts end with the log.
    this.#takeMark(0)
    this.#components.dispatch({ type: 'logLost', log: this.id })
  }

  close(): void {
    this.#closing.abort()
  }

  /** Checks the writer and the end of the log now. Never rejects. */
  async check(): Promise<void> {
    const { dispatch } = this.#components
    const writer = await this.database.writer().catch(() => undefined)
    const end = writer === undefined ? undefined : await this.database.end().catch(() => undefined)
    if (this.#closing.signal.aborted) return
    if (end !== undefined) this.bytes = end.bytes
    if (end !== undefined && end.number !== this.#end) {
      this.#end = end.number
      dispatch({ type: 'logGrew', log: this.id, number: end.number })
    }
    if (writer === this.writer) return
    this.writer = writer
    dispatch({ type: 'writerChanged', log: this.id, writer })
  }

  /** The number of the newest entry, through Raft. Undefined if that has failed. Never rejects. */
  async readEnd(): Promise<number | undefined> {
    const [{ network, peers }, { id, writer, database }] = [this.#components, this]
    if (writer === undefined) return void database.wake()
    const end = writer === network.peerId ? database.provenEnd() : peers.ask(writer, { type: 'end', log: id })
    return end.catch(() => undefined)
  }

  /** The next entries; none if the read has failed. If the local file is damaged, another node reads them. Never rejects. */
  async read(after: number, maxBytes: number): Promise<readonly Entry[]> {
    const { coordinator, logger, peers } = this.#components
    try {
      return await this.database.read(after, maxBytes)
    } catch (error) {
      const fields = { log: this.id, error: String(error) }
      if (error instanceof DbClusterError && !error.code.startsWith('SQLITE_')) {
        logger.debug('A shared log was not read', fields)
        return []
      }
      if (monotonicMs() >= this.#verifyAtMs) {
        this.#verifyAtMs = monotonicMs() + VERIFY_EVERY_MS
        logger.warn('The replica of a shared log cannot be read, so its entries come from other nodes', fields)
        void coordinator.ask({ kind: 'verify', name: this.stored.name, scrub: 'now' }).catch(() => undefined)
      }
    }
    for (const peerId of this.#reached) {
      const entries = await peers.ask(peerId, { type: 'entries', log: this.id, after }).catch(() => [])
      if (entries.length > 0) return entries
    }
    return []
  }

  #show(): void {
    const [{ dispatch }, { id: log, writer }, { voters, mark, progress }] = [this.#components, this, this.stored]
    dispatch({ type: 'logOpened', log, voters, mark, progress })
    if (this.#end > 0) dispatch({ type: 'logGrew', log, number: this.#end })
    if (writer !== undefined) dispatch({ type: 'writerChanged', log, writer })
  }

  async #watch(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      this.#noteVoters()
      await this.check()
      if (this.stored.unknown === 'mark') await this.#findMark()
      await pause(this.database.isAwake ? CHECK_EVERY_MS.awake : CHECK_EVERY_MS.asleep, undefined, { ref: false })
    }
  }

  /** A voter that returns cannot know what a sleeping log keeps for it, and the core's next report may be minutes away. */
  #noteVoters(): void {
    const { network, isIdle } = this.#components
    const [before, connected] = [this.#reached, network.connectedPeers()]
    this.#reached = this.stored.voters.filter((peerId) => connected.includes(peerId))
    if (this.#reached.some((peerId) => !before.includes(peerId)) && !isIdle(this.id)) void this.database.wake()
  }

  /** No pledge of this node can be of a later shift than the log has now. */
  async #findMark(): Promise<void> {
    const end = await this.readEnd()
    const shift = end ? (await this.read(end - 1, 0))[0]?.shift : end
    if (shift !== undefined) this.#takeMark(shift)
  }

  #takeMark(mark: number): void {
    if (this.stored.unknown !== 'mark') return
    this.stored = { ...this.stored, mark, progress: { number: 0, hasMissed: true }, unknown: 'positions' }
    this.#show()
  }
}
