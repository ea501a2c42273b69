import { readFileSync } from 'node:fs'
import { availableParallelism, totalmem } from 'node:os'
import { LIMITS } from '@dbcluster/protocol'
import type { NodeFile } from './schema/node-schema.js'

/** A replica whose leader runs takes about 0.8 % of a processor, so these take half of it. */
const RUNNING_PER_PROCESSOR = 64
/** This many take as much if their leaders are paused for three quarters of the time. */
const QUIET_PER_PROCESSOR = 256
/** An idle rqlited takes 9 MiB of its own, and a busy one several times as much. The node needs memory too. */
const BYTES_PER_AWAKE = 32 * 1024 * 1024
/** An rqlited has about ten threads, and more while it is busy. The node's own processes need the reserve. */
const THREADS_PER_AWAKE = 16
const THREADS_RESERVED = 256
const AWAKE_MIN = 4
/** The default port ranges have 999 ports, so the defaults are valid together on every machine, and leave room for shared logs. */
const AWAKE_MAX = 999 - LIMITS.sharedLogsPerNode

/** What limits the awake replicas of a machine. */
export interface MachineSize {
  readonly processors: number
  readonly memoryBytes: number
  /** How many all processes of the node may have together. */
  readonly threads: number
}

/** The default of `database.max_awake`. */
export const defaultMaxAwake = (
  { database, rqlite }: Pick<NodeFile, 'database' | 'rqlite'>,
  { processors, memoryBytes, threads }: MachineSize = thisMachine(),
): number => {
  const ports =
    1 +
    Math.min(
      database.port_range_http_end - database.port_range_http_start,
      database.port_range_raft_end - database.port_range_raft_start,
    )
  // Pauses raise the default only as far as the ports allow, so ranges that suit running replicas stay valid.
  const quiet = rqlite.quiet ? Math.min(processors * QUIET_PER_PROCESSOR, Math.floor(ports / 2)) : 0
  const fitting = Math.min(
    Math.max(processors * RUNNING_PER_PROCESSOR, quiet),
    Math.floor(memoryBytes / BYTES_PER_AWAKE),
    Math.floor((threads - THREADS_RESERVED) / THREADS_PER_AWAKE),
  )
  return Math.max(AWAKE_MIN, Math.min(fitting, AWAKE_MAX))
}

/** A container's limit counts, if there is one. Without one, Node.js reports 0, undefined or a huge number. */
const thisMachine = (): MachineSize => ({
  processors: availableParallelism(),
  memoryBytes: Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY),
  threads: threadsMax(),
})

/** The lowest `pids.max` of this process's cgroup and its ancestors, of version 1 or 2 (cgroups(7)). @param root contains `proc` and `sys` */
export const threadsMax = (root = '/'): number => {
  const groups = readIfAny(`${root}/proc/self/cgroup`)
  const ofVersion1 = /^\d+:pids:(.*)$/m.exec(groups)?.[1]
  const mount = `${root}/sys/fs/cgroup${ofVersion1 === undefined ? '' : '/pids'}`
  const parts = (ofVersion1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? '').split('/')
  const limits = parts.map((_, at) => Number(readIfAny(`${mount}${parts.slice(0, at + 1).join('/')}/pids.max`)))
  // Without a limit, the file has the word `max`.
  return Math.min(...limits.filter((limit) => limit > 0))
}

const readIfAny = (path: string): string => {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
