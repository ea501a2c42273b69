import { availableParallelism, totalmem } from 'node:os'

/** An idle awake replica takes about 0.8 % of a processor, so these take half of it. */
const AWAKE_PER_PROCESSOR = 64
/** An idle rqlited takes 9 MiB of its own, and a busy one several times as much. The node needs memory too. */
const BYTES_PER_AWAKE = 32 * 1024 * 1024
const AWAKE_MIN = 4
/** The default port ranges have this many ports, so the defaults are valid together on every machine. */
const AWAKE_MAX = 999

/** What limits the awake replicas of a machine. */
export interface MachineSize {
  readonly processors: number
  readonly memoryBytes: number
}

/** The default of `database.max_awake`. */
export const defaultMaxAwake = ({ processors, memoryBytes }: MachineSize = thisMachine()): number => {
  const fitting = Math.min(processors * AWAKE_PER_PROCESSOR, Math.floor(memoryBytes / BYTES_PER_AWAKE))
  return Math.max(AWAKE_MIN, Math.min(fitting, AWAKE_MAX))
}

/** A container's limit counts, if there is one. Without one, Node.js reports 0, undefined or a huge number. */
const thisMachine = (): MachineSize => ({
  processors: availableParallelism(),
  memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
})
