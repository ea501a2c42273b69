/** What readers of a replica's file do about damage (I17). */
import { LruMap } from '@dbcluster/base'
import { type StopRecord, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import type { DatabaseComponents } from './components.js'
import { mayBeReadWithoutChecksum } from './upgrader.js'

type Components = Pick<DatabaseComponents, 'coordinator' | 'replicas' | 'reader'>

/** A file that is forgotten before its next read is found again by that read. */
const DAMAGED_MAX = 1_000

/** The file of a sleeping replica, and the record of its stop. */
export interface StoppedFile {
  readonly stopped: StopRecord
  readonly file: DatabaseFile
}

/**
 * Verifies the local replica before its whole file is copied. That may mend the file, which ends all leases on it. So call it before
 * you take a lease, and never in a task of `whileAsleep`.
 * @returns false if another replica must be copied: this one is damaged, starts or stops
 */
export const mayCopy = async ({ coordinator }: Pick<Components, 'coordinator'>, name: string): Promise<boolean> =>
  (await coordinator.ask({ kind: 'verify', name })).mayCopy

/**
 * The one source of the files of a node's sleepers. Each has the checksum of its stop record, so the reader uses no page that differs,
 * whatever lies in the directory. A file in which the reader has found damage is mended before it is handed out again.
 */
export class SleeperFiles {
  readonly #components: Components
  /** The checksum that a file has not matched, by its path. */
  readonly #damaged = new LruMap<number>(DAMAGED_MAX)
  /** Those in progress, by name. */
  readonly #verifications = new Map<string, Promise<boolean>>()
  /** The stops of earlier releases that a verification could not give a checksum. */
  readonly #withoutChecksum = new WeakSet<StopRecord>()
  /** How often a read has found damage. */
  #findings = 0

  /** @param onDamaged gets the path of each file in which a read finds damage */
  constructor(components: Components, onDamaged: (path: string) => void) {
    this.#components = components
    components.reader.onDamage(({ path, checksum }) => {
      this.#findings += 1
      this.#damaged.set(path, checksum)
      onDamaged(path)
    })
  }

  /** A result of {@link open}, moved on to the deltas since. Undefined if the file has to be opened again. */
  follow(name: string, opened: StoppedFile): StoppedFile | undefined {
    const [stopped, { file }] = [this.#stopOf(name), opened]
    if (stopped === undefined || this.#isDamaged(file)) return undefined
    if (stopped === opened.stopped && file.frames === undefined) return opened
    const position = this.#components.replicas.sleepers.knownPosition(name)
    if (position === undefined || position.fileChecksum !== file.checksum || !isSameStop(position, stopped))
      return undefined
    if (stopped.run !== opened.stopped.run || stopped.clusterId !== opened.stopped.clusterId) return undefined
    const { frames } = position
    return stopped === opened.stopped && frames === file.frames ? opened : { stopped, file: { ...file, frames } }
  }

  /**
   * Makes the file of a sleeping replica ready for reads. That may mend the file, which ends all leases on it.
   * @returns undefined if the replica does not sleep, or stays damaged
   */
  async open(name: string): Promise<StoppedFile | undefined> {
    const first = await this.#prepare(name)
    if (first !== 'unverified') return first
    const second = (await this.#verifyOnce(name)) ? await this.#prepare(name) : undefined
    return second === 'unverified' ? undefined : second
  }

  /** Runs a read that takes its own lease. If it gives no result while damage is found, it runs again, and that lease mends the file. */
  async withRetry<T>(read: () => Promise<T | undefined>): Promise<T | undefined> {
    const findings = this.#findings
    const result = await read().catch((error: unknown) =>
      this.#findings === findings ? Promise.reject(error) : undefined,
    )
    return result === undefined && this.#findings !== findings ? read() : result
  }

  /** Has the host verify all files of a sleeping replica. It mends them, or gives them their checksums. @returns whether reads may try the file */
  #verifyOnce(name: string): Promise<boolean> {
    const running = this.#verifications.get(name) ?? this.#verify(name).finally(() => this.#verifications.delete(name))
    this.#verifications.set(name, running)
    return running
  }

  async #verify(name: string): Promise<boolean> {
    const { coordinator, replicas } = this.#components
    const before = this.#stopOf(name)
    const verified = await coordinator.ask({ kind: 'verify', name, isForRead: true }).catch(() => undefined)
    const [stopped, path] = [this.#stopOf(name), replicas.file(name)]
    this.#damaged.delete(path)
    if (stopped === undefined) return false
    const files = stopped.checksum === undefined ? await replicas.sleepers.position(name) : undefined
    if (files === undefined || (files.refused === undefined && files.position.takesDeltas)) return true
    if (stopped !== before || verified?.mayCopy !== true || !mayBeReadWithoutChecksum(path)) return false
    this.#withoutChecksum.add(stopped)
    return true
  }

  async #prepare(name: string): Promise<StoppedFile | 'unverified' | undefined> {
    const { sleepers } = this.#components.replicas
    // A stop record that counts deltas has no checksum. Only the host knows the state of those files.
    if (this.#stopOf(name)?.checksum === undefined) await sleepers.position(name)
    const stopped = this.#stopOf(name)
    if (stopped === undefined) return undefined
    const position = stopped.checksum === undefined ? sleepers.knownPosition(name) : undefined
    const written = position && isSameStop(position, stopped) ? position : undefined
    const { run, checksum = written?.fileChecksum } = stopped
    const file = {
      path: this.#components.replicas.file(name),
      run: `asleep in ${run}`,
      tenant: splitInternalName(name).app,
      isImmutable: checksum !== undefined || run === 0,
      checksum,
      ...(written && { frames: written.frames }),
    }
    if (checksum === undefined ? !this.#withoutChecksum.has(stopped) : this.#isDamaged(file)) return 'unverified'
    // The read reports any failure but damage.
    await this.#components.reader.prepare(file).catch(() => undefined)
    return this.#isDamaged(file) ? 'unverified' : { stopped, file }
  }

  #isDamaged({ path, checksum }: DatabaseFile): boolean {
    return checksum !== undefined && this.#damaged.peek(path) === checksum
  }

  #stopOf(name: string): StopRecord | undefined {
    return this.#components.coordinator.ownReplica(name).stopped
  }
}

/** Whether two records describe the same stop. One of them may have got its checksum since. */
export const isSameStop = (a: Omit<StopRecord, 'voters'>, b: StopRecord): boolean =>
  a.clusterId === b.clusterId && a.run === b.run && a.lastIndex === b.lastIndex && a.lastTerm === b.lastTerm
