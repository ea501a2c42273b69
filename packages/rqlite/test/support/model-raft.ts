import { DbClusterError } from '@dbcluster/protocol'
import type { RaftPort } from '../../src/elections/raft-port.js'
import { QUIET_TIMEOUT_MS } from '../../src/elections/situation.js'
import type { RaftView, RqliteClient } from '../../src/index.js'

const STEP_MS = 20
const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

/** An rqlited whose own timers never expire. It elects, votes and replicates as hashicorp/raft does. */
export class ModelReplica {
  role: 'follower' | 'candidate' | 'leader' = 'follower'
  term = 1
  /** The term of each entry. */
  log = [1]
  committed = 1
  leaderId: string | undefined
  contactAtMs: number | undefined
  launches = 1
  isUp = true
  /** By its node; and by a fault, which no signal ends. */
  isPaused = false
  isFrozen = false
  /** Its Raft port neither reaches nor is reached. */
  isCut = false
  /** The leader of this term sends it nothing, as during Raft's back-off. */
  ignoredInTerm = 0
  heartbeatMs = QUIET_TIMEOUT_MS
  /** How long it takes to begin an election. */
  standMs = STEP_MS
  polls = 0
  elections = 0
  readonly id: string
  readonly all: ModelReplica[]

  constructor(id: string, all: ModelReplica[]) {
    this.id = id
    this.all = all
    all.push(this)
  }

  get runs() {
    return this.isUp && !this.isPaused && !this.isFrozen
  }

  restart() {
    this.#follow(this.term)
    Object.assign(this, { isUp: true, isPaused: false, launches: this.launches + 1, contactAtMs: undefined })
  }

  replicate() {
    if (this.role !== 'leader' || !this.runs) return
    const reached = this.#reached().filter((other) => other.ignoredInTerm !== this.term)
    const term = Math.max(...reached.map((other) => other.term))
    if (term > this.term) return this.#follow(term)
    if (this.#isMajority(reached)) this.committed = this.log.length
    for (const other of reached) {
      other.#follow(this.term)
      Object.assign(other, {
        log: [...this.log],
        committed: this.committed,
        leaderId: this.id,
        contactAtMs: Date.now(),
      })
    }
  }

  readonly client = {
    status: async () => {
      this.polls += 1
      await this.#until(() => true, 2_000)
      return this.#view()
    },
    execute: () => this.#append(),
    readThroughRaft: () => this.#append(),
    ready: () => this.#until(() => this.#reached().some(({ role }) => role === 'leader'), 2_000),
  } as unknown as RqliteClient

  readonly port: RaftPort = {
    stepDown: async (term) => this.runs && term > this.term && this.#follow(term),
    stand: async (fromTerm = 0) => {
      await sleep(this.standMs)
      await this.port.stepDown(fromTerm)
      if (!this.runs || this.role === 'candidate') return
      this.elections += 1
      Object.assign(this, { role: 'candidate', term: this.term + 1, leaderId: undefined })
      const asked = this.#reached().filter((other) => other.term < this.term)
      for (const other of asked) other.#follow(this.term)
      const rankOf = ({ log }: ModelReplica) => 1e6 * (log.at(-1) ?? 0) + log.length
      if (!this.#isMajority(asked.filter((other) => rankOf(other) <= rankOf(this)))) return
      Object.assign(this, { role: 'leader', leaderId: this.id, log: [...this.log, this.term] })
      this.replicate()
    },
    probe: async (_view, limitMs) => {
      const hasMajority = this.#isMajority(this.#reached())
      await sleep(hasMajority && this.runs ? STEP_MS : limitMs)
      if (hasMajority) return this.runs ? 'sound' : 'frozen'
      return this.runs ? 'cut' : 'unknown'
    },
  }

  async #append() {
    await this.#until(() => true, 10_000)
    if (this.role !== 'leader') throw new DbClusterError('NOT_LEADER', 'it does not lead')
    const { term } = this
    const index = this.log.push(term)
    await this.#until(() => {
      this.replicate()
      if (this.term !== term) throw new DbClusterError('OUTCOME_UNKNOWN', 'leadership lost')
      return this.committed >= index
    }, 10_000)
  }

  async #until(holds: () => boolean, limitMs: number) {
    for (let waitedMs = 0; waitedMs < limitMs; waitedMs += STEP_MS) {
      await sleep(STEP_MS)
      if (!this.isUp) throw new DbClusterError('DATABASE_UNAVAILABLE', 'it is down')
      if (this.runs && holds()) return true
    }
    throw new DbClusterError('TIMEOUT', 'no answer')
  }

  #view(): Partial<RaftView> {
    const { id: raftId, term, leaderId, heartbeatMs, log, committed, contactAtMs } = this
    return {
      ...{
        raftId,
        term,
        leaderId,
        heartbeatMs,
        isLeader: this.role === 'leader',
        isCandidate: this.role === 'candidate',
      },
      ...{ lastLogIndex: log.length, lastLogTerm: log.at(-1) ?? 0, commitIndex: committed, appliedIndex: committed },
      lastContactMs: contactAtMs === undefined ? undefined : Date.now() - contactAtMs,
      voters: this.all.map(({ id }) => ({ id, address: id, voter: true })),
    }
  }

  #follow(term: number) {
    Object.assign(this, { role: 'follower', term, leaderId: undefined })
  }

  #reached() {
    return this.all.filter((other) => other !== this && other.runs && !other.isCut && !this.isCut)
  }

  #isMajority(others: readonly ModelReplica[]) {
    return others.length + 1 > this.all.length / 2
  }
}
