import { type CoordinatorCore, certainStop, SleepProver, type SleepQuestion, voteOnSleep } from '@dbcluster/coordinator'
import { type NodeMessageOf, type StopRecord, UNSURE_OF_SLEEP } from '@dbcluster/protocol'
import type { SimNode } from './sim-node.js'
import type { World } from './world.js'

/** A request ends after this time. Its unanswered questions count as those of a node that is unsure. */
const RESPONSE_WITHIN_MS = 300
const PAUSED_POLL_MS = 20

type Votes = readonly (string | undefined)[]

/**
 * Runs the real prover of sleeps in each node process. A request travels as one message for each question, so the network loses, repeats
 * and delays each vote on its own. The other node decides it by the same rule as for a real request.
 */
export class SimProofs {
  readonly #world: World
  readonly #provers = new WeakMap<CoordinatorCore, SleepProver>()
  /** By the number of the question. */
  readonly #waiting = new Map<number, (answer: NodeMessageOf<'DATABASE_SLEEP_TOLD'>) => void>()
  #questions = 0

  constructor(world: World) {
    this.#world = world
    world.network.onDelivered = (message) => {
      if (message.type === 'DATABASE_SLEEP_TOLD') this.#waiting.get(message.question)?.(message)
    }
  }

  /** It never calls back if the node's process dies first. */
  prove(node: SimNode, name: string, then: (proof: StopRecord | undefined) => void): void {
    const { core } = node
    if (core === undefined) return
    const prover = this.#provers.get(core) ?? this.#createProver(node, core)
    this.#provers.set(core, prover)
    prover.prove(name, 'read', (proof) => {
      if (proof !== undefined) this.#world.monitor.onSleepProof(node, proof)
      then(proof)
    })
  }

  #createProver(node: SimNode, core: CoordinatorCore): SleepProver {
    const { network, schedule } = this.#world
    const { peerId } = node
    const callAfter = (delayMs: number, call: () => void): void =>
      void schedule.after(delayMs, () => {
        if (node.core !== core) return
        if (node.paused) callAfter(PAUSED_POLL_MS, call)
        else call()
      })
    return new SleepProver({
      peerId,
      certainStop: (name) => certainStop(core.parts.replicas.inspect(name)),
      voteOnSleep: (from, question) => voteOnSleep(core.parts.replicas.inspect(question.name), from, question),
      reaches: (other) => core.isLive(other),
      ask: (to, questions, onResponse) => {
        const numbers = this.#expect(questions, (votes) => callAfter(0, () => onResponse(votes)))
        for (const [at, question] of questions.entries())
          network.send(peerId, to, { type: 'DATABASE_SLEEP_ASK', question: numbers[at] ?? 0, ...question })
      },
      nowMs: () => schedule.nowMs,
      callAfter,
    })
  }

  /** @returns a number for each question */
  #expect(questions: readonly SleepQuestion[], respond: (votes: Votes) => void): readonly number[] {
    const votes: (string | undefined)[] = questions.map(() => UNSURE_OF_SLEEP)
    const numbers = questions.map(() => ++this.#questions)
    const end = (): void => {
      cancel()
      for (const number of numbers) this.#waiting.delete(number)
      respond(votes)
    }
    const cancel = this.#world.schedule.after(RESPONSE_WITHIN_MS, end)
    for (const [at, number] of numbers.entries())
      this.#waiting.set(number, ({ vote, raftId }) => {
        votes[at] = vote ? raftId : undefined
        if (!votes.includes(UNSURE_OF_SLEEP)) end()
      })
    return numbers
  }
}
