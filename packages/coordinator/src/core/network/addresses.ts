import type { DatabaseRecord, ReplicaAssignment, ReplicaState } from '@dbcluster/protocol'
import type { CoreContext } from '../context.js'
import type { PortHistory } from '../host-questions.js'

/*
 * These functions keep a replica's Raft address reserved while any Raft configuration of its database may still list that address.
 * Raft assumes that any process at a voter's address is that voter. If an address were reused, an empty replica could vote as a former voter.
 * One replica could also count as two voters. Both mistakes can lose committed writes.
 */

/** A Raft address. */
export type RaftEndpoint = Pick<ReplicaAssignment, 'host' | 'raftPort'>

/** An address that a replica uses now, used earlier, or has claimed for later use. */
type UsedAddress = RaftEndpoint & Pick<ReplicaAssignment, 'peerId' | 'raftId'>

type Roster = Pick<CoreContext, 'isMember'>

/** Lists a database's current and former replicas, with duplicates. The nodes' own reports come first, because they are the freshest. */
export const replicasKnown = (record: DatabaseRecord): readonly ReplicaAssignment[] => {
  const reported = Object.entries(record.replicas).flatMap(([peerId, { value }]) =>
    value.address === undefined ? [] : [{ peerId, ...value.address }],
  )
  return [...reported, ...(record.placement?.replicas ?? []), ...record.decree.replicas]
}

/** The ports of a replica that has never run. */
export const NO_PORTS = { httpPort: 0, raftPort: 0 } as const

export const hasPorts = ({ raftPort }: RaftEndpoint): boolean => raftPort !== NO_PORTS.raftPort

/**
 * `host:port`, with the brackets that an IPv6 address needs. Raft wants a different address for each voter, also for a replica without
 * ports. That replica gets a loopback address from the random end of its id. No process can listen on port 0, so a dial fails at once.
 */
export const raftAddress = (replica: RaftEndpoint & Pick<ReplicaAssignment, 'raftId'>): string => {
  const { raftId, host, raftPort } = replica
  if (hasPorts(replica)) return host.includes(':') ? `[${host}]:${raftPort}` : `${host}:${raftPort}`
  const random = Number.parseInt(raftId.slice(-6), 16)
  return `127.${random >> 16}.${(random >> 8) & 255}.${random & 255}:${raftPort}`
}

export const isSameAddress = (a: RaftEndpoint, b: RaftEndpoint | undefined): boolean =>
  a.host === b?.host && a.raftPort === b.raftPort

/** Returns the Raft id and address that a node has reported for its replica. Defaults to the values assigned when the database was created. */
export const subjectOf = (record: DatabaseRecord, peerId: string): Omit<ReplicaAssignment, 'peerId'> | undefined =>
  record.replicas[peerId]?.value.address ?? record.decree.replicas.find((replica) => replica.peerId === peerId)

/** Whether a replica is new and has not tried to join its cluster yet. If so, no Raft configuration contains its address. */
export const isWarm = ({ claim, address }: ReplicaState): boolean =>
  claim !== undefined && isSameAddress(claim, address)

/** Every address in the record, with the replica that it belongs to. */
export const usedAddresses = (record: DatabaseRecord): readonly UsedAddress[] => {
  const others = Object.entries(record.replicas).flatMap(([peerId, { value }]) => {
    const { former = [], claim = [] } = value
    const raftId = subjectOf(record, peerId)?.raftId ?? ''
    return [former, claim].flat().map((address) => ({ peerId, raftId, ...address }))
  })
  return [...replicasKnown(record), ...others].filter(hasPorts)
}

/**
 * Returns the Raft ids of removed replicas whose addresses may be reused. Reuse is safe once all remaining replicas have learned of the removal.
 * A remaining replica whose node is down therefore blocks reuse, until that node returns or is removed from the roster.
 */
export const forgottenReplicas = (roster: Roster, record: DatabaseRecord): ReadonlySet<string> => {
  const { placement, replicas } = record
  if (placement === undefined) return new Set()
  const peerIds = [...Object.keys(replicas), ...placement.replicas.map(({ peerId }) => peerId)]
  const living = peerIds.filter((peerId) => roster.isMember(peerId) && replicas[peerId]?.value.status !== 'lost')
  const isBehind = (peerId: string): boolean => {
    const state = replicas[peerId]?.value
    return state === undefined || (!isWarm(state) && (state.seenEpoch ?? 0) < placement.epoch)
  }
  if (living.some(isBehind)) return new Set()
  const present = [...placement.replicas, ...living.flatMap((peerId) => subjectOf(record, peerId) ?? [])]
  const known = usedAddresses(record).map(({ raftId }) => raftId)
  return new Set(known.filter((raftId) => !present.some((replica) => replica.raftId === raftId)))
}

/** Returns a database's reserved Raft ports on `host`. `own` lists the ports of the replica `raftId`, and `barred` lists those of other replicas. */
export const usedPorts = (
  roster: Roster,
  record: DatabaseRecord,
  { raftId, host }: Pick<ReplicaAssignment, 'raftId' | 'host'>,
): PortHistory => {
  const forgotten = forgottenReplicas(roster, record)
  const used = usedAddresses(record).filter((one) => one.host === host && !forgotten.has(one.raftId))
  const portsOf = (isOwn: boolean): readonly number[] =>
    used.filter((one) => (one.raftId === raftId) === isOwn).map(({ raftPort }) => raftPort)
  return { own: portsOf(true), barred: portsOf(false) }
}

/** Whether this address belongs to another replica of the database. */
export const isBarred = (
  roster: Roster,
  record: DatabaseRecord,
  replica: RaftEndpoint & Pick<ReplicaAssignment, 'raftId'>,
): boolean => usedPorts(roster, record, replica).barred.includes(replica.raftPort)
