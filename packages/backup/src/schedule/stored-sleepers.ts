import { readFile, rm } from 'node:fs/promises'
import { replaceDurably } from '@dbcluster/base'
import type { Logger } from '@dbcluster/protocol'
import { lacksLastIndex } from '../upgrader.js'
import { isSameRest, type LastBackup, type Rest, SLEEPERS_VISITED_MAX, type Subject } from './backup-plan.js'

/** A database and what the store has of it. */
interface Entry {
  readonly subject: Subject
  readonly last?: LastBackup | undefined
}

/** `nextDueMs` is null for never, and `lastIndex` if it is unknown. */
type Row = readonly [
  rest: Rest,
  network: string,
  takenAtMs: number,
  id: string,
  nextDueMs: number | null,
  lastIndex?: number | null,
]

/**
 * Remembers across a restart which sleeping databases the store has, so that a start sends no request for each of them.
 * The file is only a cache: without it, or with few databases, the node asks the store.
 */
export class StoredSleepers {
  /** Whether the rows were loaded from a file that has gone, so that a save is due. */
  wasDeleted = false
  readonly #file: string
  readonly #logger: Logger
  /** By cluster id. */
  #rows = new Map<string, Row>()

  constructor(file: string, logger: Logger) {
    this.#file = file
    this.#logger = logger
  }

  /** Reads the file. Call it only if the node has the same store as before its start. */
  async load(): Promise<void> {
    try {
      this.#rows = new Map(JSON.parse(await readFile(this.#file, 'utf8')))
      this.wasDeleted = [...this.#rows.values()].some(lacksLastIndex)
      if (this.wasDeleted) await rm(this.#file)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') this.#warn(error)
    }
  }

  /** The backup of a database that has not changed since the file was written. Each is returned once. */
  take({ clusterId, database, generation, rest, lastIndex }: Subject): LastBackup | undefined {
    const row = this.#rows.get(clusterId)
    this.#rows.delete(clusterId)
    if (rest === undefined || row?.[0] !== rest) return undefined
    const [, network, takenAtMs, id, nextDueMs, storedIndex] = row
    if (!lacksLastIndex(row) && storedIndex !== (lastIndex ?? null)) return undefined
    const backup = { network, database, generation, takenAtMs, id, isFinal: false }
    return { rest, lastIndex, currentAtMs: takenAtMs, backup, ...(nextDueMs !== null && { nextDueMs }) }
  }

  /** Replaces the file. A failure is only logged. */
  async save(entries: Iterable<Entry>): Promise<void> {
    const rows: (readonly [string, Row])[] = []
    this.wasDeleted = false
    for (const { subject, last } of entries) {
      const { rest, backup, nextDueMs = null, lastIndex } = last ?? {}
      if (backup === undefined || rest === undefined || rest === 'ended' || !isSameRest({ rest, lastIndex }, subject))
        continue
      rows.push([subject.clusterId, [rest, backup.network, backup.takenAtMs, backup.id, nextDueMs, lastIndex ?? null]])
    }
    if (rows.length <= SLEEPERS_VISITED_MAX) return this.clear()
    await replaceDurably(this.#file, JSON.stringify(rows)).catch((error: unknown) => this.#warn(error))
  }

  /** Forgets all rows, and deletes the file. */
  clear(): Promise<void> {
    this.#rows.clear()
    return rm(this.#file, { force: true }).catch((error: unknown) => this.#warn(error))
  }

  #warn(error: unknown): void {
    const { code, name } = error as NodeJS.ErrnoException
    this.#logger.warn('The list of stored sleeping databases cannot be used', { file: this.#file, error: code ?? name })
  }
}
