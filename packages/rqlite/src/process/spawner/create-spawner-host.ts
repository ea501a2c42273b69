import { Child, type NoMethods } from '@dbcluster/base'
import { createNodeProcessHost, type NodeProcessHostInit, signalPid } from '../node-process-host.js'
import type { ProcessExit, ProcessHost, ProcessIdentity, RunningProcess, Signal } from '../process-host.js'
import type { SpawnerMethods } from './spawner-messages.js'

/** A helper that only starts processes needs very little heap. */
const SMALL_HEAP = ['--max-old-space-size=32', '--max-semi-space-size=1']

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

  const connected = (): Spawner => {
    if (spawner?.channel.isClosed === false) return spawner
    // As a daemon it does not get the Ctrl-C that ends this node, so it can still report the exits of its processes.
    spawner = new Child<SpawnerMethods, NoMethods>(
      { kind: 'daemon', program, args: [argument], nodeOptions: SMALL_HEAP },
      {},
    )
    spawner.unref()
    return spawner
  }

  return {
    start: () => void connected(),
    get pid() {
      return spawner?.channel.isClosed === false ? spawner.pid : undefined
    },
    close: () => spawner?.disconnect(),
    find: direct.find,
    findByLastArgument: direct.findByLastArgument,
    async spawn(command) {
      const { channel } = connected()
      lastId += 1
      const id = lastId
      const identity = await channel.request('spawn', { id, command })
      if (identity === undefined) throw new Error('the process that starts others ended')
      return watch({ ...identity, id }, channel, () => direct.find(identity, command.args.at(-1) ?? ''))
    },
  }
}

/** Watches a process through its spawner. If the spawner ends, the node adopts the process and watches it directly. */
const watch = (
  { id, pid, startTime }: ProcessIdentity & { readonly id: number },
  channel: Spawner['channel'],
  adopt: () => Promise<RunningProcess | undefined>,
): RunningProcess => {
  let isWatched = true
  let adopted: RunningProcess | undefined
  /** A signal that was requested after the spawner ended and before the adoption. */
  let pendingSignal: Signal | undefined

  const waitForExit = async (): Promise<Partial<ProcessExit> | undefined> => {
    const exit = await channel.request('wait', id)
    if (exit !== undefined || !isWatched) return exit
    adopted = await adopt()
    if (!isWatched) return void adopted?.release()
    if (pendingSignal !== undefined) adopted?.signal(pendingSignal)
    return adopted?.exited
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
      if (channel.isClosed) pendingSignal = name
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
