import { Deadline } from '@dbcluster/base'
import { type CancelSignal, type ClientRequest, timeLimitMs } from '@dbcluster/protocol'

/** The time limit of a request. The signal cancels it. */
export const deadlineOf = ({ timeoutMs, operation }: ClientRequest, signal?: CancelSignal): Deadline => {
  // The migration of a large database takes minutes, and a live query waits that long. The protocol allows ten.
  const mayTakeLonger = operation.op === 'transaction' || operation.op === 'batch' || operation.op === 'watch'
  const deadline = new Deadline(mayTakeLonger ? timeoutMs : Math.min(timeoutMs, timeLimitMs(operation.op)))
  if (signal?.aborted === true) deadline.cancel()
  signal?.addEventListener('abort', deadline.cancel, { once: true })
  return deadline
}
