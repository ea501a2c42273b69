import {
  type DatabaseRecord,
  hasKeyEnded,
  type KeyRecord,
  lifeOf,
  type NodeRecord,
  type Roster,
} from '@dbcluster/protocol'
import type { OwnNetwork } from './network-backups.js'
import { type NetworkContent, storedKeyOf } from './network-record.js'
import { changesOfReturnedKeys, type KeyChange } from './returned-keys.js'

/** The metadata from which the record of a network is made. */
export interface NetworkRecords {
  readonly roster: Roster | undefined
  databases(prefix: string): readonly DatabaseRecord[]
  /** Also that of a deleted database. */
  record(name: string): DatabaseRecord | undefined
  nodes(): readonly NodeRecord[]
  keys(): readonly KeyRecord[]
  ask(request: { readonly kind: 'putKey' } & KeyChange): Promise<unknown>
}

interface NetworkSource {
  readonly coordinator: NetworkRecords
  readonly peerId: string
  isUp(peerId: string): boolean
}

/** Undefined until the node is a member of a network. */
export const ownNetwork = ({ coordinator, peerId, isUp }: NetworkSource, revision: number): OwnNetwork | undefined => {
  const { roster } = coordinator
  if (roster === undefined) return undefined
  const rank = roster.members
    .map((member) => member.peerId)
    .filter((member) => member === peerId || isUp(member))
    .indexOf(peerId)
  return {
    id: roster.networkId,
    rank: Math.max(0, rank),
    revision,
    content: () => contentOf(coordinator, roster),
    endKeys: (stored) => endKeys(coordinator, stored),
  }
}

const endKeys = async (coordinator: NetworkRecords, stored: NetworkContent['keys']): Promise<void> => {
  const hasEnded = (key: KeyRecord): boolean => hasKeyEnded(key, (name) => coordinator.record(name))
  for (const change of changesOfReturnedKeys(stored, { keys: coordinator.keys(), hasEnded }))
    await coordinator.ask({ kind: 'putKey', ...change })
}

/** The network without vector clocks and replicas' states, so that all nodes write the same. */
const contentOf = (coordinator: NetworkRecords, { members }: Roster): NetworkContent => {
  const infos = new Map(coordinator.nodes().map((node) => [node.peerId, node.info.value]))
  const nodes = members.map(({ peerId }) => {
    const { name = '', address = '' } = infos.get(peerId) ?? {}
    return { peer_id: peerId, name, address }
  })
  const records = coordinator.databases('')
  const replacements = records.filter((record) => record.decree.generation > lifeOf(record))
  const replaced = Object.fromEntries(replacements.map(({ name, decree }) => [name, decree.generation]))
  const databases = records.map(({ name, decree, placement }) => ({
    name,
    replication_factor: placement?.replicationFactor ?? decree.replicationFactor,
    foreign_keys: decree.foreignKeys,
  }))
  const keys = coordinator.keys().map((key) =>
    storedKeyOf(
      key,
      hasKeyEnded(key, (name) => coordinator.record(name)),
    ),
  )
  return { nodes, databases, keys, replaced }
}
