import type { DamageRepair, NodeScrub, RequestedScrub, ScrubStatus } from '@dbcluster/protocol'
import type { Gathered } from '../reports.js'
import type { Pass, PassState } from './pass.js'
import { REPAIRS_MAX, type Repair } from './repair-list.js'
import type { OwnRequest, Scrubber } from './scrubber.js'

const UNVERIFIED_NAMES_MAX = 20

/** One node's part in a requested scrub. */
interface RequestReport extends Omit<OwnRequest, 'pass'>, Pick<PassState, 'counts'> {
  readonly total: number
  readonly unverified: number
  readonly unverifiedNames: readonly string[]
}

/** What one node tells the others of its scrub. */
export interface ScrubReport {
  readonly routine: Omit<NodeScrub, 'peer_id' | 'name'>
  readonly requests: readonly RequestReport[]
  readonly repairs: readonly Repair[]
}

/** @param replicas how many replicas this node has */
export const reportOf = (scrubber: Scrubber, repairs: readonly Repair[], replicas: number): ScrubReport => {
  const { routine, age, intervalMs } = scrubber
  const totalOf = (pass: Pass): number =>
    pass.isWalked ? pass.visited : Math.max(pass.visited, pass.state.only === undefined ? replicas : 1)
  const isWalking = intervalMs > 0 && routine?.isWalked === false
  return {
    routine: {
      interval_seconds: Math.ceil(intervalMs / 1_000),
      age_seconds: age?.isVerified === true ? Math.floor(age.ms / 1_000) : null,
      unverified: routine?.pending.size ?? 0,
      ...(isWalking && { pass: { visited: routine.visited, total: totalOf(routine) } }),
    },
    requests: scrubber.requests.map(({ order, state, pass }) => ({
      order,
      state,
      counts: pass.state.counts,
      total: totalOf(pass),
      unverified: pass.pending.size,
      unverifiedNames: firstOf(pass.pending),
    })),
    repairs,
  }
}

const firstOf = (names: Iterable<string>): readonly string[] => {
  const first: string[] = []
  for (const name of names) if (first.push(name) === UNVERIFIED_NAMES_MAX) break
  return first
}

/** Sums the reports of all nodes. @param label gives the name of a node */
export const sumReports = (
  { reports, silent }: Gathered<ScrubReport>,
  label: (peerId: string) => string,
): Omit<ScrubStatus, 'damaged'> => {
  const nodes = [...reports]
    .map(([peer_id, { routine }]) => ({ peer_id, name: label(peer_id), ...routine }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
  const ages = nodes.flatMap(({ age_seconds }) => age_seconds ?? [])
  const repairs = [...reports]
    .flatMap(([node, report]) => report.repairs.map((repair) => ({ node, ...repair })))
    .sort((a, b) => b.atMs - a.atMs)
    .slice(0, REPAIRS_MAX)
  return {
    oldest_age_seconds: ages.length < nodes.length ? null : Math.max(...ages),
    nodes,
    requested: requestedOf(reports),
    repairs: repairs.map(
      ({ atMs, database, node, finding, outcome }): DamageRepair => ({
        at: new Date(atMs).toISOString(),
        ...{ database, node, finding, outcome },
      }),
    ),
    silent_nodes: silent,
  }
}

/** The requested scrubs that any node knows, the newest first. */
export const requestedOf = (reports: ReadonlyMap<string, ScrubReport>): readonly RequestedScrub[] => {
  const all = [...reports].flatMap(([peerId, { requests }]) => requests.map((part) => ({ peerId, ...part })))
  const orders = [...new Map(all.map(({ order }) => [order.id, order])).values()]
  return orders
    .sort((a, b) => b.startedAtMs - a.startedAtMs)
    .map(({ id, database, startedAtMs, nodes }) => {
      const parts = all.filter(({ order }) => order.id === id)
      const sum = (count: (part: RequestReport) => number): number => parts.reduce((to, part) => to + count(part), 0)
      const states = parts.map(({ state }) => state)
      return {
        id,
        ...(database !== undefined && { database }),
        started_at: new Date(startedAtMs).toISOString(),
        state: states.includes('running') ? 'running' : states.includes('cancelled') ? 'cancelled' : 'ended',
        total: sum(({ total }) => total),
        sound: sum(({ counts }) => counts.sound),
        mended: sum(({ counts }) => counts.mended),
        damaged: sum(({ counts }) => counts.damaged),
        differing: sum(({ counts }) => counts.differing),
        unverified: sum(({ unverified }) => unverified),
        unverified_databases: firstOf([...new Set(parts.flatMap(({ unverifiedNames }) => unverifiedNames))].sort()),
        missing_nodes: nodes.filter((peerId) => !parts.some((part) => part.peerId === peerId)),
      }
    })
}
