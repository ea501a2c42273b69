import type { DamagedDatabase, DatabaseRecord, ReplicaState } from '@dbcluster/protocol'
import { effectiveReplicas } from './effective-replicas.js'

/** What damage has done to a database. */
export interface Damage extends DamagedDatabase {
  /** Peer ids of the nodes whose replica is neither damaged nor lost. */
  readonly sound: readonly string[]
  /** Peer ids of the nodes whose replica is lost. A damaged replica that is kept is not among them, and may serve. */
  readonly lost: readonly string[]
  /** Whether damage has left it without a majority, so that only an operator can bring it back. */
  readonly isStopped: boolean
}

/** What a node last told the others of its replica. Undefined while it has told nothing of this cluster. */
export const toldState = ({ decree, replicas }: DatabaseRecord, peerId: string): ReplicaState | undefined => {
  const state = replicas[peerId]?.value
  return state?.clusterId === decree.clusterId ? state : undefined
}

/** The damage of a database, by its record. Undefined if no replica of its placement is damaged, differs, or cannot be compared. */
export const damageOf = (record: DatabaseRecord): Damage | undefined => {
  if (record.deleted || !isMarked(record)) return undefined
  const placed = effectiveReplicas(record).map(({ peerId }) => ({ peerId, ...toldState(record, peerId) }))
  const damaged = placed.filter(({ damage }) => damage !== undefined)
  const differing = placed.filter(({ differs }) => differs === true)
  const uncompared = placed.filter((one) => one.uncompared === true)
  if (damaged.length + differing.length + uncompared.length === 0) return undefined
  const sound = placed.flatMap(({ peerId, damage, status }) =>
    damage === undefined && status !== 'lost' ? peerId : [],
  )
  const finding = damaged[0]?.damage
  const lost = placed.flatMap(({ peerId, status }) => (status === 'lost' ? peerId : []))
  const isStopped = damaged.length > 0 && lost.length >= placed.length / 2
  const whileServing = differing.length > 0 ? 'differing' : damaged.length > 0 ? 'repairing' : 'uncompared'
  const withSound = isStopped ? 'no_majority' : whileServing
  const state = damaged.length > 0 && sound.length === 0 ? 'no_sound_copy' : withSound
  const marked = state === 'differing' ? differing : state === 'uncompared' ? uncompared : damaged
  const nodes = marked.map(({ peerId }) => peerId)
  return { database: record.name, state, nodes, sound, lost, isStopped, ...(finding !== undefined && { finding }) }
}

/** Each request asks this, so it allocates nothing. */
const isMarked = ({ replicas }: DatabaseRecord): boolean => {
  for (const peerId in replicas) {
    const state = replicas[peerId]?.value
    if (state?.damage !== undefined || state?.differs === true || state?.uncompared === true) return true
  }
  return false
}
