import { setTimeout as pause } from 'node:timers/promises'
import { dataVersionOf } from '../internals/command.js'
import { LiveRaftLog, type RaftEntry } from '../internals/live-raft-log.js'
import type { RaftView } from '../internals/raft-view.js'

/** A poll is cheaper than reading more of the log than this. */
const TAIL_MAX = { entries: 256, bytes: 1024 * 1024 } as const
/** The waits for the last entry to reach the SQLite file. A follower hears of a commit within 100 ms, unless the machine is busy. */
const WAITS_MS = [40, 120, 400, 1_000] as const
/** After this time, rqlited has to show again that it answers. */
const POLL_AGE_MAX_MS = 120_000

/** The prefix `temp.` keeps an application's table from shadowing the functions. */
const HEADER =
  'SELECT application_id, page_count * page_size FROM temp.pragma_application_id, temp.pragma_page_count, temp.pragma_page_size'

/** What {@link DerivedStatus} needs of its replica. */
export interface DerivedStatusComponents {
  readonly directory: string
  /** Reads the SQLite file. @throws Error if that is not possible now */
  readRows(sql: string): readonly (readonly number[])[]
}

/** A poll, and how far the log shows that its roles and voters still hold. */
interface Basis {
  readonly view: RaftView
  readonly key: string
  readonly atMs: number
  /** Where the log ended before the poll. The poll's own index will not do: rqlited reads the voters before it. */
  readonly firstIndex: number
  checkedIndex: number
}

/**
 * Gives the status of a replica that takes writes, without a request to rqlited.
 *
 * Each new leader and each change of voters leaves an entry of Raft's own. So the last poll holds while the log gets only commands of the same
 * term. Each write ends with a new data version, so the version in the SQLite file names the last applied entry.
 */
export class DerivedStatus {
  readonly #components: DerivedStatusComponents
  #basis: Basis | undefined

  constructor(components: DerivedStatusComponents) {
    this.#components = components
  }

  /**
   * A status that covers all that was applied before the call. Its `snapshotIndex` and `lastContactMs` may be those of the last poll.
   * @param key names the process, its term and its leader. A poll with another key is not used
   * @param poll called unless the files show that the whole log is applied
   * @throws DbClusterError as `poll` does
   */
  async get(key: string, poll: () => Promise<RaftView>): Promise<RaftView> {
    const basis = this.#basis
    const endIndex = await LiveRaftLog.read(this.#components.directory, (log) => log.indexAt(-1)).catch(() => 0)
    if (basis?.key === key && endIndex > basis.firstIndex && performance.now() - basis.atMs < POLL_AGE_MAX_MS) {
      const derived = await this.#derive(basis, endIndex).catch(() => undefined)
      if (derived !== undefined) return derived
    }
    this.#basis = undefined
    const view = await poll()
    this.#basis = { view, key, atMs: performance.now(), firstIndex: endIndex, checkedIndex: endIndex }
    return view
  }

  async #derive(basis: Basis, endIndex: number): Promise<RaftView | undefined> {
    const { view, firstIndex: sameVotersSince } = basis
    if (endIndex - basis.checkedIndex > TAIL_MAX.entries) return undefined
    for (let attempt = 0; ; attempt += 1) {
      const tail = await this.#commandsFrom(Math.min(basis.checkedIndex, endIndex), view.term)
      const versions = tail.filter(({ index }) => index >= endIndex).map(({ command }) => dataVersionOf(command))
      if (versions.every((version) => version === undefined)) return undefined
      basis.checkedIndex = Math.max(basis.checkedIndex, endIndex)
      const [version = -1, dataBytes = 0] = this.#components.readRows(HEADER)[0] ?? []
      if (versions.includes(version)) {
        const index = endIndex + versions.indexOf(version)
        const indexes = { lastLogIndex: index, commitIndex: index, appliedIndex: index, fsmIndex: index }
        return { ...view, ...indexes, lastLogTerm: view.term, dataBytes, sameVotersSince }
      }
      if (attempt === WAITS_MS.length) return undefined
      await pause(WAITS_MS[attempt])
    }
  }

  /** The rest of the log. It is empty if the log has a hole there, anything but commands of this term, or too many bytes. */
  #commandsFrom(fromIndex: number, term: number): Promise<readonly RaftEntry[]> {
    return LiveRaftLog.read(this.#components.directory, async (log) => {
      const tail: RaftEntry[] = []
      let bytes = 0
      for await (const entry of log.entries(fromIndex)) {
        bytes += entry.command.length
        const isNext = entry.index === fromIndex + tail.length
        if (!isNext || !entry.isCommand || entry.term !== term || bytes > TAIL_MAX.bytes) return []
        tail.push(entry)
      }
      return tail
    })
  }
}
