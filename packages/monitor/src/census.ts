import { type Damage, damageOf, effectiveReplicas, toldCondition, toldState, wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'
import { StampCensus } from './stamp-census.js'
import type { View } from './view.js'

/** Databases that want the same number of replicas, have them on the same nodes, and in the same conditions. So their health is the same. */
export interface Group {
  /** A record that is, or was, one of them. */
  readonly sample: DatabaseRecord
  readonly names: ReadonlySet<string>
}

/** The databases of a group that one request may see. */
export interface GroupPart extends Pick<Group, 'sample'> {
  readonly names: Pick<ReadonlySet<string>, 'size' | 'has'> & Iterable<string>
}

/** Up to so many names are sorted faster than all records are read. */
const FEW = 10_000

const WORST_FIRST: readonly Damage['state'][] = ['no_sound_copy', 'no_majority', 'differing', 'repairing', 'uncompared']

interface OpenGroup extends Group {
  readonly key: string
  readonly names: Set<string>
  /** How many of the names begin with the prefix of each app. */
  readonly sizes: Map<string, number>
}

/**
 * The usable databases of the network, in groups. Most databases sleep in good order, so there are few groups however many databases
 * there are. Gauges and checks for problems evaluate each group once.
 */
export class Census {
  readonly stamps = new StampCensus()
  readonly #groups = new Map<string, OpenGroup>()
  readonly #groupOf = new Map<string, OpenGroup>()
  readonly #damaged = new Map<string, Damage>()

  get size(): number {
    return this.#groupOf.size
  }

  /** Call it for each record at the start, and for each change of a record. */
  observe(record: DatabaseRecord): void {
    this.stamps.observe(record)
    const { name } = record
    const damage = damageOf(record)
    if (damage === undefined) this.#damaged.delete(name)
    else this.#damaged.set(name, damage)
    const before = this.#groupOf.get(name)
    before?.names.delete(name)
    if (before !== undefined) count(before, name, -1)
    if (before?.names.size === 0) this.#groups.delete(before.key)
    if (record.deleted || !record.established) return void this.#groupOf.delete(name)
    const key = keyOf(record)
    const group = this.#groups.get(key) ?? { key, sample: record, names: new Set(), sizes: new Map() }
    group.names.add(name)
    count(group, name, 1)
    this.#groups.set(key, group)
    this.#groupOf.set(name, group)
  }

  groups(): readonly Group[] {
    return [...this.#groups.values()]
  }

  /** The databases with a damaged replica, or with replicas that differ or cannot be compared. The worst first, and then by name. */
  damaged(): readonly Damage[] {
    const rank = ({ state }: Damage): number => WORST_FIRST.indexOf(state)
    return [...this.#damaged.values()].sort((a, b) => rank(a) - rank(b) || (a.database < b.database ? -1 : 1))
  }

  /** The size of the group that a record belongs to. */
  countLike(record: DatabaseRecord): number {
    return this.#groups.get(keyOf(record))?.names.size ?? 0
  }

  /** The groups, each with only the databases that a request may see. */
  groupsIn({ prefix, names: only, sees }: View): readonly GroupPart[] {
    if (prefix === '' && only === undefined) return this.groups()
    return [...this.#groups.values()].map(({ sample, names, sizes }): GroupPart => {
      if (only !== undefined) return { sample, names: new Set(only.filter((name) => names.has(name))) }
      const has = (name: string): boolean => sees(name) && names.has(name)
      return {
        sample,
        names: { size: sizes.get(prefix) ?? 0, has, [Symbol.iterator]: () => [...names].filter(sees).values() },
      }
    })
  }

  /** The databases whose health passes a test; undefined if they are many, or all. */
  fewWith(passes: (sample: DatabaseRecord) => boolean): readonly string[] | undefined {
    const groups = this.groups().filter(({ sample }) => passes(sample))
    const size = groups.reduce((sum, { names }) => sum + names.size, 0)
    return size > FEW || size === this.size ? undefined : namesOf(groups)
  }

  /** The groups that have a replica on this node. */
  groupsOn(peerId: string): readonly Group[] {
    return this.groups().filter(({ sample }) => effectiveReplicas(sample).some((replica) => replica.peerId === peerId))
  }

  /** The databases with a replica on this node that may have a process: it does not sleep, and is not lost. */
  awakeOn(peerId: string): readonly string[] {
    const isAwake = ({ sample }: Group): boolean => !['stopped', 'lost'].includes(toldCondition(sample, peerId))
    return namesOf(this.groupsOn(peerId).filter(isAwake))
  }
}

const keyOf = (record: DatabaseRecord): string => {
  const conditions = effectiveReplicas(record).map(
    ({ peerId }) => `${peerId} ${toldCondition(record, peerId)} ${toldState(record, peerId)?.damage !== undefined}`,
  )
  return `${wantedReplicas(record)} ${conditions.sort().join()}`
}

const count = ({ sizes }: OpenGroup, name: string, change: number): void => {
  const prefix = name.slice(0, name.indexOf('_') + 1)
  const size = (sizes.get(prefix) ?? 0) + change
  if (size === 0) sizes.delete(prefix)
  else sizes.set(prefix, size)
}

/** The databases of these groups. */
export const namesOf = (groups: readonly Group[]): string[] => groups.flatMap(({ names }) => [...names])
