import { RESOURCES, type Resource } from '@dbcluster/protocol'
import { type Costs, DECLINED } from './costs.js'
import { type Member, type Pool, takesReplicas } from './pools.js'
import type { Placement } from './report.js'

/** Beyond `exactUpTo`, each step places this share of the databases placed so far. That bounds the work, and the error. */
const STRIDE = 1 / 500
/** Keeps rounding errors from costing the last replica. */
const SLACK = 1e-9

/** A network to fill. */
export interface FillInit {
  /** Sorted by peer id. */
  readonly members: readonly Member[]
  readonly costs: Costs
  /** Databases that lack replicas. `holders` are the nodes that keep theirs. */
  readonly lacking: readonly Placement[]
  readonly replicationFactor: number
  /** The resources that count. */
  readonly resources: readonly Resource[]
  readonly exactUpTo: number
}

/** How many databases fit, and what ends then. */
export interface Filled {
  readonly fits: number
  readonly limit: Resource
}

/** What is left of a pool. */
interface Account {
  readonly resource: Resource
  free: number
  readonly perReplica: number
  readonly perDatabase: number
  /** What the next database takes of it. */
  demand: number
}

interface Host {
  readonly peerId: string
  readonly rank: number
  readonly places: number
  replicas: number
  readonly accounts: readonly Account[]
}

/**
 * Places databases as the coordinator does, until it would refuse one or a node would run out of something. The coordinator takes
 * the nodes with the lowest share of used places, and the lower peer id among equals. With unequal nodes, that can fit fewer databases
 * than the best placement would, so no formula gives the number.
 * @returns `fits` is infinite if these resources cost nothing
 */
export const fill = (init: FillInit): Filled => {
  const { replicationFactor, exactUpTo } = init
  const { accounts, hosts: all } = open(init)
  for (const database of init.lacking) repair(all, database)
  const overdrawn = accounts.find(({ free }) => free < 0)
  if (overdrawn !== undefined) return { fits: 0, limit: overdrawn.resource }
  let hosts = all
  for (let fits = 0; ; ) {
    hosts = hosts.filter((host) => declines(host) === undefined).sort(byLoad)
    if (hosts.length < replicationFactor) return { fits, limit: reasonOfRefusal(all) }
    const chosen = hosts.slice(0, replicationFactor)
    for (const account of accounts) account.demand = account.perDatabase
    for (const host of chosen) for (const account of host.accounts) account.demand += account.perReplica
    let [room, limit]: [number, Resource] = [Number.POSITIVE_INFINITY, 'places']
    for (const { free, demand, resource } of accounts) {
      const enoughFor = demand > 0 ? Math.floor(free / demand + SLACK) : room
      if (enoughFor < room) [room, limit] = [enoughFor, resource]
    }
    if (room < 1) return { fits, limit }
    if (room === Number.POSITIVE_INFINITY) return { fits: room, limit }
    const hasChoice = hosts.length > replicationFactor
    const count = hasChoice ? Math.min(room, fits < exactUpTo ? 1 : Math.ceil(fits * STRIDE)) : room
    for (const account of accounts) account.free -= count * account.demand
    for (const host of chosen) host.replicas += count
    fits += count
  }
}

const open = ({ members, costs, resources }: FillInit): { accounts: readonly Account[]; hosts: Host[] } => {
  const accounts = new Map<Pool, Account>()
  const accountOf = (pool: Pool): Account => {
    const { resource, free, nodes } = pool
    const { replica, database } = costs[resource]
    const fresh = { resource, free, perReplica: replica, perDatabase: nodes * database, demand: 0 }
    const account = accounts.get(pool) ?? fresh
    accounts.set(pool, account)
    return account
  }
  const hosts = members.filter(takesReplicas).map(({ peerId, report: { places, replicas }, pools }, rank) => ({
    ...{ peerId, rank, places, replicas },
    accounts: resources.map((resource) => accountOf(pools[resource])),
  }))
  return { accounts: [...accounts.values()], hosts }
}

const byLoad = (a: Host, b: Host): number => a.replicas / a.places - b.replicas / b.places || a.rank - b.rank

const declines = ({ accounts }: Host): Resource | undefined =>
  accounts.find(({ resource, free, perReplica }) => free < perReplica && DECLINED.has(resource))?.resource

/** The network replaces missing replicas by itself, so their room is not free for new databases. */
const repair = (hosts: Host[], { holders, wanted }: Placement): void => {
  const able = hosts.filter((host) => !holders.includes(host.peerId) && declines(host) === undefined)
  for (const host of able.sort(byLoad).slice(0, wanted - holders.length)) {
    host.replicas += 1
    for (const account of host.accounts) account.free -= account.perReplica
  }
}

/** The reason that most nodes give. */
const reasonOfRefusal = (hosts: readonly Host[]): Resource => {
  const count = (resource: Resource): number => hosts.filter((host) => declines(host) === resource).length
  return RESOURCES.reduce((most, resource) => (count(resource) > count(most) ? resource : most))
}
