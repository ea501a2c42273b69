import type { Voter } from './entry.js'
import type { RaftServer } from './raft-server.js'

/**
 * Asks every voter of its own configuration, with a pre-vote, so that a candidate that cannot win disturbs no leader.
 * A voter refuses a candidate that is missing in its configuration, or whose log is behind. While it knows a leader, it refuses
 * all candidates, unless that leader hands over (https://github.com/hashicorp/raft, `requestVote`). Elections are
 * played in one go: their term is above that of everybody who was reached, so nobody voted in it before.
 * @param contact finds the server that answers the candidate at a voter's address
 * @param options.quietUntilMs a vote restarts the voter's election timer, so it does not stand itself before then
 * @returns whether it was elected
 */
export const campaign = (
  candidate: RaftServer,
  contact: (voter: Voter) => RaftServer | undefined,
  options: { readonly handedOver: boolean; readonly quietUntilMs: number },
): boolean => {
  const { log } = candidate
  const voters = log.voters.flatMap((voter) => contact(voter) ?? [])
  const granted = voters.filter((voter) => voter === candidate || grants(voter, candidate, options.handedOver))
  if (granted.length <= log.voters.length / 2) return false
  const term = 1 + Math.max(log.term, ...voters.map((voter) => voter.log.term))
  for (const voter of granted) {
    if (voter.role === 'leader') voter.stepDown(Number.POSITIVE_INFINITY)
    voter.log.term = term
    voter.electionDueMs = Math.max(voter.electionDueMs, options.quietUntilMs)
  }
  return true
}

const grants = (voter: RaftServer, candidate: RaftServer, handedOver: boolean): boolean => {
  const { log, leader } = voter
  if (log.voters.length > 0 && !log.voters.some(({ id }) => id === candidate.id)) return false
  if (leader !== undefined && leader !== candidate && !handedOver) return false
  if (candidate.log.lastTerm !== log.lastTerm) return candidate.log.lastTerm > log.lastTerm
  return candidate.log.lastIndex >= log.lastIndex
}
