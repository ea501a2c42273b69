import { compareText } from '@dbcluster/protocol'
import { type Candidate, worstPlacedFirst } from './spread.js'

/**
 * - `sound`: the voter's node is healthy.
 * - `away`: the node does not answer, but does not count as dead yet.
 * - `leaving`: the node is healthy, but it is being drained or the replica is being moved.
 * - `dead`: the voter will never answer again. Its node is dead or forgotten, or has lost its store or the directory.
 */
export type VoterCondition = 'sound' | 'away' | 'leaving' | 'dead'

/** One voter of Raft's committed configuration. */
export interface VoterStanding extends Candidate {
  readonly raftId: string
  readonly condition: VoterCondition
  /** Whether the voter's node reports that the replica serves all committed writes. */
  readonly caughtUp: boolean
  /** The replica is lost, and blocks several Raft ports that it has used. Its node may have no port for a new replica until it is removed. */
  readonly barsPorts?: boolean
  /** The node to which the replica is being moved. */
  readonly movesTo?: string
}

/** The input of `planRepair`. */
export interface RepairFacts {
  readonly voters: readonly VoterStanding[]
  /** Replicas wanted. */
  readonly wanted: number
  /** The voter that leads. */
  readonly leaderRaftId?: string | undefined
  /** The voter on the node that decides. */
  readonly ownRaftId: string
  /** Whether a new replica is running and reachable, but not a voter yet. */
  readonly newcomerReady: boolean
}

/** The next step of a repair. The node plans a step only after Raft has committed the previous one. */
export type RepairMove =
  | { readonly kind: 'nothing' }
  /** A newcomer must be found before anything else. */
  | { readonly kind: 'seek' }
  | { readonly kind: 'remove'; readonly raftId: string; readonly why: 'dead' | 'leaving' | 'surplus' }
  | { readonly kind: 'join' }
  /** A replica must catch up first. */
  | { readonly kind: 'wait' }

/**
 * Decides the next step. A dead voter is removed when the new replica is up, but before it joins, so the same live voters form
 * the quorum all the time. A live voter is removed only after the new replica has caught up.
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
 * Whether this voter, whose node is dead, still leads a cluster of two. Then a third replica must join first. A leader that
 * removes itself may stop before the follower has that entry. Neither could win an election then: the old leader is no longer a
 * member, and the follower's log is behind.
 */
const isLeaderOfTwo = ({ voters, leaderRaftId }: RepairFacts, voter: VoterStanding | undefined): boolean =>
  voters.length === 2 && voter !== undefined && voter.raftId === leaderRaftId

/**
 * Removes a dead voter, or waits while too many other voters are still starting. The rqlited of a dead node may still run and be
 * part of the quorum. Without it, the leader could depend on a starting replica whose new address it does not know.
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
  // A replica that does not serve yet may still request to join, and would be a voter again after its removal.
  if (!goes.caughtUp) return { kind: 'wait' }
  const serving = stay.filter((voter) => voter.caughtUp && voter.condition !== 'away').length
  // The remaining voters form the quorum at once. More than half of them must be up and have all the data.
  if (serving <= stay.length / 2 || (goes.condition === 'leaving' && serving < stay.length)) return { kind: 'wait' }
  return { kind: 'remove', raftId: goes.raftId, why: goes.condition === 'leaving' ? 'leaving' : 'surplus' }
}

/** Order of removal: leaving voters, then missed ones. The leader's own replica comes last. */
const rank = ({ raftId, condition }: VoterStanding, ownRaftId: string): number => {
  if (condition === 'leaving') return raftId === ownRaftId ? 1 : 0
  if (condition === 'away') return 2
  return raftId === ownRaftId ? 4 : 3
}

/** An order that all nodes agree on. */
export const byId = (a: { readonly raftId: string }, b: { readonly raftId: string }): number =>
  compareText(a.raftId, b.raftId)
