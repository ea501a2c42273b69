import { readFileSync } from 'node:fs'

/** Linux counts in hundredths of a second, whatever its kernel's own tick. */
const MS_PER_TICK = 10
/** Fields of /proc/<pid>/stat after the command's name: user and system time, then the same of children that have exited. */
const [USER, SYSTEM, CHILDREN_USER, CHILDREN_SYSTEM] = [11, 12, 13, 14]

/** Processor time that a process has used so far, all threads, in milliseconds; 0 where there is no telling. */
export const processorTimeMs = (pid: number): number => {
  try {
    const fields = statFields(pid)
    return (Number(fields[USER]) + Number(fields[SYSTEM])) * MS_PER_TICK
  } catch {
    return 0
  }
}

/** Processor time of the children of a process that have exited, in milliseconds. */
export const exitedChildrenMs = (pid: number): number => {
  const fields = statFields(pid)
  return (Number(fields[CHILDREN_USER]) + Number(fields[CHILDREN_SYSTEM])) * MS_PER_TICK
}

/** @returns a function that gives the milliseconds that each group has used since this call. A process that has ended counts as 0. */
export const watchProcessorTime = (
  groups: Readonly<Record<string, readonly number[]>>,
): (() => Record<string, number>) => {
  const before = new Map(
    Object.values(groups).flatMap((pids) => pids.map((pid) => [pid, processorTimeMs(pid)] as const)),
  )
  const usedMs = (pids: readonly number[]): number =>
    pids.reduce((sum, pid) => sum + Math.max(0, processorTimeMs(pid) - (before.get(pid) ?? 0)), 0)
  return () => Object.fromEntries(Object.entries(groups).map(([name, pids]) => [name, usedMs(pids)]))
}

/** A process and all that it started, and so on, which still run; only itself where there is no telling. */
export const processTree = (pid: number): readonly number[] => {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
    return [pid, ...(children === '' ? [] : children.split(' ').flatMap((child) => processTree(Number(child))))]
  } catch {
    return [pid]
  }
}

/** Whether the command line of a process names this file. */
export const runsProgram = (pid: number, file: string): boolean => {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(`/${file}`)
  } catch {
    return false // it has ended
  }
}

/** What processes have used so far. */
export interface Usage {
  readonly processorMs: number
  /** To files on a disk, also if they were deleted before they reached it. */
  readonly writtenBytes: number
}

/**
 * The usage of a process and all its descendants. Linux adds the figures of a child that has exited to those of its parent.
 * @throws Error when a process exits during the call, because it might count twice or not at all
 */
export const treeUsage = (root: number): Usage => {
  const pids = processTree(root)
  const usage = { processorMs: 0, writtenBytes: 0 }
  for (const pid of pids) {
    for (const ticks of statFields(pid).slice(USER, CHILDREN_SYSTEM + 1))
      usage.processorMs += Number(ticks) * MS_PER_TICK
    usage.writtenBytes += Number(/^write_bytes: (\d+)/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))?.[1])
  }
  if (processTree(root).join() !== pids.join()) throw new Error(`the processes below ${root} have changed`)
  return usage
}

const statFields = (pid: number): readonly string[] => {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}
