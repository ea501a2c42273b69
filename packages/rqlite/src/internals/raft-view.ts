import { DbClusterError } from '@dbcluster/protocol'

/** One member of a Raft cluster. */
export interface RaftServer {
  readonly id: string
  /** `host:port` of its Raft port. */
  readonly address: string
  readonly voter: boolean
}

/** What one rqlited knows about its Raft cluster. Indexes as in the Raft log; all 0 before the first entry. */
export interface RaftView {
  readonly raftId: string
  readonly isLeader: boolean
  /** Undefined while no leader is known. */
  readonly leaderId: string | undefined
  readonly term: number
  readonly lastLogIndex: number
  readonly lastLogTerm: number
  readonly commitIndex: number
  readonly appliedIndex: number
  /** The last entry that SQLite has seen. */
  readonly fsmIndex: number
  /** The last entry that is in a snapshot; 0 before the first one. */
  readonly snapshotIndex: number
  /** A candidate that has lost stays one until a higher term, even if it knows the leader. */
  readonly isCandidate?: boolean
  /** The database is idle, and the host has answered from its last status. */
  readonly rests?: boolean
  /** Present if the host has derived this status from the files. The log has no change of voters from this index on. */
  readonly sameVotersSince?: number
  /** Raft's heartbeat timeout. */
  readonly heartbeatMs?: number | undefined
  /** The time since a follower last heard from its leader; undefined if it never has. */
  readonly lastContactMs?: number | undefined
  /** The size of the SQLite database, with the pages that are still in its write-ahead log. */
  readonly dataBytes?: number
  readonly voters: readonly RaftServer[]
}

type Json = Readonly<Record<string, unknown>>

const object = (value: unknown): Json => (typeof value === 'object' && value !== null ? (value as Json) : {})
const text = (value: unknown): string | undefined => (typeof value === 'string' && value !== '' ? value : undefined)
const index = (value: unknown): number => {
  const number = Number(value)
  return Number.isSafeInteger(number) && number >= 0 ? number : 0
}

/**
 * Reads what `/status` says under `store` (https://rqlite.io/docs/guides/monitoring-rqlite/).
 * @param expected the Raft id of the replica that was asked. @default any
 * @throws DbClusterError `DATABASE_UNAVAILABLE` when it has no Raft state, as while rqlited opens its store, or another Raft id
 */
export const raftViewOf = (store: unknown, expected?: string): RaftView => {
  const { raft, leader, nodes, node_id, fsm_index, heartbeat_timeout, sqlite3 } = object(store)
  const state = object(raft)
  const raftId = text(node_id)
  if (raftId === undefined || text(state.state) === undefined || raftId !== (expected ?? raftId)) {
    throw new DbClusterError('DATABASE_UNAVAILABLE', "rqlited's status has no Raft state of this replica", {
      hint: 'it is starting or stopping, send it again; if this stays so, check which process answers on its port',
      details: { outcome: 'notSent' },
    })
  }
  const servers = (Array.isArray(nodes) ? nodes : []).flatMap(serverOf)
  return {
    raftId,
    isLeader: state.state === 'Leader',
    isCandidate: state.state === 'Candidate',
    leaderId: text(object(leader).node_id),
    term: index(state.term),
    lastLogIndex: index(state.last_log_index),
    lastLogTerm: index(state.last_log_term),
    commitIndex: index(state.commit_index),
    appliedIndex: index(state.applied_index),
    fsmIndex: index(fsm_index),
    snapshotIndex: index(state.last_snapshot_index),
    heartbeatMs: durationMs(heartbeat_timeout),
    lastContactMs: durationMs(state.last_contact),
    dataBytes: index(object(sqlite3).db_size),
    voters: servers.filter((server) => server.voter),
  }
}

const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1_000, ms: 1, µs: 1e-3, ns: 1e-6 }

/** Reads a duration of Go, such as `1m2.5s`. Undefined for anything else, such as `never`. */
const durationMs = (value: unknown): number | undefined => {
  const parts = [...String(value).matchAll(/([\d.]+)([mµn]s|[hms])/g)]
  if (parts.length === 0) return undefined
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit] ?? 0), 0)
}

const serverOf = (node: unknown): readonly RaftServer[] => {
  const { id, addr, suffrage } = object(node)
  // rqlite 8 and 9 write `Voter`, and 10 writes `voter`.
  const voter = text(suffrage)?.toLowerCase() === 'voter'
  return typeof id === 'string' && typeof addr === 'string' ? [{ id, address: addr, voter }] : []
}

/** Reads `/debug/vars`. rqlited counts the statements of an entry before it runs them, those of `/db/execute` and `/db/request` apart. */
export const statementsBegunOf = (reply: unknown): number => {
  const { executions, requests } = object(object(reply).db)
  return index(executions) + index(requests)
}
