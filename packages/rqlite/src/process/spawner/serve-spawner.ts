import { setTimeout as pause } from 'node:timers/promises'
import { Channel, type Handlers, type IpcEnd, ipcPort, type NoMethods } from '@dbcluster/base'
import { createNodeProcessHost } from '../node-process-host.js'
import type { ProcessExit, RunningProcess, Signal } from '../process-host.js'
import type { Guarded, SpawnerMethods } from './spawner-messages.js'

/** Settings of {@link serveSpawner}. */
export interface SpawnerInit {
  /** Ends the program. */
  readonly end: () => void
  /** Whether any node runs on the data directory of the node that started this program. */
  readonly isNodeThere: () => Promise<boolean>
  /** How long processes keep running without a node. @default 300_000 */
  readonly orphansMs?: number
}

/** How many times a spawner that has lost its node checks for a new one. */
const POLLS = 30

/**
 * The whole program of a spawner: it starts processes for its node and reports their exits. When the node dies, the
 * processes keep running and the next node adopts them. If no node starts in time, the spawner stops them, because they
 * would serve data that has been replaced elsewhere. The spawner exits after the last of them.
 */
export const serveSpawner = (parent: IpcEnd, { end, isNodeThere, orphansMs = 300_000 }: SpawnerInit): void => {
  // Linux divides the processors among sessions (sched(7), autogroup). With one for each rqlited, the node would starve under load.
  const host = createNodeProcessHost({ sharesSession: true })
  const running = new Map<number, RunningProcess>()
  const exits = new Map<number, Promise<ProcessExit>>()
  const guarded = new Map<number, Guarded>()

  const handlers: Handlers<SpawnerMethods> = {
    spawn: async ({ id, command }) => {
      const process = await host.spawn(command)
      running.set(id, process)
      exits.set(
        id,
        process.exited.finally(() => running.delete(id)),
      )
      return { pid: process.pid, startTime: process.startTime }
    },
    wait: async (id) => (await exits.get(id)?.finally(() => exits.delete(id))) ?? {},
    signal: ({ id, name }) => void running.get(id)?.signal(name),
    guard: (process) => void guarded.set(process.pid, process),
    forget: (pid) => void guarded.delete(pid),
  }
  const node = new Channel<NoMethods, SpawnerMethods>(ipcPort(parent), handlers)

  const endOrphans = async (): Promise<void> => {
    for (const process of guarded.values()) {
      const found = await host.find(process, process.lastArgument).catch(() => undefined)
      // The node's ids are positive.
      if (found !== undefined) running.set(-found.pid, found)
      void found?.exited.then(() => running.delete(-found.pid))
    }
    const signalAll = (name: Signal): void => {
      for (const process of running.values()) process.signal(name)
    }
    signalAll('SIGCONT')
    for (let missing = 0; running.size > 0; missing += 1) {
      if (await isNodeThere().catch(() => true)) missing = 0
      // A later node may have adopted and paused them.
      else signalAll(missing >= POLLS ? 'SIGTERM' : 'SIGCONT')
      await Promise.race([pause(orphansMs / POLLS), Promise.all([...running.values()].map(({ exited }) => exited))])
    }
    end()
  }
  void node.closed.then(endOrphans)
}
