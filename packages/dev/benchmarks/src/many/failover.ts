import { processesBelow, signalProcess, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { inGroups } from '../throughput/clusters.js'
import type { Fleet } from './fleet.js'
import { longestWaitMs } from './longest-wait.js'
import type { Row } from './measure-rows.js'
import { progress } from './progress.js'
import { within } from './within.js'

/** The period of the timing `lan`. */
const PERIOD_MS = 1_000
/** A node leads a third of the databases. The search tries at most so many for each needed database. */
const CANDIDATES_EACH = 10

const FAULTS = {
  stop: { title: 'stops in order', signal: 'SIGTERM', periods: 0.5 },
  kill: { title: 'is killed', signal: 'SIGKILL', periods: 3 },
  freeze: { title: 'is frozen', signal: 'SIGSTOP', periods: 3 },
} as const

/** How long writes wait when the node of their leaders goes. The figure is the worst of all runs. */
export const failoverRow = (fleet: Fleet, fault: keyof typeof FAULTS): Row => ({
  title: `longest wait of a write while the leader of ${fleet.config.led} databases ${FAULTS[fault].title}, to a period`,
  unit: 'ms',
  target: { max: FAULTS[fault].periods },
  measure: async (figures) => {
    figures.base = PERIOD_MS
    let databases: readonly string[] = []
    for (let run = 0; run < fleet.config.runs; run += 1) {
      const { ours } = await fleet.asleep(0)
      const led = await wakeLedByOne(fleet, databases)
      const { leader } = led
      databases = led.databases
      const strike = async (): Promise<void> => {
        const leaders = await Promise.all(databases.map((database) => leadingNode(ours, database)))
        progress(
          `  node-${leader.index} leads ${leaders.filter((one) => one === leader).length} databases, and ${FAULTS[fault].title}`,
        )
        if (fault === 'stop') await within('the node stops', leader.kill(FAULTS.stop.signal))
        else signalMachine(leader, FAULTS[fault].signal)
      }
      try {
        const waitMs = await longestWaitMs(ours, { ...led, strike, seconds: fleet.config.seconds })
        figures.value = Math.max(figures.value ?? 0, waitMs)
      } finally {
        signalMachine(leader, 'SIGKILL')
        await leader.kill('SIGKILL')
      }
      await leader.start()
      await ours.settled()
      for (const database of databases) await fleet.wake(database)
    }
  },
})

/** No request chooses a leader. So this wakes databases, the likely ones first, and keeps those that the first one's node leads. */
const wakeLedByOne = async (fleet: Fleet, likely: readonly string[]) => {
  const { led } = fleet.config
  const [first = '', ...candidates] = new Set([...likely, ...fleet.names(CANDIDATES_EACH * led)])
  const leader = await fleet.wake(first)
  const databases = [first]
  while (databases.length < led) {
    if (candidates.length === 0)
      throw new Error(`node-${leader.index} leads only ${databases.length} of the ${led} databases needed`)
    await inGroups(candidates.splice(0, led - databases.length), async (database) => {
      if ((await fleet.wake(database)) === leader) databases.push(database)
      else await fleet.sleep(database)
    })
  }
  return { leader, databases }
}

/** Signals the node and all its processes, as if its machine had failed. */
const signalMachine = (node: TestNode, signal: NodeJS.Signals): void => {
  const processes = [...(node.running ? processesBelow(node.pid) : []), ...node.rqliteds()]
  node.signal(signal)
  for (const one of processes) signalProcess(one, signal)
}
