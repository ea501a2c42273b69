import type { ReplicaProcess } from '../../process/replica-process.js'
import type { ReplicaPhase } from '../../process/supervisor-machine.js'

/** A process that has not answered after this time loses its slot in the start queue. */
const SLOT_LIMIT_MS = 3_000
const ON_ITS_WAY: ReadonlySet<ReplicaPhase> = new Set(['launching', 'starting'])

/**
 * Waits until a starting rqlited answers, fails, or times out. The costly part of the start is then over.
 * Waiting for full readiness could block the start queue: readiness needs other replicas, and they may still be queued themselves.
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
