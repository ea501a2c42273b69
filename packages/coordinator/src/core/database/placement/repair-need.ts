import { wantedReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, isSharedLog } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { refusalOf } from './refusal.js'
import { candidates, majorsOf, moveTarget, type NetworkView, nodesUp, standingsOf } from './repair-facts.js'
import { planRepair, type VoterStanding } from './repair-plan.js'

/** Lower values go first. Moves and drains wait behind repairs that replace a missing replica. Those repairs may need the shared log. */
const URGENCY = { log: -1_000, move: 1_000, drain: 1_001 } as const

/** Describes why the Raft members of a database must change. Every node with a replica computes this from the metadata. */
export interface RepairNeed {
  /** The sort key for repairs, lowest first. Databases closest to losing their quorum come first. Ties go to the one with fewer live replicas. */
  readonly urgency: number
  /** The database is healthy, and the balancer or an operator is moving one of its replicas. */
  readonly isMove: boolean
  /** The database has too many voters, so only a removal is needed. */
  readonly hasSurplus: boolean
  /** The node that wakes the database and reports the progress of the repair. */
  readonly owner: string | undefined
  /** Why the repair cannot succeed now. Undefined if nothing is known to prevent it. */
  readonly obstacle: string | undefined
}

/** The repair that a database needs. Undefined if its Raft members need no change. */
export const needOf = (view: NetworkView, record: DatabaseRecord): RepairNeed | undefined => {
  const voters = standingsOf(view, record)
  const wanted = wantedReplicas(record)
  const { kind } = planRepair({ voters, wanted, ownRaftId: '', newcomerReady: false })
  if (kind === 'nothing') return undefined
  const up = nodesUp(voters)
  const spare = up.length - Math.floor(voters.length / 2) - 1
  const isMove = moveTarget(voters, wanted) !== undefined
  const ofDatabase = up.length < wanted ? spare * 16 + up.length : isMove ? URGENCY.move : URGENCY.drain
  const urgency = isSharedLog(record.name) ? URGENCY.log : ofDatabase
  // Choose the node that reports the repair's progress. Prefer a node that keeps its replica, so that it can report until the end.
  const [owner = up[0]] = nodesUp(voters.filter(({ condition }) => condition === 'sound'))
  const lacksNode = voters.length <= wanted ? whyNoNewcomer(view.context, record, voters) : undefined
  const obstacle = spare < 0 ? 'a majority of the replicas is down' : lacksNode
  return { urgency, isMove, hasSurplus: voters.length > wanted, owner, obstacle }
}

/** Whether the members of a database must change, and nothing is known to prevent it. */
export const needsRepair = (view: NetworkView, record: DatabaseRecord | undefined): boolean => {
  const need = record && needOf(view, record)
  return need !== undefined && need.obstacle === undefined
}

const whyNoNewcomer = (
  context: CoreContext,
  record: DatabaseRecord,
  voters: readonly VoterStanding[],
): string | undefined => {
  const majors = majorsOf(context, voters)
  if (majors.length > 1) return `the replicas run rqlite ${majors.join(' and ')}: upgrade rqlite on all their nodes`
  const { name } = record
  const refusals = candidates(context, { name, voters, wanted: wantedReplicas(record) }).map((peerId) => {
    const major = context.table.node(peerId)?.info.value.rqliteMajor ?? majors[0]
    // Skip the capacity check if the node already has a lost or starting replica of this database. The node's load already includes that replica.
    const isHere =
      voters.some((voter) => voter.peerId === peerId) || record.replicas[peerId]?.value.status === 'starting'
    const refusal = majors.every((own) => own === major)
      ? refusalOf(context, peerId, { name, needsRoom: !isHere })
      : `runs rqlite ${major}`
    return refusal && `${context.labelOf(peerId)} ${refusal}`
  })
  if (refusals.includes(undefined)) return undefined
  return refusals.length === 0
    ? 'no other node is up and free to take a replica: add a node, or bring one back'
    : `no node takes a replica: ${refusals.slice(0, 3).join(', ')}`
}
