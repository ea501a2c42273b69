import { createChecker } from '@dbcluster/protocol'
import {
  REMOTE_READ_MAX_BYTES,
  type RemoteOutcome,
  type RemoteRead,
  RemoteReadsSchema,
} from '@dbcluster/protocol/internal'
import { decodeList, encodeList } from '../remote/codec.js'
import { RemoteReader } from '../remote/remote-reader.js'
import type { Admission } from './admission.js'
import type { QueryNode } from './components.js'

/** Both ends of remote reads: cheap reads that a serving process has checked, and that the leader's node only runs. */
export class RemoteReads {
  readonly reader: RemoteReader
  readonly #node: QueryNode
  readonly #admission: Admission
  readonly #checker = createChecker(RemoteReadsSchema)

  constructor(node: QueryNode, admission: Admission) {
    this.reader = new RemoteReader(node)
    this.#node = node
    this.#admission = admission
  }

  /** Answers a request on `REMOTE_READ_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
  async handle(from: string, payload: Uint8Array): Promise<Uint8Array> {
    const reads = this.#checker.check(decodeList(payload)) as readonly RemoteRead[]
    return encodeList(await Promise.all(reads.map((read) => this.#answer(from, read))))
  }

  /** Waits for no lease and no wake, because that would delay the reads of other databases in the same message. */
  async #answer(from: string, { name, clusterId, statement }: RemoteRead): Promise<RemoteOutcome> {
    const { databases, gates, limits, reader, reserved, coordinator } = this.#node
    const replica = coordinator.database(name)?.decree.clusterId === clusterId ? databases.running(name) : undefined
    if (replica === undefined || reserved.has(name) || gates.isClosed(name)) return 'unavailable'
    const { standing, policy } = databases.get(name).leases
    if (replica.follows || standing.basis('leader') === undefined) return 'unavailable'
    if (!this.#admission.admitsRemote(name)) return 'unavailable'
    policy.onRead()
    replica.countLoad(1, from)
    const leave = gates.enterAsleep(name, 'query')
    try {
      const times: number[] = []
      const resultLimits = {
        rowsMax: limits.resultRowsMax,
        bytesMax: Math.min(limits.resultBytesMax, REMOTE_READ_MAX_BYTES),
      }
      const rows = await reader.readCheap({ file: replica.file, statement, limits: resultLimits }, times)
      return rows === undefined ? 'unfit' : { rows, ownMs: times[0] ?? 0, isQuiet: policy.isQuiet }
    } catch {
      // The forwarded request will meet the same error, and explain it.
      return 'unfit'
    } finally {
      leave()
    }
  }
}
