import { DbClusterError, decodeMessage, type LeasePacket, type Operation } from '@dbcluster/protocol'
import type { HostedReplica } from '@dbcluster/rqlite'
import { jest } from '@jest/globals'
import { CREDENTIAL, createWorld, readerWithViews, recordOf, type WorldInit } from './world.js'

export const NAME = 'app_users'
export const PERIOD_MS = 1_000
export const READ: Operation = { op: 'query', database: 'users', statement: { sql: 'SELECT a FROM t' } }
export const WRITE: Operation = { op: 'execute', database: 'users', statement: { sql: 'UPDATE t SET a = a + 1' } }
export const LEASE_REQUEST = { credential: CREDENTIAL, database: 'users', requests: 0, proven: false }

const NODES = ['leader', 'follower', 'third'] as const
type PeerId = (typeof NODES)[number]
export const VOTERS = NODES.map((peerId) => ({ id: `${peerId}.1`, address: '', voter: true }))

/** Moves the fake clock, and lets all work finish that waits for no later timer. */
export const elapse = async (ms = 0): Promise<void> => {
  for (let leftMs = ms; leftMs >= 0; leftMs -= 50) {
    for (let turn = 0; turn < 5; turn += 1) await new Promise(setImmediate)
    jest.advanceTimersByTime(Math.min(leftMs, 50))
  }
  for (let turn = 0; turn < 5; turn += 1) await new Promise(setImmediate)
}

interface Faults {
  /** Nodes whose lease messages are lost, in both directions. */
  silent: readonly PeerId[]
  /** A node to which the others have no connection. */
  gone?: PeerId
  execute?: (() => Promise<void>) | undefined
  isReady?: boolean
}

/** Three nodes whose replicas are doubles. A file holds one number, which is also the version of its data. */
export const leasedNodes = ({ optional = (_peerId: string): WorldInit['optional'] & {} => ({}) } = {}) => {
  const files = { leader: 1, follower: 1, third: 1 }
  const raft = { leader: 'leader' as PeerId, term: 2 }
  /** Requests to rqlited, and lease messages other than heartbeats and their responses. */
  const events: string[] = []
  const counts = { packets: 0, polls: 0 }
  const faults: Faults = { silent: [] }
  const placed = recordOf(NAME, NODES)
  const replicas = placed.decree.replicas.map((one) => ({ ...one, raftId: `${one.peerId}.1` }))
  const record = { ...placed, decree: { ...placed.decree, replicas } }
  const node = (peerId: PeerId) => {
    const client = {
      status: async () => {
        counts.polls += 1
        return { isLeader: peerId === raft.leader, leaderId: `${raft.leader}.1`, term: raft.term, voters: VOTERS }
      },
      ready: async () => faults.isReady ?? true,
      readThroughRaft: async () => {
        if (peerId !== raft.leader) throw new DbClusterError('NOT_LEADER', 'another replica leads')
        events.push('barrier')
      },
      execute: async (statements: readonly unknown[]) => {
        events.push('execute')
        await faults.execute?.()
        files[raft.leader] += 1
        return statements.map(() => ({ columns: [], rows: [], rowsAffected: 1, lastInsertId: 0 }))
      },
    }
    const replica = { client, file: `/${peerId}`, clusterId: 'c'.repeat(32), incarnation: '1', pid: 1 }
    const rows = () => ({ columns: ['a'], count: 1, rows: `[[${files[peerId]}]]` })
    const reader = readerWithViews(() => false, {
      schemaVersion: () => 1,
      applicationId: () => files[peerId],
      hiddenRows: () => [],
      read: async () => rows(),
      readNow: (_job, times = []) => {
        times[0] = 3
        return rows()
      },
    })
    const world = createWorld({
      peerId,
      records: [record],
      replicas: { [NAME]: replica as unknown as HostedReplica },
      reader,
      optional: optional(peerId),
      leases: 'withVoters',
    })
    Object.assign(world.components.network, {
      connectedPeers: () =>
        NODES.filter((other) => other !== peerId && ![other, peerId].includes(faults.gone as PeerId)),
      request: (to: PeerId, _protocol: string, payload: Uint8Array) =>
        nodes[to].service.handleForward({ from: peerId, payload, signal: new AbortController().signal }),
      notify: (to: PeerId, _protocol: string, payload: Uint8Array) => {
        counts.packets += 1
        for (const { type } of (decodeMessage(payload) as LeasePacket).messages)
          if (type !== 'heartbeat' && type !== 'support') events.push(`${type} to ${to}`)
        if (!faults.silent.includes(to) && !faults.silent.includes(peerId))
          nodes[to].service.leases.receive({ from: peerId, payload })
      },
    })
    return world
  }
  const nodes = { leader: node('leader'), follower: node('follower'), third: node('third') }
  /** The node that answers a read, and the value. */
  const read = async (at: PeerId = 'follower', operation: Operation = READ): Promise<string> => {
    const response = await nodes[at].ask(operation)
    if (!response.ok) throw response.error
    return `${response.meta.servedBy} ${(response.result as { rows: number[][] }).rows[0]?.[0]}`
  }
  /** The same at the follower's node, after enough reads for a lease. */
  const readOften = async (): Promise<string> => {
    for (let count = 0; count < 3; count += 1) await read().then(() => elapse())
    return read()
  }
  /** Starts a write. */
  const write = async (at: PeerId = 'leader') => {
    const state = { outcome: 'open' }
    void nodes[at].ask(WRITE).then((response) => {
      state.outcome = response.ok ? 'acknowledged' : response.error.code
    })
    await elapse()
    return state
  }
  return { ...nodes, record, raft, files, events, counts, faults, read, readOften, write }
}
