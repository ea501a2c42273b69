import { inheritedOrigin, inheritedSources } from '@dbcluster/metadata'
import { type Decree, finalName, isSharedLog, lifeIdOf, type ReplicaAssignment } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { highestVote, isVoid, voidDecree } from '../../network/consensus/proposal.js'
import { isBootstrapped } from '../../upgrader.js'
import { mayHost } from '../placement/log-hosts.js'
import { chooseVoters } from '../placement/prefer-sets.js'
import { type Candidate, candidateOf, totalCrowding } from '../placement/spread.js'
import type { CreationState } from './creation-state.js'
import { failedReplica, hasGathered } from './generations.js'

/** A creation skips a node after its replica has failed to start this many times. */
const FAILURES_PER_NODE = 2

/** The next step of a proposer after it has collected promises. */
export type Decision =
  /**
   * - `reserving`: propose a new cluster, or continue a proposed cluster that may still form.
   * - `establishing`: request the final votes. This applies if a majority may have given them already, if the cluster has formed,
   *   or if the proposer closes the generation.
   */
  | { readonly phase: 'reserving' | 'establishing'; readonly decree: Decree }
  /** The proposer wanted to close the generation, but no acceptor has voted for a decree. */
  | 'nothing'
  /** No majority has promised, or too few nodes have offered room. */
  | 'tooFewNodes'

/** Chooses what to propose by the rules of Paxos. If those leave a choice, it prefers a reserved cluster to a new one. */
export const decide = (context: CoreContext, creation: CreationState): Decision => {
  const { round, seeding, aim } = creation
  if (!round.isGranted) return 'tooFewNodes'
  const { decree, established } = highestVote(round.tally.votes) ?? {}
  if (decree !== undefined && established) return { phase: 'establishing', decree }
  // Only the request that proposed a cluster from a file may continue that cluster.
  const isOurs = seeding?.clusterIds.has(decree?.clusterId ?? '') ?? decree?.seed === undefined
  if (decree !== undefined && mayGather(context, creation, decree)) {
    if (decree.seed === undefined && hasGathered(creation.record, decree)) return { phase: 'establishing', decree }
    if (isOurs && aim !== undefined) return { phase: 'reserving', decree }
  }
  // If another request reserved this generation to replace a database, close the generation instead of reusing it. The seal and
  // the checks of that request refer to the generation's number.
  if (decree !== undefined && (aim === undefined || (round.slot.after !== undefined && !isOurs)))
    return { phase: 'establishing', decree: voidDecree(decree, round.ballot) }
  if (aim === undefined) return 'nothing'
  const { onMajority, ...wanted } = aim
  const replicas = chooseReplicas(context, creation) ?? (onMajority && chooseMajority(context, creation))
  if (replicas === undefined) return 'tooFewNodes'
  const { slot, ballot } = round
  const { rqliteMajor } = context.config
  const fresh = { generation: slot.generation, ballot, clusterId: context.freshId(), ...wanted, rqliteMajor, replicas }
  const before = context.table.database(creation.name)
  const origin = seeding?.request.beginsLife ? undefined : inheritedOrigin(before)
  const originId = before && origin && lifeIdOf(before)
  const replaces = slot.after
  const ifEmpty = replaces !== undefined && seeding?.request.ifEmpty
  const earlierSources = inheritedSources(context.table.database(finalName(creation.name)))
  return {
    phase: 'reserving',
    decree: {
      ...fresh,
      byFiles: true,
      ...(earlierSources && { earlierSources }),
      ...(origin && { origin }),
      ...(originId && { originId }),
      ...(replaces && { replaces }),
      ...(ifEmpty && { ifEmpty }),
    },
  }
}

/** Whether a reserved cluster can still form. If so, this proposer completes it, even if another node proposed it. */
const mayGather = (context: CoreContext, { abandoned, record }: CreationState, decree: Decree): boolean => {
  if (isVoid(decree) || isBootstrapped(decree) || abandoned.has(decree.clusterId)) return false
  if (failedReplica(record, decree) !== undefined) return false
  return decree.replicas.every(({ peerId }) => context.isLive(peerId))
}

/** The offers, except those of nodes whose replica has failed too often. */
export const usableOffers = (creation: CreationState): readonly ReplicaAssignment[] =>
  creation.round.tally.offers.filter((offer) => failuresOf(creation, offer) < FAILURES_PER_NODE)

const failuresOf = ({ failures }: CreationState, offer: ReplicaAssignment): number =>
  failures.filter(({ peerId }) => peerId === offer.peerId).length

/** Where the replicas of a new cluster go; undefined when the offers are too few. */
export const chooseReplicas = (
  context: CoreContext,
  creation: CreationState,
  count = creation.aim?.replicationFactor,
): ReplicaAssignment[] | undefined => {
  const isOwn = ({ peerId }: ReplicaAssignment): boolean => peerId === context.self.peerId
  const chosen = spreadOver(context, creation, offeringNodes(context, creation), count)?.map(({ offer }) => offer)
  // The local replica comes first, because its node has the seed.
  return chosen && [...chosen.filter(isOwn), ...chosen.filter((offer) => !isOwn(offer))]
}

/**
 * Chooses fewer replicas than wanted, if they are a majority and the absent members could host the rest later. A full node does
 * not count as absent: no repair could use it, so the database would always lack a replica.
 */
export const chooseMajority = (context: CoreContext, creation: CreationState): ReplicaAssignment[] | undefined => {
  const { replicationFactor = 0 } = creation.wanted ?? {}
  const { offers, declined } = creation.round.tally
  const away = context.members.filter(
    ({ peerId }) =>
      mayHost(creation.name, peerId) &&
      !offers.some((offer) => offer.peerId === peerId) &&
      (declined.get(peerId) ?? 'stopping') === 'stopping',
  )
  const count = usableOffers(creation).length
  // A shared log stores the writes of other databases, so its quorum must be a majority of all their voters.
  const stores = isSharedLog(creation.name) ? Math.floor(count / 2) + 1 : count
  const isEnough = stores > replicationFactor / 2 && count + away.length >= replicationFactor
  return isEnough ? chooseReplicas(context, creation, count) : undefined
}

/** Whether offers from `peerIds` would spread the replicas better than the offers so far. False while the offers are too few. */
export const wouldSpreadBetter = (
  context: CoreContext,
  creation: CreationState,
  peerIds: readonly string[],
): boolean => {
  const offering = offeringNodes(context, creation)
  const present = spreadOver(context, creation, offering)
  const possible = spreadOver(context, creation, [
    ...offering,
    ...peerIds
      .filter((peerId) => mayHost(creation.name, peerId))
      .map((peerId) => candidateOf(context, peerId, context.host)),
  ])
  return present !== undefined && possible !== undefined && totalCrowding(possible) < totalCrowding(present)
}

const offeringNodes = (context: CoreContext, creation: CreationState) =>
  usableOffers(creation).map((offer) => {
    const node = candidateOf(context, offer.peerId, offer.host)
    return { ...node, offer, load: node.load + failuresOf(creation, offer) }
  })

/** Chooses `count` nodes. For a database from a file, this node is always the first. @returns undefined when the nodes are too few */
const spreadOver = <T extends Candidate>(
  context: CoreContext,
  { aim }: CreationState,
  nodes: readonly T[],
  count = aim?.replicationFactor ?? 0,
): readonly T[] | undefined => {
  const seed = aim?.seed
  const own = nodes.filter(({ peerId }) => seed !== undefined && peerId === context.self.peerId)
  const others = nodes.filter((node) => !own.includes(node))
  const chosen = [...own, ...chooseVoters(context, { candidates: others, staying: own, count: count - own.length })]
  return chosen.length < count || (seed !== undefined && own.length === 0) ? undefined : chosen
}
