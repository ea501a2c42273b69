import { DbClusterError } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { chooseMajority, usableOffers } from './creation-decision.js'
import type { CreationState } from './creation-state.js'
import { otherSeeder } from './generations.js'

/** The error when too few nodes promised or offered room. It lists why the other nodes did not. */
export const tooFewNodes = (context: CoreContext, creation: CreationState): DbClusterError => {
  const { name, wanted, failures, round } = creation
  const failure = failures.at(-1)
  const { declined } = round.tally
  const { peerId: own } = context.self
  // More nodes would not help if the node with the file has failed, or if the file is bad and fails on every node.
  const hasRoom = round.isGranted && round.tally.offers.length >= (wanted?.replicationFactor ?? 0) && !declined.has(own)
  if (wanted?.seed !== undefined && failure !== undefined && (failure.peerId === own || hasRoom))
    return gaveUp(context, creation)
  if (wanted?.seed !== undefined && declined.has(own)) {
    const elsewhere =
      'or use another node: a database begins on the node that has its template, its source or its file, and else on the node that got the request'
    const hint = [...adviceForReasons(new Set([declined.get(own)])), elsewhere].join('; ').replace(/^or /, '')
    const reason = round.busy.includes(own) ? 'it is still removing an earlier one' : declined.get(own)
    const message = `this node cannot hold a replica of ${name}: ${reason}`
    // A client retries `SHUTTING_DOWN` by itself, and then reaches another node.
    return new DbClusterError(reason === 'stopping' ? 'SHUTTING_DOWN' : 'INSUFFICIENT_NODES', message, { hint })
  }
  const members = context.members.map(({ peerId }) => peerId)
  const majority = Math.floor(members.length / 2) + 1
  const { replicationFactor } = wanted ?? context.config
  const need = round.isGranted ? replicationFactor : Math.max(replicationFactor, majority)
  const got = usableOffers(creation).length
  const label = (peerId: string): string => context.labelOf(peerId)
  const reasons = [
    ...round.tally.reasons(members, label),
    ...round.busy.map((peerId) => `${label(peerId)} is still removing an earlier replica of ${name}`),
    members.length < replicationFactor && `the network has ${members.length} node${members.length === 1 ? '' : 's'}`,
    failure !== undefined && `a replica failed: ${failure.error} (on ${label(failure.peerId)})`,
  ].filter((reason) => reason !== false)
  const why = reasons.length === 0 ? '' : ` (${reasons.join('; ')})`
  const message = `insufficient nodes responded: got ${got}, need ${need}${why}`
  const hint = round.isGranted
    ? adviceForRoom(creation, { got, members: members.length, need }) + adviceForMajority(context, creation)
    : `bring back the nodes that are down: a new database needs a majority of the ${members.length} nodes, whatever database.replication_factor is`
  const offered = round.tally.offers.map(({ peerId }) => peerId)
  const details = { got, need, offered, declined: Object.fromEntries(declined) }
  return new DbClusterError('INSUFFICIENT_NODES', message, { hint, details })
}

/** Advice for each cause that applies. It suggests fewer replicas only if the network is smaller than the replication factor. */
const adviceForRoom = (
  { round }: CreationState,
  { got, members, need }: Record<'got' | 'members' | 'need', number>,
): string => {
  if (round.busy.length > 0)
    return 'send the request again when the removal has ended; if it does not end, see the log of that node'
  const advice = [
    ...adviceForReasons(new Set(round.tally.declined.values())),
    'start more nodes, or bring back those that are down',
    members < need && got === members && `set database.replication_factor to at most ${got}`,
  ]
  return advice.filter((one) => one !== false).join('; or ')
}

const adviceForReasons = (reasons: ReadonlySet<string | undefined>): readonly string[] =>
  [
    reasons.has('full') && 'delete databases, or raise database.max_databases on the nodes that are full',
    reasons.has('no_ports') && 'widen the port ranges of the nodes that have no free ports',
    reasons.has('disk') && 'make room on the disks that are full',
  ].filter((one) => one !== false)

/** Suggests `create_on_majority`, but only if this creation would have succeeded with it. */
const adviceForMajority = (context: CoreContext, creation: CreationState): string => {
  if (creation.wanted?.onMajority || chooseMajority(context, creation) === undefined) return ''
  return '; or set database.create_on_majority, which creates it with fewer replicas and adds the rest when a node returns'
}

/** Too few nodes answered to know whether the database was made from the file. */
export const undecided = (name: string, cause: DbClusterError): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', `${name} may have been made from the file, or not: ${cause.message}`, {
    hint: 'see what the database holds once a majority of the nodes is up, then import the file again if need be',
    cause,
  })

/** The error when `ensure` gets the name of a missing shared log. Only `createLog` knows its voters. */
export const noSuchLog = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_NOT_FOUND', `the shared log ${name} does not exist`)

/** The error when the caller has cancelled a creation from a file. */
export const cancelled = (name: string): DbClusterError =>
  new DbClusterError('CANCELLED', `${name} was not made from the file: the caller cancelled that`)

/** A node makes this database from a file. Until that ends, no other node creates this name. */
export const beingSeeded = (context: CoreContext, name: string): DbClusterError => {
  const node = otherSeeder(context, name) ?? context.self.peerId
  return new DbClusterError('CREATION_FAILED', `${name} is being made from a file on ${context.labelOf(node)}`, {
    hint: 'send the request again in a moment; large files take a while',
  })
}

/** The error when no attempt has formed a cluster. */
export const gaveUp = (context: CoreContext, creation: CreationState): DbClusterError => {
  if (otherSeeder(context, creation.name) !== undefined) return beingSeeded(context, creation.name)
  const failure = creation.failures.at(-1)
  const why = failure
    ? `${failure.error} (on ${context.labelOf(failure.peerId)})`
    : `its replicas were not ready within ${context.config.creationTimeoutMs} ms (phase ${creation.round.phase})`
  return new DbClusterError('CREATION_FAILED', `creating ${creation.name} failed: ${why}`, {
    hint: 'see the logs of the nodes that were chosen for the replicas, then send the request again',
  })
}

/**
 * Whether the error of another proposer also applies to the callers on this node. The listed codes concern only that proposer's
 * request: its time limit, its cancellation or its file.
 */
export const appliesToAll = ({ code }: DbClusterError): boolean =>
  !['CREATION_FAILED', 'CANCELLED', 'CONFLICT', 'DATABASE_PROTECTED', 'DATABASE_READ_ONLY'].includes(code)
