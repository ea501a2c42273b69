import { Deadline, monotonicMs } from '@dbcluster/base'
import { type Consistency, DbClusterError, type StopRecord, splitInternalName } from '@dbcluster/protocol'
import type { DatabaseFile } from '@dbcluster/reader'
import { nextIndexOf } from '@dbcluster/rqlite'
import type { Outcome } from '@dbcluster/shared-log'
import pLimit from 'p-limit'
import type { DatabaseComponents } from '../components.js'
import type { Executed, Executor, SleepingDatabase } from '../executor/executor.js'
import { executorTarget, mustWake } from '../executor/executor-target.js'
import type { LeasedTarget } from '../executor/write-target.js'
import { notLeader } from '../failures.js'
import type { LeasedFile } from '../file-tasks.js'
import type { Leader } from '../leases/database-lease.js'
import type { ReadLease } from '../leases/read-lease.js'
import type { ReplicaLeases } from '../leases/replica-leases.js'
import type { SleepingReplica } from '../leases/sleeping-replica.js'
import type { WriteQueue } from '../writes/write-queue.js'
import { encodeContent } from './codec.js'
import type { SharedLogs } from './shared-logs.js'
import type { WakePolicy } from './wake-policy.js'

/** A fold that waits longer for the write lock is tried again at the next delta. */
const LOCK_WITHIN_MS = 5_000

/** What the written sleepers of a node share. */
export interface SharedWrites {
  readonly logs: SharedLogs
  readonly wakes: WakePolicy
  readonly executor: Pick<Executor, 'run'>
}

interface Components extends SharedWrites, Pick<DatabaseComponents, 'coordinator' | 'network' | 'reader' | 'replicas'> {
  readonly leases: ReplicaLeases
  readonly sleeping: SleepingReplica
}

/**
 * A sleeping replica that takes writes through a shared log. Its leases have the roles of an awake database: the log's writer is the
 * leader, and a proof of sleep takes the place of a read through Raft.
 */
export class WrittenReplica {
  readonly #components: Components
  readonly #name: string
  /** A command, a proof and a fold each need the replica to stand still. */
  readonly #inTurn = pLimit(1)
  #isFoldDue = false

  constructor(components: Components, name: string) {
    this.#components = components
    this.#name = name
  }

  /** The node that takes the writes, if the replica sleeps and its log is awake. */
  get writer(): string | undefined {
    const { coordinator, logs, wakes } = this.#components
    const stopped = logs.isUsed ? coordinator.ownReplica(this.#name).stopped : undefined
    return stopped && wakes.writerOf(stopped)
  }

  /** Whether reads should use these leases. A lease for a sleeping file would recall the writer's, which the next write needs again. */
  get isInUse(): boolean {
    const { leases, logs } = this.#components
    return (leases.standing.leads || logs.seemsBound(this.#name)) && this.writer !== undefined
  }

  /** Undefined unless this node is the writer. */
  get target(): LeasedTarget | undefined {
    const { coordinator, executor, leases, network } = this.#components
    const record = this.writer === network.peerId ? coordinator.database(this.#name) : undefined
    if (record === undefined) return undefined
    const { clusterId, foreignKeys } = record.decree
    return {
      ...executorTarget(executor, { clusterId, commit: (run) => this.#inTurn(() => this.#commit(run, foreignKeys)) }),
      beforeCommit: (deadline) =>
        leases.standing.mayCommit ? Promise.resolve() : deadline.wait(leases.standing.beforeCommit(this.#leader)),
      afterCommit: (deadline) => leases.afterCommit(async () => this.#stopped(), deadline),
    }
  }

  /** The file, if a `weak` read may use it without a wait or a message. */
  fileNow(): DatabaseFile | undefined {
    const { leases, logs, sleeping } = this.#components
    const { standing } = leases
    const isLeased = logs.isUsed && (standing.mayRead('leader') || standing.mayRead('follower'))
    return isLeased && !logs.isBehind(this.#name) ? sleeping.fileNow('none') : undefined
  }

  /**
   * A lease for a read with any consistency but `none`.
   * @returns undefined if the writer has to answer
   * @throws DbClusterError `DATABASE_UNAVAILABLE`, with `details.declined` if the database has to wake; `TIMEOUT`, `CANCELLED`
   */
  async lease(consistency: Consistency, deadline: Deadline): Promise<ReadLease | undefined> {
    const { leases, logs, network, sleeping } = this.#components
    const [{ writer }, { standing }] = [this, leases]
    if (writer === undefined) return undefined
    if (writer === network.peerId) return this.#leaderLease(consistency, deadline)
    const opened = consistency === 'weak' && !logs.isBehind(this.#name) ? await sleeping.current() : undefined
    const basis = opened && leases.asFollower(() => standing.follow(writer, this.#members(), () => this.#version()))
    const file = sleeping.fileNow('none')
    return basis && file && { role: 'follower', file, term: this.#stopped().lastTerm, ...basis }
  }

  /** The last index of the replica, which has all acknowledged writes. Never rejects. @returns undefined unless this node is the writer, and can prove that */
  async provenIndex(): Promise<number | undefined> {
    const { network, sleeping } = this.#components
    return this.writer === network.peerId ? (await this.#inTurn(() => sleeping.prove()))?.lastIndex : undefined
  }

  /** The file after such a proof. */
  async provenFile(released: AbortSignal): Promise<LeasedFile | undefined> {
    const opened = (await this.provenIndex()) === undefined ? undefined : await this.#components.sleeping.current()
    return opened && { released, ...opened }
  }

  /** The data version that a follower's file must have for a lease. Undefined if this node grants none now. */
  versionToGrant(): number | undefined {
    const { standing, policy } = this.#components.leases
    const settle = async (): Promise<void> => void (await this.#leader.prove())
    return standing.mayGrant && policy.grants(settle) ? this.#version() : undefined
  }

  /** Folds the WAL between two commands. Never rejects: a later append or start folds again, and reports the fault. */
  async fold(): Promise<void> {
    await this.#inTurn(() => this.#components.replicas.sleepers.fold(this.#name)).catch(() => undefined)
  }

  /** The same, but between open transactions, whose views a fold would end. */
  foldBetween(queue: Pick<WriteQueue, 'takeLock'>): void {
    if (this.#isFoldDue) return
    this.#isFoldDue = true
    const [{ reader, replicas }, deadline] = [this.#components, new Deadline(LOCK_WITHIN_MS)]
    const fold = async (): Promise<unknown> => {
      const lock = await queue.takeLock('request', deadline)
      return reader.views.checkpoint(replicas.file(this.#name), false, () => this.fold()).finally(lock.end)
    }
    void fold()
      .catch(() => undefined)
      .finally(() => {
        deadline.end()
        this.#isFoldDue = false
      })
  }

  readonly #leader: Leader = {
    members: async () => this.#members(),
    prove: () =>
      this.#inTurn(async () => {
        const { sleeping } = this.#components
        const proven = await sleeping.prove()
        if (proven === undefined) throw mustWake('replicas')
        return sleeping.membersOf(proven).voters
      }),
  }

  async #leaderLease(consistency: Consistency, deadline: Deadline): Promise<ReadLease> {
    const { leases, logs, sleeping } = this.#components
    const untilMs = monotonicMs()
    if (consistency !== 'weak') await deadline.wait(this.#leader.prove())
    // A fold ends the lease, and replaces the file.
    for (;;) {
      deadline.check()
      if (consistency === 'weak' && !leases.standing.leads) await deadline.wait(leases.standing.lead(this.#leader))
      const opened = await sleeping.current()
      if (opened === undefined || logs.isBehind(this.#name)) throw mustWake('replicas')
      const basis = consistency === 'weak' ? leases.standing.basis('leader') : { untilMs }
      if (basis !== undefined) return { role: 'leader', file: opened.file, term: opened.stopped.lastTerm, ...basis }
    }
  }

  #members(): ReturnType<SleepingReplica['membersOf']> {
    return this.#components.sleeping.membersOf(this.#stopped())
  }

  #stopped(): StopRecord {
    const { stopped } = this.#components.coordinator.ownReplica(this.#name)
    if (stopped === undefined) throw notLeader(this.#name)
    return stopped
  }

  #version(): number | undefined {
    const { reader, sleeping } = this.#components
    const file = sleeping.fileNow('none')
    try {
      return file && reader.applicationId(file)
    } catch {
      return undefined
    }
  }

  async #commit(run: (database: SleepingDatabase) => Promise<Executed>, foreignKeys: boolean): Promise<Executed> {
    const { logs, sleeping } = this.#components
    const name = this.#name
    await logs.sleepers.load(name)
    const [opened, sleeper] = [await sleeping.current(), logs.sleepers.sleeperOf(name)]
    if (opened === undefined || !sleeper?.mayPledge) throw mustWake('replicas')
    if (opened.stopped.lastIndex !== sleeper.position.index) throw refusal('stale')
    const executed = await run({ file: opened.file, foreignKeys })
    const { changes, command } = executed
    const outcome = await logs.propose({
      ...{ name, app: splitInternalName(name).app, sleep: sleeper.sleep },
      ...{ base: sleeper.position, index: nextIndexOf(sleeper.files) },
      content: encodeContent({ changes, command, appendedAtMs: Date.now() }),
    })
    if (outcome.type === 'committed') return executed
    throw outcome.type === 'unknown' ? unknown() : refusal(outcome.reason)
  }
}

const refusal = (reason: Extract<Outcome, { type: 'refused' }>['reason']): DbClusterError => {
  switch (reason) {
    case 'noPledges':
      return mustWake('replicas')
    case 'timeout':
      return mustWake('noLog')
    case 'overloaded':
      return mustWake('share')
    case 'notWriter':
    case 'stale':
      return new DbClusterError('NOT_LEADER', 'another node has taken over the writes to sleeping databases', {
        details: { outcome: 'notApplied' },
      })
  }
}

const unknown = (): DbClusterError =>
  new DbClusterError('OUTCOME_UNKNOWN', 'too few nodes have confirmed the write in time, so it may have been applied', {
    hint: 'read the data before you repeat the write',
    details: { outcome: 'unknown' },
  })
