import { compareText } from '@dbcluster/protocol'
import { type Candidate, worstPlacedFirst } from './spread.js'

/**
 * - `sound`: its node is well.
 * - `away`: its node is missed, but not (yet) taken for dead: it may come back.
 * - `leaving`: its node is well and is being emptied, or the replica is being moved.
 * - `dead`: its node is dead or forgotten, or its store or directory is lost: it will never answer again.
 */
export type VoterCondition = 'sound' | 'away' | 'leaving' | 'dead'

/** One voter of Raft's committed configuration. */
export interface VoterStanding extends Candidate {
  readonly raftId: string
  readonly condition: VoterCondition
  /** Its node reports that it serves all committed writes. */
  readonly caughtUp: boolean
  /** It is lost, and has had several addresses. Its node may have no other port for a newcomer until it is removed. */
  readonly barsPorts?: boolean
  /** The node that it is being moved to. */
  readonly movesTo?: string
}

/** What a repair is decided on. */
export interface RepairFacts {
  readonly voters: readonly VoterStanding[]
  /** Replicas wanted. */
  readonly wanted: number
  /** The voter that leads. */
  readonly leaderRaftId?: string | undefined
  /** The voter on the node that decides. */
  readonly ownRaftId: string
  /** A newcomer's rqlited is up and was reached from here; it is no voter yet. */
  readonly newcomerReady: boolean
}

/** The next step towards the wanted replicas; one at a time, each seen committed before the next is thought of. */
export type RepairMove =
  | { readonly kind: 'nothing' }
  /** A newcomer must be found before anything else. */
  | { readonly kind: 'seek' }
  | { readonly kind: 'remove'; readonly raftId: string; readonly why: 'dead' | 'leaving' | 'surplus' }
  | { readonly kind: 'join' }
  /** A replica must catch up first. */
  | { readonly kind: 'wait' }

/**
 * Decides the next step. A dead voter goes before the newcomer comes, so that the same live ones make the quorum all
 * the time, and only once the newcomer is up; a live voter that leaves goes after the newcomer has caught up.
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
 * Whether this dead node's rqlited leads one other voter. A leader that removes itself may stop before the other voter has that
 * entry. Then neither gets a vote: one is in no configuration, and the other's log is behind. So a third replica joins first.
 */
const isLeaderOfTwo = ({ voters, leaderRaftId }: RepairFacts, voter: VoterStanding | undefined): boolean =>
  voters.length === 2 && voter !== undefined && voter.raftId === leaderRaftId

/**
 * The rqlited of a dead node may still run, and make the quorum. Without it, the leader could need a replica that it has not reached yet,
 * at an old address. So the removal waits until that replica serves, or counts as dead too.
 */
const removalOf = (dead: VoterStanding, voters: readonly VoterStanding[]): RepairMove => {
  const stay = voters.filter((voter) => voter !== dead)
  const starting = stay.filter(({ condition, caughtUp }) => condition !== 'dead' && !caughtUp)
  return starting.length < stay.length / 2 ? { kind: 'remove', raftId: dead.raftId, why: 'dead' } : { kind: 'wait' }
}

const surplusMove = ({ voters, ownRaftId }: RepairFacts, dead: readonly VoterStanding[]): RepairMove => {
  const [firstDead] = dead
  if (firstDead !== undefined) return removalOf(firstDead, voters)
  const byPlace = worstPlacedFirst(voters)
  const order = [...voters].sort(
    (a, b) =>
      rank(a, ownRaftId) - rank(b, ownRaftId) || Number(a.caughtUp) - Number(b.caughtUp) || byPlace(a, b) || byId(a, b),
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
