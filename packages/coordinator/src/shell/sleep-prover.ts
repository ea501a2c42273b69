import { LIMITS, type StopRecord, UNSURE_OF_SLEEP } from '@dbcluster/protocol'
import { peerOfRaftId } from '../core/database/placement/repair-facts.js'
import type { SleepQuestion } from '../core/replica/sleep-proofs.js'
import type { CoordinatorView } from './coordinator-view.js'

/** Proofs that may be open at once; each holds a request open already. A further one fails, and its read wakes the database. */
const PROOFS_MAX = 50_000
/**
 * The time limit of a proof. The leader may stop 1.5 s after the other replicas, and its node is unsure until then.
 * A proof for a position delays a whole page, so it waits for no node that is unsure.
 */
const LIMIT_MS = { read: 2_500, position: 1_000 } as const
/** All nodes are asked after this time, and again after half the time that has passed. They may be silent because they are busy. */
const ASK_AGAIN_MS = 100
const POLL_MS = 25
/** While a node has not responded, further questions to it gather for up to this time. */
const GATHER_MS = 5

/** Why a node wants a proof. For a `position`, the majority must have ended the same run, so that any later write needs a later run. */
export type ProofPurpose = keyof typeof LIMIT_MS

/** What a {@link SleepProver} needs from its node. */
export interface SleepProverComponents extends Pick<CoordinatorView, 'certainStop' | 'voteOnSleep'> {
  readonly peerId: string
  reaches(peerId: string): boolean
  /** Sends questions in one request. It calls back once, with the result of `voteOnSleep` for each, or with none after a failure. */
  ask(
    peerId: string,
    questions: readonly SleepQuestion[],
    onResponse: (votes?: readonly (string | undefined)[]) => void,
  ): void
  nowMs(): number
  /** With a delay of 0, it calls back when the requests that have arrived together have been handled. */
  callAfter(delayMs: number, call: () => void): void
}

/** The votes on one sleep. */
interface Tally {
  stopped: StopRecord
  /** The nodes of the other voters, in the order in which they are asked. `silent`: it has been asked, and has given no answer. */
  readonly peers: Map<string, 'unasked' | 'asked' | 'silent' | 'yes' | 'no'>
  againMs: number
}

interface Proof {
  readonly name: string
  readonly purpose: ProofPurpose
  readonly beganMs: number
  readonly done: (stopped: StopRecord | undefined) => void
  tally?: Tally | undefined
}

/** The questions to one node. */
interface Line {
  waiting: { readonly proof: Proof; readonly tally: Tally }[]
  requests: number
  /** When the node has last kept a proof waiting. The other nodes are asked before it. */
  lateAtMs: number
}

/**
 * Gathers the votes that prove the sleep of local replicas. Concurrent proofs share their requests. A proof asks only as many nodes as a
 * majority needs, and the others if one of those refuses, fails or is late. The node and the simulation both run this class.
 */
export class SleepProver {
  readonly #components: SleepProverComponents
  readonly #open = new Set<Proof>()
  readonly #lines = new Map<string, Line>()
  #isPolling = false

  constructor(components: SleepProverComponents) {
    this.#components = components
  }

  /**
   * Proves that a database sleeps, and that the local file has every write that was acknowledged before this call.
   * @param done gets the stop record of the local replica; undefined if the database is awake, or if too few nodes confirm its sleep in time
   */
  prove(name: string, purpose: ProofPurpose, done: Proof['done']): void {
    if (this.#open.size >= PROOFS_MAX) return done(undefined)
    const proof: Proof = { name, purpose, done, beganMs: this.#components.nowMs() }
    this.#open.add(proof)
    this.#advance(proof)
    this.#pollLater()
  }

  #advance(proof: Proof): void {
    const [stopped, nowMs] = [this.#components.certainStop(proof.name), this.#components.nowMs()]
    const isLate = nowMs - proof.beganMs >= LIMIT_MS[proof.purpose]
    if (proof.tally !== undefined && !keepsVotes(proof.tally.stopped, stopped)) proof.tally = undefined
    if (stopped === undefined) return !isLate && this.#waitsForOwnStop(proof) ? undefined : this.#end(proof, undefined)
    proof.tally ??= this.#tallyOf(stopped, nowMs)
    const { tally } = proof
    tally.stopped = stopped
    const states = [...tally.peers]
    const missing = Math.floor(stopped.voters.length / 2) - states.filter(([, state]) => state === 'yes').length
    if (missing <= 0) return this.#end(proof, stopped)
    const left = states.filter(
      ([peerId, state]) => state !== 'yes' && state !== 'no' && this.#components.reaches(peerId),
    )
    if (isLate || left.length < missing) return this.#end(proof, undefined)

    const isDue = nowMs >= tally.againMs
    if (isDue) tally.againMs = nowMs + Math.max(ASK_AGAIN_MS, (nowMs - proof.beganMs) / 2)
    let lacking = missing - left.filter(([, state]) => state === 'asked').length
    for (const [peerId, state] of left) {
      if (isDue && state === 'asked') this.#lineTo(peerId).lateAtMs = nowMs
      if (!isDue && (state !== 'unasked' || lacking <= 0)) continue
      lacking -= 1
      tally.peers.set(peerId, 'asked')
      this.#enqueue(peerId, { proof, tally })
    }
  }

  #waitsForOwnStop({ name, purpose }: Proof): boolean {
    const question = { name, clusterId: '', run: 0, lastTerm: 0, lastIndex: 0 }
    return purpose === 'read' && this.#components.voteOnSleep(this.#components.peerId, question) === UNSURE_OF_SLEEP
  }

  /** Each node begins with its successor. So all its proofs go the same way, and all nodes get a share of the questions. */
  #tallyOf(stopped: StopRecord, nowMs: number): Tally {
    const self = this.#components.peerId
    const sorted = stopped.voters.map(({ id }) => peerOfRaftId(id)).sort()
    const others = [...sorted.filter((one) => one > self), ...sorted.filter((one) => one < self)]
    others.sort((a, b) => this.#lineTo(a).lateAtMs - this.#lineTo(b).lateAtMs || 0)
    return { stopped, peers: new Map(others.map((peerId) => [peerId, 'unasked'])), againMs: nowMs + ASK_AGAIN_MS }
  }

  #enqueue(peerId: string, question: Line['waiting'][number]): void {
    const line = this.#lineTo(peerId)
    if (line.waiting.push(question) > 1) return
    this.#components.callAfter(line.requests > 0 ? GATHER_MS : 0, () => this.#send(peerId))
  }

  #send(peerId: string): void {
    const line = this.#lineTo(peerId)
    const waiting = line.waiting.splice(0).filter(({ proof }) => this.#open.has(proof))
    while (waiting.length > 0) {
      const batch = waiting.splice(0, LIMITS.databasesPerPage)
      line.requests += 1
      this.#components.ask(peerId, batch.map(questionOf), (votes) => {
        line.requests -= 1
        if (votes === undefined) line.lateAtMs = this.#components.nowMs()
        for (const [at, asked] of batch.entries())
          this.#onVote(peerId, asked, votes === undefined ? UNSURE_OF_SLEEP : votes[at])
        this.#send(peerId)
      })
    }
  }

  #onVote(peerId: string, { proof, tally }: Line['waiting'][number], vote: string | undefined): void {
    if (!this.#open.has(proof) || tally.peers.get(peerId) === 'yes') return
    const isVoter = tally.stopped.voters.some(({ id }) => id === vote && peerOfRaftId(id) === peerId)
    tally.peers.set(peerId, isVoter ? 'yes' : vote === UNSURE_OF_SLEEP && proof.purpose === 'read' ? 'silent' : 'no')
    this.#advance(proof)
  }

  #end(proof: Proof, stopped: StopRecord | undefined): void {
    this.#open.delete(proof)
    proof.done(stopped)
  }

  #pollLater(): void {
    if (this.#isPolling || this.#open.size === 0) return
    this.#isPolling = true
    this.#components.callAfter(POLL_MS, () => {
      this.#isPolling = false
      for (const proof of this.#open) this.#advance(proof)
      this.#pollLater()
    })
  }

  #lineTo(peerId: string): Line {
    const line = this.#lines.get(peerId) ?? { waiting: [], requests: 0, lateAtMs: Number.NEGATIVE_INFINITY }
    this.#lines.set(peerId, line)
    return line
  }
}

/** A vote for a log holds for a longer one too. No vote outlasts a wake, a hold for a copy, or a change of voters. */
const keepsVotes = (before: StopRecord, now: StopRecord | undefined): boolean =>
  now?.voters === before.voters && now.run === before.run && now.lastIndex >= before.lastIndex

const questionOf = ({ proof: { name, purpose }, tally }: Line['waiting'][number]): SleepQuestion => {
  const { clusterId, run, lastTerm, lastIndex } = tally.stopped
  return { name, clusterId, run: purpose === 'position' ? run : 0, lastTerm, lastIndex }
}
