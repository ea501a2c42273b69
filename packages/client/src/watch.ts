import { backoffMs, withJitter } from '@dbcluster/base/portable'
import { Cancellation, type DbClusterError, isDbClusterError, LIMITS, valuesOf } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions, callOptionsOf } from './caller.js'
import { checkOptions, type OptionNames } from './check-options.js'
import { pause } from './deadline.js'
import { fieldsFrom, type OptionsOf, optionNames } from './options.js'
import { type QueryResult, toObjects } from './results.js'
import type { OperationOf } from './transport.js'

/** Settings of a live query. */
export interface WatchOptions extends Pick<CallOptions, 'requestId'>, OptionsOf<'watch'> {
  /** Aborting ends the loop without an error. */
  readonly signal?: AbortSignal
  /** The time limit for the first answer. @default 30000 */
  readonly timeoutMs?: number
  /** The `id` of the last result of an earlier loop. The loop goes on from there. @default it begins with the present result */
  readonly lastEventId?: string
  /** Called before each attempt to connect again. It may throw to end the loop. */
  readonly onRetry?: (error: DbClusterError) => void
}

const WATCH_OPTIONS: OptionNames<WatchOptions> = optionNames('watch', {
  ...CALL_OPTIONS,
  lastEventId: '',
  onRetry: '',
  'args ({ after })': 'after',
})

/** One result of a live query. */
export interface WatchResult<T> extends QueryResult<T> {
  /** For `lastEventId`. Every node understands it. */
  readonly id: string
}

/** The results of a live query, for `for await`. Nothing is sent before the loop begins, and nothing stays open after it. */
export type Watch<T> = AsyncGenerator<WatchResult<T>, void, undefined>

/** Pauses between attempts to connect again. */
const BACKOFF = { firstMs: 100, maxMs: 5_000 }

/** Asks for the next result when the caller has handled the last one. After the first answer, it outlasts every error that may pass. */
export async function* watch<T>(
  caller: Caller,
  query: Pick<OperationOf<'watch'>, 'database' | 'statement'>,
  options: WatchOptions = {},
): Watch<T> {
  checkOptions('watch', options, WATCH_OPTIONS)
  const { lastEventId, onRetry, signal = new Cancellation() } = options
  const call = callOptionsOf(options)
  let operation: OperationOf<'watch'> = {
    op: 'watch',
    ...query,
    ...fieldsFrom('watch', options),
    ...(lastEventId && { lastEventId }),
  }
  let [isConnected, failures] = [false, 0]
  while (!signal.aborted) {
    // After a failure the node answers at once, which shows that the connection is back.
    const waitMs = isConnected && failures === 0 ? LIMITS.streamWaitMs : 0
    const limit = isConnected && { timeoutMs: waitMs + LIMITS.queryTimeoutMs }
    const answer = await caller.call<'watch'>({ waitMs, ...operation }, { ...call, ...limit }).catch((error) => {
      if (signal.aborted) return
      if (!isConnected || !isDbClusterError(error) || !(error.retryable || error.code === 'OUTCOME_UNKNOWN'))
        throw error
      onRetry?.(error)
      return pause(withJitter(backoffMs(failures++, BACKOFF), Math.random()), signal)
    })
    if (!answer) continue
    isConnected = true
    failures = 0
    const { change } = answer.result
    if (change === undefined) continue
    operation = { ...operation, lastEventId: change.id }
    const result = valuesOf(change.result)
    yield { id: change.id, rows: toObjects<T>(result), columns: result.columns, values: result.rows, meta: answer.meta }
  }
}
