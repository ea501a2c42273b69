import { eventually, processesBelow, signalProcess, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { inGroups, type Servers } from '../throughput/clusters.js'
import { NODES } from './fleet.js'
import { longestWaitMs } from './longest-wait.js'
import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { progress } from './progress.js'
import { within } from './within.js'

/** The period of the timing `lan`. */
const PERIOD_MS = 1_000
/** Nodes move leaders while their numbers differ by at least `difference`, and by more than `factor`. */
const UNEVEN = { difference: 4, factor: 1.5 } as const
const EVEN_WAIT = { limitMs: 60_000, everyMs: 2_000 } as const

const FAULTS = {
  stop: { title: 'stops in order', signal: 'SIGTERM', periods: 0.5 },
  kill: { title: 'is killed', signal: 'SIGKILL', periods: 3 },
  freeze: { title: 'is frozen', signal: 'SIGSTOP', periods: 3 },
} as const

/** How long writes wait when the node of their leaders goes. The figure is the worst of all runs. */
export const failoverRow = (fleet: ManyFleet, fault: keyof typeof FAULTS): Row => ({
  title: `longest wait of a write while the leader of ${fleet.config.led} databases ${FAULTS[fault].title}, to a period`,
  unit: 'ms',
  target: { max: FAULTS[fault].periods },
  measure: async (figures) => {
    figures.base = PERIOD_MS
    for (let run = 0; run < fleet.config.runs; run += 1) {
      await fleet.restartNodes()
      // Nodes even out their leaders, so one node leads enough databases only if the others do too.
      const servers = await fleet.awake(NODES * fleet.config.led)
      const { ours } = servers
      const { leader, led } = await busiestLeader(servers)
      const databases = led.slice(0, fleet.config.led)
      const strike = async (): Promise<void> => {
        const leaders = await Promise.all(databases.map((database) => leadingNode(ours, database)))
        progress(
          `  node-${leader.index} leads ${leaders.filter((one) => one === leader).length} busy databases, and ${FAULTS[fault].title}`,
        )
        if (fault === 'stop') await within('the node stops', leader.kill(FAULTS.stop.signal))
        else signalMachine(leader, FAULTS[fault].signal)
      }
      try {
        const waitMs = await longestWaitMs(ours, { leader, databases, strike, seconds: fleet.config.seconds })
        figures.value = Math.max(figures.value ?? 0, waitMs)
      } finally {
        signalMachine(leader, 'SIGKILL')
        await leader.kill('SIGKILL')
      }
    }
  },
})

/** The node that leads most databases, once leaders have stopped moving or the wait for that is over. */
const busiestLeader = async ({ ours, databases }: Servers) => {
  const survey = async () => {
    const leaders = new Map<string, TestNode>()
    await inGroups(databases, async (database) => void leaders.set(database, await leadingNode(ours, database)))
    const shares = ours.nodes.map((leader) => ({
      leader,
      led: databases.filter((name) => leaders.get(name) === leader),
    }))
    const counts = shares.map(({ led }) => led.length)
    progress(`  the nodes lead ${counts.join(', ')} databases`)
    const [most, fewest] = [Math.max(...counts), Math.min(...counts)]
    const isEven = most - fewest < UNEVEN.difference || most <= UNEVEN.factor * fewest
    return { isEven, ...shares.reduce((best, share) => (share.led.length > best.led.length ? share : best)) }
  }
  return eventually('even leaders', () => survey().then((found) => found.isEven && found), EVEN_WAIT).catch(survey)
}

/** Signals the node and all its processes, as if its machine had failed. */
const signalMachine = (node: TestNode, signal: NodeJS.Signals): void => {
  const processes = [...(node.running ? processesBelow(node.pid) : []), ...node.rqliteds()]
  node.signal(signal)
  for (const one of processes) signalProcess(one, signal)
}
