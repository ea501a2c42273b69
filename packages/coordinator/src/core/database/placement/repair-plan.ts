import { compareText } from '@dbcluster/protocol'
import { type Candidate, worstPlacedFirst } from './spread.js'

/**
 * The health of a voter:
 * - `sound`: the voter's node is healthy.
 * - `away`: the node does not answer, but does not count as dead yet.
 * - `leaving`: the node is healthy, but it is being drained or the replica is being moved.
 * - `dead`: the voter must be replaced. Its node is dead, was removed from the network, or has lost its metadata or the replica's files.
 */
export type VoterCondition = 'sound' | 'away' | 'leaving' | 'dead'

/** One voter of Raft's committed configuration. */
export interface VoterStanding extends Candidate {
  readonly raftId: string
  readonly condition: VoterCondition
  /** Whether the voter's node reports that the replica serves all committed writes. */
  readonly caughtUp: boolean
  /** Whether its node reports that the replica is gone. Unlike a voter on a dead node, it never votes again. */
  readonly isLost?: boolean
  /** Whether the roster lacks the store that made this replica. */
  readonly hasLeft?: boolean
  /** Whether this voter has lost its data but still reserves its Raft ports. It may have to be removed first, to free ports for its replacement. */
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
 * Decides the next step of a repair. A live voter is removed only after its replacement has joined and caught up.
 * For a dead voter, the order is: start the replacement, remove the voter, let the replacement join.
 * Joining first would turn 3 voters into 4, and raise the quorum from 2 to 3.
 */
export const planRepair = (facts: RepairFacts): RepairMove => {
  const { voters, wanted, newcomerReady } = facts
  const dead = voters.filter((voter) => voter.condition === 'dead').sort((a, b) => hopeOf(a) - hopeOf(b) || byId(a, b))
  if (voters.length > wanted) return surplusMove(facts, dead)
  const [firstDead] = dead
  const staysForNow = isLeaderOfTwo(facts, firstDead)
  if (firstDead !== undefined && !staysForNow)
    return newcomerReady || (firstDead.barsPorts && voters.length > 2) ? removalOf(firstDead, voters) : { kind: 'seek' }
  const leaves = voters.some((voter) => voter.condition === 'leaving')
  if (voters.length < wanted || leaves || staysForNow) return newcomerReady ? { kind: 'join' } : { kind: 'seek' }
  return { kind: 'nothing' }
}

/** Orders dead voters by how surely they are gone. If another one went first, the cluster would need the hopeless one for its majority. */
const hopeOf = ({ isLost, hasLeft }: VoterStanding): number => (isLost ? 0 : hasLeft ? 1 : MAY_RETURN)
const MAY_RETURN = 2

/**
 * Whether `voter` leads a two-voter cluster. Such a leader must stay until a third replica has joined, even if its node process has died.
 * A leader that removes itself might stop before the follower has received that log entry.
 * Neither could then win an election: the old leader would no longer be a member, and the follower's log would be behind.
 */
const isLeaderOfTwo = ({ voters, leaderRaftId }: RepairFacts, voter: VoterStanding | undefined): boolean =>
  voters.length === 2 && voter !== undefined && voter.raftId === leaderRaftId

/**
 * Returns the step that removes a dead voter, or `wait` if at least half of the other voters are in doubt. Meanwhile, the quorum may depend
 * on the "dead" voter: an rqlited can outlive its node process and keep voting.
 *
 * - A starting voter may have a new address, and so be unreachable for the leader at first.
 * - Of two silent nodes, nobody knows which one returns. Without that one, the database would stay unavailable.
 */
const removalOf = (dead: VoterStanding, voters: readonly VoterStanding[]): RepairMove => {
  const stay = voters.filter((voter) => voter !== dead)
  const doubtful = stay.filter(({ condition, caughtUp }) => {
    const isSilent = condition === 'dead' || condition === 'away'
    return (isSilent && hopeOf(dead) === MAY_RETURN) || (condition !== 'dead' && !caughtUp)
  })
  return doubtful.length < stay.length / 2 ? { kind: 'remove', raftId: dead.raftId, why: 'dead' } : { kind: 'wait' }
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
  // To keep the quorum, wait until a majority of the remaining voters is serving. A move or drain waits for all remaining voters.
  if (serving <= stay.length / 2 || (goes.condition === 'leaving' && serving < stay.length)) return { kind: 'wait' }
  return { kind: 'remove', raftId: goes.raftId, why: goes.condition === 'leaving' ? 'leaving' : 'surplus' }
}

/** The order of removal: leaving voters, then unreachable ones, then healthy ones. Among voters in the same condition, the leader goes last. */
const rank = ({ raftId, condition }: VoterStanding, ownRaftId: string): number => {
  if (condition === 'leaving') return raftId === ownRaftId ? 1 : 0
  if (condition === 'away') return 2
  return raftId === ownRaftId ? 4 : 3
}

/** Compares voters by Raft id, so that all nodes sort them in the same order. */
export const byId = (a: { readonly raftId: string }, b: { readonly raftId: string }): number =>
  compareText(a.raftId, b.raftId)
