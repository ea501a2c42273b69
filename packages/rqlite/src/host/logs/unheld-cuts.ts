import { existsSync, rmSync, writeFileSync } from 'node:fs'
import type { ReplicaStart } from '../../arguments/replica-spec.js'
import { replicaFiles } from '../../internals/replica-files.js'

/** What a host has seen of the beginning of one log. */
interface Beginning {
  /** The entries up to this index may leave the log. */
  releasedIndex: number
  /** The entries up to this index have left it. */
  cutIndex: number
  isMarked: boolean
}

/**
 * Finds the logs that have lost entries which no hold had released: to the limit of the hold, or to a snapshot from the leader.
 * A marker file keeps that fact through restarts, until a hold passes the cut.
 */
export class UnheldCuts {
  readonly #directoryOf: (name: string) => string
  readonly #beginnings = new Map<string, Beginning>()

  constructor(directoryOf: (name: string) => string) {
    this.#directoryOf = directoryOf
  }

  /** A newcomer and a recovered replica begin with a log of which no entry was released. */
  onLaunch(name: string, { kind }: ReplicaStart): void {
    if (kind === 'join' || kind === 'warm' || kind === 'recover') this.#begin(name, 0)
  }

  /** @returns whether the log has such a cut */
  onRead(name: string, firstIndex: number): boolean {
    const beginning = this.#beginnings.get(name) ?? this.#begin(name, firstIndex - 1)
    beginning.cutIndex = Math.max(beginning.cutIndex, firstIndex - 1)
    return this.#mark(name, beginning)
  }

  /** The entries up to an index may leave the log. */
  onHold(name: string, afterIndex: number): void {
    const beginning = this.#beginnings.get(name)
    if (beginning === undefined || afterIndex <= beginning.releasedIndex) return
    beginning.releasedIndex = afterIndex
    this.#mark(name, beginning)
  }

  /** Call this before the replica's name is reused for another Raft log. */
  forget(name: string): void {
    this.#beginnings.delete(name)
  }

  #begin(name: string, cutIndex: number): Beginning {
    const isMarked = hasUnheldCut(this.#directoryOf(name))
    const beginning = { releasedIndex: isMarked ? 0 : cutIndex, cutIndex, isMarked }
    this.#beginnings.set(name, beginning)
    return beginning
  }

  #mark(name: string, beginning: Beginning): boolean {
    const isUnheld = beginning.cutIndex > beginning.releasedIndex
    if (isUnheld === beginning.isMarked) return isUnheld
    const file = replicaFiles(this.#directoryOf(name)).unheldCut
    try {
      if (isUnheld) writeFileSync(file, '')
      else rmSync(file, { force: true })
      beginning.isMarked = isUnheld
    } catch {
      // The disk may be full. The next read tries again.
    }
    return isUnheld
  }
}

/** Whether the replica in a directory has the marker file of {@link UnheldCuts}. */
export const hasUnheldCut = (directory: string): boolean => existsSync(replicaFiles(directory).unheldCut)
