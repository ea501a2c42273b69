import type { Deadline } from '@dbcluster/base'
import { DATA_VERSION_PROTOCOL, decodeMessage, encodeMessage, LIMITS } from '@dbcluster/protocol'
import {
  type Changes,
  checkHeld,
  type DatabaseComponents,
  type HeldLease,
  type LocalDatabase,
  type LocalDatabases,
  lineageKeyOf,
  notLeader,
  type ReadLease,
  versionOfFile,
} from '@dbcluster/replica'

/** The polling interval without a standing lease, when no recall announces a write. That happens while a voter's node is unknown. */
const WITHOUT_RECALL_MS = 1_000

type Lease = ReadLease & HeldLease

/** What a caller waits for. */
export interface VersionRequest {
  readonly name: string
  /** The version that the caller knows. Without it, the present one is returned at once. */
  readonly seen?: string | undefined
}

/**
 * Waits for a new data version, at the leader's node or at a sleeping replica. The node takes a lease once, and then needs no polling:
 * it sees its own writes, and another node must recall the lease before it writes.
 * A version is a text that is equal on all nodes: the database's lineage, a slash, and the number in the file's header.
 */
export class DataVersions {
  readonly #components: Pick<DatabaseComponents, 'coordinator' | 'network' | 'reader'>
  readonly #databases: LocalDatabases
  /** Each database's lease, which is reused until `changes.count` rises. Taking a new lease would resume a paused leader. */
  readonly #leases = new WeakMap<LocalDatabase, { readonly count: number; readonly lease: Lease }>()

  constructor(components: Pick<DatabaseComponents, 'coordinator' | 'network' | 'reader'>, databases: LocalDatabases) {
    this.#components = components
    this.#databases = databases
  }

  /** Waits for a new version at the given node. @throws DbClusterError as {@link here} does; why the node did not answer */
  async at(peerId: string, { name, seen }: VersionRequest, deadline: Deadline): Promise<string> {
    const { network } = this.#components
    if (peerId === network.peerId) return this.here({ name, seen }, deadline)
    const replaced = this.#databases.running(name)?.hosted.leadership?.onReplaced(peerId, deadline.cancel)
    try {
      const payload = encodeMessage(seen === undefined ? { name } : { name, seen })
      // The network's timeout is a second longer, so that the deadline always fires first.
      const options = {
        signal: deadline.signal,
        timeoutMs: deadline.leftMs() + 1_000,
        requestsMax: LIMITS.waitingRequests,
      }
      return String(decodeMessage(await network.request(peerId, DATA_VERSION_PROTOCOL, payload, options)))
    } finally {
      replaced?.()
    }
  }

  /** @throws DbClusterError `NOT_LEADER`, `NOT_REPLICA` or `DATABASE_UNAVAILABLE` if this node would not see a write; `TIMEOUT`, `CANCELLED` */
  async here({ name, seen }: VersionRequest, deadline: Deadline): Promise<string> {
    for (;;) {
      deadline.check()
      const database = this.#databases.get(name)
      const { count } = database.changes
      const lineage = lineageKeyOf(this.#components.coordinator.database(name))
      const kept = this.#leases.get(database)
      // Each replica of a written sleeper announces its deltas. It is polled too, because it may fall behind or lose its writer.
      const isWritten = database.written.isInUse
      if (this.#databases.logs.isUsed && this.#databases.logs.isBehind(name)) throw notLeader(name)
      const lease = kept?.count === count && !isWritten ? kept.lease : await takeLease(database, deadline)
      // A sleeping replica needs no standing lease, because a wake changes the database's record, which is announced too.
      const stands = !isWritten && (lease.role === 'asleep' || lease.epochs !== undefined)
      if (stands) this.#leases.set(database, { count, lease })
      const version = `${lineage}/${this.#versionOf(database, lease)}`
      if (version !== seen) return version
      if (count === database.changes.count)
        await announcement(database.changes, deadline, stands ? undefined : WITHOUT_RECALL_MS)
    }
  }

  #versionOf(database: LocalDatabase, lease: Lease): number {
    checkHeld(lease)
    const file = lease.role === 'asleep' ? lease.file : database.requireRunning().renewFile()
    return versionOfFile(this.#components.reader, file)
  }
}

const takeLease = async (database: LocalDatabase, deadline: Deadline): Promise<Lease> => {
  const { changes, name, running } = database
  // The lease of a follower would cost each write a round trip.
  if (running?.follows === true) throw notLeader(name)
  if (changes.isUnsettled && running !== undefined) {
    changes.isUnsettled = false
    await deadline.wait(running.readBarrier()).catch((error: unknown) => {
      changes.isUnsettled = true
      throw error
    })
  }
  const lease = await database.lease(database.written.isInUse ? 'none' : 'weak', deadline)
  if (lease === undefined || lease.role === 'follower') throw notLeader(name)
  return lease
}

const announcement = async (changes: Changes, deadline: Deadline, limitMs: number | undefined): Promise<void> => {
  let stopListening: (() => void) | undefined
  let timer: NodeJS.Timeout | undefined
  const announced = new Promise<void>((resolve) => {
    stopListening = changes.listen(resolve)
    if (limitMs !== undefined) timer = setTimeout(resolve, limitMs)
  })
  try {
    await deadline.wait(announced)
  } finally {
    stopListening?.()
    clearTimeout(timer)
  }
}
