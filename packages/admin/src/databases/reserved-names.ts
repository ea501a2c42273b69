import { readFile } from 'node:fs/promises'
import type { Coordinator } from '@dbcluster/coordinator'
import {
  DbClusterError,
  LIMITS,
  type Logger,
  type Reservations,
  type ReservationsChange,
  toDbClusterError,
} from '@dbcluster/protocol'
import { writeJsonFile } from '@dbcluster/rqlite'
import pLimit from 'p-limit'

interface Components {
  readonly coordinator: Pick<Coordinator, 'record'>
  readonly reservationsFile: string | undefined
  readonly logger: Logger
}

/**
 * Reserves the names of databases that are waiting to be restored from the backups of a lost network.
 * A reservation ends automatically once a new database is created under the name, for example by the restore.
 */
export class ReservedNames {
  readonly #components: Components
  readonly #writes = pLimit(1)
  readonly #requested = new Set<string>()
  #generations = new Map<string, number>()
  #isFileEmpty = true

  constructor(components: Components) {
    this.#components = components
  }

  /** Loads the reservations that this node saved before its restart. */
  async load(): Promise<void> {
    const { reservationsFile: file, logger } = this.#components
    if (file === undefined) return
    try {
      this.#generations = new Map(JSON.parse(await readFile(file, 'utf8')))
      this.#isFileEmpty = this.#generations.size === 0
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return
      logger.error('The reserved names are lost: if databases still wait for backup restore-all, run it again', {
        file,
        error: toDbClusterError(error).message,
      })
    }
  }

  /** Whether an internal database name, such as `myapp_users`, is reserved. */
  has(name: string): boolean {
    const generation = this.#generations.get(name)
    if (generation === undefined) return false
    if (lastGeneration(this.#components.coordinator, name) <= generation) return true
    this.#generations.delete(name)
    return false
  }

  /** Records that a caller is waiting for the database with this reserved name. */
  request(name: string): void {
    this.#requested.add(name)
  }

  /** Reserves and releases names. Resolves when the change is on disk. @throws DbClusterError `REQUEST_TOO_LARGE` */
  async change(change: ReservationsChange): Promise<Reservations> {
    // A restore polls twice a second, so a poll must not visit all names.
    if (change.reserve === undefined && change.release === undefined)
      return { requested: this.#stillRequested(), released: [] }
    const { reserve = [], release = [] } = change
    return this.#writes(async () => {
      const held = [...this.#generations].filter(([name]) => this.has(name))
      const ending = new Set(release === 'all' ? this.#generations.keys() : release)
      const released = [...ending].filter((name) => this.has(name))
      const next = new Map(held.filter(([name]) => !ending.has(name)))
      for (const { name, generation } of reserve) next.set(name, generation)
      if (next.size > LIMITS.reservedNames)
        throw new DbClusterError(
          'REQUEST_TOO_LARGE',
          `${next.size} names would be reserved, and the limit is ${LIMITS.reservedNames}`,
          {
            hint: '`dbcluster backup release --all` ends earlier reservations',
          },
        )
      if (reserve.length + released.length > 0 || (next.size === 0 && !this.#isFileEmpty)) await this.#save(next)
      this.#generations = next
      return { requested: this.#stillRequested(), released }
    })
  }

  #stillRequested(): readonly string[] {
    for (const name of this.#requested) if (!this.has(name)) this.#requested.delete(name)
    return [...this.#requested]
  }

  async #save(generations: ReadonlyMap<string, number>): Promise<void> {
    const { reservationsFile } = this.#components
    if (reservationsFile === undefined) return
    await writeJsonFile(reservationsFile, [...generations])
    this.#isFileEmpty = generations.size === 0
  }
}

/** Returns the generation of the latest database with this name, even a deleted one. Returns 0 if that database is missing or not established. */
export const lastGeneration = (coordinator: Components['coordinator'], name: string): number => {
  const record = coordinator.record(name)
  return record?.established === true ? record.decree.generation : 0
}
