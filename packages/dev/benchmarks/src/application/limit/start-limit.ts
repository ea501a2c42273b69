import { type ChildProcess, execFileSync, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { RQLITED_ENVIRONMENT, type RqliteBinary } from '@dbcluster/rqlite'
import { bareBinary, eventually, findPortRanges, startReaper } from '@dbcluster/testkit'
import { DatabaseSync } from '@photostructure/sqlite'
import { NODES } from '../../many/fleet.js'
import { post } from '../../post.js'
import { inGroups } from '../../throughput/clusters.js'
import type { LimitNodeInit } from './limit-node.js'
import type { ReplicaInit } from './own-replica.js'
import { AS_NODE, NODE_USER } from './rqlite-user.js'

export const LIMIT_KEY = 'the-key'

/** The least that the load can cost on rqlite, with TLS, libp2p, a credential and leases. */
export interface Limit {
  readonly urls: readonly string[]
  readonly pids: readonly number[]
  stop(): Promise<void>
}

interface RqlitedInit {
  readonly binary: RqliteBinary
  readonly root: string
  readonly directory: string
  /** Raft has the next port. */
  readonly httpPort: number
  readonly hasSnapshots: boolean
}

/** Longer than a run, so that no follower misses its paused leader. */
const RAFT_TIMEOUT = '7200s'
/** Raft's request TimeoutNow behind rqlite's header byte. Without it, the first election would wait for the timeout. */
const TIMEOUT_NOW = Buffer.from([1, 3, 0x81, 0xaf, ...Buffer.from('ProtocolVersion'), 3])
const SERVER_NAME = 'limit'
/** Each cluster takes it, but only the shared log uses the table. */
const FIRST_WRITE = 'CREATE TABLE entries (number INTEGER PRIMARY KEY, deltas TEXT NOT NULL)'

/** Starts three replicas, with the leader on this node. @returns the replica of each node */
type StartCluster = (name: string, leader: number, hasSnapshots: boolean) => Promise<(node: number) => ReplicaInit>
/** Makes the databases of a limit in a directory. @returns what each node has of them */
type Prepare = (root: string, startCluster: StartCluster) => Promise<(node: number) => LimitNodeInit['storage']>

/** Starts an empty rqlite cluster for each database, and three nodes that share the leaders evenly. */
export const startLimit = (names: readonly string[], hasChecks: boolean): Promise<Limit> =>
  start(async (_, startCluster) => {
    const clusters: Awaited<ReturnType<StartCluster>>[] = []
    await inGroups([...names.entries()], async ([at, name]) => {
      clusters.push(await startCluster(name, at % NODES, false))
    })
    return (node) => ({ hasChecks, replicas: clusters.map((replicaOf) => replicaOf(node)) })
  })

/** Starts one rqlite cluster as the log, and three nodes. Each has a file for each database, with what these statements make. */
export const startSharedLog = (names: readonly string[], statements: readonly string[]): Promise<Limit> =>
  start(async (root, startCluster) => {
    const template = join(root, 'template')
    const database = new DatabaseSync(template)
    database.exec(statements.join(';'))
    database.close()
    const directoryOf = (node: number): string => join(root, `files-${node}`)
    for (let node = 0; node < NODES; node += 1) {
      mkdirSync(directoryOf(node))
      for (const name of names) copyFileSync(template, join(directoryOf(node), name))
    }
    // Otherwise the first sync of each file would write all of it.
    execFileSync('sync', ['--file-system', root])
    const replicaOf = await startCluster('log', 0, true)
    return (node) => ({ directory: directoryOf(node), nodes: NODES, log: replicaOf(node) })
  })

const start = async (prepare: Prepare): Promise<Limit> => {
  const binary = await bareBinary()
  const root = mkdtempSync(join(realpathSync(tmpdir()), 'dbcluster-test-limit-'))
  const { reap } = startReaper(root)
  try {
    writeSecrets(root)
    const pids: number[] = []
    const storageOf = await prepare(root, async (name, node, hasSnapshots) => {
      const httpPort = await findPorts()
      const directoryOf = (at: number): string => join(root, `${name}-${at % NODES}`)
      const rqlited = (step: number): RqlitedInit => {
        return { binary, root, directory: directoryOf(node + step), httpPort: httpPort + 2 * step, hasSnapshots }
      }
      const pid = await startLeader(rqlited(0))
      pids.push(pid, await startFollower(rqlited(1), httpPort), await startFollower(rqlited(2), httpPort))
      const leader = { node, pid, url: `http://127.0.0.1:${httpPort}` }
      return (at) => ({ name, leader, path: join(directoryOf(at), 'db.sqlite') })
    })
    const firstPort = await findPorts()
    const linkPorts = Array.from({ length: NODES }, (_, node) => firstPort + NODES + node)
    const credential = `Bearer ${LIMIT_KEY}`
    const nodes = linkPorts.map((_, node) =>
      startNode({ node, httpPort: firstPort + node, linkPorts, credential, storage: storageOf(node) }, root),
    )
    await Promise.all(nodes.map(nextMessage))
    for (const node of nodes) node.send('dial')
    await Promise.all(nodes.map(nextMessage))
    const urls = nodes.map((_, node) => `http://127.0.0.1:${firstPort + node}`)
    return { urls, pids: [...pids, ...nodes.map(pidOf)], stop: reap }
  } catch (error) {
    await reap()
    throw error
  }
}

/** Finds two ports for each node. @returns the first */
const findPorts = async (): Promise<number> => (await findPortRanges(1, 2 * NODES))[0]?.start ?? 0

const writeSecrets = (root: string): void => {
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', 'key.pem']
  const subject = ['-subj', `/CN=${SERVER_NAME}`, '-addext', `subjectAltName=DNS:${SERVER_NAME}`]
  execFileSync('openssl', ['req', '-x509', ...key, ...subject, '-out', 'cert.pem'], { cwd: root, stdio: 'ignore' })
  writeFileSync(join(root, 'auth.json'), JSON.stringify([{ ...NODE_USER, perms: ['all'] }]))
}

const startLeader = async (init: RqlitedInit): Promise<number> => {
  const { root, httpPort } = init
  const pid = await startRqlited(init, [])
  const [key, cert] = [readFileSync(join(root, 'key.pem')), readFileSync(join(root, 'cert.pem'))]
  connect(httpPort + 1, '127.0.0.1', { key, cert, ca: cert, servername: SERVER_NAME })
    .on('error', () => undefined)
    .end(TIMEOUT_NOW)
  const write = (): Promise<void> => post(`http://127.0.0.1:${httpPort}/db/execute`, [FIRST_WRITE], AS_NODE)
  await eventually('a replica of the limit leads', () => write().then(() => true))
  return pid
}

const startFollower = async (init: RqlitedInit, leaderPort: number): Promise<number> => {
  const pid = await startRqlited(init, ['-join', `127.0.0.1:${leaderPort + 1}`, '-join-as', NODE_USER.username])
  const read = (): Promise<void> =>
    post(`http://127.0.0.1:${init.httpPort}/db/query?level=none`, ['SELECT * FROM entries'], AS_NODE)
  await eventually('a replica of the limit follows', () => read().then(() => true))
  return pid
}

const startRqlited = async (
  { binary, root, directory, httpPort, hasSnapshots }: RqlitedInit,
  flags: readonly string[],
): Promise<number> => {
  const timeouts = [binary.capabilities.heartbeatFlag, '-raft-election-timeout', '-raft-leader-lease-timeout']
  const args = [
    ...['-fk', '-node-id', `n${httpPort}`, '-auth', 'auth.json'],
    ...['-http-addr', `127.0.0.1:${httpPort}`, '-raft-addr', `127.0.0.1:${httpPort + 1}`],
    ...['-node-cert', 'cert.pem', '-node-key', 'key.pem', '-node-ca-cert', 'cert.pem'],
    ...['-node-verify-server-name', SERVER_NAME, '-node-verify-client'],
    ...(hasSnapshots ? [] : ['-raft-snap', String(2 ** 53), '-raft-snap-wal-size', '0']),
    ...timeouts.flatMap((flag) => [flag, RAFT_TIMEOUT]),
    ...flags,
  ]
  const pid = pidOf(spawn(binary.path, [...args, directory], { cwd: root, stdio: 'ignore', env: RQLITED_ENVIRONMENT }))
  await eventually('a replica of the limit votes', async () => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/status?key=store`, { headers: AS_NODE })
    const { raft } = (await response.json()) as { readonly raft: unknown }
    return JSON.stringify(raft).includes('Voter')
  })
  return pid
}

/** Linux divides the processors among sessions, and each of our nodes has its own too. The reaper ends each process that names `root`. */
const startNode = (init: LimitNodeInit, root: string): ChildProcess =>
  fork(new URL('limit-node.js', import.meta.url), [JSON.stringify(init), join(root, 'node')], { detached: true })

const nextMessage = (child: ChildProcess): Promise<unknown> =>
  Promise.race([
    once(child, 'message'),
    once(child, 'exit').then(([code]) => Promise.reject(new Error(`a node of the limit ended with ${code}`))),
  ])

const pidOf = ({ pid, spawnfile }: ChildProcess): number => {
  if (pid === undefined) throw new Error(`${spawnfile} did not start`)
  return pid
}
