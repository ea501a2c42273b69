import { databaseHealth, effectiveReplicas, type ReplicaCondition, toldCondition } from '@dbcluster/metadata'
import { type DamagedDatabase, type DatabaseRecord, type NodeRecord, nodeLabel } from '@dbcluster/protocol'
import type { GroupPart } from '../census.js'
import type { RequestCounts } from './request-window.js'
import type { Room } from './room.js'

/** How the scheduled tests of restores on one node are doing. */
export interface RestoreTestsStatus {
  /** Absent: the node has finished no test yet. */
  readonly last?: { readonly ageMs: number; readonly hasPassed: boolean }
  /** The databases whose last test has failed, the latest last. */
  readonly failed: readonly { readonly name: string; readonly fault: string }[]
  /** For how long the node has tried to finish a test. */
  readonly lateMs: number
}

/** What one node measures, and no other node can know. */
export interface Vitals {
  /** Members that answered this node's last health check. */
  readonly healthy: readonly string[]
  /** Members that this node has no connection to, or that failed its health checks. */
  readonly unreached: readonly string[]
  /** The file system of the data directory, in bytes. Null: it cannot be read. */
  readonly disk: { readonly free: number; readonly size: number } | null
  readonly backupLateMs: number
  /** The ids of its backup store, and whether it remembers another one. */
  readonly backupStore?: { readonly ids: readonly string[]; readonly isWrong: boolean }
  /** Absent: the node keeps no history. Without `gapAgeMs`, it has found no gap since its start. */
  readonly history?: { readonly lagMs: number; readonly gapAgeMs?: number }
  /** How far its clock is ahead of the other nodes; 0 within the tolerance. */
  readonly clockSkewMs: number
  /** Its advertised name, while that does not resolve. */
  readonly unresolvedName?: string | undefined
  /** The members that it knows to wait with an old disk, and to run twice. */
  readonly doubtedMembers?: Readonly<Record<'old' | 'cloned', readonly string[]>> | undefined
  /** The databases that it has recently found set back behind their backups. */
  readonly setBacks: number
  /** Absent: the node tests no restores. */
  readonly restoreTests?: RestoreTestsStatus | undefined
  /** It runs release 0.6.0, and one of its JWT issuers has no audience. Later releases refuse such tokens. */
  readonly acceptsAnyAudience?: boolean
  /** Databases whose replica on this node is stuck in a write. */
  readonly stuckWrites: readonly string[]
  readonly scrub: ScrubVitals
  /** The replicas that wait to wake, and how long one more would wait. */
  readonly wakes: { readonly waiting: number; readonly waitMs: number }
  readonly requests: RequestCounts
}

/** How the scrub of one node is doing. */
export interface ScrubVitals {
  /** For how long some replica of the node may not have been verified. */
  readonly ageMs: number
  /** 0: the routine scrub is off. */
  readonly intervalMs: number
  /** Replicas that the last pass could not verify. */
  readonly unverified: number
  /** How long ago the node last found damage. Absent: it has found none since its start. */
  readonly damageAgeMs?: number
}

/** One member of the network. */
export interface Member {
  readonly peerId: string
  /** This node or another one reaches it. */
  readonly isUp: boolean
  /** It announced that it would stop. */
  readonly wasStopped: boolean
  /** Absent: it sent no report. */
  readonly vitals: Vitals | undefined
}

/** How some databases are doing that are all in the same state. */
export interface DatabaseState {
  readonly names: readonly string[]
  readonly health: 'healthy' | 'degraded' | 'unavailable'
  readonly isAwake: boolean
  /** Nodes that hold one of its replicas and are down. */
  readonly downOn: readonly string[]
  /** Nodes that are up, and whose replica has failed or is lost. */
  readonly failedOn: readonly string[]
  /** The nodes whose replica is stuck in a write, if there are any. `health` does not consider them. */
  readonly stuck?: { readonly on: readonly string[]; readonly isMajority: boolean }
}

/** Names nodes in texts. */
export interface NodeNames {
  /** The name. A part of the peer id follows if two nodes have that name. */
  label(peerId: string): string
  /** What a command takes to mean this node and no other. */
  argument(peerId: string): string
}

/** Everything that the conditions are evaluated on. */
export interface Situation {
  /** Peer id of this node. */
  readonly self: string
  /** Present while this node is not admitted. */
  readonly waiting: { readonly reason: string; readonly advice: string } | undefined
  /** Whether a majority of the members is up, as far as this node can find out. */
  readonly hasMajority: boolean
  readonly members: readonly Member[]
  /** Only those that the caller may see. */
  readonly databases: readonly DatabaseState[]
  /** Further databases, which are healthy. They are only counted. */
  readonly healthy: { readonly total: number; readonly awake: number }
  /** The databases that lack a migration of their template. */
  readonly behind?: readonly string[]
  /** The databases with a damaged replica, or with replicas that differ. */
  readonly damaged?: readonly DamagedDatabase[]
  /** The databases whose majority is in one of several zones. */
  readonly inOneZone?: readonly GroupPart[]
  readonly room?: Room | undefined
  readonly names: NodeNames
}

/** Names for the nodes of these records. */
export const nodeNames = (records: readonly NodeRecord[], members: readonly string[]): NodeNames => {
  const names = new Map(records.map(({ peerId, info }) => [peerId, info.value.name]))
  const unique = (peerId: string): string | undefined => {
    const name = names.get(peerId)
    return members.some((other) => other !== peerId && names.get(other) === name) ? undefined : name
  }
  return {
    label: (peerId) => unique(peerId) ?? nodeLabel(peerId, names.get(peerId)),
    argument: (peerId) => unique(peerId) ?? peerId,
  }
}

/**
 * The members that are up: those that sent a report, and those that one of them finds healthy. So a broken connection between two
 * nodes does not count as a node that is down.
 */
export const membersUp = (reports: ReadonlyMap<string, Vitals>): ReadonlySet<string> =>
  new Set([...reports].flatMap(([peerId, { healthy }]) => [peerId, ...healthy]))

/** What a replica's node last reported of it, or that this node is down. */
export const conditionOf = (record: DatabaseRecord, peerId: string, up: ReadonlySet<string>): ReplicaCondition =>
  up.has(peerId) ? toldCondition(record, peerId) : 'unreachable'

const NOWHERE: readonly string[] = []

/** The state of a database while the nodes in `up` are up. */
const stateOf = (record: DatabaseRecord, up: ReadonlySet<string>): Omit<DatabaseState, 'names'> => {
  const { status, replicasMissing } = databaseHealth(record, (peerId) => conditionOf(record, peerId, up))
  const isAwake = status === 'active' || status === 'waking'
  if (status !== 'unavailable' && replicasMissing === 0)
    return { health: 'healthy', isAwake, downOn: NOWHERE, failedOn: NOWHERE }
  const holders = (...conditions: readonly ReplicaCondition[]): readonly string[] =>
    effectiveReplicas(record)
      .map(({ peerId }) => peerId)
      .filter((peerId) => conditions.includes(conditionOf(record, peerId, up)))
  const health = status === 'unavailable' ? status : 'degraded'
  return { health, isAwake, downOn: holders('unreachable'), failedOn: holders('failed', 'lost') }
}

/** By database: the nodes whose replica is stuck in a write. */
export type StuckNodes = ReadonlyMap<string, readonly string[]>

/** Collects the stuck writes of all reports. */
export const stuckNodesOf = (reports: ReadonlyMap<string, Vitals>): StuckNodes => {
  const nodes = new Map<string, readonly string[]>()
  for (const [peerId, { stuckWrites }] of reports)
    for (const name of stuckWrites) nodes.set(name, [...(nodes.get(name) ?? []), peerId])
  return nodes
}

/** The states of these databases. Only those with a problem are listed. */
export const statesOf = (
  groups: readonly GroupPart[],
  up: ReadonlySet<string>,
  stuck: StuckNodes,
): Pick<Situation, 'databases' | 'healthy'> => {
  const healthy = { total: 0, awake: 0 }
  const databases: DatabaseState[] = []
  for (const { sample, names } of groups) {
    const state = stateOf(sample, up)
    const stuckHere = [...stuck].filter(([name]) => names.has(name))
    for (const [name, on] of stuckHere)
      databases.push({
        ...state,
        names: [name],
        stuck: { on, isMajority: on.length > effectiveReplicas(sample).length / 2 },
      })
    const others = names.size - stuckHere.length
    if (state.health === 'healthy') {
      healthy.total += others
      if (state.isAwake) healthy.awake += others
    } else if (others > 0) databases.push({ ...state, names: [...names].filter((name) => !stuck.has(name)) })
  }
  return { healthy, databases }
}

/** The names of the databases in these states, sorted. */
export const namesIn = (states: readonly DatabaseState[]): readonly string[] =>
  states.flatMap(({ names }) => names).sort()

/** How many databases are in these states. */
export const countIn = (states: readonly DatabaseState[]): number =>
  states.reduce((sum, { names }) => sum + names.length, 0)
