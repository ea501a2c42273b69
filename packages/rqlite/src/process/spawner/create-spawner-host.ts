import { getPriority, setPriority } from 'node:os'
import { Child, type NoMethods } from '@dbcluster/base'
import { createNodeProcessHost, type NodeProcessHostInit, signalPid, watchProcess } from '../node-process-host.js'
import type { ProcessExit, ProcessHost, ProcessIdentity, RunningProcess, Signal } from '../process-host.js'
import type { Guarded, SpawnerMethods } from './spawner-messages.js'

/** A helper that only starts processes needs very little heap. */
const SMALL_HEAP = ['--max-old-space-size=32', '--max-semi-space-size=1']
/** The pause before a spawner is replaced that ended soon after its start. */
const RESTART_PAUSE_MS = 1_000
/** This gives a third of the usual share. With much less, any busy program on the machine would stall the replicas. */
const NICE = { added: 5, max: 19 } as const

type Spawner = Child<SpawnerMethods, NoMethods>

/** Settings of {@link createSpawnerHost}. */
export interface SpawnerHostInit extends NodeProcessHostInit {
  /** Absolute path of a program that calls {@link serveSpawner}. */
  readonly program: string
  /** The command-line argument of the program. */
  readonly argument: string
}

/** A {@link ProcessHost} with a process of its own. */
export interface SpawnerHost extends ProcessHost {
  /** Starts the spawner now, while this process is still small. Otherwise the first spawn starts it. */
  start(): void
  /** The spawner's pid; undefined while there is no spawner. */
  readonly pid: number | undefined
  /** Disconnects from the spawner. Its processes keep running, as they do when this process dies. */
  close(): void
}

/**
 * Starts processes through a small helper. A fork copies the page tables of the whole process and makes all of its
 * memory copy-on-write: on some machines each page that a node writes to afterwards costs tens of microseconds. That
 * adds up to most of a second for one rqlited, and slows down all other work of the node.
 */
export const createSpawnerHost = ({ program, argument, ...init }: SpawnerHostInit): SpawnerHost => {
  const direct = createNodeProcessHost(init)
  let spawner: Spawner | undefined
  let lastId = 0
  let isClosed = false
  /** The live processes that are not children of the present spawner, by pid. */
  const guarded = new Map<number, Guarded>()

  const connected = (): Spawner => {
    if (spawner?.channel.isClosed === false) return spawner
    // As a daemon it does not get the Ctrl-C that ends this node, so it can still report the exits of its processes.
    spawner = new Child<SpawnerMethods, NoMethods>(
      { kind: 'daemon', program, args: [argument], nodeOptions: SMALL_HEAP },
      {},
    )
    isClosed = false
    spawner.unref()
    lowerPriority(spawner)
    for (const process of guarded.values()) spawner.channel.notify('guard', process)
    const replaceAtMs = performance.now() + RESTART_PAUSE_MS
    void spawner.channel.closed.then(() => setTimeout(replace, Math.max(0, replaceAtMs - performance.now())).unref())
    return spawner
  }

  /** Without a spawner, a paused process would stay stopped for ever if this node died. */
  const replace = (): void => {
    if (!isClosed && guarded.size > 0) connected()
  }

  const guard = (process: RunningProcess, lastArgument: string): RunningProcess => {
    const { pid, startTime } = process
    const entry = { pid, startTime, lastArgument }
    const forget = (): void => {
      if (guarded.get(pid) === entry && guarded.delete(pid)) spawner?.channel.notify('forget', pid)
    }
    guarded.set(pid, entry)
    if (spawner?.channel.isClosed === false) spawner.channel.notify('guard', entry)
    else replace()
    void process.exited.then(forget)
    const release = (): void => {
      forget()
      process.release()
    }
    return { ...process, release }
  }

  return {
    start: () => void connected(),
    get pid() {
      return spawner?.channel.isClosed === false ? spawner.pid : undefined
    },
    close() {
      isClosed = true
      spawner?.disconnect()
    },
    async find(identity, lastArgument) {
      const found = await direct.find(identity, lastArgument)
      return found && guard(found, lastArgument)
    },
    findByLastArgument: direct.findByLastArgument,
    async spawn(command) {
      const { channel } = connected()
      lastId += 1
      const id = lastId
      const identity = await channel.request('spawn', { id, command })
      if (identity === undefined) throw new Error('the process that starts others ended')
      const adopt = (): RunningProcess => guard(watchProcess(identity, init.pollMs), command.args.at(-1) ?? '')
      return watch({ ...identity, id }, channel, adopt)
    },
  }
}

/** Its children inherit the priority. On a busy machine, hundreds of replicas would otherwise starve their node. */
const lowerPriority = ({ pid }: Spawner): void => {
  try {
    if (pid !== undefined) setPriority(pid, Math.min(getPriority() + NICE.added, NICE.max))
  } catch {
    // The spawner has ended, or the system forbids the call.
  }
}

/** Watches a process through its spawner. If the spawner ends, the node adopts the process and watches it directly. */
const watch = (
  { id, pid, startTime }: ProcessIdentity & { readonly id: number },
  channel: Spawner['channel'],
  adopt: () => RunningProcess,
): RunningProcess => {
  let isWatched = true
  let adopted: RunningProcess | undefined
  /** The spawner may end before it has sent this signal. */
  let endSignal: Signal | undefined

  const waitForExit = async (): Promise<Partial<ProcessExit> | undefined> => {
    const exit = await channel.request('wait', id)
    if (exit !== undefined || !isWatched) return exit
    adopted = adopt()
    if (endSignal !== undefined) adopted.signal(endSignal)
    return adopted.exited
  }

  return {
    pid,
    startTime,
    exited: new Promise((resolve) => {
      void waitForExit().then((exit) => {
        if (isWatched) resolve({ code: exit?.code, signal: exit?.signal })
        isWatched = false
      })
    }),
    signal: (name) => {
      if (!isWatched) return false
      if (adopted !== undefined) return adopted.signal(name)
      // A write waits for SIGCONT, so pauses do not take the way through the spawner.
      if (name === 'SIGSTOP' || name === 'SIGCONT') return signalPid(pid, name)
      endSignal = name
      channel.notify('signal', { id, name })
      // The node may exit before this turn of the event loop ends.
      channel.flush()
      return true
    },
    release: () => {
      isWatched = false
      adopted?.release()
    },
  }
}
