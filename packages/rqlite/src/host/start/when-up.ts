import type { ReplicaProcess } from '../../process/replica-process.js'
import type { ReplicaPhase } from '../../process/supervisor-machine.js'

/** A process that has not answered after this time loses its slot in the start queue. */
const SLOT_LIMIT_MS = 3_000
const ON_ITS_WAY: ReadonlySet<ReplicaPhase> = new Set(['launching', 'starting'])

/**
 * Resolves when the costly part of a start is over: rqlited answers, fails, or times out. It does not wait until the replica is
 * ready, because readiness depends on other replicas, which may themselves be waiting in a start queue.
 */
export const whenUp = (process: ReplicaProcess): Promise<void> =>
  new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      stopListening()
      resolve()
    }
    const timer = setTimeout(end, SLOT_LIMIT_MS)
    const stopListening = process.onStateChanged(({ phase, answered }) => {
      if (answered || !ON_ITS_WAY.has(phase)) end()
    })
  })
