import type { LogFields, Logger } from '@dbcluster/protocol'

/** Lines that one process logs in a second, of one app and of all. The next line of an app says how many were left out. */
const [LINES_PER_APP, LINES_MAX] = [5, 50]

/** Logs slow statements at a bounded rate. */
export class SlowLog {
  readonly #logger: Pick<Logger, 'warn'>
  /** Lines of this second, by app. */
  readonly #lines = new Map<string, number>()
  /** By app, until its next line. Only apps that have a database get here. */
  readonly #suppressed = new Map<string, number>()
  #second = 0
  #allLines = 0

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger
  }

  /** Logs one line, unless there were too many in this second. */
  log(app: string, fields: LogFields): void {
    const second = Math.floor(performance.now() / 1_000)
    if (second !== this.#second) {
      this.#lines.clear()
      this.#second = second
      this.#allLines = 0
    }
    const [lines, suppressed] = [this.#lines.get(app) ?? 0, this.#suppressed.get(app) ?? 0]
    if (lines >= LINES_PER_APP || this.#allLines >= LINES_MAX) return void this.#suppressed.set(app, suppressed + 1)
    this.#lines.set(app, lines + 1)
    this.#allLines += 1
    this.#suppressed.delete(app)
    this.#logger.warn('A statement was slow', { app, ...fields, ...(suppressed > 0 && { suppressed }) })
  }
}
