import { readdir, readFile } from 'node:fs/promises'

/** What /proc tells about one process. */
export interface ProcStat {
  readonly startTime: string
  /** A zombie has ended and only waits for its parent. */
  readonly alive: boolean
}

/** Reads /proc/<pid>/stat (proc(5)); undefined when there is no such process, or no /proc. */
export const readProcStat = async (pid: number): Promise<ProcStat | undefined> => {
  try {
    const text = await readFile(`/proc/${pid}/stat`, 'latin1')
    // The name, in parentheses, may hold spaces and parentheses itself; fields count from after the last one.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
    const [state = 'X'] = fields
    return { startTime: fields[19] ?? '', alive: state !== 'Z' && state !== 'X' }
  } catch {
    return undefined
  }
}

/** The arguments of a process, its own name first; empty when there is no such process. */
export const readProcArguments = async (pid: number): Promise<readonly string[]> => {
  try {
    const text = await readFile(`/proc/${pid}/cmdline`, 'utf8')
    return text === '' ? [] : text.replace(/\0$/, '').split('\0')
  } catch {
    return []
  }
}

/** Each read takes several turns of the event loop. One at a time, a busy node would need a minute for a few hundred processes. */
const READS_AT_ONCE = 64

/** The other processes whose command line ends with this argument. */
export const pidsByLastArgument = async (lastArgument: string): Promise<readonly number[]> => {
  const waiting = (await listPids()).filter((pid) => pid !== process.pid).values()
  const found: number[] = []
  const search = async (): Promise<void> => {
    for (const pid of waiting) if ((await readProcArguments(pid)).at(-1) === lastArgument) found.push(pid)
  }
  await Promise.all(Array.from({ length: READS_AT_ONCE }, search))
  return found
}

/** All pids; empty where there is no /proc. */
const listPids = async (): Promise<readonly number[]> => {
  try {
    return (await readdir('/proc')).filter((name) => /^\d+$/.test(name)).map(Number)
  } catch {
    return []
  }
}
