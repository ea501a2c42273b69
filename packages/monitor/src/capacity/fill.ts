import { RESOURCES, type Resource } from '@dbcluster/protocol'
import { byResource, type Costs, DECLINED, sumOf } from './costs.js'
import { type Member, type Pool, takesReplicas } from './pools.js'
import type { PlacedDatabase } from './report.js'

/** Databases that are placed one by one. If more fit, the answer is an estimate. */
const EXACT_MAX = 50_000
/** A resource with room for this many databases sets no limit. */
const ENDLESS = 2 ** 36
/** A shared zone counts more than any number of shared hosts. */
const ZONE_WEIGHT = 100
/** Keeps rounding errors from costing the last replica. */
const SLACK = 1e-9

/** A network to fill. */
export interface FillInit {
  /** Sorted by peer id. */
  readonly members: readonly Member[]
  readonly costs: Costs
  /** Databases that lack replicas. `holders` are the nodes that keep theirs. */
  readonly lacking: readonly PlacedDatabase[]
  readonly replicationFactor: number
}

/** How many databases fit, and what ends then. */
export interface Filled {
  readonly fits: number
  readonly limit: Resource
  /** About how many would fit if only one resource counted. Infinite if it costs nothing. */
  readonly alone: Readonly<Record<Resource, number>>
}

/** What is left of a pool. */
interface Account {
  readonly resource: Resource
  readonly isDeclined: boolean
  /** Without what the new databases take by `perDatabase`. */
  free: number
  readonly perReplica: number
  readonly perDatabase: number
}

interface Site {
  readonly peerId: string
  readonly zone: string | undefined
  readonly address: string
}

interface Host extends Site {
  readonly rank: number
  readonly places: number
  replicas: number
  readonly accounts: readonly Account[]
}

/**
 * Places databases as the coordinator does, until it would refuse one or a node would run out of something. The coordinator spreads
 * the replicas over zones, then hosts. Among equals it takes the lowest used share of `max_databases`, and then the lower peer id. With unequal
 * nodes, that can fit fewer databases than the best placement would, so no formula gives the number.
 */
export const fill = (init: FillInit): Filled => {
  const { replicationFactor } = init
  const hosts = hostsOf(init)
  const queue = hosts.filter((host) => declines(host) === undefined).sort(byLoad)
  // The network replaces missing replicas by itself, so their room is not free for new databases.
  const sites = init.members.map((member) => siteOf(member, init))
  for (const { holders, wanted, count = 1 } of init.lacking) {
    const staying = sites.filter(({ peerId }) => holders.includes(peerId))
    for (let left = count; left > 0; left -= 1) if (place(queue, wanted - holders.length, staying).length === 0) break
  }
  const alone = byResource((resource) => estimate(hosts, resource, replicationFactor))
  let [most, limit]: [number, Resource] = [Number.POSITIVE_INFINITY, 'places']
  const watch = ({ accounts }: Host): void => {
    for (const account of accounts) {
      const databases = databasesFor(account, account.free)
      if (databases < most) [most, limit] = [databases, account.resource]
    }
  }
  hosts.forEach(watch)
  if (most < 0) return { fits: 0, limit, alone }
  for (let fits = 0; fits < EXACT_MAX; fits += 1) {
    if (queue.length < replicationFactor) return { fits, limit: reasonOfRefusal(hosts), alone }
    place(queue, replicationFactor, []).forEach(watch)
    if (most <= fits) return { fits, limit, alone }
  }
  limit = RESOURCES.reduce((a, b) => (alone[b] < alone[a] ? b : a))
  return { fits: Math.max(EXACT_MAX, alone[limit]), limit, alone }
}

const hostsOf = (init: FillInit): readonly Host[] => {
  const { members, costs } = init
  const accounts = new Map<Pool, Account>()
  const accountOf = (pool: Pool): Account => {
    const { resource, free, nodes, perReplica } = pool
    const isDeclined = DECLINED.has(resource)
    const fresh = { resource, isDeclined, free, perReplica, perDatabase: nodes * costs[resource].database }
    const account = accounts.get(pool) ?? fresh
    accounts.set(pool, account)
    return account
  }
  return members.filter(takesReplicas).map((member, rank) => {
    const { places, replicas } = member.report
    return {
      ...siteOf(member, init),
      rank,
      places,
      replicas,
      accounts: RESOURCES.map((resource) => accountOf(member.pools[resource])),
    }
  })
}

/** A zone that all nodes share decides nothing. Without it, the search for a node mostly ends at the first one. */
const siteOf = ({ peerId, report: { zone, host } }: Member, { members }: FillInit): Site => ({
  peerId,
  zone: members.every(({ report }) => report.zone === zone) ? peerId : zone,
  address: host,
})

/** How much a node shares with the other replicas of a database. Infinite if it has one of them. */
const crowding = (site: Site, others: readonly Site[]): number =>
  sumOf(others, ({ peerId, zone, address }) =>
    peerId === site.peerId
      ? Number.POSITIVE_INFINITY
      : (zone === site.zone ? ZONE_WEIGHT : 0) + Number(address === site.address),
  )

const byLoad = (a: Host, b: Host): number => a.replicas / a.places - b.replicas / b.places || a.rank - b.rank

const declines = ({ accounts }: Host): Resource | undefined =>
  accounts.find(({ isDeclined, free, perReplica }) => isDeclined && free < perReplica)?.resource

/** For how many new databases an account lasts with this much left after their replicas. Negative if the replicas overdraw it. */
const databasesFor = ({ perReplica, perDatabase }: Account, left: number): number => {
  if (left < -SLACK * perReplica) return -1
  return perDatabase === 0 ? Number.POSITIVE_INFINITY : Math.floor(left / perDatabase + SLACK)
}

/** Gives replicas to the best nodes of the queue, which holds the nodes that accept one, the emptiest first. @returns those nodes */
const place = (queue: Host[], count: number, staying: readonly Site[]): readonly Host[] => {
  const chosen: Host[] = []
  while (chosen.length < count) {
    const others = [...staying, ...chosen]
    let [best, least] = [-1, Number.POSITIVE_INFINITY]
    for (let at = 0; at < queue.length && least > 0; at += 1) {
      const shared = crowding(queue[at] as Host, others)
      if (shared < least) [best, least] = [at, shared]
    }
    if (best < 0) break
    chosen.push(...queue.splice(best, 1))
  }
  for (const host of chosen) {
    host.replicas += 1
    for (const account of host.accounts) account.free -= account.perReplica
    if (declines(host) === undefined) queue.splice(queue.findLastIndex((other) => byLoad(other, host) < 0) + 1, 0, host)
  }
  return chosen
}

/** The reason that most nodes give. */
const reasonOfRefusal = (hosts: readonly Host[]): Resource => {
  const count = (resource: Resource): number => hosts.filter((host) => declines(host) === resource).length
  return RESOURCES.reduce((most, resource) => (count(resource) > count(most) ? resource : most))
}

/** How many databases one resource has room for, if replicas could be split. No node gets more than one replica of a database. */
const estimate = (hosts: readonly Host[], resource: Resource, replicationFactor: number): number => {
  if (hosts.length < replicationFactor) return 0
  const accounts = hosts.flatMap((host) => host.accounts.filter((account) => account.resource === resource))
  const isEnough = (databases: number): boolean => {
    const needed = databases * replicationFactor
    if (DECLINED.has(resource))
      return (
        sumOf(accounts, ({ free, perReplica }) =>
          perReplica === 0 ? databases : Math.min(databases, Math.floor(free / perReplica)),
        ) >= needed
      )
    // The coordinator raises all nodes to one share of their room for replicas.
    const gets = ({ places, replicas }: Host, share: number): number =>
      Math.max(0, Math.min(databases, share * places - replicas))
    const top = Math.max(...hosts.map(({ places, replicas }) => (databases + replicas) / places))
    const step = top / ENDLESS
    const share = step * largest((steps) => sumOf(hosts, (host) => gets(host, steps * step)) < needed)
    const left = new Map(accounts.map((account) => [account, account.free]))
    for (const [at, host] of hosts.entries()) {
      const account = accounts[at] as Account
      left.set(account, (left.get(account) ?? 0) - gets(host, share) * account.perReplica)
    }
    return [...left].every(([account, free]) => databasesFor(account, free) >= databases)
  }
  return isEnough(ENDLESS) ? Number.POSITIVE_INFINITY : largest(isEnough)
}

/** The largest whole number below {@link ENDLESS} for which something holds, or 0, by bisection. */
const largest = (holds: (number: number) => boolean): number => {
  let found = 0
  for (let step = ENDLESS / 2; step >= 1; step /= 2) if (holds(found + step)) found += step
  return found
}
