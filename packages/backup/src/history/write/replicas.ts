import type { LifeState } from '../../catalog/retention.js'
import { isSameRest, type Subject } from '../../schedule/backup-plan.js'
import { digestOfSettings } from './image-plan.js'
import { LogTail } from './log-tail.js'
import { Track, type TrackComponents } from './track.js'

/** What the replicas are followed with. */
interface ReplicasComponents extends TrackComponents {
  stateOf(database: string, generation: number): LifeState
}

/** The replicas of a node as its history sees them. It follows the metadata. */
export class Replicas {
  readonly #components: ReplicasComponents
  /** By name: the databases with a replica here. */
  readonly #subjects = new Map<string, Subject>()
  /** These three by cluster id. A sleeping database has no track, so it costs a tick nothing. */
  readonly #names = new Map<string, string>()
  readonly #tails = new Map<string, LogTail>()
  readonly #tracks = new Map<string, Track>()
  /** The cluster ids that this node had at its start. */
  #inherited: Set<string> | undefined

  constructor(components: ReplicasComponents) {
    this.#components = components
  }

  /** Takes the changes of the metadata. */
  update(): void {
    const changes = this.#components.source.changes()
    this.#inherited ??= new Set(changes.keys())
    for (const [clusterId, subject] of changes) if (subject === undefined) this.#onLeft(clusterId)
    for (const subject of changes.values()) if (subject !== undefined) this.#onPresent(subject)
    for (const [clusterId, { isDone }] of this.#tracks) if (isDone) this.#tracks.delete(clusterId)
  }

  /** The replicas whose histories need work. */
  tracks(): readonly Track[] {
    return [...this.#tracks.values()]
  }

  subjectOf(database: string): Subject | undefined {
    this.update()
    return this.#subjects.get(database)
  }

  /** Whether the name of a database still belongs to this cluster. */
  isCurrent({ database, clusterId, rest }: Subject): boolean {
    return rest !== 'ended' && this.#subjects.get(database)?.clusterId === clusterId
  }

  /** Whether a replica was on the disk at the start of this node, and its log has not been compared with the store since. */
  isUnchecked({ clusterId }: Subject): boolean {
    this.update()
    return this.#inherited?.has(clusterId) === true && this.#tails.get(clusterId)?.known.cursor === undefined
  }

  /** That of an ended database is new each time: any node may have purged it. */
  tailOf(subject: Subject): LogTail {
    if (!this.isCurrent(subject)) return new LogTail(subject, this.#components)
    const tail = this.#tails.get(subject.clusterId) ?? new LogTail(subject, this.#components)
    this.#tails.set(subject.clusterId, tail)
    return tail
  }

  /** Undefined if this node has done nothing for that database yet. */
  knownTail(clusterId: string): LogTail | undefined {
    return this.#tails.get(clusterId)
  }

  /** Has the store listed again before the next segment or image of these databases. */
  doubt(which: 'all' | 'awake' | Pick<Subject, 'database'>): void {
    const clusterIds =
      typeof which === 'object'
        ? [this.#subjects.get(which.database)?.clusterId ?? '']
        : (which === 'all' ? this.#tails : this.#tracks).keys()
    for (const clusterId of clusterIds) {
      const known = this.#tails.get(clusterId)?.known
      if (known === undefined) continue
      known.isStale = true
      known.doubtImage()
    }
  }

  /** The hold stays unless the database has ended: a replica that wakes or restarts is also neither running nor asleep. */
  #onLeft(clusterId: string): void {
    const { source, stateOf } = this.#components
    this.#tracks.get(clusterId)?.onChanged(undefined)
    const subject = this.#subjects.get(this.#names.get(clusterId) ?? '')
    if (subject?.clusterId !== clusterId || stateOf(subject.database, subject.generation) !== 'ended') return
    this.#forget(subject)
    // The next database of this name needs its whole log, also before a tick has seen it.
    source.logs.hold(subject.database, 0)
  }

  #onPresent(subject: Subject): void {
    const { source } = this.#components
    const { database, clusterId, rest } = subject
    const last = this.#subjects.get(database)
    const before = last?.clusterId === clusterId ? last : undefined
    if (before === undefined) {
      if (last !== undefined) this.#forget(last)
      this.#names.set(clusterId, database)
      // Until the store has said what it has, the whole log may be needed.
      source.logs.hold(database, 0)
    }
    this.#subjects.set(database, subject)
    const hasRestChanged = before !== undefined && !isSameRest(before, subject)
    const known = this.#tails.get(clusterId)?.known
    if (digestOfSettings(before?.settings) !== digestOfSettings(subject.settings)) known?.doubtImage()
    const track = this.#tracks.get(clusterId)
    if (track !== undefined) track.onChanged(subject)
    // A database may wake and fall asleep between two ticks, or take deltas before the first one.
    else if (rest === undefined || hasRestChanged)
      this.#tracks.set(clusterId, new Track(subject, this.tailOf(subject), this.#components))
  }

  #forget({ database, clusterId }: Subject): void {
    this.#subjects.delete(database)
    this.#names.delete(clusterId)
    this.#tails.delete(clusterId)
    this.#inherited?.delete(clusterId)
  }
}
