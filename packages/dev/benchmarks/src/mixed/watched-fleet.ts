import { findPortRanges, type TestCluster, type TestClusterInit } from '@dbcluster/testkit'
import { Fleet, NODES } from '../many/fleet.js'
import { processTree, runsProgram } from '../processor-time.js'
import { type Counts, parseCounts } from './counts.js'
import { profilerOption } from './profiling.js'

/** A fleet whose nodes serve their metrics, and can profile a turn. */
export interface WatchedFleet extends AsyncDisposable {
  readonly fleet: Fleet
  /** The sums over all nodes. */
  counts(): Promise<Counts>
}

interface WatchedFleetInit extends Pick<TestClusterInit, 'gateway' | 'sets'> {
  readonly awakeMax: number
  /** Directory for the CPU profiles of `profiler.ts`. */
  readonly profile: string | undefined
}

/** The nodes start on first use. */
export const createWatchedFleet = async ({
  awakeMax,
  profile,
  ...cluster
}: WatchedFleetInit): Promise<WatchedFleet> => {
  const { launcher, scrape } = await watchNodes(profile)
  const fleet = new Fleet({ awakeMax, cluster: { ...cluster, launcher } })
  return { fleet, counts: async () => parseCounts(await scrape()), [Symbol.asyncDispose]: () => fleet.discard() }
}

/** @returns a launcher with which nodes serve their metrics and can profile a turn, and a function that gets the metrics of all */
export const watchNodes = async (profile: string | undefined) => {
  const addresses = (await findPortRanges(NODES, 1)).map(({ start }) => `127.0.0.1:${start}`)
  const nodeOptions = profilerOption(profile)
  const launcher = (index: number): readonly string[] =>
    index < NODES ? ['sh', '-c', `exec "$0" ${nodeOptions} "$@" --set metrics.listen=${addresses[index]}`] : []
  const scrapeOne = async (address: string): Promise<string> =>
    (await fetch(`http://${address}/metrics`, { headers: { connection: 'close' } })).text()
  return { launcher, scrape: async (): Promise<string> => (await Promise.all(addresses.map(scrapeOne))).join('\n') }
}

/** The processes of all nodes. `children` are the readers, the spawners and the like. */
export const processesByKind = (
  ours: TestCluster,
): Record<'node' | 'serving' | 'children' | 'rqlited', readonly number[]> => {
  const node = ours.nodes.map(({ pid }) => pid)
  const rqlited = ours.rqliteds().map(({ pid }) => pid)
  const below = node.flatMap((pid) => processTree(pid).slice(1)).filter((pid) => !rqlited.includes(pid))
  const serving = below.filter((pid) => runsProgram(pid, 'serve.js'))
  return { node, serving, children: below.filter((pid) => !serving.includes(pid)), rqlited }
}
