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

/** The roster with this member; undefined where its peer is in it already, or the roster is full. */
export const withMember = ({ networkId, epoch, members }: Roster, member: RosterMember): Roster | undefined => {
  if (members.length >= LIMITS.rosterMembers || members.some(({ peerId }) => peerId === member.peerId)) return undefined
  const sorted = [...members, member].sort((a, b) => compareText(a.peerId, b.peerId))
  return { networkId, epoch: epoch + 1, members: sorted }
}

/** The roster without this peer; undefined where that is no member, or the last one. */
export const withoutMember = ({ networkId, epoch, members }: Roster, peerId: string): Roster | undefined => {
  const others = members.filter((member) => member.peerId !== peerId)
  if (others.length === members.length || others.length === 0) return undefined
  return { networkId, epoch: epoch + 1, members: others }
}

/** Epochs between two recoveries of the network by an operator: more than are ever needed. */
const EPOCHS = 2 ** 32
/** Ballots for one name between two recoveries. */
const ROUNDS = 1_000_000

/** How often an operator had recovered the network when this epoch began. */
const historyOf = (epoch: number): number => Math.floor(epoch / EPOCHS)

/**
 * The roster after an operator gave up a lost majority: this member alone, in a new history. Its epoch is above all that the
 * old history can reach, so members that come back follow it. It is random, so that two survivors that are recovered apart
 * never use the same one.
 */
export const rosterOfSurvivor = ({ networkId, epoch }: Roster, survivor: RosterMember, entropy: string): Roster => ({
  networkId,
  epoch: (historyOf(epoch) + 1) * EPOCHS + Number.parseInt(entropy.slice(-7), 16),
  members: [survivor],
})

/** Ballots of an epoch are above this one: what a recovered network decides prevails over what the old majority did. */
export const ballotBefore = (epoch: number): Ballot => ({ round: historyOf(epoch) * ROUNDS, proposer: '' })

/**
 * What an acceptor has promised and accepted for this epoch once it was asked: without a roster in phase 1, with it in phase 2. A promise
 * needs a higher ballot than all before, and a vote needs at least the same ballot: otherwise nothing changes, and the proposer sees which ballot
 * stands in its way.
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
