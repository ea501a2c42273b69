import type { VoterSet } from '@dbcluster/metadata'
import { SHARED_LOG_SIZES } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'
import { type Candidate, chooseNodes, totalCrowding } from './spread.js'

/** The load that a node may have above the one that it stands in for: a share of that load, and at least some replicas. */
const SLACK = { share: 0.1, replicas: 4.5 } as const

/** A database that needs nodes for more replicas. */
interface Choice<T extends Candidate> {
  readonly candidates: readonly T[]
  readonly staying: readonly Candidate[]
  /** @default 1 */
  readonly count?: number
}

/**
 * Like {@link chooseNodes}. Once the network has a shared log, it prefers the sets of voters that have a log, and then those that have
 * databases. Each further set would need a log of its own.
 */
export const chooseVoters = <T extends Candidate>({ table, config }: CoreContext, choice: Choice<T>): readonly T[] => {
  const sets = table.sharedLogs.length === 0 ? undefined : table.voterSets()
  const withLog = table.sharedLogs.flatMap(({ name }) => sets?.get(name) ?? [])
  return preferSets(choice, sets ? [withLog, sets.values()] : [], 1 / Math.max(1, config.maxDatabases))
}

/**
 * Chooses the emptiest set that is spread as well as the choice of {@link chooseNodes}, and is nearly as empty. Without one, that
 * choice stands. So an empty node gets new sets.
 * @param ranks the sets, those that are preferred most first
 * @param replicaLoad the load of one replica
 */
export const preferSets = <T extends Candidate>(
  { candidates, staying, count = 1 }: Choice<T>,
  ranks: readonly Iterable<VoterSet>[],
  replicaLoad: number,
): readonly T[] => {
  const plain = chooseNodes(candidates, staying, count)
  const size = staying.length + count
  if (candidates.length <= count || !SHARED_LOG_SIZES.includes(size)) return plain
  const crowdingMax = totalCrowding([...staying, ...plain])
  const limits = loadsOf(plain).map((load) => load + Math.max(SLACK.share * load, SLACK.replicas * replicaLoad))
  for (const sets of ranks) {
    let best: { readonly nodes: readonly T[]; readonly load: number } | undefined
    for (const { voters } of sets) {
      if (voters.length !== size || !staying.every(({ peerId }) => voters.includes(peerId))) continue
      const nodes = candidates.filter(({ peerId }) => voters.includes(peerId))
      const load = nodes.reduce((sum, node) => sum + node.load, 0)
      if (nodes.length !== count || (best !== undefined && load >= best.load)) continue
      const isEmptyEnough = loadsOf(nodes).every((one, at) => one <= (limits[at] ?? 0))
      if (isEmptyEnough && totalCrowding([...staying, ...nodes]) <= crowdingMax) best = { nodes, load }
    }
    if (best !== undefined) return best.nodes
  }
  return plain
}

const loadsOf = (nodes: readonly Candidate[]): readonly number[] => nodes.map(({ load }) => load).sort((a, b) => a - b)
