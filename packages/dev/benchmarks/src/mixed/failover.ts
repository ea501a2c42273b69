import { setTimeout as pause } from 'node:timers/promises'
import { eventually, processesBelow, signalProcess, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { type Fleet, NODES } from '../many/fleet.js'
import { percentOfCore } from '../many/idle.js'
import { progress } from '../many/progress.js'
import { within } from '../many/within.js'
import { inGroups, type Servers } from '../throughput/clusters.js'
import type { Plan } from './options.js'
import type { Figure } from './run.js'
import { Writers } from './writers.js'

/** Nodes move leaders while their numbers differ by at least `difference`, and by more than `factor`. */
const UNEVEN = { difference: 4, factor: 1.5 } as const
const EVEN_WAIT = { limitMs: 60_000, everyMs: 2_000 } as const

/** The ways in which a node goes. */
export const FAULTS = ['stop', 'kill', 'freeze'] as const

/** The longest wait of a write, in milliseconds, when the node of its leader goes. The node is down afterwards. */
export const measureFault = async (fleet: Fleet, fault: (typeof FAULTS)[number], plan: Plan): Promise<Figure> => {
  await fleet.restartNodes()
  // Nodes even out their leaders, so one node leads enough databases only if the others do too.
  const servers = await fleet.awake(NODES * plan.led)
  const { ours } = servers
  const { leader, led } = await busiestLeader(servers)
  const databases = led.slice(0, plan.led)
  using writers = new Writers(
    ours,
    ours.nodes.filter((node) => node !== leader),
  )
  try {
    writers.start(databases)
    await pause(plan.seconds * 1_000)
    writers.takeLongestMs()
    const percent = await percentOfCore(servers, 'spread', plan.seconds)
    // Leaders may have followed the writers. One request at a time does not disturb the writes.
    let stillLed = 0
    for (const database of databases) if ((await leadingNode(ours, database)) === leader) stillLed += 1
    const note = `before the fault, it led ${stillLed} busy databases, ${(percent / 100).toFixed(2)} cores were busy, and writes waited up to ${writers.takeLongestMs().toFixed(0)} ms`
    if (fault === 'stop') await within('the node stops', leader.kill('SIGTERM'))
    else signalMachine(leader, fault === 'kill' ? 'SIGKILL' : 'SIGSTOP')
    await pause(plan.seconds * 1_000)
    await writers.finish()
    const value = writers.takeLongestMs()
    progress(`  longest wait: ${value.toFixed(0)} ms; ${note}`)
    return { value, note }
  } finally {
    signalMachine(leader, 'SIGKILL')
    await leader.kill('SIGKILL')
  }
}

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
