import { setTimeout as pause } from 'node:timers/promises'
import { appProgram } from '@dbcluster/testkit'
import type { Network } from '../customers/network.js'
import { runMigrate, writeMigration } from '../migrate-command.js'

const UPGRADE_POLL_MS = 2_000
/** After the first, the others take the node for silent. After the second, they replace its leaders. */
const STALL_SECONDS = [3, 8] as const
const AFTER_STALL_MS = 40_000

/** What an event works with. */
export interface Scene {
  readonly network: Network
  readonly directory: string
  /** Aborts when the load ends. */
  readonly ended: AbortSignal
}

/** What can happen during the load. Each returns a sentence for the report. The load goes to the first node. */
export const EVENTS = {
  kill: async ({ network }) => {
    const node = network.node(2)
    const processes = node.rqliteds()
    await node.kill('SIGKILL')
    for (const { pid } of processes) killIfAlive(pid)
    return `The third node was killed with its ${processes.length} replicas.`
  },
  stall: async ({ network }) => {
    const { pid } = network.node(2)
    for (const seconds of STALL_SECONDS) {
      process.kill(pid, 'SIGSTOP')
      await pause(1_000 * seconds)
      process.kill(pid, 'SIGCONT')
      await pause(AFTER_STALL_MS)
    }
    return `The process of the third node stalled for ${STALL_SECONDS.join(' s, and then for ')} s.`
  },
  restart: async ({ network }) => {
    const sinceMs = performance.now()
    await network.stop()
    const stoppedMs = performance.now()
    await network.start()
    const [stop, start] = [stoppedMs - sinceMs, performance.now() - stoppedMs].map((ms) => (ms / 1_000).toFixed(0))
    return `All nodes stopped in ${stop} s, and started in ${start} s.`
  },
  upgrade: async ({ network }) => {
    const sinceMs = performance.now()
    for (const node of network.running) {
      await node.kill('SIGTERM')
      await node.start(appProgram('node'))
      await network.start()
      // As docs/upgrading.md says: the next node stops when the replicas of this one are back.
      do await pause(UPGRADE_POLL_MS)
      while ((await network.gauge(node, 'wakes_waiting')) > 0)
    }
    return `The nodes were upgraded one at a time, in ${((performance.now() - sinceMs) / 1_000).toFixed(0)} s.`
  },
  migrate: async ({ network, directory, ended }) => {
    const place = { directory, key: network.key }
    await writeMigration(place, '0001_plan.sql', 'ALTER TABLE items ADD COLUMN plan TEXT')
    const options = ['--url', network.node(1).url, '--match', 'customer-*']
    const { migrated, seconds } = await runMigrate(place, options, ended)
    return `dbcluster migrate changed ${migrated} databases in ${seconds.toFixed(0)} s.`
  },
} as const satisfies Record<string, (scene: Scene) => Promise<string>>

export type EventName = keyof typeof EVENTS

const killIfAlive = (pid: number): void => {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // It has fallen asleep meanwhile.
  }
}
