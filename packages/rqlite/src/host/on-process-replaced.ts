import type { ReplicaProcess } from '../process/replica-process.js'

/** Calls back when an rqlited has ended, and again when its supervisor starts the next one, which rebuilds the file. */
export const onProcessReplaced = (process: ReplicaProcess, call: () => void): void => {
  let last = process.state
  process.onStateChanged((state) => {
    const hasEnded = last.pid !== undefined && state.pid !== last.pid
    const startsAgain = last.launches > 0 && state.launches !== last.launches
    last = state
    if (hasEnded || startsAgain) call()
  })
}
