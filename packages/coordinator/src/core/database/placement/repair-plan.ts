import { compareText } from '@dbcluster/protocol'
import { type Candidate, worstPlacedFirst } from './spread.js'

/**
 * The health of a voter:
 * - `sound`: the voter's node is healthy.
 * - `away`: the node does not answer, but does not count as dead yet.
 * - `leaving`: the node is healthy, but it is being drained or the replica is being moved.
 * - `dead`: the voter will never answer again. Its node is dead, was removed from the network, or has lost its metadata or the replica's files.
 */
export type VoterCondition = 'sound' | 'away' | 'leaving' | 'dead'

/** One voter of Raft's committed configuration. */
export interface VoterStanding extends Candidate {
  readonly raftId: string
  readonly condition: VoterCondition
  /** Whether the voter's node reports that the replica serves all committed writes. */
  readonly caughtUp: boolean
  /** Whether this voter has lost its data but still reserves its old Raft ports. A replacement may find no free port until the voter is removed. */
  readonly barsPorts?: boolean
  /** The node to which the replica is being moved. */
  readonly movesTo?: string
}

/** The input of `planRepair`. */
export interface RepairFacts {
  readonly voters: readonly VoterStanding[]
  /** The number of replicas that the database should have. */
  readonly wanted: number
  /** The Raft id of the leader. */
  readonly leaderRaftId?: string | undefined
  /** The Raft id of the voter on the node that plans the repair. */
  readonly ownRaftId: string
  /** Whether a new replica is running and reachable, but not a voter yet. */
  readonly newcomerReady: boolean
}

/** The next step of a repair. The node plans a step only after Raft has committed the previous one. */
export type RepairMove =
  | { readonly kind: 'nothing' }
  /** A node for a new replica must be found first. */
  | { readonly kind: 'seek' }
  | { readonly kind: 'remove'; readonly raftId: string; readonly why: 'dead' | 'leaving' | 'surplus' }
  | { readonly kind: 'join' }
  /** A replica must catch up first. */
  | { readonly kind: 'wait' }

/**
 * Decides the next step of a repair. To replace a dead voter, the order is: start the new replica, remove the dead voter, let the new one join.
 * That way, the same live voters form the quorum throughout. A live voter is removed only after the new replica has caught up.
 */
export const planRepair = (facts: RepairFacts): RepairMove => {
  const { voters, wanted, newcomerReady } = facts
  const dead = voters.filter((voter) => voter.condition === 'dead').sort(byId)
  if (voters.length > wanted) return surplusMove(facts, dead)
  const [firstDead] = dead
  const staysForNow = isLeaderOfTwo(facts, firstDead)
  if (firstDead !== undefined && !staysForNow)
    return newcomerReady || (firstDead.barsPorts && voters.length > 2) ? removalOf(firstDead, voters) : { kind: 'seek' }
  const leaves = voters.some((voter) => voter.condition === 'leaving')
  if (voters.length < wanted || leaves || staysForNow) return newcomerReady ? { kind: 'join' } : { kind: 'seek' }
  return { kind: 'nothing' }
}

/**
 * Whether a voter leads a cluster of two. Even if its node counts as dead, such a leader is removed only after a third replica has joined.
 * Otherwise the leader might stop before the follower has the log entry of the removal. Then neither could win an election:
 * the old leader is no longer a member, and the follower's log is behind.
 */
const isLeaderOfTwo = ({ voters, leaderRaftId }: RepairFacts, voter: VoterStanding | undefined): boolean =>
  voters.length === 2 && voter !== undefined && voter.raftId === leaderRaftId

/**
 * Plans the removal of a dead voter, but waits if at least half of the other voters are still starting.
 * A voter that counts as dead may still have a running rqlited that votes. After the removal, the leader could need a starting replica's
 * vote instead. The leader may not know that replica's new address yet, and would then lose its quorum.
 */
const removalOf = (dead: VoterStanding, voters: readonly VoterStanding[]): RepairMove => {
  const stay = voters.filter((voter) => voter !== dead)
  const starting = stay.filter(({ condition, caughtUp }) => condition !== 'dead' && !caughtUp)
  return starting.length < stay.length / 2 ? { kind: 'remove', raftId: dead.raftId, why: 'dead' } : { kind: 'wait' }
}

const surplusMove = ({ voters, ownRaftId }: RepairFacts, dead: readonly VoterStanding[]): RepairMove => {
  const [firstDead] = dead
  if (firstDead !== undefined) return removalOf(firstDead, voters)
  const byPlacement = worstPlacedFirst(voters)
  const order = [...voters].sort(
    (a, b) =>
      rank(a, ownRaftId) - rank(b, ownRaftId) ||
      Number(a.caughtUp) - Number(b.caughtUp) ||
      byPlacement(a, b) ||
      byId(a, b),
  )
  const [goes, ...stay] = order
  if (goes === undefined) return { kind: 'nothing' }
  // Do not remove a replica that is still starting. Its join request could arrive after the removal and make it a voter again.
  if (!goes.caughtUp) return { kind: 'wait' }
  const serving = stay.filter((voter) => voter.caughtUp && voter.condition !== 'away').length
  // Wait until a majority of the remaining voters is serving, so that the cluster keeps its quorum. For a move or drain, wait until all are.
  if (serving <= stay.length / 2 || (goes.condition === 'leaving' && serving < stay.length)) return { kind: 'wait' }
  return { kind: 'remove', raftId: goes.raftId, why: goes.condition === 'leaving' ? 'leaving' : 'surplus' }
}

/** The order of removal: leaving voters, then unreachable ones, then healthy ones. The leader's own replica comes last in its group. */
const rank = ({ raftId, condition }: VoterStanding, ownRaftId: string): number => {
  if (condition === 'leaving') return raftId === ownRaftId ? 1 : 0
  if (condition === 'away') return 2
  return raftId === ownRaftId ? 4 : 3
}

/** Compares voters by Raft id, so that all nodes sort them in the same order. */
export const byId = (a: { readonly raftId: string }, b: { readonly raftId: string }): number =>
  compareText(a.raftId, b.raftId)
