import { LogContext, type NodeContext } from './context.js'
import type { Entry, LogState } from './entries.js'
import type { LogEvent, Message, SharedLogEvent } from './events.js'
import { Doubts } from './replica/doubts.js'
import { Lacks } from './replica/lacks.js'
import { Mark } from './replica/mark.js'
import { Pledger } from './replica/pledger.js'
import { Reader } from './replica/reader.js'
import { Syncer } from './replica/syncer.js'
import { Writer } from './writer/writer.js'

/** One shared log on one node. It passes each event to its parts, and ends the log when that is lost. */
export class Log {
  readonly context: LogContext
  readonly writer: Writer
  readonly pledger: Pledger
  readonly doubts: Doubts
  readonly #lacks: Lacks
  readonly #mark: Mark
  readonly #reader: Reader
  readonly #syncer: Syncer
  /** The steps after the loss of the log. */
  #ending: 'stopping' | 'catchingUp' | 'syncing' | 'unmarking' | 'ended' = 'stopping'
  #endAtMs = 0

  constructor(node: NodeContext, { log: id, voters, mark, progress }: Extract<SharedLogEvent, { type: 'logOpened' }>) {
    const log = new LogContext(node, id, voters)
    const lacks = new Lacks(log)
    // The last synced entry is read once more, because it has the state of the log.
    log.state = { ...log.state, number: Math.max(0, (progress?.number ?? 0) - 1) }
    log.reached(progress?.number ?? 0)
    this.context = log
    this.#lacks = lacks
    this.#mark = new Mark(log, mark)
    this.pledger = new Pledger(log, this.#mark, lacks)
    this.doubts = new Doubts(log, (name) => this.isBehind(name))
    this.writer = new Writer(log)
    this.#reader = new Reader(log, lacks, (entry, before) => this.#onApplied(entry, before))
    this.#syncer = new Syncer({ log, lacks, mark: this.#mark, pledger: this.pledger }, progress)
  }

  get isIdle(): boolean {
    return this.#syncer.isDone && this.#mark.isStored && !this.writer.isBusy && !this.#reader.isBusy
  }

  /** Whether the log is lost, and this node appends no more of its deltas. */
  get hasStopped(): boolean {
    return this.context.isLost && !this.#reader.isBusy
  }

  get hasEnded(): boolean {
    return this.#ending === 'ended'
  }

  isBehind(name: string): boolean {
    const sleeper = this.context.node.host.sleeperOf(name)
    return sleeper !== undefined && this.#lacks.has({ name, sleep: sleeper.sleep })
  }

  onEvent(event: LogEvent): void {
    switch (event.type) {
      case 'writerChanged':
        this.context.writer = event.writer
        if (event.writer !== undefined) this.#syncer.reportSoon()
        return this.writer.onRoleChanged()
      case 'logLost':
        this.context.isLost = true
        return this.writer.onRoleChanged()
      case 'logGrew':
        return this.#reader.onGrew(event.number)
      case 'entrySent': {
        const committed = this.writer.onSent(event)
        return committed && this.#reader.offer(committed)
      }
      case 'entriesRead':
        return this.#reader.onRead(event.entries)
      case 'deltasAppended':
        return this.#reader.onAppended()
      case 'endRead':
        return this.doubts.onEndRead(event.number)
      case 'replicasMended':
        return this.#lacks.onMended()
      case 'markStored':
        this.#mark.onStored(event.ok)
        this.#syncer.reportSoon()
        return this.pledger.onMarkStored()
      case 'synced':
        return this.#ending === 'syncing' ? this.#onEndStep(event.ok) : this.#syncer.onSynced(event.ok)
      case 'caughtUp':
        return this.#ending === 'catchingUp' ? this.#onEndStep(event.ok) : this.#syncer.onCaughtUp(event.ok)
    }
  }

  onMessage(from: string, message: Message): void {
    if (!this.context.voters.includes(from)) return
    switch (message.type) {
      case 'request':
        return this.pledger.onRequest(from, message)
      case 'pledge':
      case 'refusal':
        return this.writer.onAnswer(from, message)
      case 'close':
        return this.writer.onClose(from, message)
      case 'report':
        return this.writer.onReport(from, message)
    }
  }

  /** Does all work that is due. */
  advance(): void {
    this.#reader.advance()
    this.#lacks.advance()
    this.pledger.advance()
    this.doubts.advance()
    this.writer.advance()
    this.#mark.advance()
    if (this.context.isLost) this.#end()
    else this.#syncer.advance()
  }

  #onApplied(entry: Entry, before: LogState): void {
    this.#syncer.onApplied(entry.number, before.number)
    this.pledger.onApplied(entry, before)
    this.writer.onApplied(entry, before)
  }

  /** The mark of a lost log goes when each replica has the newest file of any voter. */
  #end(): void {
    const { context } = this
    if (this.#ending === 'unmarking' && this.#mark.isStored) {
      this.#ending = 'ended'
      this.pledger.end()
      context.perform({ type: 'logEnded' })
    }
    const isQuiet = this.hasStopped && !this.#syncer.isBusy && !this.#lacks.isMending
    if (this.#ending !== 'stopping' || !isQuiet || !context.node.isDue(this.#endAtMs)) return
    this.#ending = 'catchingUp'
    context.perform({ type: 'catchUp', isFinal: true })
  }

  #onEndStep(ok: boolean): void {
    const { node, state } = this.context
    if (!ok) {
      this.#ending = 'stopping'
      this.#endAtMs = node.nowMs + node.config.syncMs
    } else if (this.#ending === 'catchingUp') {
      this.#ending = 'syncing'
      this.context.perform({ type: 'sync', progress: { number: state.number, hasMissed: false } })
    } else {
      this.#ending = 'unmarking'
      this.#mark.shift = undefined
    }
  }
}
