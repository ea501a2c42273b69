import { databaseHealth, effectiveReplicas, toldCondition, wantedReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, finalName, type MetadataRecord, type NodeRecord } from '@dbcluster/protocol'
import { listed } from '../words.js'
import type { Happening } from './event-log.js'

/** What is remembered of a database, to see what its next record changes. */
interface Known {
  readonly generation: number
  readonly isAwake: boolean
  /** Its nodes when it last had as many replicas as it should. */
  readonly holders: readonly string[]
}

/**
 * Turns changes of the metadata into events. Every node sees the same records, so it needs no messages of its own. It keeps one small
 * entry for each database and node of the metadata.
 */
export class Changes {
  readonly #self: string
  readonly #databases = new Map<string, Known | 'creating'>()
  readonly #draining = new Map<string, boolean>()
  /** Members that this node has reached since its start, and whether it still does. */
  readonly #reached = new Map<string, boolean>()
  #members: readonly string[] = []

  /** @param self peer id of this node */
  constructor(self: string) {
    this.#self = self
  }

  /** A database or node that is seen for the first time is no event: this node may only be catching up. */
  onRecord(record: MetadataRecord): readonly Happening[] {
    if (record.kind === 'node') return this.#onNode(record)
    return record.kind === 'database' && finalName(record.name) === record.name ? this.#onDatabase(record) : []
  }

  onRoster(members: readonly string[]): readonly Happening[] {
    const before = this.#members
    this.#members = members
    // The others were members before this node knew of them.
    const isNews = (peerId: string): boolean => before.includes(this.#self) || peerId === this.#self
    const forgotten = without(before, members).filter(isNews)
    for (const peerId of without(before, members)) this.#reached.delete(peerId)
    return [
      ...without(members, before)
        .filter(isNews)
        .map((peerId) => ofNode('node_joined', peerId, 'joined the network')),
      ...forgotten.map((peerId) => ofNode('node_forgotten', peerId, 'was removed from the network')),
    ]
  }

  /** @param reached the other members that this node reaches now */
  onReached(reached: readonly string[]): readonly Happening[] {
    return this.#members.flatMap((peerId) => {
      const [was, is] = [this.#reached.get(peerId), reached.includes(peerId)]
      if (was === is || (was === undefined && !is)) return []
      this.#reached.set(peerId, is)
      if (was === undefined) return []
      return is ? ofNode('node_up', peerId, 'is up again') : ofNode('node_down', peerId, 'is down')
    })
  }

  #onNode({ peerId, info }: NodeRecord): readonly Happening[] {
    const [was, is] = [this.#draining.get(peerId), info.value.draining === true]
    this.#draining.set(peerId, is)
    if (was === undefined || was === is) return []
    return [ofNode('node_draining', peerId, is ? 'is being drained' : 'is no longer being drained')]
  }

  #onDatabase(record: DatabaseRecord): readonly Happening[] {
    const { name } = record
    const before = this.#databases.get(name)
    const said = (kind: Happening['kind'], text: string): readonly Happening[] => [{ kind, name, text: () => text }]
    if (record.deleted || !record.established) {
      if (record.deleted) this.#databases.delete(name)
      else this.#databases.set(name, 'creating')
      return typeof before === 'object' ? said('deleted', 'was deleted') : []
    }
    const same = typeof before === 'object' && before.generation === record.decree.generation ? before : undefined
    const now = knownOf(record, same)
    this.#databases.set(name, now)
    if (before === undefined) return []
    if (same === undefined) return said('created', before === 'creating' ? 'was created' : 'was replaced')
    const moves = movesOf(name, same.holders, now.holders)
    if (same.isAwake === now.isAwake) return moves
    return [...(now.isAwake ? said('woke', 'woke up') : said('slept', 'fell asleep')), ...moves]
  }
}

const without = (all: readonly string[], some: readonly string[]): readonly string[] =>
  all.filter((one) => !some.includes(one))

const ofNode = (kind: Happening['kind'], node: string, what: string): Happening => ({
  kind,
  node,
  text: (label) => `${label(node)} ${what}`,
})

/** Replicas report one after the other, and a move takes two steps. States in between change nothing here. */
const knownOf = (record: DatabaseRecord, before: Known | undefined): Known => {
  const { status } = databaseHealth(record, (peerId) => toldCondition(record, peerId))
  const holders = effectiveReplicas(record).map(({ peerId }) => peerId)
  return {
    generation: record.decree.generation,
    isAwake: status === 'active' || (status !== 'hibernating' && (before?.isAwake ?? true)),
    holders: before === undefined || holders.length === wantedReplicas(record) ? holders : before.holders,
  }
}

const movesOf = (name: string, before: readonly string[], now: readonly string[]): readonly Happening[] => {
  const [left, came] = [without(before, now), without(now, before)]
  const node = came[0] ?? left[0]
  if (node === undefined) return []
  const text: Happening['text'] = (label) => {
    const [from, to] = [listed(left.map(label)), listed(came.map(label))]
    if (left.length === 0) return `got a replica on ${to}`
    return came.length === 0 ? `no longer has a replica on ${from}` : `moved from ${from} to ${to}`
  }
  return [{ kind: 'replica_moved', name, node, text }]
}
