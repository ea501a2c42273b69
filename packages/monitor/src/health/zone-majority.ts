import { effectiveReplicas } from '@dbcluster/metadata'
import type { NodeRecord } from '@dbcluster/protocol'
import type { GroupPart } from '../census.js'
import { counted, listed } from '../words.js'
import type { Condition } from './condition.js'

/** The loss of one zone would stop some databases. */
export const MAJORITY_IN_ONE_ZONE: Condition = {
  name: 'DbclusterMajorityInOneZone',
  severity: 'warning',
  threshold: 0,
  // The balancer needs time to spread the databases over a new zone.
  forMs: 60 * 60_000,
  find: ({ inOneZone = [] }) => {
    const all = inOneZone.flatMap(({ names }) => [...names]).sort()
    if (all.length === 0) return []
    const headline = `${counted(all.length, 'database has its', 'databases have their')} majority in one zone`
    return [
      {
        databases: all,
        headline,
        summary: `${headline}, and would stop without that zone: ${listed(all)}.`,
        nextStep:
          'Run nodes with free room in at least three zones. While all nodes are up, the balancer then spreads the replicas.',
      },
    ]
  },
  ended: () => 'No database has its majority in one zone any more.',
}

/**
 * The groups of databases that have more than half of their replicas in one zone. There are none unless the members are in
 * several zones. Members without a zone count as one zone, as they do for placement. A database with one replica cannot be spread.
 */
export const groupsInOneZone = (
  groups: readonly GroupPart[],
  nodes: readonly NodeRecord[],
  members: readonly string[],
): readonly GroupPart[] => {
  const known = nodes.filter(({ peerId }) => members.includes(peerId))
  const zoneOf = new Map(known.map(({ peerId, info }) => [peerId, info.value.zone ?? '']))
  const zones = [...new Set(zoneOf.values())]
  if (zones.length < 2) return []
  return groups.filter(({ sample }) => {
    const placed = effectiveReplicas(sample).map(({ peerId }) => zoneOf.get(peerId))
    return placed.length > 1 && zones.some((zone) => placed.filter((one) => one === zone).length > placed.length / 2)
  })
}
