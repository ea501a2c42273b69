import { Deadline } from '@dbcluster/base'
import { type CancelSignal, type ClientRequest, timeLimitMs } from '@dbcluster/protocol'

/** The time limit of a request. The signal cancels it. */
export const deadlineOf = ({ timeoutMs, operation }: ClientRequest, signal?: CancelSignal): Deadline => {
  // A large migration or a live query can take minutes, so these operations may use the protocol's maximum of ten minutes.
  const mayTakeLonger = operation.op === 'transaction' || operation.op === 'batch' || operation.op === 'watch'
  return new Deadline(mayTakeLonger ? timeoutMs : Math.min(timeoutMs, timeLimitMs(operation.op)), signal)
}
