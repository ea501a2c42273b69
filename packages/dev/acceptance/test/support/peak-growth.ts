import { readFileSync, writeFileSync } from 'node:fs'
import { processesBelow, type TestCluster } from '@dbcluster/testkit'

/** A process that starts meanwhile counts from here: what a reader takes before its first read. */
const NEW_PROCESS_MIB = 55
const POLL_MS = 20

/** The most memory that a process has had in use, by the kernel's word; undefined if it has gone. */
const peakMiB = (pid: number): number | undefined => {
  try {
    const kiB = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]
    return kiB === undefined ? undefined : Number(kiB) / 1024
  } catch {
    return undefined
  }
}

const describe = (pid: number): string => {
  try {
    return (
      /[\w-]+(?:\.js)?(?=\0|$)/.exec(
        readFileSync(`/proc/${pid}/cmdline`, 'utf8').replace(/^\S*?node\0(?:--[^\0]*\0)*/, ''),
      )?.[0] ?? ''
    )
  } catch {
    return ''
  }
}

/** The process of a cluster that grew most while the work ran: of nodes, gateway, and all that they started. */
export const peakGrowth = async (
  cluster: TestCluster,
  work: () => Promise<unknown>,
): Promise<{ readonly miB: number; readonly process: string }> => {
  const roots = [cluster.gateway.pid, ...cluster.nodes.map(({ pid }) => pid)]
  const pids = (): readonly number[] => [...roots, ...roots.flatMap(processesBelow).map(({ pid }) => pid)]
  const before = new Map<number, number>()
  for (const pid of pids()) {
    try {
      // This sets the peak to what the process has now.
      writeFileSync(`/proc/${pid}/clear_refs`, '5')
    } catch {
      continue // it has just ended
    }
    before.set(pid, peakMiB(pid) ?? 0)
  }
  let most = { miB: 0, process: '' }
  const poll = (): void => {
    for (const pid of pids()) {
      const miB = Math.round((peakMiB(pid) ?? 0) - (before.get(pid) ?? NEW_PROCESS_MIB))
      if (miB > most.miB) most = { miB, process: pid === roots[0] ? 'gateway' : describe(pid) }
    }
  }
  const timer = setInterval(poll, POLL_MS)
  await work().finally(() => clearInterval(timer))
  poll()
  return most
}
