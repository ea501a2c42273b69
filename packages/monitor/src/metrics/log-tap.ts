import type { LogFields, Logger } from '@dbcluster/protocol'

type LogListener = (fields: LogFields) => void

/**
 * Lets metrics and the monitor follow what is logged, whatever the log's level. The messages of life-cycle events are fixed
 * (docs/troubleshooting.md), so the log and the graphs show the same events.
 */
export class LogTap {
  readonly #listeners = new Map<string, LogListener[]>()

  /** Calls the listener with the fields of each line that has this message. */
  on(message: string, listener: LogListener): void {
    this.#listeners.set(message, [...(this.#listeners.get(message) ?? []), listener])
  }

  /** A logger that passes each line to the listeners, and then to `logger`. */
  wrap(logger: Logger): Logger {
    const through =
      (level: 'error' | 'warn' | 'info' | 'debug') =>
      (message: string, fields: LogFields = {}): void => {
        for (const listener of this.#listeners.get(message) ?? []) listener(fields)
        logger[level](message, fields)
      }
    return {
      error: through('error'),
      warn: through('warn'),
      info: through('info'),
      debug: through('debug'),
      child: (fields) => this.wrap(logger.child(fields)),
    }
  }
}
