import { DbClusterError } from '@dbcluster/protocol'
import type { RaftServer, RaftView, RqliteNode } from '../client/types.js'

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
    leaderAddress: text(object(leader).addr),
    term: index(state.term),
    lastLogIndex: index(state.last_log_index),
    lastLogTerm: index(state.last_log_term),
    commitIndex: index(state.commit_index),
    appliedIndex: index(state.applied_index),
    fsmIndex: index(fsm_index),
    snapshotIndex: index(state.last_snapshot_index),
    // hashicorp/raft's Stats always says 0 here: its GetConfiguration leaves the index out.
    configurationIndex: index(state.latest_configuration_index) || index(state.commit_index),
    heartbeatMs: durationMs(heartbeat_timeout),
    lastContactMs: durationMs(state.last_contact),
    dataBytes: index(object(sqlite3).db_size),
    servers,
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

/** Reads `/nodes?ver=2`, which tries to reach each member. */
export const nodesOf = (reply: unknown): readonly RqliteNode[] => {
  const { nodes } = object(reply)
  return (Array.isArray(nodes) ? nodes : []).flatMap((node) => {
    const { id, addr, voter, leader, reachable } = object(node)
    return typeof id === 'string' && typeof addr === 'string'
      ? [{ id, address: addr, voter: voter === true, leader: leader === true, reachable: reachable === true }]
      : []
  })
}

/** Reads `/debug/vars`. rqlited counts the statements of an entry before it runs them, those of `/db/execute` and `/db/request` apart. */
export const statementsBegunOf = (reply: unknown): number => {
  const { executions, requests } = object(object(reply).db)
  return index(executions) + index(requests)
}
