import { effectiveReplicas, wantedReplicas } from '@dbcluster/metadata'
import { DbClusterError } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import type { CoreContext } from '../context.js'
import { type Answer, notFound, type Steps } from '../database/operating.js'
import type { Membership } from '../network/roster/membership.js'
import { withoutMember } from '../network/roster/next-roster.js'
import type { RosterChanges } from '../network/roster/roster-changes.js'
import type { SetBack } from '../network/roster/set-back.js'

/** How long a request may take. */
const LIMIT_MS = 15_000
/** How long a network recovery waits for more data while it collects the votes and promises of the surviving members. */
const SURVIVORS_MS = 3_000

interface Components {
  readonly context: CoreContext
  readonly replicas: { readonly size: number }
  readonly membership: Pick<Membership, 'readSurvivors' | 'recover'>
  readonly rosterChanges: Pick<RosterChanges, 'propose' | 'advancedAtMs'>
  readonly setBack: Pick<SetBack, 'oldMembers'>
}

/** The error for a request that timed out. Its code is `OUTCOME_UNKNOWN`, because other nodes may have received the request. */
const timeout = (what: string, hint: string): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `${what} within ${LIMIT_MS} ms; the change may still take effect`, { hint })

/** Starts or ends the drain of this node. */
export const onDrain = (
  { context, replicas }: Pick<Components, 'context' | 'replicas'>,
  askId: string,
  { on }: CallerRequest<'drain'>,
): void => {
  context.isDraining = on
  context.persist('draining', on ? true : undefined)
  context.log('info', on ? 'This node is being drained' : 'This node takes replicas again', {})
  const details = { draining: on, databases: replicas.size }
  context.answer(askId, { ok: true, details })
}

/** Removes a member from the roster. The member must be down. */
export function* forgetting(
  { context, rosterChanges }: Pick<Components, 'context' | 'rosterChanges'>,
  { peerId }: CallerRequest<'forget'>,
): Steps {
  const node = context.labelOf(peerId)
  if (!context.isMember(peerId))
    return new DbClusterError('NODE_NOT_FOUND', `${peerId} is not a node of this network`, {
      hint: 'it was forgotten already, or never admitted; `dbcluster node list` shows the nodes',
    })
  if (context.isLive(peerId))
    return new DbClusterError('CONFLICT', `${node} is still up, and would join the network again`, {
      hint: 'drain it, stop it, then forget it',
    })
  if (!context.admitted) return context.notAdmitted('forget nodes')
  const untilMs = context.nowMs + LIMIT_MS
  while (context.isMember(peerId)) {
    // Time out only after `LIMIT_MS` without progress. A roster change can be slow, because it copies the stored votes for every database.
    if (context.nowMs >= Math.max(untilMs, rosterChanges.advancedAtMs + LIMIT_MS))
      return timeout(
        `no majority of the network agreed to forget ${node}`,
        'a majority of the members, that one included, must be up; if it is lost for good: `dbcluster network recover`',
      )
    rosterChanges.propose(context.roster && withoutMember(context.roster, peerId))
    yield
  }
  return membersOf(context)
}

/** Makes this node the only member of the network, after a majority was lost or set back. */
export function* recoveringNetwork({
  context,
  membership,
  setBack,
}: Pick<Components, 'context' | 'membership' | 'setBack'>): Steps {
  const hasMajority = (): boolean =>
    context.isMajority(context.liveMembers().length - setBack.oldMembers.length, context.roster?.epoch ?? 0)
  if (hasMajority()) {
    const up = `${context.liveMembers().length} of the ${context.members.length} members are up`
    return new DbClusterError('CONFLICT', `${up}: the network has its majority, and needs no recovery`, {
      hint: 'remove nodes that will not come back with `dbcluster node forget`',
    })
  }
  const { roster, admitted } = context
  if (roster === undefined || !admitted) return context.notAdmitted('recover the network')
  const startedMs = context.nowMs
  const reader = membership.readSurvivors(roster)
  while (context.nowMs < Math.max(startedMs, reader.advancedAtMs) + SURVIVORS_MS && !hasMajority()) yield
  if (context.roster === roster && !hasMajority()) membership.recover(roster)
  return membersOf(context)
}

const membersOf = ({ roster }: CoreContext): Answer => ({
  details: { epoch: roster?.epoch, members: roster?.members.length },
})

/** Changes how many replicas a database has. */
export function* resizing(
  { context }: Pick<Components, 'context'>,
  { name, replicationFactor }: CallerRequest<'setReplication'>,
): Steps {
  const untilMs = context.nowMs + LIMIT_MS
  for (;;) {
    const record = context.usable(name)
    if (record === undefined) return notFound(name)
    if (wantedReplicas(record) === replicationFactor) return { details: { replicationFactor } }
    const nodes = context.members.length
    if (replicationFactor > nodes)
      return new DbClusterError(
        'INSUFFICIENT_NODES',
        `${replicationFactor} replicas need ${replicationFactor} nodes, and the network has ${nodes}`,
        { hint: 'add nodes first', details: { need: replicationFactor, got: nodes } },
      )
    if (context.nowMs >= untilMs)
      return timeout(
        `the leader of ${name} was not reached`,
        'a majority of its replicas must be up: see the status of the database',
      )
    const { clusterId } = record.decree
    for (const { peerId } of effectiveReplicas(record))
      if (context.isLive(peerId)) context.send(peerId, { type: 'DATABASE_RESIZE', name, clusterId, replicationFactor })
    yield
  }
}
