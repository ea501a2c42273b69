import type { LogContext } from '../context.js'
import { type Delta, type DeltaKey, isSamePosition, type Position } from '../entries.js'
import type { MessageOf, Proposal } from '../events.js'

/** The pledges of a majority for one database. Its next delta must be made on `position`, and takes `term`. */
interface Pledged {
  readonly sleep: string
  readonly term: number
  position: Position
}

/** A request for pledges. */
interface Round {
  readonly request: MessageOf<'request'>
  /** By node: its Raft term, or null for a refusal. */
  readonly answers: Map<string, number | null>
}

/** The pledges that the writer has for one log, and those that it has requested (S3). */
export class Pledges {
  readonly #log: LogContext
  readonly #pledged = new Map<string, Pledged>()
  readonly #rounds = new Map<string, Round>()

  constructor(log: LogContext) {
    this.#log = log
  }

  get size(): number {
    return this.#pledged.size
  }

  /** The delta of a write, if the pledges are for its base. */
  deltaOf({ name, sleep, base, index, content }: Proposal): Delta | undefined {
    const pledged = this.#pledged.get(name)
    if (pledged?.sleep !== sleep || !isSamePosition(pledged.position, base)) return undefined
    return { name, sleep, base, position: { term: pledged.term, index }, content }
  }

  /** Requests the pledges for a write, or repeats the request to the silent voters. */
  request({ name, sleep, base: position }: Proposal): void {
    const { node, id: log, state, voters } = this.#log
    const { number, shift } = state
    const round = this.#rounds.get(name) ?? {
      request: { type: 'request', log, id: node.freshId(), name, sleep, position, number, shift },
      answers: new Map(),
    }
    this.#rounds.set(name, round)
    for (const voter of voters) if (!round.answers.has(voter)) node.send(voter, round.request)
  }

  /** @returns the result of the request, once there is one */
  onAnswer(from: string, answer: MessageOf<'pledge' | 'refusal'>): 'pledged' | 'refused' | undefined {
    const { node, voters, majority } = this.#log
    const { name } = answer
    const round = this.#rounds.get(name)
    if (round?.request.id !== answer.id) return undefined
    const { answers, request } = round
    answers.set(from, answer.type === 'pledge' ? answer.term : null)
    const terms = [...answers.values()].filter((term) => term !== null)
    const own = answers.get(node.config.peerId)
    if (own === null || voters.length - (answers.size - terms.length) < majority) return 'refused'
    if (own === undefined || terms.length < majority) return undefined
    this.#rounds.delete(name)
    // No leader of the database's own Raft has this term, or a later one (S4).
    const term = 1 + Math.max(request.position.term, ...terms)
    this.#pledged.set(name, { sleep: request.sleep, position: request.position, term })
    return 'pledged'
  }

  /** This writer has committed the delta. Its pledges hold for the next one. Others may have come meanwhile, for the old position. */
  onCommitted({ name, position }: DeltaKey): void {
    const pledged = this.#pledged.get(name)
    this.#rounds.delete(name)
    if (pledged?.term === position.term) pledged.position = position
    else this.#pledged.delete(name)
  }

  cancelRequest(name: string): void {
    this.#rounds.delete(name)
  }

  drop(name: string): void {
    this.#pledged.delete(name)
    this.#rounds.delete(name)
  }

  dropAll(): void {
    this.#pledged.clear()
    this.#rounds.clear()
  }
}
