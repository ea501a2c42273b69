import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { type Coordinator, type CoordinatorInit, createCoordinator } from '@dbcluster/coordinator'
import { createMemoryDisk, createMemoryStore } from '@dbcluster/metadata'
import { createNetPortProbe, createPortAllocator } from '@dbcluster/ports'
import { DbClusterError, errorTraits, type Logger, toDbClusterError } from '@dbcluster/protocol'
import { QueryGates } from '@dbcluster/query'
import {
  createNodeProcessHost,
  createReplicaHost,
  createReplicaSecurity,
  describeRqlited,
  findRqlited,
  type HostedReplica,
  type ReplicaHost,
  type RqliteResult,
} from '@dbcluster/rqlite'
import { deriveKey, randomHex, systemClock } from '@dbcluster/runtime'
import { portSource } from '../../src/port-source.js'
import { LocalPost } from './local-post.js'

/** What decides about databases on a node, and what runs them: no network, no API. */
export interface LocalNode {
  readonly peerId: string
  readonly dataDir: string
  readonly coordinator: Coordinator
  readonly replicas: ReplicaHost
  /** Writes a SQLite file that a database may begin from. @returns its id */
  writeSeed(content: Uint8Array): Promise<string>
  /** From now on, the metadata store refuses each write. */
  fillDisk(): void
  /** Ends at once, as far as the others can tell. Its rqlited processes end too. */
  kill(): Promise<void>
}

/** Nodes in this process, with real rqlited processes. */
export interface LocalNetwork {
  /** Starts a node, or one that was killed again with the disk that it has; resolves when it is a member. */
  start(peerId: string): Promise<LocalNode>
  /** Runs statements on the database's leader, wherever that is. @returns the rows of the last one */
  run(name: string, ...sql: readonly string[]): Promise<readonly (readonly unknown[])[]>
  /** What the coordinators have warned of so far. */
  readonly warnings: readonly string[]
  /** The database as a SQLite file. */
  copy(name: string): Promise<Buffer>
  stop(): Promise<void>
}

/** Ports of each kind that a node may use; it looks which of them are free. */
const PORTS_PER_NODE = 50
const FIRST_PORT = 10_000
const LAST_PORT = 30_000

const nothing = (): void => undefined
const unknown = async (): Promise<undefined> => undefined
const SILENT: Logger = { error: nothing, warn: nothing, info: nothing, debug: nothing, child: () => SILENT }

/** @param config for all coordinators */
export const createLocalNetwork = async (config: Partial<CoordinatorInit> = {}): Promise<LocalNetwork> => {
  const binary = await describeRqlited(await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED }))
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-nodes-'))
  const warnings: string[] = []
  const post = new LocalPost()
  const disks = new Map<string, ReturnType<typeof createMemoryDisk>>()
  const running = new Map<string, LocalNode>()
  let nextPort = FIRST_PORT + Math.floor(Math.random() * (LAST_PORT - FIRST_PORT))

  const range = (): { readonly start: number; readonly end: number } => {
    const start = nextPort
    nextPort += PORTS_PER_NODE
    return { start, end: start + PORTS_PER_NODE - 1 }
  }

  const start = async (peerId: string): Promise<LocalNode> => {
    const dataDir = join(directory, peerId)
    await mkdir(join(dataDir, 'seeds'), { recursive: true })
    const disk = disks.get(peerId) ?? createMemoryDisk(randomHex(8))
    const isFounder = disks.size === 0
    disks.set(peerId, disk)
    const ports = createPortAllocator({ http: range(), raft: range() })({
      probeHttp: createNetPortProbe('127.0.0.1'),
      probeRaft: createNetPortProbe('127.0.0.1'),
      random: Math.random,
      nowMs: systemClock.nowMs,
    })
    const derive = (purpose: string) => [deriveKey(new Uint8Array(32), purpose, 32)] as const
    const replicas = createReplicaHost({ dataDir, binary, timing: 'local', roomFloorBytes: 1024 * 1024 })({
      logger: SILENT,
      ports,
      security: createReplicaSecurity({ derive }),
      processes: createNodeProcessHost(),
      releaseFile: unknown,
      beforeVotersChange: unknown,
      pace: () => ({ turn: unknown }),
      fetchFile: async (from, request) =>
        running.get(from)?.replicas.newReplicas.serveFile(request) ?? Promise.reject(new Error(`${from} is down`)),
    })
    const store = createMemoryStore(disk)
    // `run` wakes no database, and would wait for ever for the leader of a sleeping one.
    const coordinator = createCoordinator({ rqliteMajor: binary.major, hibernationTimeoutMs: 0, ...config })({
      store,
      messenger: post.connect(peerId),
      ports: portSource(ports, '127.0.0.1'),
      replicas,
      gates: new QueryGates(replicas),
      clock: { ...systemClock, wallMs: Date.now, reachedMs: Date.now },
      ...{ hashContent: unknown, hashAt: unknown, endLeases: unknown },
      ...{ onStoreFailed: nothing, onDiskIsOld: nothing, onLevelRose: nothing, onNetworkIsNewer: nothing },
      logger: { ...SILENT, warn: (message) => warnings.push(message) },
      randomHex,
      incarnation: disk.incarnation,
      describeSelf: () => ({
        multiaddrs: [],
        maxDatabases: 100,
        databases: 0,
        rqliteVersion: binary.version,
        rqliteMajor: binary.major,
        version: '0.0.0',
      }),
    })
    await coordinator.start({ founder: isFounder })
    await new Promise<void>((resolve) => {
      coordinator.onChanged(() => coordinator.admitted && resolve())
      if (coordinator.admitted) resolve()
    })
    const kill = async (): Promise<void> => {
      post.disconnect(peerId)
      running.delete(peerId)
      await coordinator.stop()
      await replicas.stopAll()
    }
    const writeSeed = async (content: Uint8Array): Promise<string> => {
      const seed = randomHex(16)
      await writeFile(join(dataDir, 'seeds', `${seed}.sqlite`), content)
      return seed
    }
    const fillDisk = (): void => {
      store.write = () => Promise.reject(new DbClusterError('STORE_WRITE_FAILED', `no space left in ${dataDir}`))
    }
    const node: LocalNode = { peerId, dataDir, coordinator, replicas, writeSeed, fillDisk, kill }
    running.set(peerId, node)
    return node
  }

  /** Asks until one is found: after a change there is none for a moment. */
  const leaderOf = async (name: string): Promise<HostedReplica> => {
    for (;;) {
      const nodes = [...running.values()]
      const [known, ...others] = new Set(nodes.map(({ coordinator }) => coordinator.database(name)?.decree.clusterId))
      // Where the database was replaced, the replicas of the one before go on until their nodes know.
      for (const { replicas } of others.length === 0 ? nodes : []) {
        const replica = replicas.get(name)
        if (replica === undefined || replica.clusterId !== known) continue
        if ((await replicas.proveVoters(name))?.isLeader === true) return replica
      }
      await pause(20)
    }
  }

  /** As the nodes do, it repeats what was certainly not applied, and reads: the leader may end before it gets the request. */
  const execute = async (name: string, sql: readonly string[]): Promise<readonly RqliteResult[]> => {
    const statements = sql.map((text) => ({ sql: text }))
    const isRead = sql.every((text) => text.startsWith('SELECT'))
    for (;;) {
      const { client } = await leaderOf(name)
      try {
        return await client.execute(statements, { returnsRows: true })
      } catch (thrown) {
        const { code } = toDbClusterError(thrown)
        if (!errorTraits(code).retryable && !(isRead && code === 'OUTCOME_UNKNOWN')) throw thrown
      }
    }
  }

  /** A snapshot moves all writes into the main file. */
  const copy = async (name: string): Promise<Buffer> => {
    for (;;) {
      try {
        const { client, file } = await leaderOf(name)
        await client.snapshot({ timeoutMs: 600_000 })
        return await readFile(file)
      } catch (thrown) {
        if (!errorTraits(toDbClusterError(thrown).code).retryable) throw thrown
      }
    }
  }

  return {
    warnings,
    start,
    run: async (name, ...sql) => {
      const results = await execute(name, sql)
      for (const { error } of results) if (error !== undefined) throw error
      return results.at(-1)?.rows ?? []
    },
    copy,
    stop: async () => {
      await Promise.all([...running.values()].map((node) => node.kill()))
      await rm(directory, { recursive: true, force: true })
    },
  }
}
