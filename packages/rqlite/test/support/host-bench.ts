import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { freePorts } from '@dbcluster/ports/free-ports'
import type { Decree, ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaTiming, TimingProfile } from '../../src/arguments/timing.js'
import type { HostedReplicaListener } from '../../src/host/replica-host.js'
import type { CopiedVoters } from '../../src/host/sleeper-copies.js'
import type { SnapshotPolicy } from '../../src/host/snapshots/snapshot-keeper.js'
import {
  createNodeProcessHost,
  createReplicaHost,
  type ReplicaHost,
  type ReplicaStart,
  type RqliteBinary,
} from '../../src/index.js'
import { eventually } from './eventually.js'
import { silentLogger } from './silent-logger.js'
import { testSecurity } from './test-security.js'

/** The database that every host of a bench has a replica of. */
export const NAME = 'app_test'

/** What a host told, in order. */
export type Told = 'ready' | 'failed' | 'lost' | 'damaged'

/** One node's host, and what it was told to do and told. */
export interface TestHost {
  readonly dataDir: string
  readonly host: ReplicaHost
  readonly told: { readonly what: Told; readonly detail: string }[]
  /** Ports that were released. */
  readonly freed: string[]
  /** Files that readers had to close. */
  readonly released: string[]
  readonly decree: Decree
  assignment: ReplicaAssignment
  /** The recovery that a newcomer comes into, or that the next start makes. */
  recovery: number
  /** Its place among the replicas that start together. */
  rank?: number
  /** The outcome of a copy, for its next start. */
  copied?: CopiedVoters
  despiteDamage?: boolean
  overrules?: boolean
  /** The file that its database begins from, and its first replicas. */
  seed?: Pick<Decree, 'seed' | 'replicas' | 'byFiles'>
  start(start: ReplicaStart): void
  /** Writes the only replica of a database from this seed, and starts it. */
  bringFrom(seed: string): Promise<void>
  /** Starts, and waits for what the host tells. */
  bring(start: ReplicaStart, until?: Told): Promise<void>
}

export interface HostBench {
  hosts(count: number): Promise<readonly TestHost[]>
  /** Three members of one cluster; the first bootstrapped. */
  cluster(): Promise<readonly [TestHost, TestHost, TestHost]>
  /** A running host's raft port changes while it is stopped. */
  move(test: TestHost): Promise<void>
  dispose(): Promise<void>
}

export const addressOf = ({ assignment }: TestHost): string => `${assignment.host}:${assignment.raftPort}`

/** @param places where certain hosts keep their data; with less than a mebibyte left there they have too little room */
export const createHostBench = async (
  binary: RqliteBinary,
  places: Readonly<Record<string, string>> = {},
  snapshots: Partial<SnapshotPolicy> = {},
  timing: ReplicaTiming | TimingProfile = 'local',
  holdsLogs = false,
): Promise<HostBench> => {
  const directory = await mkdtemp(join(tmpdir(), 'dbcluster-host-'))
  const made: TestHost[] = []

  const assign = async (raftId: string): Promise<ReplicaAssignment> => {
    const [httpPort = 0, raftPort = 0] = await freePorts(2)
    return { peerId: raftId, raftId, host: '127.0.0.1', httpPort, raftPort }
  }

  const make = async (id: string, decree: Decree): Promise<TestHost> => {
    const dataDir = join(places[id] ?? directory, id)
    const told: TestHost['told'] = []
    const freed: string[] = []
    const released: string[] = []
    const ports = {
      reserve: () => undefined,
      release: (name: string) => void freed.push(`released ${name}`),
    }
    const host = createReplicaHost({ dataDir, binary, timing, roomFloorBytes: 1024 * 1024, snapshots, holdsLogs })({
      logger: silentLogger,
      ports,
      security: testSecurity('key'),
      releaseFile: async (path) => released.push(path),
      fetchFile: async (peerId, request) =>
        (made.find(({ assignment }) => assignment.peerId === peerId) as TestHost).host.newReplicas.serveFile(request),
      beforeVotersChange: async () => undefined,
      processes: createNodeProcessHost(),
      pace: () => ({ turn: () => pause(5) }),
    })
    const listener: HostedReplicaListener = ({ type, ...about }) => {
      const [detail = ''] = Object.values(about)
      told.push({ what: type.slice('replica'.length).toLowerCase() as Told, detail: String(detail) })
    }
    const test: TestHost = {
      dataDir,
      host,
      told,
      freed,
      released,
      decree,
      assignment: await assign(id),
      recovery: 0,
      start: (start) =>
        host.start(
          {
            ...{ name: NAME, assignment: test.assignment, recovery: test.recovery, start },
            decree: test.seed === undefined ? decree : { ...decree, ...test.seed },
            ...(test.copied && { copied: test.copied }),
            ...{ despiteDamage: test.despiteDamage === true, overrules: test.overrules === true },
            ...(test.rank === undefined ? {} : { rank: test.rank }),
          },
          listener,
        ),
      bringFrom: async (seed) => {
        const { assignment } = test
        test.seed = { seed, byFiles: true, replicas: [assignment] }
        const voters = [{ id, address: addressOf(test) }]
        await host.newReplicas.write({
          name: NAME,
          decree: { ...decree, ...test.seed },
          assignment,
          voters,
          isChecked: true,
        })
        await test.bring({ kind: 'restart', voters })
      },
      bring: async (start, until = 'ready') => {
        const from = told.length
        test.start(start)
        await eventually(`${id} is ${until}`, () => told.slice(from).some(({ what }) => what === until)).catch(
          (cause: unknown) => Promise.reject(new Error(`${cause}: ${JSON.stringify(told.slice(from))}`)),
        )
      },
    }
    made.push(test)
    return test
  }

  const hosts = async (count: number): Promise<readonly TestHost[]> => {
    const decree: Decree = {
      generation: 1,
      ballot: { round: 1, proposer: 'one' },
      clusterId: 'c'.repeat(32),
      replicationFactor: 3,
      foreignKeys: true,
      rqliteMajor: binary.major,
      replicas: [],
    }
    return Promise.all(['one', 'two', 'three', 'four'].slice(0, count).map((id) => make(id, decree)))
  }

  return {
    hosts,
    cluster: async () => {
      const [one, two, three] = await hosts(3)
      if (one === undefined || two === undefined || three === undefined) throw new Error('three were asked for')
      const bootstrapped = one.bring({ kind: 'bootstrap' })
      const join = { kind: 'join', addresses: [addressOf(one)] } as const
      await Promise.all([bootstrapped, two.bring(join), three.bring(join)])
      return [one, two, three]
    },
    move: async (test) => {
      test.assignment = await assign(test.assignment.raftId)
    },
    dispose: async () => {
      await Promise.all(made.map(({ host }) => host.halt(NAME)))
      await rm(directory, { recursive: true, force: true })
    },
  }
}
