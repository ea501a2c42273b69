import { effectiveReplicas, pendingMove, wantedReplicas } from '@dbcluster/metadata'
import { type DatabaseRecord, DbClusterError } from '@dbcluster/protocol'
import type { CallerRequest } from '../caller-requests.js'
import { notFound, type Steps } from '../database/operating.js'
import { refusalOf } from '../database/placement/refusal.js'
import { majorsOf, type NetworkView, standingsOf } from '../database/placement/repair-facts.js'
import { byId, type VoterStanding } from '../database/placement/repair-plan.js'
import { candidateOf, worstPlacedFirst } from '../database/placement/spread.js'

/** The time limit for the replica's current node to accept the move. */
const LIMIT_MS = 10_000

/** Handles an operator's request to move a replica. Answers as soon as the move has begun. The database's record shows when the move is complete. */
export function* moving(view: NetworkView, request: CallerRequest<'move'>): Steps {
  const { context } = view
  const { name, to } = request
  const untilMs = context.nowMs + LIMIT_MS
  let source: VoterStanding | undefined
  for (;;) {
    const record = context.usable(name)
    if (record === undefined) return notFound(name)
    const move =
      source === undefined
        ? pendingMove(record)
        : { from: source.peerId, ...record.replicas[source.peerId]?.value.move }
    // If this move is already in the record, the request has succeeded.
    if (move?.to === to && move.from === (request.from ?? move.from)) return { details: { from: move.from } }
    const chosen = chooseSource(view, record, source === undefined ? request : { ...request, from: source.peerId })
    if (chosen instanceof DbClusterError) return chosen
    source = chosen
    if (context.nowMs >= untilMs)
      return new DbClusterError(
        'OUTCOME_UNKNOWN',
        `${context.labelOf(source.peerId)} did not begin the move within ${LIMIT_MS} ms`,
        {
          hint: 'it may have too many moves in progress, or begin this one late: see the status of the database, then try again',
        },
      )
    context.send(source.peerId, { type: 'DATABASE_MOVE', name, raftId: source.raftId, to })
    yield
  }
}

/** Chooses the replica to move, or returns an error that says why no replica can move. */
const chooseSource = (
  view: NetworkView,
  record: DatabaseRecord,
  { name, to, from }: CallerRequest<'move'>,
): VoterStanding | DbClusterError => {
  const { context } = view
  const stranger = [to, from ?? to].find((peerId) => !context.isMember(peerId))
  if (stranger !== undefined)
    return new DbClusterError('NODE_NOT_FOUND', `${stranger} is not a node of this network`, {
      hint: '`dbcluster node list` shows the nodes',
    })
  const voters = standingsOf(view, record)
  const holders = `its replicas are on ${voters.map(({ peerId }) => context.labelOf(peerId)).join(', ')}`
  const target = context.labelOf(to)
  const other = pendingMove(record)
  if (other !== undefined)
    return conflict(
      `a replica of ${name} is moving from ${context.labelOf(other.from)} to ${context.labelOf(other.to)}`,
      'a database moves one replica at a time: try again when that move is over',
    )
  if (effectiveReplicas(record).some(({ peerId }) => peerId === to))
    return conflict(`${target} has a replica of ${name} already`, `choose another node: ${holders}`)
  const major = context.table.node(to)?.info.value.rqliteMajor
  const hasOtherMajor = majorsOf(context, voters).some((own) => own !== major)
  const refusal = refusalOf(context, to) ?? (hasOtherMajor ? 'runs another major version of rqlite' : undefined)
  if (refusal !== undefined)
    return conflict(
      `${target} takes no replica: it ${refusal}`,
      'choose another node; `dbcluster node list` shows them',
    )
  if (voters.length !== wantedReplicas(record) || voters.some(({ condition }) => condition !== 'sound'))
    return conflict(
      `${name} lacks a replica, or its replicas are changing`,
      `try again when \`dbcluster db status ${name}\` shows all of them`,
    )
  const order = worstPlacedFirst([...voters, candidateOf(context, to)])
  const [source] = voters.filter(({ peerId }) => peerId === (from ?? peerId)).sort((a, b) => order(a, b) || byId(a, b))
  return source ?? conflict(`${context.labelOf(from ?? '')} has no replica of ${name}`, holders)
}

const conflict = (message: string, hint: string): DbClusterError => new DbClusterError('CONFLICT', message, { hint })
