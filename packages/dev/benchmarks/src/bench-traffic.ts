import { setTimeout as pause } from 'node:timers/promises'
import { earlierRelease } from '@dbcluster/testkit'
import { Network } from './customers/network.js'
import { directoryOf } from './customers/run.js'
import { progress } from './many/progress.js'
import { App } from './traffic/app.js'
import { EVENTS } from './traffic/events.js'
import { SEARCH_MAX_MINUTES } from './traffic/highest.js'
import { Load, OTHER_EVERY_SECONDS } from './traffic/load.js'
import { settingsOf, type TrafficValues, trafficConfig } from './traffic/options.js'

/** The pause between the load and a last write to a sleeping database. */
const REST_MS = 30_000
const RESTART = /A replica cannot reach the other replicas/g

/** The load that dbcluster exists for: many customers of which few are busy, at a fixed rate. It begins with all asleep. */
export const benchTraffic = async (runs: number, values: TrafficValues): Promise<string> => {
  const { databases, rates, seconds, highest, event } = trafficConfig(runs, values)
  const directory = directoryOf(values)
  const program = event === 'upgrade' ? (await earlierRelease('715a42cc')).node : undefined
  await using network = await Network.open(directory, settingsOf(values.init === true, directory), {
    places: 'default',
    program,
  })
  await network.start()
  const first = network.node(0)
  const app = new App(first.url, network.key, databases)
  const mostSeconds = rates.length * seconds + (highest === undefined ? 0 : 60 * SEARCH_MAX_MINUTES)
  const other = new App(first.url, network.otherKey, Math.ceil(mostSeconds / OTHER_EVERY_SECONDS) + 2)
  progress('signing the customers up')
  for (const one of [app, other]) await one.prepare()

  const countRestarts = (): number => [0, 1, 2].flatMap((at) => network.node(at).output.match(RESTART) ?? []).length
  const restartsBefore = countRestarts()
  const load = new Load(app, other, () => network.gauge(first, 'awake'))
  const ending = new AbortController()
  // The earlier release collapses under this load by itself, and then takes minutes to stop.
  const shareBefore = event === 'upgrade' ? 1 / 10 : 1 / 3
  const happening = pause(1_000 * seconds * (rates.length - 1 + shareBefore)).then(
    () => event && EVENTS[event]({ network, directory, ended: ending.signal }),
  )
  for (const rate of rates) await load.run(rate, seconds)
  const found = highest === undefined ? undefined : ((await load.findHighest(highest)) ?? 'none')
  ending.abort()
  const [happened] = await Promise.all([happening, load.ended(), pause(REST_MS)])
  const last = await other.write(other.customers - 1, 0)

  progress('checking the rows')
  const faults = [...(await app.check()), ...(await other.check())]
  if (faults.length > 0) process.exitCode = 1
  return [
    `# Traffic of ${databases} customers`,
    '',
    load.tally.report(),
    '',
    ...(happened === undefined ? [] : [happened]),
    ...(found === undefined ? [] : [`The highest rate without a failure in ten minutes: ${found}.`]),
    `Replicas that were restarted to find the others: ${countRestarts() - restartsBefore}.`,
    `A write to a sleeping database after the load: ${last.code ?? 'acknowledged'} in ${last.ms.toFixed(0)} ms.`,
    faults.length === 0 ? 'Each database has its acknowledged writes, and no refused one.' : faults.join('\n'),
    '',
  ].join('\n')
}
