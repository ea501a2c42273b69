import {
  type Ballot,
  compareBallots,
  compareText,
  LIMITS,
  type Roster,
  type RosterMember,
  ZERO_BALLOT,
} from '@dbcluster/protocol'
import type { RosterVote } from '../../events.js'

/** The roster with this member added; undefined if the peer is already a member, or the roster is full. */
export const withMember = ({ networkId, epoch, members }: Roster, member: RosterMember): Roster | undefined => {
  if (members.length >= LIMITS.rosterMembers || members.some(({ peerId }) => peerId === member.peerId)) return undefined
  const sorted = [...members, member].sort((a, b) => compareText(a.peerId, b.peerId))
  return { networkId, epoch: epoch + 1, members: sorted }
}

/** The roster without this peer; undefined if the peer is not a member, or is the last one. */
export const withoutMember = ({ networkId, epoch, members }: Roster, peerId: string): Roster | undefined => {
  const others = members.filter((member) => member.peerId !== peerId)
  if (others.length === members.length || others.length === 0) return undefined
  return { networkId, epoch: epoch + 1, members: others }
}

/** The range of epochs for each lineage, far more than it needs. Each recovery of the network begins a new lineage. */
const EPOCHS = 2 ** 32
/** The range of ballot rounds for each lineage. */
const ROUNDS = 1_000_000

/** How often an operator had recovered the network when this epoch began. */
export const lineageOf = (epoch: number): number => Math.floor(epoch / EPOCHS)

/**
 * The roster after an operator has recovered the network: only the survivor, in a new lineage. Its epoch is above all epochs of
 * the old lineage, so returning members adopt it. The epoch has a random part, so two separate recoveries get different ones.
 */
export const rosterOfSurvivor = ({ networkId, epoch }: Roster, survivor: RosterMember, entropy: string): Roster => ({
  networkId,
  epoch: (lineageOf(epoch) + 1) * EPOCHS + Number.parseInt(entropy.slice(-7), 16),
  members: [survivor],
})

/** The lower bound of ballots in an epoch. It grows with each recovery, so a recovered network overrides the decisions of the old majority. */
export const ballotBefore = (epoch: number): Ballot => ({ round: lineageOf(epoch) * ROUNDS, proposer: '' })

/**
 * An acceptor's state after a request for a promise (no `roster`) or for a vote. A promise needs a ballot above the promised one,
 * and a vote needs at least that ballot. Otherwise the state stays, and shows the proposer which ballot blocks it.
 */
export const voteAfter = (
  known: RosterVote | undefined,
  { epoch, ballot, roster }: { readonly epoch: number; readonly ballot: Ballot; readonly roster?: Roster },
): RosterVote => {
  const vote = known?.epoch === epoch ? known : { epoch, promised: ZERO_BALLOT }
  const order = compareBallots(ballot, vote.promised)
  if (order < 0 || (order === 0 && roster === undefined)) return vote
  return { ...vote, promised: ballot, ...(roster === undefined ? {} : { accepted: { ballot, roster } }) }
}
