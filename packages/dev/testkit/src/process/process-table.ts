import { readdirSync, readFileSync } from 'node:fs'

/** One process for all its life: a pid alone is given out again. */
export interface ProcessRef {
  readonly pid: number
  /** Clock ticks from boot to its start, as /proc/PID/stat has them (proc_pid_stat(5)). */
  readonly startTime: string
}

const read = (file: string): string => {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return ''
  }
}

/** The fields of /proc/PID/stat behind the name of the program (proc_pid_stat(5)). */
const statOf = (pid: number): readonly string[] => {
  const stat = read(`/proc/${pid}/stat`)
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

/** When a process started; undefined when there is none, or only its zombie. */
export const startTimeOf = (pid: number): string | undefined => {
  const fields = statOf(pid)
  const [state, startTime] = [fields[0], fields[19]]
  return startTime === undefined || state === 'Z' || state === 'X' ? undefined : startTime
}

/** Whether that very process still runs. */
export const isAlive = ({ pid, startTime }: ProcessRef): boolean => startTimeOf(pid) === startTime

/** Pids of the processes that a test has stopped. */
const frozen = new Set<number>()
const SIGNAL_EVERY_MS = 50

/** Sends a signal to that very process; false when it is gone. */
export const signalProcess = (ref: ProcessRef, signal: NodeJS.Signals): boolean => {
  if (!isAlive(ref)) return false
  if (signal === 'SIGSTOP') frozen.add(ref.pid)
  else frozen.delete(ref.pid)
  try {
    return process.kill(ref.pid, signal)
  } catch {
    return false
  }
}

/** Stops an rqlited during the work. Its node may have paused it just before, and would then resume it. */
export const whileFrozen = async <T>(ref: ProcessRef, work: () => Promise<T>): Promise<T> => {
  signalProcess(ref, 'SIGSTOP')
  const timer = setInterval(() => signalProcess(ref, 'SIGSTOP'), SIGNAL_EVERY_MS)
  return work().finally(() => {
    clearInterval(timer)
    signalProcess(ref, 'SIGCONT')
  })
}

/** Whether a signal has stopped the process. */
export const isStopped = ({ pid }: ProcessRef): boolean => statOf(pid)[0] === 'T'

/** Keeps rqlited processes running during work that goes past their nodes, which pause idle leaders. Those that a test has stopped stay so. */
export const whileResumed = async <T>(refs: readonly ProcessRef[], work: () => Promise<T>): Promise<T> => {
  const resume = (): void => {
    for (const ref of refs) if (!frozen.has(ref.pid)) signalProcess(ref, 'SIGCONT')
  }
  resume()
  const timer = setInterval(resume, SIGNAL_EVERY_MS)
  return work().finally(() => clearInterval(timer))
}

/** Living processes of this machine with an argument that lies in `directory`; none where there is no /proc. */
export const processesIn = (directory: string): readonly ProcessRef[] => {
  const named = (pid: number): boolean =>
    read(`/proc/${pid}/cmdline`)
      .split('\0')
      .some((argument) => argument.startsWith(`${directory}/`))
  return listPids().filter(named).flatMap(refOf)
}

/** Living rqlited processes whose data directory, their last argument, lies in `directory`. */
export const rqlitedsIn = (directory: string): readonly (ProcessRef & { readonly data: string })[] =>
  listPids().flatMap((pid) => {
    const args = read(`/proc/${pid}/cmdline`).split('\0')
    const data = args.at(-2) ?? ''
    return args.includes('-raft-addr') && data.startsWith(`${directory}/`)
      ? refOf(pid).map((ref) => ({ data, ...ref }))
      : []
  })

/** Living processes that a process has started, and those that they have started. */
export const processesBelow = (pid: number): readonly ProcessRef[] => {
  const parents = listPids().map((one) => [one, Number(statOf(one)[1])] as const)
  const below = (parent: number): readonly number[] =>
    parents.filter(([, of]) => of === parent).flatMap(([one]) => [one, ...below(one)])
  return below(pid).flatMap(refOf)
}

const refOf = (pid: number): readonly ProcessRef[] => {
  const startTime = startTimeOf(pid)
  return startTime === undefined ? [] : [{ pid, startTime }]
}

const listPids = (): readonly number[] => {
  try {
    return readdirSync('/proc')
      .filter((name) => /^\d+$/.test(name))
      .map(Number)
  } catch {
    return []
  }
}
