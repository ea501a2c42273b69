import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { isRqlitedOn, pidsByLastArgument, readProcArguments, readProcStat } from './proc-files.js'
import type { ProcessExit, ProcessHost, ProcessIdentity, RunningProcess, Signal } from './process-host.js'

export interface NodeProcessHostInit {
  /** How often an adopted process, which is no child, is looked at. @default 200 */
  readonly pollMs?: number
  /** Whether the processes stay in the session of this one, which then must have no terminal. @default false */
  readonly sharesSession?: boolean
}

/** Processes of this machine. Adoption needs Linux's /proc; elsewhere nothing is found, so nothing is adopted. */
export const createNodeProcessHost = (init: NodeProcessHostInit = {}): ProcessHost => {
  const { pollMs } = init

  const find = async (identity: ProcessIdentity, lastArgument: string): Promise<RunningProcess | undefined> => {
    const stat = await readProcStat(identity.pid)
    if (stat === undefined || !stat.alive || stat.startTime !== identity.startTime) return undefined
    if ((await readProcArguments(identity.pid)).at(-1) !== lastArgument) return undefined
    const found = watchProcess(identity, pollMs)
    found.signal('SIGCONT')
    return found
  }

  return {
    async spawn(command) {
      const log = openSync(command.logFile, 'a', 0o600)
      try {
        const child = spawn(command.path, [...command.args], {
          env: { ...command.environment },
          stdio: ['ignore', log, log],
          detached: init.sharesSession !== true,
        })
        return await runningChild(child)
      } finally {
        closeSync(log)
      }
    },
    find,
    async findByLastArgument(lastArgument, only) {
      const found: RunningProcess[] = []
      for (const pid of await pidsByLastArgument(lastArgument)) {
        const stat = await readProcStat(pid)
        if (stat?.alive !== true || (only === 'rqlited' && !(await isRqlitedOn(pid, lastArgument)))) continue
        found.push(watchProcess({ pid, startTime: stat.startTime }, pollMs))
      }
      return found
    },
  }
}

const runningChild = async (child: ChildProcess): Promise<RunningProcess> => {
  const exited = new Promise<ProcessExit>((resolve) => {
    child.once('exit', (code, signal) => resolve({ code: code ?? undefined, signal: signal ?? undefined }))
  })
  await once(child, 'spawn')
  // A failing kill() is reported as an event too; unheard it would end this process.
  child.on('error', () => undefined)
  child.unref()
  const { pid } = child
  if (pid === undefined) throw new Error('the system gave the child no pid')
  const startTime = await readProcStat(pid).then(
    (stat) => stat?.startTime ?? `spawned-${Date.now()}`,
    (error: unknown) => {
      // Nobody could recognize the process later.
      child.kill('SIGKILL')
      throw error
    },
  )
  return { pid, startTime, exited, signal: resumingAtStop((name) => child.kill(name)), release: () => undefined }
}

/** @returns false if the process is gone */
export const signalPid = (pid: number, name: Signal): boolean => {
  try {
    return process.kill(pid, name)
  } catch {
    return false
  }
}

const resumingAtStop =
  (send: RunningProcess['signal']): RunningProcess['signal'] =>
  (name) => {
    const isSent = send(name)
    if (isSent && name === 'SIGTERM') send('SIGCONT')
    return isSent
  }

/** Watches a process that is not our child. */
export const watchProcess = (identity: ProcessIdentity, pollMs = 200): RunningProcess => {
  const { pid, startTime } = identity
  let timer: NodeJS.Timeout | undefined
  const alive = (): Promise<boolean> =>
    readProcStat(pid).then(
      (stat) => stat?.alive === true && stat.startTime === startTime,
      () => true,
    )
  let released = false
  const exited = new Promise<ProcessExit>((resolve) => {
    const look = (): void =>
      void alive().then((is) => {
        if (released) return
        if (is) timer = setTimeout(look, pollMs).unref()
        else resolve({ code: undefined, signal: undefined })
      })
    look()
  })
  return {
    pid,
    startTime,
    exited,
    signal: resumingAtStop((name) => signalPid(pid, name)),
    release: () => {
      released = true
      clearTimeout(timer)
    },
  }
}
