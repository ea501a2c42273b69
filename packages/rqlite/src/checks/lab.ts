import { randomBytes } from 'node:crypto'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { JsonRows, ReplicaAssignment } from '@dbcluster/protocol'
import type { ReplicaTiming } from '../arguments/timing.js'
import type { RqliteBinary } from '../binary/describe-rqlited.js'
import { clearReplays } from '../host/logs/replays.js'
import { replicaFiles } from '../internals/replica-files.js'
import { loopbackPorts } from '../process/loopback-ports.js'
import { createNodeProcessHost } from '../process/node-process-host.js'
import { stopStrays } from '../process/stop-strays.js'
import { createReplicaSecurity, type ReplicaSecurity } from '../security/replica-security.js'
import { DATABASE, LabReplica, QUIET } from './lab-replica.js'

/** A read-only connection to a SQLite file: the `Connection` of `@dbcluster/reader`. */
export interface FileConnection {
  /** The next read begins a transaction that stays open. */
  begin(): unknown
  read(statement: { sql: string; params: [] }, limits: { rowsMax: number; bytesMax: number }): JsonRows
  close(): void
}

/** What a {@link Lab} is made of. */
export interface LabInit {
  readonly binary: RqliteBinary
  /** Is made, and removed at the end. */
  readonly directory: string
  readonly openFile: (path: string) => FileConnection
  /** Ends each wait. */
  readonly signal: AbortSignal
}

/** A leader keeps its role on a busy machine. The first replica does not wait for these timeouts: it stands for election at once. */
const TIMING: ReplicaTiming = {
  heartbeatMs: 2_000,
  electionMs: 2_000,
  leaderLeaseMs: 2_000,
  joinIntervalMs: 50,
  joinLimitMs: 30_000,
}

const POLL_MS = 20

/** The replicas of one check, on loopback, with keys of their own. They are run by the same code as those of a node. */
export class Lab {
  readonly binary: RqliteBinary
  readonly directory: string
  readonly signal: AbortSignal
  readonly openFile: LabInit['openFile']
  readonly security: ReplicaSecurity
  readonly #replicas: LabReplica[] = []

  constructor(init: LabInit) {
    this.binary = init.binary
    this.directory = init.directory
    this.signal = init.signal
    this.openFile = init.openFile
    const key = randomBytes(32)
    this.security = createReplicaSecurity({ derive: () => [key] })
  }

  /** A replica that has not been started. */
  async replica(timing: Partial<ReplicaTiming> = {}): Promise<LabReplica> {
    const raftId = `replica-${this.#replicas.length + 1}`
    const dataDir = join(this.directory, raftId)
    await mkdir(dataDir, { recursive: true, mode: 0o700 })
    const replica = new LabReplica(this, {
      dataDir,
      timing: { ...TIMING, ...timing },
      assignment: await this.assign(raftId),
    })
    this.#replicas.push(replica)
    return replica
  }

  /** The only replica of a new cluster, with one row in its table. */
  async founder(): Promise<LabReplica> {
    const replica = await this.replica()
    await replica.start({ kind: 'bootstrap' })
    await replica.write(1)
    return replica
  }

  /** Two ports that are free now. */
  async assign(raftId: string): Promise<ReplicaAssignment> {
    return { peerId: raftId, raftId, host: '127.0.0.1', ...(await loopbackPorts()) }
  }

  /** Polls until a condition holds. @throws Error with the last failure when the time is over */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    let last = ''
    while (!this.signal.aborted) {
      try {
        if (await holds()) return
      } catch (error) {
        if (!this.signal.aborted) last = `: ${(error as Error).message}`
      }
      await pause(POLL_MS)
    }
    throw new Error(`waited in vain until ${what}${last}`)
  }

  /** Kills all replicas, and removes their files. */
  async dispose(): Promise<void> {
    await Promise.all(this.#replicas.map((replica) => replica.dispose()))
    await rm(this.directory, { recursive: true, force: true })
  }
}

/** Removes the directory of a lab whose process was killed, and stops the replicas that still run in it. */
export const clearLab = async (directory: string): Promise<void> => {
  const strays = { host: createNodeProcessHost({ pollMs: POLL_MS }), logger: QUIET }
  for (const name of await readdir(directory).catch(() => [])) {
    await stopStrays(replicaFiles(join(directory, name, DATABASE)), strays)
    await clearReplays(join(directory, name), strays.host)
  }
  await rm(directory, { recursive: true, force: true })
}
