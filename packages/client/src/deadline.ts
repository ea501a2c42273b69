import { Cancellation, type CancelSignal, DbClusterError } from '@dbcluster/protocol/client'
import delay from 'delay'

/** The time limit of one call and its caller's signal, joined to one signal. */
export interface Deadline {
  /** Aborts at the deadline, when the caller aborts, or when the transport is closed. */
  readonly signal: CancelSignal
  remainingMs(): number
  /** The error for the caller: why the signal aborted. */
  error(what: string, mayBeApplied: boolean): DbClusterError
  /** Aborts the signal now. */
  abort(): void
  /** Frees the timer; call it always. */
  release(): void
}

/** What ends a call early, beside its time. */
export interface DeadlineInit {
  readonly timeoutMs: number
  readonly signal?: CancelSignal | undefined
  /** Aborts when the transport is closed. */
  readonly closing: CancelSignal
}

const APPLIED_HINT = 'the write may have been applied: read the data before you repeat it'

/** Joins time and signals by hand: `AbortSignal.any` is missing in browsers that are still in use. */
export const startDeadline = ({ timeoutMs, signal, closing }: DeadlineInit): Deadline => {
  const startedAt = performance.now()
  const cancellation = new Cancellation()
  const abort = (): void => cancellation.abort()
  const timer = setTimeout(abort, timeoutMs)
  closing.addEventListener('abort', abort)
  signal?.addEventListener('abort', abort, { once: true })
  if (closing.aborted || signal?.aborted) abort()
  return {
    signal: cancellation,
    remainingMs: () => Math.max(0, Math.ceil(timeoutMs - (performance.now() - startedAt))),
    error: (what, mayBeApplied) => {
      const hint = mayBeApplied ? APPLIED_HINT : undefined
      if (signal?.aborted) {
        return new DbClusterError('CANCELLED', `${what} was cancelled by its caller`, { hint, cause: signal.reason })
      }
      if (closing.aborted)
        return new DbClusterError('CANCELLED', `${what} was cancelled: the client is closed`, { hint })
      return mayBeApplied
        ? new DbClusterError('OUTCOME_UNKNOWN', `${what} got no answer within ${timeoutMs} ms`, { hint })
        : new DbClusterError('TIMEOUT', `${what} got no answer within ${timeoutMs} ms`, {
            hint: 'set a longer timeoutMs, or check the status of the database',
          })
    },
    abort,
    release: () => {
      clearTimeout(timer)
      closing.removeEventListener('abort', abort)
      signal?.removeEventListener('abort', abort)
    },
  }
}

/** Waits; ends early, without an error, when the signal aborts. */
export const pause = (delayMs: number, signal: CancelSignal): Promise<void> =>
  delay<void>(delayMs, { signal: signal as AbortSignal }).catch(() => undefined)

/** A controller that aborts with the deadline: `fetch` takes no other signal. */
export const abortControllerOf = ({ signal }: Deadline): AbortController => {
  const controller = new AbortController()
  signal.addEventListener('abort', () => controller.abort(), { once: true })
  if (signal.aborted) controller.abort()
  return controller
}
