import { effectiveReplicas, toldCondition, wantedReplicas } from '@dbcluster/metadata'
import type { DatabaseRecord } from '@dbcluster/protocol'

/** Databases that want the same number of replicas, have them on the same nodes, and in the same conditions. So their health is the same. */
export interface Group {
  /** A record that is, or was, one of them. */
  readonly sample: DatabaseRecord
  readonly names: ReadonlySet<string>
}

interface OpenGroup extends Group {
  readonly key: string
  readonly names: Set<string>
}

/**
 * The usable databases of the network, in groups. Most databases sleep in good order, so there are few groups however many databases
 * there are. Gauges and checks for problems evaluate each group once.
 */
export class Census {
  readonly #groups = new Map<string, OpenGroup>()
  readonly #groupOf = new Map<string, OpenGroup>()

  get size(): number {
    return this.#groupOf.size
  }

  /** Call it for each record at the start, and for each change of a record. */
  observe(record: DatabaseRecord): void {
    const { name } = record
    const before = this.#groupOf.get(name)
    before?.names.delete(name)
    if (before?.names.size === 0) this.#groups.delete(before.key)
    if (record.deleted || !record.established) return void this.#groupOf.delete(name)
    const conditions = effectiveReplicas(record).map(({ peerId }) => `${peerId} ${toldCondition(record, peerId)}`)
    const key = `${wantedReplicas(record)} ${conditions.sort().join()}`
    const group = this.#groups.get(key) ?? { key, sample: record, names: new Set() }
    group.names.add(name)
    this.#groups.set(key, group)
    this.#groupOf.set(name, group)
  }

  groups(): readonly Group[] {
    return [...this.#groups.values()]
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

/** The databases of these groups. */
export const namesOf = (groups: readonly Group[]): string[] => groups.flatMap(({ names }) => [...names])
