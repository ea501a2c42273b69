import type { BackupInfo, CopyPosition } from '@dbcluster/protocol'
import type { BackupsComponents } from '../../../src/backups-components.js'
import type { Subject } from '../../../src/schedule/backup-plan.js'
import { aboutOf, DATABASE, DAY_MS, HOUR_MS, trustedClock, writeContent } from '../backup-node.js'
import { FAR_MS, ModelClocks } from './clocks.js'

/** The clocks of most nodes are wrong by up to this much. */
export const SKEW_MS = 2 * HOUR_MS
const QUARANTINE_MS = 7 * DAY_MS

/** One state of the database. */
export interface State {
  /** The truth that the code under test never sees: a later state has a higher number. */
  readonly order: number
  readonly generation: number
  /** 0: it has never had a table. */
  readonly content: number
  readonly position: CopyPosition
}

/** A replica that its node has set aside. */
export interface Removed extends State {
  readonly removedAtMs: number
  readonly rank: number
}

/** One of three nodes. */
export interface Member {
  readonly id: number
  readonly skewMs: number
  isUp: boolean
  replica?: State | undefined
  quarantine: Removed[]
}

/** A whole number from 0 to `count - 1`. */
export type Random = (count: number) => number

/** One database name on three nodes, without Raft: nodes that are up have the present state, the others keep what they had. */
export class Cluster {
  nowMs = Date.UTC(2027, 0, 1)
  readonly members: readonly Member[]
  readonly #clocks = new ModelClocks({ nowMs: () => this.nowMs, isUp: (id) => this.members[id]?.isUp === true })
  /** The node whose clock may be far off. Without one, each node trusts its own clock, as those of release 0.5.0 do. */
  readonly #erratic: Member | undefined
  /** Undefined while the name is deleted. */
  state: State | undefined
  /** Each with the last state before it. */
  readonly setBacks: { readonly order: number; readonly atMs: number }[] = []
  readonly #ends: { readonly generation: number; readonly order: number; readonly atMs: number }[] = []
  /** The state that a node copied last. */
  copied: State | undefined
  readonly #random: Random
  #previous: State | undefined
  #order = 0
  #generation = 0
  #run = 1
  #isAsleep = false

  constructor(random: Random) {
    this.#random = random
    this.members = [0, 1, 2].map((id) => ({
      id,
      skewMs: (random(3) - 1) * random(SKEW_MS),
      isUp: true,
      quarantine: [],
    }))
    this.#erratic = this.members[random(4)]
    for (const { id, skewMs } of this.members) this.#clocks.skewsMs[id] = skewMs
    this.shiftClock()
  }

  /** Sets one clock 40 days ahead, 40 days behind, or right. */
  shiftClock(): void {
    const member = this.#erratic
    if (member !== undefined) this.#clocks.skewsMs[member.id] = member.skewMs + (this.#random(3) - 1) * FAR_MS
    this.#clocks.exchange()
  }

  get up(): readonly Member[] {
    return this.members.filter(({ isUp }) => isUp)
  }

  /** Any request creates the name. */
  read(): State {
    if (this.state !== undefined) return this.state
    this.#generation += 1
    return this.#become({ generation: this.#generation, content: 0, position: { recovery: 0, index: 2 } })
  }

  write(): void {
    const { generation, position } = this.read()
    const index = position.index + 1 + this.#random(3)
    this.#become({ generation, content: this.#order + 1, position: { recovery: position.recovery, index } })
  }

  /** A sleeper takes a write without a wake. */
  writeAsleep(): void {
    const [run, isAsleep] = [this.#run, this.#isAsleep && this.state !== undefined]
    this.write()
    if (!isAsleep) return
    this.#run = run
    this.#isAsleep = true
  }

  sleep(): void {
    this.#isAsleep = true
  }

  /** The leader has everything. A follower of an awake database may not have applied the last write yet. */
  delete(): void {
    if (this.state === undefined) return
    const { generation, position } = this.state
    const mayLag = this.#previous?.generation === generation && this.#previous.position.recovery === position.recovery
    for (const [rank, member] of this.up.entries()) {
      if (rank > 0 && mayLag && !this.#isAsleep && this.#random(2) === 0) member.replica = this.#previous
      this.#setAside(member, this.#isAsleep ? member.id : rank)
    }
    this.#ends.push({ generation, order: this.#order, atMs: this.nowMs })
    this.state = undefined
  }

  /** An operator recovers the database from one replica, which may be behind. The other nodes keep the abandoned history. */
  recover(survivor: Member): void {
    const { state } = this
    const kept = survivor.replica
    if (state === undefined || kept?.generation !== state.generation) return
    for (const member of this.members) member.isUp = member === survivor
    this.#become({ ...kept, position: { recovery: state.position.recovery + 1, index: kept.position.index + 1 } })
  }

  /** Copies the disks of all nodes. @returns a function that starts all nodes from those copies, a minute later */
  copyDisks(): () => void {
    const [state, run, isAsleep] = [this.read(), this.#run, this.#isAsleep]
    return () => {
      for (const member of this.members) Object.assign(member, { isUp: true, quarantine: [] })
      this.nowMs += 60_000
      this.setBacks.push({ order: this.#order, atMs: this.nowMs })
      this.#generation = state.generation
      this.#become(state)
      this.#previous = undefined
      this.#run = run
      this.#isAsleep = isAsleep
    }
  }

  /** The true end of a state's generation, or the time at which the state was abandoned. */
  endOf({ generation, order }: State): number {
    const end = this.#ends.find((one) => one.generation === generation && one.order >= order)
    const setBack = this.setBacks.find((one) => one.order >= order)
    return Math.min(end?.atMs ?? Number.POSITIVE_INFINITY, setBack?.atMs ?? Number.POSITIVE_INFINITY)
  }

  /** A node that crashes cannot say later how much its replica had applied. */
  stop(member: Member): void {
    if (!member.isUp || this.up.length === 1) return
    member.isUp = false
    const { replica } = member
    if (replica !== undefined && !this.#isAsleep && this.#random(2) === 0)
      member.replica = { ...replica, position: { ...replica.position, estimated: true } }
  }

  start(member: Member): void {
    if (!member.isUp) this.#clocks.restart(member.id)
    member.isUp = true
    if (member.replica?.generation !== this.state?.generation) this.#setAside(member, member.id)
    member.replica = this.state
  }

  pass(durationMs: number): void {
    this.nowMs += durationMs
    for (const member of this.members) {
      const reachedMs = this.#timeOf(member).clock.reachedMs()
      member.quarantine = member.quarantine.filter((one) => reachedMs - one.removedAtMs < QUARANTINE_MS)
    }
  }

  /** What the nodes that are up report of their quarantines. */
  quarantined(): ReadonlyMap<BackupInfo, Removed> {
    const describe = ({ id }: Member, { removedAtMs, generation, position, content, rank }: Removed): BackupInfo => ({
      taken_at: new Date(removedAtMs).toISOString(),
      stored_bytes: 104,
      generation,
      position,
      ...(content === 0 && { empty: true }),
      quarantine: { peer_id: String(id), rank },
    })
    return new Map(this.up.flatMap((member) => member.quarantine.map((one) => [describe(member, one), one] as const)))
  }

  /** What the backups of a node see of it. */
  componentsOf(member: Member): Partial<BackupsComponents> {
    return {
      ...this.#timeOf(member),
      stateOf: (_, generation) =>
        generation > this.#generation ? 'unknown' : generation === this.state?.generation ? 'living' : 'ended',
      generationOf: () => this.#generation || undefined,
      confirm: async () => (this.#isAsleep || member === this.up[0] ? this.state?.position : undefined),
      dataVersionOf: async () => member.replica?.content,
      logEndsOf: async (clusterId) =>
        this.members.map(({ isUp, quarantine }) => {
          const removed = quarantine.find(({ generation }) => aboutOf(generation).cluster_id === clusterId)
          return isUp ? (removed?.position ?? 'none') : 'silent'
        }),
      subjects: async () => this.#subjectsOf(member),
      copy: async ({ endedCluster }, file) => {
        const removed = member.quarantine.find(({ generation }) => aboutOf(generation).cluster_id === endedCluster)
        const isComplete = endedCluster === undefined && (this.#isAsleep || member === this.up[0])
        const state = isComplete ? this.state : removed
        if (state === undefined) return undefined
        this.copied = state
        writeContent(file, state.content)
        const about = {
          ...aboutOf(state.generation),
          ...(isComplete && this.#isAsleep && { asleep_since_run: this.#run }),
        }
        return { about, position: state.position, endedAtMs: removed?.removedAtMs }
      },
    }
  }

  #timeOf({ id, skewMs }: Member): Pick<BackupsComponents, 'clock' | 'nowMs'> {
    const nowMs = (): number => this.nowMs + skewMs
    return this.#erratic === undefined ? { nowMs, clock: trustedClock(nowMs) } : this.#clocks.componentsOf(id)
  }

  #subjectsOf({ id, replica, quarantine }: Member): readonly Subject[] {
    const nameOf = ({ generation }: State) => ({
      database: DATABASE,
      generation,
      clusterId: aboutOf(generation).cluster_id,
    })
    const life = this.#isAsleep ? { rest: this.#run, rank: id, lastIndex: replica?.position.index } : { rank: 0 }
    return [
      ...(replica === undefined ? [] : [{ ...nameOf(replica), ...life }]),
      ...quarantine.map((one) => ({ ...one, ...nameOf(one), rest: 'ended' })),
    ]
  }

  #become(next: Omit<State, 'order'>): State {
    if (this.#isAsleep) this.#run += 1
    this.#isAsleep = false
    this.#order += 1
    this.#previous = this.state
    this.state = { ...next, order: this.#order }
    for (const member of this.up) member.replica = this.state
    return this.state
  }

  #setAside(member: Member, rank: number): void {
    const { replica } = member
    if (replica !== undefined) member.quarantine.push({ ...replica, rank, removedAtMs: this.#timeOf(member).nowMs() })
    member.replica = undefined
  }
}
