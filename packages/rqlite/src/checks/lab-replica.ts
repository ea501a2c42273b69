import { join } from 'node:path'
import type { Decree, Logger, ReplicaAssignment, SqlValue } from '@dbcluster/protocol'
import type { ReplicaSpec, ReplicaStart } from '../arguments/replica-spec.js'
import type { ReplicaTiming } from '../arguments/timing.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import type { RqliteClient } from '../client/rqlite-client.js'
import { createReplicaHost } from '../host/create-replica-host.js'
import type { HostedReplicaRequest, ReplicaHost, ReplicaNews } from '../host/replica-host.js'
import { Snapshots } from '../host/snapshots/snapshots.js'
import { replicaSpecOf } from '../host/start/replica-spec-of.js'
import type { RaftPeer } from '../internals/raft-peer.js'
import { createNodeProcessHost } from '../process/node-process-host.js'
import type { RunningProcess } from '../process/process-host.js'
import type { ReplicaSecurity } from '../security/replica-security.js'

/** The one database of a lab. */
export const DATABASE = 'doctor_check'

/** A check takes its snapshots itself, and the host must not take one at the same time. */
const NO_LOOKS = { lookMs: 3_600_000 } as const

/** A check reports what it found; the log of its replicas would only confuse. */
export const QUIET: Logger = { error() {}, warn() {}, info() {}, debug() {}, child: () => QUIET }

/** What a replica needs of its lab. */
interface Surroundings {
  readonly binary: RqliteBinary
  readonly security: ReplicaSecurity
  readonly signal: AbortSignal
  until(what: string, holds: () => boolean | Promise<boolean>): Promise<void>
}

interface LabReplicaInit {
  readonly dataDir: string
  readonly timing: ReplicaTiming
  readonly assignment: ReplicaAssignment
}

/** One replica of a lab, with a host of its own, as if it were on a node of its own. */
export class LabReplica {
  readonly host: ReplicaHost
  readonly dataDir: string
  readonly directory: string
  /** May change while the replica is stopped. */
  assignment: ReplicaAssignment
  readonly #lab: Surroundings
  readonly #timing: ReplicaTiming
  #process: RunningProcess | undefined

  constructor(lab: Surroundings, { dataDir, timing, assignment }: LabReplicaInit) {
    this.#lab = lab
    this.#timing = timing
    this.dataDir = dataDir
    this.directory = join(dataDir, DATABASE)
    this.assignment = assignment
    const real = createNodeProcessHost()
    const spawn: typeof real.spawn = async (command) => {
      this.#process = await real.spawn(command)
      return this.#process
    }
    this.host = createReplicaHost({ dataDir, binary: lab.binary, timing, snapshots: NO_LOOKS })({
      logger: QUIET,
      ports: { reserve: () => undefined, release: () => undefined },
      security: lab.security,
      processes: { ...real, spawn },
      releaseFile: async () => undefined,
      beforeVotersChange: async () => undefined,
      fetchFile: () => Promise.reject(new Error('a lab has no other node')),
      pace: () => ({ turn: async () => undefined }),
    })
  }

  /** @throws Error when it does not run */
  get client(): RqliteClient {
    const client = this.host.get(DATABASE)?.client
    if (client === undefined) throw new Error(`${this.assignment.raftId} has stopped`)
    return client
  }

  /** How the other replicas know it. */
  get peer(): RaftPeer {
    const { raftId, host, raftPort } = this.assignment
    return { id: raftId, address: `${host}:${raftPort}` }
  }

  get spec(): ReplicaSpec {
    const start = { kind: 'restart' } as const
    const rest = { start, recovery: 0, directory: this.directory, timing: this.#timing, security: this.#lab.security }
    return replicaSpecOf(this.#request(start), rest)
  }

  /** Starts it, and waits until it serves. @throws Error with rqlited's last output */
  async start(start: ReplicaStart, more: Pick<HostedReplicaRequest, 'rank' | 'recovery'> = {}): Promise<void> {
    let news: ReplicaNews | undefined
    this.host.start({ ...this.#request(start), ...more }, (next) => {
      news ??= next
    })
    await this.#lab.until(`${this.assignment.raftId} serves after a ${start.kind}`, () => news !== undefined)
    if (news?.type === 'replicaFailed') throw new Error(news.error)
    if (news?.type === 'replicaLost') throw new Error(news.reason)
  }

  /** Writes its files from a seed, as those of the only replica of a new database. */
  async create(seed: string): Promise<void> {
    const { decree, ...request } = this.#request({ kind: 'restart' })
    const replica = { ...request, decree: { ...decree, seed }, voters: [this.peer], isChecked: false }
    await this.host.newReplicas.write(replica)
  }

  /** Starts the only voter again. */
  restart(): Promise<void> {
    return this.start({ kind: 'restart', voters: [this.peer] }, { rank: 0 })
  }

  /** Stops it as when its database falls asleep. @throws Error unless its file may be read then */
  async sleep(): Promise<void> {
    const record = await this.host.sleep(DATABASE, { run: 1 })
    if (record === undefined) throw new Error('a stop after a snapshot did not leave the whole log applied')
  }

  /** SIGTERM. */
  halt(): Promise<void> {
    return this.host.halt(DATABASE)
  }

  /** SIGKILL. */
  async crash(): Promise<void> {
    this.#process?.signal('SIGKILL')
    await this.halt()
  }

  /** Takes a snapshot as a node does. @returns whether that succeeded */
  snapshot(releaseFile: () => Promise<void> = async () => undefined): Promise<boolean> {
    const snapshots = new Snapshots({
      capabilities: this.#lab.binary.capabilities,
      logger: QUIET,
      policy: {},
      releaseFile,
    })
    return snapshots.take({ name: DATABASE, directory: this.directory, client: this.client })
  }

  /** Writes a row. Each has pages of its own, so a page that a snapshot lacks is noticed. A retry changes nothing. */
  write(id: number): Promise<void> {
    const statements = [
      { sql: 'CREATE TABLE IF NOT EXISTS t (id INTEGER PRIMARY KEY, filler TEXT)' },
      { sql: 'INSERT OR IGNORE INTO t VALUES (?, ?)', params: [id, 'x'.repeat(10_000)] },
    ]
    return this.#lab.until('a write succeeds', async () => {
      const options = { transaction: true, forward: true, signal: this.#lab.signal }
      for (const { error } of await this.client.execute(statements, options)) if (error !== undefined) throw error
      return true
    })
  }

  /** The first column of a read from this replica's own copy. @throws DbClusterError what SQLite says */
  async column(sql: string): Promise<readonly SqlValue[]> {
    const [result] = (await this.client.query([{ sql }], { level: 'none', signal: this.#lab.signal })).results
    if (result?.error !== undefined) throw result.error
    return result?.rows.map(([value = null]) => value) ?? []
  }

  /** @throws Error unless its copy is sound and has exactly these rows */
  async expectRows(when: string, ids: readonly number[]): Promise<void> {
    expectValue(`integrity ${when}`, await this.column('PRAGMA integrity_check(1)'), ['ok'])
    expectValue(`rows ${when}`, await this.column('SELECT id FROM t ORDER BY id'), ids)
  }

  async dispose(): Promise<void> {
    await this.crash()
    await this.host.stopAll()
  }

  #request(start: ReplicaStart): HostedReplicaRequest {
    const decree: Decree = {
      ...{ generation: 1, ballot: { round: 1, proposer: 'doctor' }, clusterId: 'd'.repeat(32), replicationFactor: 3 },
      ...{ foreignKeys: true, rqliteMajor: this.#lab.binary.major, replicas: [this.assignment] },
    }
    return { name: DATABASE, decree, assignment: this.assignment, start }
  }
}

/** @throws Error unless a value is the expected one */
export const expectValue = (what: string, found: unknown, expected: unknown): void => {
  if (shown(found) !== shown(expected)) throw new Error(`${what}: expected ${shown(expected)}, found ${shown(found)}`)
}

const shown = (value: unknown): string =>
  JSON.stringify(value, (_key, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part)) ?? 'nothing'
