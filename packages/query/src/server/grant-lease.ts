import { authorize, checkLife } from '@dbcluster/auth'
import { Deadline, monotonicMs } from '@dbcluster/base'
import { settingsOf } from '@dbcluster/metadata'
import type { UsageAccount } from '@dbcluster/monitor/usage'
import type { NarrowRights } from '@dbcluster/protocol'
import { internalName, type RateState, recordOfKey } from '@dbcluster/protocol'
import { callerOf, LEASE_MS, type LeaseHolder, type QueryLimits, type ReadLease } from '@dbcluster/replica'
import type { Admission } from './admission.js'
import type { QueryNode } from './components.js'
import { accountOf } from './count-usage.js'
import type { ConcurrencyLimit } from './in-progress.js'
import { databaseFor } from './only-database.js'

/** The longest wait for a lease. It covers a read through Raft, and a replica that is falling asleep. */
const GRANT_LIMIT_MS = 10_000
/** After this time a serving process requests a lease again. So the node need not remember a revoked key for longer. */
const STANDS_MS = 120_000

/** A lease for a serving process. It lets the process answer the reads of one credential from one database. */
export interface GrantedLease extends Pick<ReadLease, 'file' | 'term' | 'untilMs'> {
  readonly limits: QueryLimits
  /** When the node began to grant the lease, by `monotonicMs`. Any later release or revocation of the file ends the lease. */
  readonly sinceMs: number
  /** The peer id of the node whose file is read. */
  readonly servedBy: string
  /** Present for a narrow token. The process checks each read against it. */
  readonly narrow?: NarrowRights | undefined
  /** What the credential has left of its rate. */
  readonly rate?: RateState
  /** The concurrency limits for reads that leave the short way. Each process counts only its own reads. @default none */
  readonly concurrency?: readonly ConcurrencyLimit[]
  /** The lease ends when a {@link LeaseRenewal} lists this subject in `revoked`. @default the subject of the account */
  readonly revokedAs?: string
  /** The usage account for the reads. If absent, they are not counted. */
  readonly account?: UsageAccount
  /** The database has the setting `integer_arguments`. */
  readonly integerArguments?: true | undefined
  /** Whether the database enforces foreign keys. @default true */
  readonly foreignKeys?: boolean
  /** Present for a standing lease, which stays valid after `untilMs` while the latest {@link LeaseRenewal} has support for all these epochs. */
  readonly standing?: {
    readonly epochs: readonly string[]
    /** When the credential must be checked again. */
    readonly untilMs: number
    /** The process reports its reads under this database name and caller. */
    readonly name: string
    readonly caller: string
  }
}

/** A serving process's request for a lease. */
export interface LeaseRequest {
  readonly credential: string | undefined
  /** The database's name within its app. */
  readonly database: string
  /** Requests that the process has answered and not reported yet. They count for the rate limits. */
  readonly requests: number
  /** Whether a read through Raft must come first, as the consistencies `strong` and `linearizable` promise. */
  readonly proven: boolean
}

/** What a serving process has done under its standing leases. */
export interface LeaseReport {
  /** `atMs` of the process's last renewal; 0 before the first. */
  readonly sinceMs: number
  readonly reads: readonly (readonly [name: string, caller: string, count: number])[]
}

/** Renews all standing leases of a serving process at once. Times are by `monotonicMs`. */
export interface LeaseRenewal {
  readonly atMs: number
  readonly untilMs: number
  /** When the support of each epoch expires. */
  readonly supports: Readonly<Record<string, number>>
  /** The subjects of the keys that were revoked since the last renewal. */
  readonly revoked: readonly string[]
  /** What is left of the rate, for each item of the report. `spent` ends that lease. */
  readonly rates: readonly (RateState | 'spent' | 'unlimited')[]
}

/** Grants and renews the leases of serving processes. The node checks a credential once for each lease, not for each read. */
export class ProcessLeases {
  readonly #node: QueryNode
  readonly #admission: Admission
  #revoked: { readonly subject: string; readonly atMs: number }[] = []

  constructor(node: QueryNode, admission: Admission) {
    this.#node = node
    this.#admission = admission
  }

  /** @returns undefined if the process has to send each request to the node */
  async grant(request: LeaseRequest, holder: LeaseHolder | undefined): Promise<GrantedLease | undefined> {
    const { authenticator, coordinator, databases, network, limits, reserved } = this.#node
    const { credential, requests, proven } = request
    const sinceMs = monotonicMs()
    const principal = await authenticator.authenticate(credential)
    const trustedUntilMs = sinceMs + Math.min(STANDS_MS, authenticator.validForMs(credential ?? ''))
    const database = databaseFor(principal, request.database)
    authorize(principal, 'read', database)
    checkLife(principal, (one) => coordinator.record(one))
    const [name, caller] = [internalName(principal.app, database), callerOf(principal)]
    const record = coordinator.database(name)
    if (record === undefined || reserved.has(name)) return undefined
    // Requests that were served count even if no lease follows.
    const rate = this.#count(caller, name, requests)
    if (rate === 'spent') return undefined
    // Each write would have to wait for the revocation. Between the writes, the node reads for the process.
    if (databases.running(name)?.follows === true && databases.get(name).leases.following.isWrittenTo) return undefined
    const lease = await this.#lend(name, proven, holder)
    // The record may have changed during the wait.
    const present = coordinator.database(name)
    if (lease === undefined || present?.decree.clusterId !== record.decree.clusterId) return undefined
    const { file, term, epochs, role, untilMs } = lease
    // A sleeper's file names one state, and the writer's own writes revoke nothing. So its node reads for the process.
    if (role === 'leader' && file.checksum !== undefined) return undefined
    return {
      // The file of a follower or sleeping replica cannot change under a standing lease, because any write revokes it first.
      file: epochs !== undefined && role !== 'leader' ? { ...file, isFixed: true } : file,
      limits,
      term,
      sinceMs,
      untilMs,
      concurrency: this.#admission.concurrencyOf(caller, name),
      account: accountOf(principal, database, record),
      revokedAs: this.#revokedAs(principal.subject),
      servedBy: network.peerId,
      narrow: principal.narrow,
      integerArguments: settingsOf(present).integerArguments,
      foreignKeys: record.decree.foreignKeys,
      ...(typeof rate === 'object' && { rate }),
      ...(epochs && { standing: { epochs, untilMs: trustedUntilMs, name, caller } }),
    }
  }

  /** Counts the reported reads for the limits, and as use of their databases. */
  renew({ sinceMs, reads }: LeaseReport): LeaseRenewal {
    const { databases, gates } = this.#node
    const atMs = monotonicMs()
    const rates = reads.map(([name, caller, count]) => {
      gates.enterAsleep(name, 'query')()
      return this.#count(caller, name, count)
    })
    const revoked = this.#revoked.filter((key) => key.atMs >= sinceMs).map(({ subject }) => subject)
    return { atMs, untilMs: atMs + LEASE_MS, supports: databases.leases.supports(), revoked, rates }
  }

  onKeyRevoked(id: string): void {
    const atMs = monotonicMs()
    if (atMs - (this.#revoked[0]?.atMs ?? atMs) > STANDS_MS)
      this.#revoked = this.#revoked.filter((key) => atMs - key.atMs <= STANDS_MS)
    this.#revoked.push({ subject: `key:${id}`, atMs })
  }

  #count(caller: string, name: string, requests: number): ReturnType<Admission['charge']> {
    const { databases } = this.#node
    const replica = databases.running(name)
    replica?.countLoad(requests)
    if (replica?.follows) databases.get(name).leases.following.onReads(requests)
    return this.#admission.charge(caller, name, requests)
  }

  /** The subject whose revocation ends a lease. For a key, and for a token signed with that key, it names the key's record. */
  #revokedAs(subject: string): string {
    const [, id] = /^key:([^/]+)/.exec(subject) ?? []
    return id === undefined ? subject : `key:${recordOfKey((one) => this.#node.coordinator.key(one), id)?.id ?? id}`
  }

  async #lend(name: string, proven: boolean, holder: LeaseHolder | undefined): Promise<ReadLease | undefined> {
    const { coordinator, databases, gates } = this.#node
    const replica = gates.isClosed(name) ? coordinator.ownReplica(name).stopped : databases.running(name)
    if (replica === undefined) return undefined
    const leave = gates.enterAsleep(name, 'query')
    const deadline = new Deadline(GRANT_LIMIT_MS)
    try {
      return await databases.get(name).lend(proven ? 'strong' : 'weak', deadline, holder)
    } finally {
      deadline.end()
      leave()
    }
  }
}
