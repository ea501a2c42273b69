import { syncLocalPath } from '@dbcluster/base'
import pLimit from 'p-limit'
import { absent } from '../internals/absent.js'
import { replicaFiles } from '../internals/replica-files.js'
import type { StoredState } from './deltas.js'
import { PositionStore, type StoredPosition } from './position-store.js'
import { writeWitness } from './witness.js'

/** The file system joins syncs that run together. The thread pool has four threads, and other work needs one. */
const SYNCS_AT_ONCE = 3

/** A replica whose position changes. */
export interface Subject {
  readonly name: string
  readonly directory: string
  readonly clusterId: string
}

/** What the changes of one replica share until they are stored. */
interface Place extends Subject {
  /** The salts of the WAL that they have appended to. */
  salts?: string | undefined
  /** That WAL is new, so its name needs a sync too. */
  isNew?: boolean
  /** All of them are synced, and the directory may have moved since. */
  isDetached?: boolean
}

interface Change {
  readonly place: Place
  readonly position: StoredPosition | undefined
}

/** The positions of a node's written sleepers, by cluster id: the stored ones, and on top of them those that wait for a sync. */
export class Positions {
  readonly #dataDir: string
  readonly #commits = pLimit(1)
  readonly #syncs = pLimit(SYNCS_AT_ONCE)
  /** The newest change of each replica, until it is stored. */
  readonly #changes = new Map<string, Change>()
  /** By cluster id, the salts of a WAL whose sync has failed. A second sync could succeed without the lost pages. */
  readonly #refused = new Map<string, string>()
  #opened: PositionStore | undefined

  constructor(dataDir: string) {
    this.#dataDir = dataDir
  }

  /** Undefined if the node has no sound store. */
  get storeId(): string | undefined {
    return this.#store.id
  }

  get stored(): StoredState {
    return this.#store.stored
  }

  /** Creates the store, unless it exists. @returns its id */
  async begin(): Promise<string> {
    if (this.#store.id === undefined) await this.#commits(() => this.#store.commit(new Map()))
    return this.#store.id as string
  }

  get(clusterId: string): StoredPosition | undefined {
    const change = this.#changes.get(clusterId)
    return change === undefined ? this.#store.get(clusterId) : this.#positionOf(change)
  }

  /** Notes a change for the next sync. @param wrote what it has done to the WAL */
  set(
    { name, directory, clusterId }: Subject,
    position: StoredPosition | undefined,
    wrote?: 'frames' | 'file' | 'gone',
  ): void {
    const before = this.#changes.get(clusterId)?.place
    const place: Place = before !== undefined && !before.isDetached ? before : { name, directory, clusterId }
    if (wrote !== undefined) place.salts = position?.last.wal?.salts
    if (wrote === 'file') place.isNew = true
    this.#changes.set(clusterId, { place, position })
  }

  /** Syncs the WAL of a replica now, because its directory or its WAL may go. @throws Error if this process lacks descriptors */
  async detach(name: string): Promise<void> {
    for (const { place } of this.#changes.values()) {
      if (place.name !== name) continue
      await this.#syncWal(place)
      place.isDetached = true
    }
  }

  /** As `Sleepers.sync`. @param only the cluster id of the one replica to sync */
  sync(state: unknown, only?: string): Promise<{ readonly failed: readonly string[] }> {
    const changes = only === undefined ? [...this.#changes.values()] : [this.#changes.get(only) ?? []].flat()
    if (changes.length === 0 && state === undefined) return Promise.resolve({ failed: [] })
    return this.#commits(async () => {
      await Promise.all(changes.map(({ place }) => this.#syncs(() => this.#syncWal(place))))
      const positions = new Map(changes.map((change) => [change.place.clusterId, this.#positionOf(change)]))
      await this.#store.commit(positions, state)
      const failed: string[] = []
      for (const change of changes) {
        const { name, directory, clusterId, isDetached } = change.place
        const position = positions.get(clusterId)
        if (position !== change.position) failed.push(name)
        if (position !== undefined && !isDetached)
          writeWitness(replicaFiles(directory).witness, { clusterId, ...position })
        if (this.#changes.get(clusterId) === change) this.#changes.delete(clusterId)
      }
      return { failed }
    })
  }

  get #store(): PositionStore {
    this.#opened ??= new PositionStore(this.#dataDir)
    return this.#opened
  }

  #positionOf({ place, position }: Change): StoredPosition | undefined {
    if (position?.last.wal === undefined || position.last.wal.salts !== this.#refused.get(place.clusterId))
      return position
    return { ...position, last: { ...position.last, wal: undefined } }
  }

  async #syncWal(place: Place): Promise<void> {
    const { directory, clusterId, salts, isNew, isDetached } = place
    if (salts === undefined || isDetached) return
    const { wal, data } = replicaFiles(directory)
    try {
      await Promise.all((isNew ? [wal, data] : [wal]).map(syncLocalPath))
      place.isNew = false
    } catch (error) {
      absent(error)
      this.#refused.set(clusterId, salts)
    }
  }
}
