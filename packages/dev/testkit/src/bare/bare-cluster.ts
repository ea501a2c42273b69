import { createHmac, randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  createReplicaSecurity,
  describeRqlited,
  findRqlited,
  type ReplicaSecurity,
  type ReplicaSpec,
  type RqliteBinary,
  type RqliteClient,
} from '@dbcluster/rqlite'
import { eventually } from '../eventually.js'
import { findPortRanges } from '../free-ports.js'
import { BareMember } from './bare-member.js'

const MEMBERS = 3
const START_LIMIT_MS = 20_000

/** Three rqlited processes as somebody would start them by hand, with the flags that a node gives its own. */
export interface BareCluster {
  /** To the first leader. */
  readonly client: RqliteClient
  /** Of the first leader. */
  readonly httpPort: number
  readonly members: readonly BareMember[]
  /** The member that leads now, once all vote. */
  leader(): Promise<BareMember>
  stop(): Promise<void>
}

/** The binary that nodes run too. */
export const bareBinary = async (): Promise<RqliteBinary> =>
  describeRqlited(await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED, pathEnv: process.env.PATH }))

/** Ports for a bare cluster. Found beforehand, since looking for them is no part of starting one. */
export const barePorts = async (): Promise<readonly number[]> => {
  const [range] = await findPortRanges(1, 2 * MEMBERS)
  if (range === undefined) throw new Error('no free ports')
  return Array.from({ length: 2 * MEMBERS }, (_, at) => range.start + at)
}

/** TLS and credentials as a node makes them for its replicas, from a random cluster key. */
export const bareSecurity = (): ReplicaSecurity => {
  const key = randomBytes(32)
  return createReplicaSecurity({ derive: (purpose) => [createHmac('sha256', key).update(purpose).digest()] })
}

/** Options of a bare cluster. */
export interface BareClusterInit {
  /** @default 'local' */
  readonly timing?: ReplicaSpec['timing']
  /** @default none: no TLS, no credentials */
  readonly security?: ReplicaSecurity | undefined
}

/** Starts an rqlited that bootstraps and two that join it, and waits until all three vote. */
export const startBareCluster = async (
  binary: RqliteBinary,
  ports: readonly number[],
  { timing = 'local', security }: BareClusterInit = {},
): Promise<BareCluster> => {
  const directory = mkdtempSync(join(tmpdir(), 'dbcluster-bare-'))
  const members = Array.from({ length: MEMBERS }, (_, index) => {
    const [httpPort = 0, raftPort = 0] = ports.slice(2 * index)
    return new BareMember({ binary, directory, index, httpPort, raftPort, timing, security })
  })
  const leader = (): Promise<BareMember> =>
    eventually('a leader', async () => {
      const views = await Promise.all(members.map(({ client }) => client.status()))
      return members[views.findIndex((view) => view.isLeader && view.voters.length === MEMBERS)]
    })
  const stop = async (): Promise<void> => {
    await Promise.all(members.map(({ client }) => client.close()))
    await Promise.all(members.map((member) => member.end('SIGKILL')))
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    const [first, ...others] = members
    if (first === undefined) throw new Error('a cluster has members')
    first.start({ kind: 'bootstrap' })
    for (const member of others) member.start({ kind: 'join', addresses: [`127.0.0.1:${ports[1]}`] })
    const { client } = first
    const gathered = async (): Promise<boolean> => {
      const view = await client.status({ timeoutMs: 1_000 }).catch(() => undefined)
      return view?.isLeader === true && view.voters.length === MEMBERS
    }
    await eventually('three hand-started rqlited vote', gathered, { limitMs: START_LIMIT_MS, everyMs: 5 })
    return { client, httpPort: ports[0] ?? 0, members, leader, stop }
  } catch (error) {
    await stop()
    throw error
  }
}
