import type { LogContext } from '../context.js'

/** A caller who wants to trust a file, or to confirm its sleep. */
interface Doubter {
  readonly askId: string
  readonly name: string
  readonly untilMs: number
}

/** Lifts doubts about the replicas of one log (S8). One read through Raft serves all callers that have arrived before it. */
export class Doubts {
  readonly #log: LogContext
  readonly #isBehind: (name: string) => boolean
  /** In the order of their arrival, with the end of the log once a read has shown it. */
  #doubters: (Doubter & { end?: number })[] = []
  /** The callers for whom the read in progress counts. */
  #asked: readonly { end?: number }[] | undefined
  #readAtMs = 0

  constructor(log: LogContext, isBehind: (name: string) => boolean) {
    this.#log = log
    this.#isBehind = isBehind
  }

  onAsked(askId: string, name: string): void {
    const { node, isLost } = this.#log
    if (isLost || this.#doubters.length >= node.config.callersMax) return node.answer(askId, false)
    this.#doubters.push({ askId, name, untilMs: node.nowMs + node.config.timeoutMs })
  }

  onEndRead(number: number | undefined): void {
    const { nowMs, config } = this.#log.node
    if (number === undefined) this.#readAtMs = nowMs + config.retryMs
    else {
      for (const doubter of this.#asked ?? []) doubter.end = number
      this.#log.reached(number)
    }
    this.#asked = undefined
  }

  advance(): void {
    if (this.#doubters.length === 0) return
    const { node, state, isLost } = this.#log
    const isRead = ({ end }: { end?: number }): boolean => end !== undefined && end <= state.number
    const waiting = this.#doubters.findIndex((one) => !isLost && !isRead(one) && !node.isDue(one.untilMs))
    for (const doubter of this.#doubters.splice(0, waiting < 0 ? this.#doubters.length : waiting))
      node.answer(doubter.askId, isRead(doubter) && !this.#isBehind(doubter.name))
    const last = this.#doubters.at(-1)
    if (last === undefined || last.end !== undefined || this.#asked !== undefined || !node.isDue(this.#readAtMs)) return
    this.#asked = this.#doubters.filter(({ end }) => end === undefined)
    this.#log.perform({ type: 'readEnd' })
  }
}
