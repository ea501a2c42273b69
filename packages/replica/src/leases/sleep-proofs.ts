import { monotonicMs } from '@dbcluster/base'
import { type ProofPurpose, SleepProver, type SleepQuestion } from '@dbcluster/coordinator'
import {
  decodeMessage,
  encodeMessage,
  SLEEPERS_PROTOCOL,
  type SleepQuestions,
  type StopRecord,
} from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'

/** A proof asks again long before this time, and still counts a late response. */
const RESPONSE_WITHIN_MS = 2_500

interface Components extends Pick<DatabaseComponents, 'coordinator' | 'network'> {
  /** A replica with a pledge takes part only when it has all deltas that rest on it (rule S8 of shared logs). */
  readonly logs: { readonly isUsed: boolean; makeCurrent(name: string): Promise<boolean> }
}

/** Connects the coordinator's proofs of sleep to the network. */
export class SleepProofs {
  readonly #components: Components
  readonly #prover: SleepProver

  constructor(components: Components) {
    const { coordinator, network } = components
    this.#components = components
    this.#prover = new SleepProver({
      peerId: network.peerId,
      certainStop: (name) => coordinator.certainStop(name),
      voteOnSleep: (from, question) => coordinator.voteOnSleep(from, question),
      reaches: (peerId) => network.connectedPeers().includes(peerId),
      ask: (peerId, questions, onResponse) => void this.#ask(peerId, questions).then(onResponse, () => onResponse()),
      nowMs: monotonicMs,
      callAfter: (delayMs, call) => void (delayMs === 0 ? setImmediate(call) : setTimeout(call, delayMs)),
    })
  }

  /**
   * Proves that a database sleeps, and that the local file has every write that was acknowledged before this call. Never rejects.
   * @returns the stop record of the local replica; undefined if the database is awake, or if too few nodes confirm its sleep in time
   */
  async prove(name: string, purpose: ProofPurpose = 'read'): Promise<StopRecord | undefined> {
    const { logs } = this.#components
    if (logs.isUsed && !(await logs.makeCurrent(name))) return undefined
    return new Promise((resolve) => this.#prover.prove(name, purpose, resolve))
  }

  /** Answers the questions of another node. */
  async vote(from: string, questions: SleepQuestions): Promise<readonly string[]> {
    const [{ names, clusterIds, runs, lastTerms, lastIndexes }, { logs }] = [questions, this.#components]
    const current = logs.isUsed ? await Promise.all(names.map((name) => logs.makeCurrent(name))) : []
    return names.map((name, at) => {
      if (current[at] === false) return ''
      const [clusterId = '', run = 0, lastTerm = 0, lastIndex = 0] = [
        clusterIds[at],
        runs[at],
        lastTerms[at],
        lastIndexes[at],
      ]
      return this.#components.coordinator.voteOnSleep(from, { name, clusterId, run, lastTerm, lastIndex }) ?? ''
    })
  }

  async #ask(peerId: string, asked: readonly SleepQuestion[]): Promise<readonly string[] | undefined> {
    const questions: SleepQuestions = {
      names: asked.map(({ name }) => name),
      clusterIds: asked.map(({ clusterId }) => clusterId),
      runs: asked.map(({ run }) => run),
      lastTerms: asked.map(({ lastTerm }) => lastTerm),
      lastIndexes: asked.map(({ lastIndex }) => lastIndex),
    }
    const [{ network }, options] = [this.#components, { timeoutMs: RESPONSE_WITHIN_MS }]
    const votes = decodeMessage(await network.request(peerId, SLEEPERS_PROTOCOL, encodeMessage(questions), options))
    return Array.isArray(votes) ? votes : undefined
  }
}
