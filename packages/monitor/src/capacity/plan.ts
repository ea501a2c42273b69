import { type CapacityPlan, type CapacityWish, LIMITS, RESOURCES, type Resource } from '@dbcluster/protocol'
import { counted } from '../words.js'
import { byResource, costsOf, diskFor, type Figures } from './costs.js'
import { type Member, takesReplicas } from './pools.js'
import type { CapacitySettings } from './report.js'

/** A plan uses this much of each resource at most. The rest is for peaks, imports and uneven placement. */
export const PLANNED_SHARE = 0.8

/** The configuration advises two ports in each range for each awake replica. */
const PORTS_PER_AWAKE = 2
const DEFAULT_RANGES = { http: 5001, raft: 7001, size: 999 }
/** Larger ranges begin above the usual ports of other services, and end below Linux's ports for outgoing connections (32768). */
const WIDE_RANGES = { http: 10_000, raft: 21_200, size: 11_200 }
/** One of these is kept for repairs. */
const AWAKE_MAX = WIDE_RANGES.size / PORTS_PER_AWAKE
/** The largest `max_databases` of a plan. A node that is so full needs over a minute to start. */
const REPLICAS_MAX = 200_000
const TESTED_REPLICAS = 100_000
/** `max_databases` is rounded up to a multiple of this. */
const REPLICAS_STEP = 100
const TESTED_SIZE_BYTES = 2_000_000_000

/** What a plan starts from. */
export interface PlanInit {
  readonly members: readonly Member[]
  readonly figures: Figures
  readonly settings: CapacitySettings
}

/** What a load needs, on nodes like the smallest present ones, each on a machine of its own. */
export const planFor = (wish: CapacityWish, init: PlanInit): CapacityPlan => {
  const { databases, awakeShare = init.figures.awakeShare, sizeBytes } = wish
  const { replicationFactor } = init.settings
  const replicaDisk = sizeBytes === undefined ? init.figures.replicaDisk : diskFor(sizeBytes, awakeShare)
  const costs = costsOf({ ...init.figures, replicaDisk })
  const perReplica = byResource((resource) => costs[resource].replica + awakeShare * costs[resource].awake)
  const offered = offeredBy(init)
  const fixed = byResource((resource) => costs[resource].base + databases * costs[resource].database)
  const most = byResource((resource) => {
    const free = PLANNED_SHARE * offered[resource] - fixed[resource]
    return free <= 0 ? 0 : Math.floor(free / perReplica[resource])
  })
  // More nodes do not help against these.
  const tooSmall = RESOURCES.filter((resource) => most[resource] < 1)
  const tightest = RESOURCES.filter((resource) => most[resource] >= 1).reduce((a, b) => (most[b] < most[a] ? b : a))
  const isBound = most[tightest] < databases
  // With at most as many zones as replicas, every zone gets an equal part of them, and replaces a lost node by itself.
  const zones = new Set(init.members.filter(takesReplicas).map(({ report }) => report.zone)).size || 1
  const groups = zones <= replicationFactor ? zones : 1
  const perGroup = (databases * replicationFactor) / groups
  const survivors = Math.ceil(perGroup / most[tightest])
  const nodes = isBound ? groups * (survivors + 1) : replicationFactor
  const replicas = isBound ? Math.ceil(perGroup / survivors) : databases
  const places = Math.ceil(replicas / PLANNED_SHARE / REPLICAS_STEP) * REPLICAS_STEP
  const maxAwake = maxAwakeFor({ places, awake: replicas * awakeShare }, init.members)
  const ranges = rangesFor(maxAwake)
  const totals = { ...offered, places, ports: ranges.size }
  const plan = {
    databases,
    awake_share: awakeShare,
    size_bytes: sizeBytes ?? Math.round(init.figures.dataBytes),
    nodes,
    max_awake: maxAwake,
    first_limit: tooSmall[0] ?? (isBound ? tightest : null),
    per_node: byResource((resource) => {
      const used = fixed[resource] + replicas * perReplica[resource]
      return { used: resource === 'processor' ? used : Math.round(used), total: totals[resource] }
    }),
    configuration: [
      'database:',
      `  replication_factor: ${replicationFactor}`,
      `  max_databases: ${places}`,
      `  max_awake: ${maxAwake}`,
      `  port_range_http_start: ${ranges.http}`,
      `  port_range_http_end: ${ranges.http + ranges.size - 1}`,
      `  port_range_raft_start: ${ranges.raft}`,
      `  port_range_raft_end: ${ranges.raft + ranges.size - 1}`,
      '',
    ].join('\n'),
  }
  return { ...plan, warnings: [...warningsFor(plan, tooSmall, init), ...zoneWarnings(zones)] }
}

/** Enough for the awake replicas of the plan and for a repair. A higher limit that the present nodes have stays. */
const maxAwakeFor = (
  { places, awake }: { readonly places: number; readonly awake: number },
  members: readonly Member[],
): number => {
  const present = Math.min(AWAKE_MAX, ...members.map(({ report }) => report.maxAwake))
  return Math.min(places, Math.max(present, Math.ceil(awake / PLANNED_SHARE) + 1))
}

/** What one node can have at most. The room for replicas and the ports are only settings, with upper limits. */
const offeredBy = ({ members, figures }: PlanInit): Record<Resource, number> => {
  const hosts = members.some(takesReplicas) ? members.filter(takesReplicas) : members
  const least = (of: (member: Member) => number): number => Math.min(...hosts.map(of))
  const replicasOn = ({ pools }: Member): number =>
    members.reduce((sum, other) => sum + (other.pools.disk === pools.disk ? other.report.replicas : 0), 0)
  return {
    places: REPLICAS_MAX,
    ports: AWAKE_MAX - 1,
    memory: least(({ pools }) => pools.memory.total),
    processor: least(({ pools }) => pools.processor.total),
    // Other files stay on the disk. The present replicas are a part of the planned ones.
    disk: least((member) => {
      const { free, total } = member.pools.disk
      return Math.min(total, Math.round(free + replicasOn(member) * figures.replicaDisk))
    }),
  }
}

const rangesFor = (maxAwake: number): typeof DEFAULT_RANGES => {
  const size = PORTS_PER_AWAKE * maxAwake
  return size <= DEFAULT_RANGES.size ? DEFAULT_RANGES : { ...WIDE_RANGES, size }
}

const zoneWarnings = (zones: number): readonly string[] => [
  ...(zones === 2 ? ['With two zones, the loss of one stops databases. Use three.'] : []),
  ...(zones > 1 ? ['Spread the nodes evenly over the zones.'] : []),
]

const warningsFor = (
  plan: Required<Omit<CapacityPlan, 'warnings' | 'store_requests'>>,
  tooSmall: readonly Resource[],
  { members, figures, settings }: PlanInit,
): readonly string[] => {
  const { nodes, databases, per_node: each } = plan
  const { replicationFactor, databasesPerApp } = settings
  const ranges = rangesFor(plan.max_awake)
  const mayWake = Math.min(plan.max_awake, each.places.used) - each.places.used * plan.awake_share
  return [
    ...tooSmall.map((resource) =>
      each[resource].used > each[resource].total
        ? `No number of these nodes is enough: each needs more ${resource}.`
        : `Each node would have little ${resource} left, and more nodes do not change that.`,
    ),
    nodes > LIMITS.rosterMembers &&
      `A network has at most ${LIMITS.rosterMembers} nodes. Use ${plan.first_limit === 'ports' || plan.first_limit === 'places' ? '' : 'larger machines, or '}several networks (docs/architecture.md).`,
    each.places.used > TESTED_REPLICAS &&
      `The largest tested number of replicas on one node is ${TESTED_REPLICAS.toLocaleString('en')}.`,
    replicationFactor < 3 && `With replication factor ${replicationFactor}, databases stop when a node is lost.`,
    replicationFactor >= 3 &&
      nodes === replicationFactor &&
      `With ${nodes} nodes, the databases keep working when one is lost. A further node is needed to replace its replicas.`,
    !settings.sleeps &&
      plan.awake_share < 1 &&
      'Databases never sleep in this network. Set database.hibernation_timeout above 0.',
    tooSmall.length === 0 &&
      each.memory.used + mayWake * figures.awakeMemory > each.memory.total &&
      `With ${plan.max_awake} replicas awake, a node runs out of memory. Lower database.max_awake.`,
    ranges !== DEFAULT_RANGES &&
      `The default port ranges are too small. Let the nodes reach each other on ports ${ranges.raft}-${ranges.raft + ranges.size - 1}.`,
    databases > databasesPerApp &&
      `One app may have ${counted(databasesPerApp, 'database')}. For more, raise limits.databases_per_app.`,
    plan.size_bytes > TESTED_SIZE_BYTES && 'The largest tested size of a database is 2 GB.',
    members.some(({ pools }) => pools.memory.nodes > 1) &&
      'Some of the present nodes share a machine. The plan gives each node such a machine of its own.',
  ].filter((warning) => warning !== false)
}
