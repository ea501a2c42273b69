import { DbClusterError, type StopRecord, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { QueryComponents } from '../../server/components.js'
import { type Leadership, VIEW_FRESH_MS } from './running-replica.js'

/** How fresh a file has to be: `none` asks nobody, `proven` holds all that was acknowledged before. */
export type Freshness = 'none' | 'proven'

/** One use of a file. */
interface Use {
  readonly path: string
  readonly end: AbortController
  readonly done: Promise<unknown>
}

/**
 * Lets the files of replicas that sleep be read, without waking their databases. A wake does not wait for readers: what they
 * have read so far is void.
 */
export class SleepingFiles {
  readonly #components: Pick<QueryComponents, 'coordinator' | 'replicas'>
  readonly #uses = new Set<Use>()

  constructor(components: Pick<QueryComponents, 'coordinator' | 'replicas'>) {
    this.#components = components
  }

  /**
   * Uses the file of a database that sleeps. It does not change while the signal is silent.
   * @returns undefined if the database is awake or wakes meanwhile, if this node has no replica that had applied everything, or
   * if no majority can say so. What `work` gave, or threw, is void then
   * @throws what `work` throws
   */
  async use<T>(
    name: string,
    freshness: Freshness,
    work: (file: DatabaseFile, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const { coordinator, replicas } = this.#components
    const known = coordinator.ownReplica(name).stopped
    // One that is just falling asleep can be read once it does, and the proof waits for that.
    const proof = freshness === 'proven' || known === undefined ? this.#proveAsleep(name) : undefined
    const stopped = known ?? (await proof)
    if (stopped === undefined) return undefined
    const path = replicas.file(name)
    const end = new AbortController()
    void proof?.then((found) => found ?? end.abort())
    // The file is read while the others are asked: it has been the same since before the question.
    const outcome = settled(work(fileOf(name, path, stopped), end.signal))
    const use = { path, end, done: outcome }
    this.#uses.add(use)
    const [{ result, error }, onDisk, proven] = await Promise.all([outcome, this.#recordOnDisk(name), proof ?? stopped])
    this.#uses.delete(use)
    const isVoid = end.signal.aborted || coordinator.ownReplica(name).stopped !== stopped
    if (isVoid || !isSame(onDisk, stopped) || !isSame(proven, stopped)) return undefined
    if (error !== undefined) throw error.thrown
    return result
  }

  /**
   * Lets another process read the file of a database that sleeps, for as long as a `weak` read may be behind. It holds all that was
   * acknowledged before this call, and stays as it is until it is released.
   * @throws DbClusterError `DATABASE_UNAVAILABLE` if it is awake or wakes meanwhile, or if no majority can tell
   */
  async lend(name: string): Promise<Leadership> {
    const { coordinator, replicas } = this.#components
    const untilMs = performance.now() + VIEW_FRESH_MS
    const [proven, onDisk] = await Promise.all([this.#proveAsleep(name), this.#recordOnDisk(name)])
    const { stopped } = coordinator.ownReplica(name)
    if (stopped === undefined || !isSame(onDisk, stopped) || !isSame(proven, stopped))
      throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${name} here can't be read without its rqlited`)
    return {
      file: fileOf(name, replicas.file(name), stopped),
      term: stopped.lastTerm,
      forMs: untilMs - performance.now(),
    }
  }

  /** Resolves when nobody uses this file: its rqlited is about to start, or its directory to be moved. */
  async release(path: string): Promise<void> {
    const uses = [...this.#uses].filter((use) => use.path === path)
    for (const { end } of uses) end.abort()
    await Promise.all(uses.map(({ done }) => done))
  }

  /** A record that cannot be read proves nothing. The read then takes another way, and a start of the replica reports the cause. */
  #recordOnDisk(name: string): Promise<StopRecord | undefined> {
    return this.#components.replicas.stopRecord(name).catch(() => undefined)
  }

  #proveAsleep(name: string): Promise<StopRecord | undefined> {
    return this.#components.coordinator.ask({ kind: 'proveAsleep', name }).then(
      ({ proof }) => proof,
      () => undefined,
    )
  }
}

const fileOf = (name: string, path: string, { run }: StopRecord): DatabaseFile => ({
  path,
  run: `asleep in ${run}`,
  tenant: splitInternalName(name).app,
})

interface Outcome<T> {
  readonly result?: T
  readonly error?: { readonly thrown: unknown }
}

const settled = <T>(work: Promise<T>): Promise<Outcome<T>> =>
  work.then(
    (result) => ({ result }),
    (thrown: unknown) => ({ error: { thrown } }),
  )

/** A directory that was emptied, or replaced by an older copy, tells of another stop, or of none. */
const isSame = (a: StopRecord | undefined, b: StopRecord): boolean =>
  a?.clusterId === b.clusterId && a.run === b.run && a.lastIndex === b.lastIndex && a.lastTerm === b.lastTerm
