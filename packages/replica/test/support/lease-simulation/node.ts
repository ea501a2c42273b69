import type { LeasePacket } from '@dbcluster/protocol'
import { DatabaseLease, type Leader, type Members, type Role } from '../../../src/leases/database-lease.js'
import { StandingLeases } from '../../../src/leases/standing-leases.js'
import type { Time } from './time.js'

export const PERIOD_MS = 1_000
const NAME = 'app_users'
const ROLES: readonly Role[] = ['leader', 'follower', 'asleep']

/** A Raft cluster. It works whatever happens to the nodes, because rqlited has its own connections. */
export interface Raft extends Members {
  /** Undefined while the database sleeps. */
  readonly leader: string | undefined
}

/** What all nodes share. The data is the number of writes. */
export interface Truth {
  readonly time: Time
  raft: Raft
  committed: number
  acknowledged: number
  /** How long a request to rqlited, or its response, takes. */
  delayMs(): number
  send(from: string, to: string, packet: LeasePacket): void
}

/** What survives the restart of a node. */
export interface Disk {
  readonly peerId: string
  /** Of its clock, beside true time. */
  readonly rate: number
  file: number
  /** What its replica last heard. */
  raft: Raft
}

/** One run of a node: the product's leases, with a clock, a replica and a serving process around them. */
export class SimulatedNode {
  readonly disk: Disk
  readonly leases: StandingLeases
  readonly lease: DatabaseLease
  frozenUntilMs = 0
  isDead = false
  readonly #truth: Truth
  /** The epochs behind the lease of the serving process. */
  #lent: readonly string[] | undefined
  #revoking: Promise<void> | undefined
  /** The periods in which the machine was suspended, in true time. */
  readonly #suspends: { readonly fromMs: number; readonly forMs: number }[] = []

  constructor(truth: Truth, disk: Disk) {
    const { time } = truth
    const { peerId } = disk
    // The clock of a machine starts again with it.
    const offsetMs = -time.nowMs
    const stoodMs = (): number =>
      this.#suspends.reduce((sum, { fromMs, forMs }) => sum + Math.min(time.nowMs - fromMs, forMs), 0)
    const nowMs = (): number => offsetMs + (time.nowMs - stoodMs()) * disk.rate
    let reportedMs = 0
    this.disk = disk
    this.#truth = truth
    this.leases = new StandingLeases(
      { peerId, run: `${peerId}@${time.random()}`, periodMs: PERIOD_MS, startsAtMs: nowMs() + PERIOD_MS },
      {
        nowMs,
        takeSuspendedMs: () => {
          const newMs = stoodMs() - reportedMs
          reportedMs += newMs
          return newMs * disk.rate
        },
        callAfter: (delayMs, call) => this.callAfter(delayMs, call),
        random: () => time.random(),
        reaches: () => true,
        send: (to, packet) => truth.send(peerId, to, packet),
        endReads: () => this.#endReads(),
        onGrantRecalled: (_, terms) => this.lease.followAgain(terms),
        versionToGrant: () => (this.lease.mayGrant ? disk.file : undefined),
      },
    )
    this.lease = new DatabaseLease(this.leases, NAME)
  }

  get role(): Role | undefined {
    return ROLES.find((role) => this.lease.basis(role) !== undefined)
  }

  /** Whether the node or its serving process would answer a read from the file now. */
  get mayRead(): boolean {
    if (this.isDead) return false
    const isSupported = (epoch: string): boolean => this.leases.nowMs() < (this.leases.supports()[epoch] ?? 0)
    return this.role !== undefined || this.#lent?.every(isSupported) === true
  }

  callAfter(delayMs: number, call: () => void): () => void {
    const { time } = this.#truth
    const attempt = (): void => {
      if (time.nowMs < this.frozenUntilMs) cancel = time.callAfter(this.frozenUntilMs - time.nowMs + 0.01, attempt)
      else if (!this.isDead) call()
    }
    let cancel = time.callAfter(delayMs / this.disk.rate, attempt)
    return () => cancel()
  }

  /** Stops the machine with its monotonic clock. Only the wall clock shows that afterwards. */
  suspend(forMs: number): void {
    const fromMs = this.#truth.time.nowMs
    this.#suspends.push({ fromMs, forMs })
    this.frozenUntilMs = fromMs + forMs
  }

  /** The replica hears who leads and who votes. */
  learn(): void {
    this.disk.raft = this.#truth.raft
    this.leases.dispatch({ type: 'recordChanged', name: NAME, lineage: this.disk.raft.lineage })
  }

  async read(): Promise<void> {
    const { raft, peerId } = this.disk
    const role = raft.leader === undefined ? 'asleep' : raft.leader === peerId ? 'leader' : 'follower'
    const basis = this.lease.basis(role)
    if (basis !== undefined && this.#revoking === undefined) this.#lent = basis.epochs
    if (basis !== undefined || !raft.voters.includes(peerId)) return
    const likely = this.disk.file % 2 === 0 ? undefined : raft
    if (raft.leader === undefined) await this.lease.sleep(() => this.#ask(() => this.#proveAsleep()), likely)
    else if (role === 'leader') await this.lease.lead(this.#leader)
    else this.lease.follow(raft.leader, raft, () => this.disk.file)
  }

  write(): Promise<void> {
    const [truth, { disk, lease }] = [this.#truth, this]
    return lease.write(async () => {
      if (!lease.mayCommit) await lease.beforeCommit(this.#leader)
      const number = await this.#ask(() => {
        this.#checkRaft()
        truth.committed += 1
        disk.file = truth.committed
        return truth.committed
      })
      const members = () => this.#ask(() => disk.raft)
      await lease.afterCommit(members)
      truth.acknowledged = Math.max(truth.acknowledged, number)
    })
  }

  /** Adds a voter, or removes it. */
  async changeVoter(other: Disk): Promise<void> {
    const { voters } = await this.#ask(() => this.#checkRaft())
    await this.lease.endEverywhere({ lineage: this.disk.raft.lineage, voters })
    await this.#ask(() => {
      if (this.#checkRaft().voters !== voters) return
      const without = voters.filter((voter) => voter !== other.peerId)
      const changed = without.length < voters.length ? without : [...voters, other.peerId].sort()
      this.#truth.raft = { ...this.#truth.raft, voters: changed }
    })
  }

  /** rqlited starts again, with an empty file. The serving process has closed the file before. */
  restartReplica(): void {
    this.#lent = undefined
    this.lease.end()
    this.disk.file = -1
  }

  readonly #leader: Leader = {
    members: () =>
      this.#ask(() => {
        if (this.disk.raft.leader !== this.disk.peerId) throw new Error('not the leader')
        return this.disk.raft
      }),
    prove: () =>
      this.#ask(() => {
        const { voters } = this.#checkRaft()
        this.disk.file = this.#truth.committed
        return voters
      }),
  }

  #proveAsleep(): Raft | undefined {
    const { raft, committed } = this.#truth
    const isProven = raft.leader === undefined && raft.voters.includes(this.disk.peerId) && this.disk.file === committed
    return isProven ? raft : undefined
  }

  /** @throws unless a request through Raft succeeds here */
  #checkRaft(): Raft {
    const [{ raft }, { peerId }] = [this.#truth, this.disk]
    if (raft.leader !== peerId) throw new Error('not the leader')
    this.learn()
    return raft
  }

  /** The request and the response each take time. */
  async #ask<T>(answer: () => T): Promise<T> {
    await this.#pause(this.#truth.delayMs())
    const response = answer()
    await this.#pause(this.#truth.delayMs())
    return response
  }

  #endReads(): Promise<void> | undefined {
    if (this.#lent === undefined) return undefined
    this.#revoking ??= this.#pause(this.#truth.time.pick([1, 1, 100])).then(() => {
      this.#lent = undefined
      this.#revoking = undefined
    })
    return this.#revoking
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.callAfter(delayMs, resolve))
  }
}
