import { compareText } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'

/*
 * The one rule of placement. Creation, repairs and the balancer all use it: the replicas of a database go to different zones, then to
 * different hosts, then to the nodes with the lowest load.
 */

/** A shared zone counts more than any number of shared hosts, because a database has at most 16 voters. */
const ZONE_WEIGHT = 100

/** The location of a node. All nodes without a zone count as one zone. */
export interface Site {
  readonly zone: string | undefined
  readonly host: string
}

/** A node that has a replica, or could take one. */
export interface Candidate extends Site {
  readonly peerId: string
  /** The lower, the better. See `CoreContext.loadOf`. */
  readonly load: number
}

/** What this node knows of a node. @param host of its replica, for a node that publishes no address */
export const candidateOf = (context: CoreContext, peerId: string, host = peerId): Candidate => {
  const info = context.table.node(peerId)?.info.value
  return { peerId, zone: info?.zone, host: info?.address ?? host, load: context.loadOf(peerId) }
}

/** How much a site shares with the other replicas of a database; 0 if nothing. */
export const crowding = (site: Site, others: readonly Site[]): number =>
  others.reduce((sum, { zone, host }) => sum + (zone === site.zone ? ZONE_WEIGHT : 0) + Number(host === site.host), 0)

/** The crowding of all replicas of a database together. */
export const totalCrowding = (sites: readonly Site[]): number =>
  sites.reduce((sum, site, index) => sum + crowding(site, sites.slice(0, index)), 0)

/**
 * The best nodes for `count` more replicas, given the replicas that stay; fewer if there are too few candidates. All nodes get
 * the same result.
 */
export const chooseNodes = <T extends Candidate>(
  candidates: readonly T[],
  staying: readonly Site[],
  count = 1,
): readonly T[] => {
  const [best, ...rest] = [...candidates].sort(
    (a, b) => crowding(a, staying) - crowding(b, staying) || a.load - b.load || compareText(a.peerId, b.peerId),
  )
  return best === undefined || count < 1 ? [] : [best, ...chooseNodes(rest, [...staying, best], count - 1)]
}

/** Orders the replicas of a database: the most crowded first, then the one on the fullest node. */
export const worstPlacedFirst =
  (all: readonly Site[]) =>
  (a: Candidate, b: Candidate): number =>
    crowding(b, all) - crowding(a, all) || b.load - a.load
