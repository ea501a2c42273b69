import type { LogContext } from '../context.js'

/** The mark of one log: the newest shift in which this node may have pledged (S6). It costs one fsync for each shift. */
export class Mark {
  readonly #log: LogContext
  /** What the disk should have. */
  shift: number | undefined
  #stored: number | undefined
  #storing: { readonly shift: number | undefined } | undefined
  /** After a failure, the disk may have either value. */
  #hasFailed = false
  #storeAtMs = 0

  constructor(log: LogContext, stored: number | undefined) {
    this.#log = log
    this.shift = stored
    this.#stored = stored
  }

  /** Whether the disk has `shift`, and no write will change that. */
  get isStored(): boolean {
    return this.#storing === undefined && !this.#hasFailed && this.#stored === this.shift
  }

  raise(shift: number): void {
    this.shift = Math.max(this.shift ?? 0, shift)
  }

  advance(): void {
    if (this.isStored || this.#storing !== undefined || !this.#log.node.isDue(this.#storeAtMs)) return
    this.#storing = { shift: this.shift }
    this.#log.perform({ type: 'storeMark', shift: this.shift })
  }

  onStored(ok: boolean): void {
    const { nowMs, config } = this.#log.node
    this.#stored = this.#storing?.shift
    this.#storing = undefined
    this.#hasFailed = !ok
    if (!ok) this.#storeAtMs = nowMs + config.syncMs
  }
}
