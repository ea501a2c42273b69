import { Deadline } from '@dbcluster/base'
import type { OperationOf, TransportAnswer, TransportCallOptions } from '@dbcluster/client'
import type { ReadNow } from '@dbcluster/gateway'
import type { Consistency, Operation, OperationName } from '@dbcluster/protocol'
import {
  type DeclineReason,
  FairScheduler,
  InProgress,
  type LeasedRead,
  type LeasedReadComponents,
  leasedLevel,
  leasedRead,
  type ReadNowComponents,
  readNow,
} from '@dbcluster/query'
import { createSqlPlanner, refusingSqliteFaults, type SqlPlanner } from '@dbcluster/sql'
import { type LeaseSource, type Leases, LeaseTable } from './leases.js'
import { createReadCounters } from './metrics.js'

/** What a serving process answers reads with. */
export type LeasedReadsComponents = LeasedReadComponents & ReadNowComponents & LeaseSource

/** Only the node knows the versions of SQLite in the network. It gets the statements that this planner refuses. */
export const plannerOfLeasedReads = (limits: Parameters<typeof createSqlPlanner>[0]): SqlPlanner =>
  refusingSqliteFaults(createSqlPlanner(limits), () => undefined)

type Answer<O extends OperationName> = TransportAnswer<O> | undefined

/**
 * Answers reads from the files of this node's replicas, without a request to the node for each. The node grants leases for
 * that. All other requests go to the node.
 */
export class LeasedReads {
  /** Metrics for the registry of this process. */
  readonly counters = createReadCounters()
  readonly #components: LeasedReadsComponents
  readonly #table: LeaseTable
  readonly #inProgress = new InProgress()
  readonly #scheduler = new FairScheduler(() => performance.now())

  constructor(components: LeasedReadsComponents) {
    this.#components = components
    this.#table = new LeaseTable(components)
  }

  /** The short way. @returns undefined if the read has to go through {@link answer} */
  readonly readNow: ReadNow = (operation, credential, format) => {
    const leases = this.#table.of(credential, operation.database)
    const answer = readNow(this.#components, { operation, lease: leases.current() }, format)
    if (typeof answer === 'string') return void this.counters.long.inc({ reason: answer })
    leases.served()
    return answer
  }

  /**
   * The result of an operation that only reads; undefined if the node has to answer.
   * @throws DbClusterError SQLite's error; `CONCURRENCY_LIMITED`, `RESULT_TOO_LARGE`, `TIMEOUT`, `CANCELLED`
   */
  async answer<O extends OperationName>(given: OperationOf<O>, options: TransportCallOptions): Promise<Answer<O>> {
    const operation = given as Operation
    const level = leasedLevel(operation)
    if (level === undefined || !('database' in operation)) return undefined
    const { credential, timeoutMs, signal } = options
    const startedMs = performance.now()
    const leases = this.#table.of(credential, operation.database)
    if (!needsBarrier(level) && !leases.isAvailable()) return this.#decline('lease')
    // A lease may have to wait for other nodes. A read of this consistency must not.
    if (level === 'none' && leases.current() === undefined) return this.#decline('lease')
    const deadline = new Deadline(timeoutMs, signal)
    try {
      const lease = await deadline.wait(needsBarrier(level) ? leases.proven() : leases.next())
      if (lease === undefined) return this.#decline('lease')
      const { concurrency = [] } = lease
      this.#inProgress.check(concurrency)
      this.#inProgress.add(concurrency, 1)
      const read = { operation, lease, startedMs, time: { deadline, timeoutMs } }
      const answered = this.#scheduler
        .take(credential ?? '', deadline)
        .then((done) => this.#read<O>(leases, read).finally(done))
      return await answered.finally(() => this.#inProgress.add(concurrency, -1))
    } finally {
      deadline.end()
    }
  }

  /** Stops starting reads of this file under the leases that this process has, or has requested. */
  revoke(path: string): void {
    this.#table.revoke(path)
  }

  async #read<O extends OperationName>(leases: Leases, read: Omit<LeasedRead, 'released'>): Promise<Answer<O>> {
    const released = { aborted: this.#table.isRevoked(read.lease) }
    let isLeftToNode = false
    try {
      const answer = await leasedRead(this.#components, { released, ...read })
      isLeftToNode = typeof answer === 'string'
      return typeof answer === 'string' ? this.#decline(answer) : (answer as Answer<O>)
    } finally {
      // A read that fails here counts for the rate limits too.
      if (!isLeftToNode) leases.served()
    }
  }

  #decline(reason: DeclineReason): undefined {
    this.counters.declined.inc({ reason })
  }
}

const needsBarrier = (consistency: Consistency): boolean => consistency === 'strong' || consistency === 'linearizable'
