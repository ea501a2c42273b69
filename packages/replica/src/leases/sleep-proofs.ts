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

type Components = Pick<DatabaseComponents, 'coordinator' | 'network'>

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
  prove(name: string, purpose: ProofPurpose = 'read'): Promise<StopRecord | undefined> {
    return new Promise((resolve) => this.#prover.prove(name, purpose, resolve))
  }

  /** Answers the questions of another node. */
  vote(from: string, { names, clusterIds, runs, lastTerms, lastIndexes }: SleepQuestions): readonly string[] {
    return names.map((name, at) => {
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
