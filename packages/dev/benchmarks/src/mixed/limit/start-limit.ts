import { type ChildProcess, fork, spawn } from 'node:child_process'
import { mkdtempSync, realpathSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { RqliteBinary } from '@dbcluster/rqlite'
import { RQLITED_ENVIRONMENT } from '@dbcluster/rqlite'
import { bareBinary, eventually, findPortRanges, startReaper } from '@dbcluster/testkit'
import { NODES } from '../../many/fleet.js'
import { post } from '../../post.js'
import { inGroups } from '../../throughput/clusters.js'
import { FILL, TABLES } from '../../throughput/workloads.js'
import type { Leader } from './led-database.js'
import type { LimitNodeInit } from './limit-node.js'

/** The least that a load over many databases can cost on rqlite: one process for each node, one link between two nodes, no polls. */
export interface Limit extends AsyncDisposable {
  readonly urls: readonly string[]
  readonly databases: readonly string[]
  readonly processes: Readonly<Record<'node' | 'rqlited', readonly number[]>>
}

interface ReplicaInit {
  readonly binary: RqliteBinary
  readonly directory: string
  /** Raft has the next port. */
  readonly httpPort: number
}

/** Longer than a run, so that no follower misses its paused leader. */
const RAFT_TIMEOUT = '1800s'
/** Raft's request TimeoutNow behind rqlite's header byte. Without it, the first election would wait for the timeout. */
const TIMEOUT_NOW = Buffer.from([1, 3, 0x81, 0xaf, ...Buffer.from('ProtocolVersion'), 3])
/** The last follower gets the response to its join in this time. */
const JOIN_MS = 200

/** Starts three replicas of each database with filled tables, and three nodes that share the leaders evenly. */
export const startLimit = async (databases: readonly string[]): Promise<Limit> => {
  const binary = await bareBinary()
  const root = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-limit-'))
  const { reap } = startReaper(root)
  try {
    const leaders: Leader[] = []
    const rqlited: number[] = []
    await inGroups([...databases.entries()], async ([at, database]) => {
      const [directory, httpPort] = [join(root, database), await findPorts()]
      const pids = await startReplicas({ binary, directory, httpPort })
      leaders.push({ database, node: at % NODES, pid: pids[0], httpPort, file: join(directory, 'db.sqlite') })
      rqlited.push(...pids)
    })
    const firstHttpPort = await findPorts()
    const init = { leaders, firstHttpPort, firstLinkPort: firstHttpPort + NODES }
    const node = await Promise.all(Array.from({ length: NODES }, (_, index) => startNode({ ...init, index }, root)))
    const urls = node.map((_, index) => `http://127.0.0.1:${firstHttpPort + index}`)
    return { urls, databases, processes: { node, rqlited }, [Symbol.asyncDispose]: reap }
  } catch (error) {
    await reap()
    throw error
  }
}

/** Finds two ports for each node. @returns the first */
const findPorts = async (): Promise<number> => (await findPortRanges(1, 2 * NODES))[0]?.start ?? 0

/** @param leader where the leader runs; it is paused afterwards */
const startReplicas = async (leader: ReplicaInit): Promise<readonly [leader: number, ...followers: number[]]> => {
  const { binary, directory, httpPort } = leader
  const pid = await startReplica(leader, [])
  connect(httpPort + 1, '127.0.0.1')
    .on('error', () => undefined)
    .end(TIMEOUT_NOW)
  const fill = (): Promise<void> => post(`http://127.0.0.1:${httpPort}/db/execute?transaction`, [...TABLES, FILL])
  await eventually('a replica of the limit leads', () => fill().then(() => true))
  const followers: number[] = []
  for (let at = 1; at < NODES; at += 1) {
    const follower = { binary, directory: `${directory}-${at}`, httpPort: httpPort + 2 * at }
    followers.push(await startReplica(follower, ['-join', `127.0.0.1:${httpPort + 1}`]))
  }
  await pause(JOIN_MS)
  process.kill(pid, 'SIGSTOP')
  return [pid, ...followers]
}

const startReplica = async (
  { binary, directory, httpPort }: ReplicaInit,
  flags: readonly string[],
): Promise<number> => {
  const timeouts = [binary.capabilities.heartbeatFlag, '-raft-election-timeout', '-raft-leader-lease-timeout']
  const args = [
    ...['-node-id', `n${httpPort}`, '-http-addr', `127.0.0.1:${httpPort}`, '-raft-addr', `127.0.0.1:${httpPort + 1}`],
    ...timeouts.flatMap((flag) => [flag, RAFT_TIMEOUT]),
    ...flags,
  ]
  const pid = pidOf(spawn(binary.path, [...args, directory], { stdio: 'ignore', env: RQLITED_ENVIRONMENT }))
  await eventually('a replica of the limit votes', async () => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/status?key=store`)
    const { raft } = (await response.json()) as { readonly raft: unknown }
    return JSON.stringify(raft).includes('Voter')
  })
  return pid
}

/** @param root the reaper ends each process that has this directory in its command line */
const startNode = (init: LimitNodeInit, root: string): Promise<number> =>
  new Promise((resolve, reject) => {
    // Linux divides the processors among sessions, and each of our nodes has its own too.
    const child = fork(new URL('limit-node.js', import.meta.url), [JSON.stringify(init), join(root, 'node')], {
      detached: true,
    })
    child.once('message', () => resolve(pidOf(child)))
    child.once('exit', (code) => reject(new Error(`a node of the limit ended with ${code}`)))
  })

const pidOf = ({ pid, spawnfile }: ChildProcess): number => {
  if (pid === undefined) throw new Error(`${spawnfile} did not start`)
  return pid
}
