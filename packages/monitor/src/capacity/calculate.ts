import {
  type CapacityResult,
  type CapacityWish,
  compareText,
  type Headroom,
  type NodeCapacity,
  RESOURCES,
  type Resource,
} from '@dbcluster/protocol'
import { counted } from '../words.js'
import { byResource, type Costs, costsOf, figuresOf, sumOf } from './costs.js'
import { type FillInit, fill } from './fill.js'
import { nodeLoss } from './node-loss.js'
import { PLANNED_SHARE, planFor } from './plan.js'
import { type Member, membersOf, takesReplicas } from './pools.js'
import { type CapacityFacts, countOf, type PlacedDatabase } from './report.js'
import { measuredRequests, plannedRequests } from './store-requests.js'
import { wakeRate } from './wake-rate.js'
import { zoneLoss } from './zone-loss.js'

/** A disk that lasts longer counts as not growing. */
const FORECAST_MAX_MS = 10 * 365 * 86_400_000

const ENDS_FIRST: Readonly<Record<Resource, string>> = {
  places: 'Places end first.',
  ports: 'Ports end first.',
  memory: 'Memory ends first.',
  processor: 'The processor ends first.',
  disk: 'The disk ends first.',
}

/** What is used and what still fits; with a wish also a plan. It reads nothing but its arguments. */
export const calculateCapacity = (facts: CapacityFacts, wish?: CapacityWish): CapacityResult => {
  const { settings, databases, silent, nowMs } = facts
  const { figures, basis } = figuresOf(facts)
  const costs = costsOf(figures)
  const members = membersOf(facts, figures)
  const nodes = members
    .map((member) => nodeCapacity(member, costs, nowMs))
    .sort((a, b) => compareText(a.name, b.name) || compareText(a.peer_id, b.peer_id))
  const lacking = lackingOf(facts)
  const obstacle = obstacleOf(members, facts)
  const { replicationFactor } = settings
  // With too few nodes, the resources show what the present nodes can take once the others are there.
  const hosts = members.filter(takesReplicas).length
  const room = networkRoom({ members, costs, lacking, replicationFactor: Math.min(replicationFactor, hosts || 1) })
  const network = {
    ...room,
    ...(obstacle !== undefined && { first_limit: null, fits: 0 }),
    disk_full_at: nodes.flatMap((node) => node.disk_full_at ?? []).sort()[0] ?? null,
  }
  const zones = zoneLoss(facts)
  const wakes = wakeRate(members)
  const requests = measuredRequests(facts)
  const plan = wish && planFor(wish, { members, figures, settings })
  const ofPlan = plan && plannedRequests(plan, settings)
  const planned = { name: 'most that a plan uses of a resource', value: PLANNED_SHARE, unit: 'share' } as const
  return {
    summary: obstacle ?? `${moreFit(room.fits)} ${ENDS_FIRST[room.first_limit]}`,
    databases: countOf(databases),
    replication_factor: replicationFactor,
    network,
    nodes,
    node_loss: nodeLoss(nodes, databases, settings.replacementsAtOnce),
    ...(zones && { zone_loss: zones }),
    ...(wakes && { wakes }),
    ...(requests && { store_requests: requests }),
    basis: wish === undefined ? basis : [...basis, { ...planned, measured: false }],
    ...(plan && { plan: { ...plan, ...(ofPlan && { store_requests: ofPlan }) } }),
    silent_nodes: silent,
  }
}

/** Nodes that share a pool get equal parts of what is free. */
const nodeCapacity = (member: Member, costs: Costs, nowMs: number): NodeCapacity => {
  const { peerId, report, pools, used } = member
  const resources = byResource((resource) => {
    const { total, free, nodes, perReplica } = pools[resource]
    const cost = perReplica + costs[resource].database
    const fits = cost === 0 ? null : Math.floor(free / nodes / cost)
    return { used: used[resource], total, fits: resource === 'places' && report.draining ? 0 : fits }
  })
  const fitsOf = (resource: Resource): number => resources[resource].fits ?? Number.POSITIVE_INFINITY
  const first = RESOURCES.reduce((a, b) => (fitsOf(b) < fitsOf(a) ? b : a))
  const growth = report.diskGrowthBytesPerSecond ?? 0
  const leftMs = growth > 0 ? (1_000 * report.disk.freeBytes) / growth : Number.POSITIVE_INFINITY
  return {
    ...{ peer_id: peerId, name: report.name, replicas: report.replicas, awake: report.awake, resources },
    max_awake: report.maxAwake,
    first_limit: first,
    fits: fitsOf(first),
    disk_full_at: leftMs > FORECAST_MAX_MS ? null : new Date(nowMs + leftMs).toISOString(),
  }
}

const networkRoom = (init: FillInit): Omit<Headroom, 'disk_full_at'> => {
  const filled = fill(init)
  const { fits, limit } = filled
  const resources = byResource((resource) => {
    const pools = [...new Set(init.members.map((member) => member.pools[resource]))]
    const alone = resource === limit ? fits : filled.alone[resource]
    return {
      used: sumOf(pools, ({ used }) => used),
      total: sumOf(pools, ({ total }) => total),
      fits: Number.isFinite(alone) ? Math.max(fits, alone) : null,
    }
  })
  return { resources, first_limit: limit, fits }
}

/** Replicas on silent and draining nodes will move to the others. */
const lackingOf = ({ databases, reports }: CapacityFacts): readonly PlacedDatabase[] => {
  const stays = (peerId: string): boolean => reports.get(peerId)?.draining === false
  return databases
    .map((placed) => ({ ...placed, holders: placed.holders.filter(stays) }))
    .filter(({ holders, wanted }) => holders.length < wanted)
}

/** Why no database can be created, whatever is free. */
const obstacleOf = (members: readonly Member[], { silent, settings }: CapacityFacts): string | undefined => {
  const all = members.length + silent.length
  if (members.length <= silent.length)
    return `No database can be created: that needs a majority of the ${all} nodes, and only ${members.length} answered.`
  const hosts = members.filter(takesReplicas).length
  if (hosts >= settings.replicationFactor) return undefined
  return `No database can be created: it needs ${counted(settings.replicationFactor, 'node')}, and ${hosts} can take replicas.`
}

const moreFit = (fits: number): string =>
  fits === 0 ? 'No more databases fit.' : `${counted(fits, 'more database')} ${fits === 1 ? 'fits' : 'fit'}.`
