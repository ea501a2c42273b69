import {
  type Entry,
  follows,
  type Outcome,
  type Position,
  SharedLogCore,
  type SharedLogEffect,
  type SharedLogEvent,
  type SharedLogInit,
} from '../../src/index.js'

export const LOG = 'log'
const VOTERS = ['A', 'B', 'C']
const SLEEP = 'sleep'

/** Three cores with one log, whose effects take no time. A writes. A test keeps some effects back, and ends them itself. */
export class Nodes {
  readonly entries: Entry[] = []
  readonly outcomes = new Map<string, Outcome | boolean>()
  readonly performed: (SharedLogEffect & { readonly by: string })[] = []
  readonly #positions = new Map<string, Position>()
  readonly #cores = new Map<string, SharedLogCore>()
  readonly #queue: (() => void)[] = []
  keeps: (effect: SharedLogEffect, by: string) => boolean = () => false
  nowMs = 0

  constructor(init: Partial<SharedLogInit> = {}) {
    for (const peerId of VOTERS) {
      const core = new SharedLogCore(
        { peerId, run: peerId, ...init },
        {
          sleeperOf: (name) => ({
            log: LOG,
            sleep: SLEEP,
            position: this.positionOf(peerId, name),
            term: 4,
            mayPledge: true,
          }),
          isPast: () => false,
          bytesOf: () => 0,
          archivedOf: () => Number.POSITIVE_INFINITY,
        },
      )
      this.#cores.set(peerId, core)
      this.step(peerId, { type: 'logOpened', log: LOG, voters: VOTERS, mark: undefined, progress: undefined })
      this.step(peerId, { type: 'writerChanged', log: LOG, writer: 'A' })
    }
  }

  core(peerId: string): SharedLogCore {
    return this.#cores.get(peerId) as SharedLogCore
  }

  positionOf(peerId: string, name: string): Position {
    return this.#positions.get(`${peerId} ${name}`) ?? { term: 2, index: 2 }
  }

  count(type: SharedLogEffect['type']): number {
    return this.performed.filter((effect) => effect.type === type).length
  }

  /** Proposes one write to each database, all at the same moment. The id of a write is the name of its database. */
  write(...names: readonly string[]): void {
    for (const name of names) {
      const [app = ''] = name.split('_')
      const base = this.positionOf('A', name)
      const proposal = { id: name, name, app, sleep: SLEEP, base, index: base.index + 1, content: new Uint8Array(800) }
      this.#later('A', { type: 'writeProposed', proposal })
    }
    this.#drain()
  }

  step(peerId: string, event: SharedLogEvent): void {
    this.#later(peerId, event)
    this.#drain()
  }

  /** The log takes an entry, and all nodes see that. */
  commit(entry: Entry): void {
    this.entries.push(entry)
    for (const peerId of VOTERS) this.#later(peerId, { type: 'logGrew', log: LOG, number: entry.number })
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms
    this.#drain()
    while (this.nowMs < untilMs) {
      this.nowMs += 50
      for (const [peerId, core] of this.#cores) if (core.nextMs <= this.nowMs) this.step(peerId, { type: 'ticked' })
    }
  }

  #later(peerId: string, event: SharedLogEvent): void {
    this.#queue.push(() => {
      for (const effect of this.core(peerId).step(event, this.nowMs)) {
        this.performed.push({ ...effect, by: peerId })
        if (!this.keeps(effect, peerId)) this.#perform(peerId, effect)
      }
    })
  }

  #drain(): void {
    for (const run of this.#queue) run()
    this.#queue.length = 0
  }

  #perform(by: string, effect: SharedLogEffect): void {
    const log = LOG
    switch (effect.type) {
      case 'send':
        return this.#later(effect.to, { type: 'received', from: by, messages: [effect.message] })
      case 'writeEnded':
      case 'answer':
        return void this.outcomes.set(effect.id, effect.type === 'answer' ? effect.ok : effect.outcome)
      case 'sendEntry': {
        const { number } = effect.entry
        const isNext = number === this.entries.length + 1
        this.#later(by, { type: 'entrySent', log, number, result: isNext ? 'committed' : 'refused' })
        return isNext ? this.commit(effect.entry) : undefined
      }
      case 'readEntries': {
        const entries = this.entries.slice(Math.max(effect.after, this.entries.at(-1)?.trimmed ?? 0))
        return this.#later(by, { type: 'entriesRead', log, entries })
      }
      case 'readEnd':
        return this.#later(by, { type: 'endRead', log, number: this.entries.length })
      case 'appendDeltas':
        for (const delta of effect.deltas)
          if (follows(delta, { sleep: SLEEP, position: this.positionOf(by, delta.name) }))
            this.#positions.set(`${by} ${delta.name}`, delta.position)
        return this.#later(by, { type: 'deltasAppended', log })
      case 'storeMark':
      case 'sync':
        return this.#later(by, { type: effect.type === 'sync' ? 'synced' : 'markStored', log, ok: true })
      default:
        return
    }
  }
}
