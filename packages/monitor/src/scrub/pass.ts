import { effectiveReplicas, toldCondition } from '@dbcluster/metadata'
import { type DatabaseRecord, SHARED_LOG_PREFIX } from '@dbcluster/protocol'
import type { ScrubComponents, Verdict } from './components.js'

/** Records that a pass reads at once. */
const PAGE = 200

/** The progress of a pass, as it is stored. */
export interface PassState {
  /** On the scrubber's own clock. */
  readonly beganMs: number
  /** The full name of its one database. Absent: all. */
  readonly only?: string
  /** The last name that it has reached. Null: it has reached all. */
  after: string | null
  /** The databases whose replica could not be verified yet. At most one entry for each replica of the node. */
  readonly pending: readonly string[]
  readonly counts: Record<Exclude<Verdict, 'unknown'>, number>
  /** The time that it has worked, without its pauses. */
  workMs: number
}

/** How one round of a pass works. */
export interface Round {
  /** Verifies one replica. It does not reject. */
  visit(name: string): Promise<Verdict>
  /** Called after each step. It may pause. @returns whether the round goes on */
  turn(): boolean | Promise<boolean>
}

/** The state of a pass that has not visited anything. */
export const newPass = (beganMs: number, only?: string): PassState => ({
  beganMs,
  ...(only !== undefined && { only }),
  after: '',
  pending: [],
  counts: { sound: 0, mended: 0, damaged: 0, differing: 0 },
  workMs: 0,
})

/** Whether a node has files of this database to verify. A lost replica has none. */
export const hasFiles = (record: DatabaseRecord | undefined, peerId: string): boolean =>
  record !== undefined &&
  toldCondition(record, peerId) !== 'lost' &&
  effectiveReplicas(record).some((replica) => replica.peerId === peerId)

/** One walk over the replicas of this node in the order of their names, and the retries of those that could not be verified. */
export class Pass {
  readonly state: Omit<PassState, 'pending'>
  readonly pending: Set<string>
  readonly #components: Pick<ScrubComponents, 'coordinator' | 'peerId'>

  constructor({ pending, ...state }: PassState, components: Pick<ScrubComponents, 'coordinator' | 'peerId'>) {
    this.state = { ...state, counts: { ...state.counts } }
    this.pending = new Set(pending)
    this.#components = components
  }

  get isWalked(): boolean {
    return this.state.after === null
  }

  /** Whether it has verified every replica. */
  get isComplete(): boolean {
    return this.isWalked && this.pending.size === 0
  }

  get visited(): number {
    return Object.values(this.state.counts).reduce((sum, count) => sum + count, this.pending.size)
  }

  stored(): PassState {
    return { ...this.state, counts: { ...this.state.counts }, pending: [...this.pending] }
  }

  /** Continues the walk. After the walk, each call tries the pending replicas once more. */
  async round(round: Round): Promise<void> {
    if (!this.isWalked) return this.#walk(round)
    for (const name of [...this.pending]) {
      await this.#step(name, round)
      if (!(await round.turn())) return
    }
  }

  async #walk(round: Round): Promise<void> {
    const { state } = this
    for (let names = this.#nextNames(); names.length > 0; names = this.#nextNames()) {
      for (const name of names) {
        await this.#step(name, round)
        state.after = name
        if (!(await round.turn())) return
      }
    }
    state.after = null
  }

  #nextNames(): readonly string[] {
    const { after, only } = this.state
    if (only !== undefined) return after === '' ? [only] : []
    const { coordinator } = this.#components
    // The names of shared logs sort before all others.
    const logs = coordinator.records(SHARED_LOG_PREFIX).filter(({ name }) => name > (after ?? ''))
    return [...logs, ...coordinator.databases('', { after: after ?? '', limit: PAGE })].map(({ name }) => name)
  }

  async #step(name: string, { visit }: Round): Promise<void> {
    const { coordinator, peerId } = this.#components
    const verdict = hasFiles(coordinator.database(name), peerId) ? await visit(name) : undefined
    if (verdict === 'unknown') return void this.pending.add(name)
    this.pending.delete(name)
    if (verdict !== undefined) this.state.counts[verdict] += 1
  }
}
