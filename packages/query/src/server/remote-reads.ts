import { createChecker } from '@dbcluster/protocol'
import {
  REMOTE_READ_MAX_BYTES,
  type RemoteOutcome,
  type RemoteRead,
  RemoteReadsSchema,
} from '@dbcluster/protocol/internal'
import type { RunningReplica } from '@dbcluster/replica'
import { decodeList, encodeList } from '../remote/codec.js'
import { RemoteReader } from '../remote/remote-reader.js'
import type { Admission } from './admission.js'
import type { QueryNode } from './components.js'

/** Both ends of remote reads: cheap reads that a serving process has checked, and that a node only runs. */
export class RemoteReads {
  readonly #reader: RemoteReader
  readonly #node: QueryNode
  readonly #admission: Admission
  readonly #checker = createChecker(RemoteReadsSchema)

  constructor(node: QueryNode, admission: Admission) {
    this.#reader = new RemoteReader(node)
    this.#node = node
    this.#admission = admission
  }

  /** Runs a read of this node's serving process: on the follower's file here if that has every write, otherwise at `leader`. Never rejects. */
  async read(leader: string, read: RemoteRead): Promise<RemoteOutcome> {
    const { databases, network } = this.#node
    const replica = this.#replicaFor(read)
    const leases = replica?.follows ? databases.get(read.name).leases : undefined
    if (replica === undefined || leases?.asFollower(replica) === undefined) return this.#reader.read(leader, read)
    return this.#run(replica, read, { peerId: network.peerId, isQuiet: !leases.following.isWrittenTo })
  }

  /** Answers a request on `REMOTE_READ_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
  async handle(from: string, payload: Uint8Array): Promise<Uint8Array> {
    const reads = this.#checker.check(decodeList(payload)) as readonly RemoteRead[]
    return encodeList(await Promise.all(reads.map((read) => this.#answer(from, read))))
  }

  /** Waits for no lease and no wake, because that would delay the reads of other databases in the same message. */
  async #answer(from: string, read: RemoteRead): Promise<RemoteOutcome> {
    const replica = this.#replicaFor(read)
    if (replica === undefined || replica.follows) return 'unavailable'
    const { standing } = this.#node.databases.get(read.name).leases
    if (standing.basis('leader') === undefined || !this.#admission.admitsRemote(read.name)) return 'unavailable'
    replica.countLoad(1, from)
    return this.#run(replica, read)
  }

  #replicaFor({ name, clusterId }: RemoteRead): RunningReplica | undefined {
    const { databases, gates, reserved, coordinator } = this.#node
    const isServed = coordinator.database(name)?.decree.clusterId === clusterId && !reserved.has(name)
    return isServed && !gates.isClosed(name) ? databases.running(name) : undefined
  }

  async #run(
    replica: RunningReplica,
    { name, statement }: RemoteRead,
    follower?: Exclude<RemoteOutcome, string>['follower'],
  ): Promise<RemoteOutcome> {
    const { gates, limits, reader } = this.#node
    const leave = gates.enterAsleep(name, 'query')
    try {
      const times: number[] = []
      const resultLimits = {
        rowsMax: limits.resultRowsMax,
        bytesMax: Math.min(limits.resultBytesMax, REMOTE_READ_MAX_BYTES),
      }
      const rows = await reader.readCheap({ file: replica.file, statement, limits: resultLimits }, times)
      return rows === undefined ? 'unfit' : { rows, ownMs: times[0] ?? 0, follower }
    } catch {
      // The forwarded request will meet the same error, and explain it.
      return 'unfit'
    } finally {
      leave()
    }
  }
}
