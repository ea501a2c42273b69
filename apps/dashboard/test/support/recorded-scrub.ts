import type { ScrubStatus } from '@dbcluster/protocol'

const OUTCOMES = ['replacing', 'mended', 'replaced'] as const

/** The scrub of a recorded network. With databases, it has repairs, and a requested scrub that is running. */
export const scrubOf = (peers: readonly number[], names: readonly string[]): ScrubStatus => {
  const ago = (minutes: number): string => new Date(Date.now() - minutes * 60_000).toISOString()
  const age_seconds = names.length === 0 ? null : 300_000
  const counts = { total: 3 * names.length, sound: names.length, mended: 1, damaged: 1, differing: 0, unverified: 4 }
  const left = { unverified_databases: [], missing_nodes: ['peer4'] }
  return {
    oldest_age_seconds: age_seconds,
    nodes: peers.map((at) => ({
      ...{ peer_id: `peer${at}`, name: `db${at + 1}` },
      ...{ interval_seconds: 604_800, age_seconds, unverified: 0 },
    })),
    requested: names.length === 0 ? [] : [{ id: '1', started_at: ago(2), state: 'running', ...counts, ...left }],
    damaged: [],
    repairs: OUTCOMES.slice(0, names.length).map((outcome, at) => ({
      ...{ at: ago(1 + 900 * at), database: `shop_${names[at]}`, node: 'peer1', outcome },
      finding: 'the checksum of the SQLite file is not the one that the replica recorded when it fell asleep',
    })),
    silent_nodes: [],
  }
}
