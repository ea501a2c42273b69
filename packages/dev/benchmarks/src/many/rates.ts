import { countInserted, inGroups, type Servers } from '../throughput/clusters.js'
import { type Cell, median } from '../throughput/comparison.js'
import type { TurnReport } from '../throughput/load.js'
import { type LoadProcess, startLoadProcess } from '../throughput/load-process.js'
import { locate } from '../throughput/locate.js'
import { type Address, protocolOf } from '../throughput/protocols.js'
import { clusterOf, TARGETS } from '../throughput/targets.js'
import { untilSteady } from '../throughput/until-steady.js'
import { WORKLOADS, type WorkloadName } from '../throughput/workloads.js'
import { NODES } from './fleet.js'
import type { ManyConfig } from './options.js'
import { progress } from './progress.js'
import { STALL_MS, within } from './within.js'

/** Reads by key, each of a random database at a random node. */
export const SPREAD_READS: Cell = { target: 'spread', workload: 'key', connections: 63 }
/** A few flat turns may be noise, and V8 compiles a slow path only after thousands of requests. A cold baseline would flatter each ratio. */
const WARM_UP = { secondsMax: 2, turnsMax: 20, riseMin: 1.05, flatTurns: 4 } as const
/** The first reads of a database in each process take leases and open its file. Over many databases, that looks like a steady rate. */
const COLD_REQUESTS_PER_ADDRESS = 10
/** The workloads of this benchmark that insert nothing. */
const READS: ReadonlySet<WorkloadName> = new Set(['key', 'join'])

interface Load extends Cell {
  /** @default the target's address, with the cluster's key */
  readonly address?: Address
  /** @default the target's title */
  readonly title?: string
}

/**
 * Warms each load up, and then runs them in turns.
 * @returns the median requests per second of each load
 * @throws Error for a failed request, a wrong answer, or rows that do not match the acknowledged inserts
 */
export const rates = async (
  servers: Servers,
  loads: readonly Load[],
  { runs, seconds }: ManyConfig,
): Promise<readonly number[]> => {
  using sender = startLoadProcess()
  const all = []
  for (const load of loads) {
    const series = await beginSeries(servers, load, sender)
    while (series.isCold()) await series.turn('cold', seconds)
    await untilSteady(() => series.turn('warm-up', Math.min(seconds, WARM_UP.secondsMax)), WARM_UP)
    all.push({ ...series, measured: [] as number[] })
  }
  for (let run = 1; run <= runs; run += 1) {
    for (const { turn, measured } of all) measured.push(await turn(`run ${run}`, seconds))
  }
  for (const { checkInserts } of all) await checkInserts()
  return all.map(({ measured }) => median(measured))
}

/** Reads of only the first database. The speed of a machine drifts, so this baseline takes turns with the load that it is compared to. */
export const readsOfOne = async (servers: Servers): Promise<Load> => {
  const { address } = await locate('spread', { ...servers, databases: servers.databases.slice(0, 1) })
  return { ...SPREAD_READS, address, title: 'one database' }
}

const beginSeries = async (servers: Servers, load: Load, sender: LoadProcess) => {
  const { title = TARGETS[load.target].title } = load
  const locateLoad = async () => ({ ...(await locate(load.target, servers)), ...load })
  const countRows = async () => (READS.has(load.workload) ? 0 : countInserted(servers, clusterOf(load.target)))
  const { address } = await locateLoad()
  const addresses = address.kind === 'spread' ? address.addresses : [address]
  await inGroups<Address>(addresses, touch)
  let coldRequests = addresses.length > NODES ? COLD_REQUESTS_PER_ADDRESS * addresses.length : 0
  let expected = await countRows()
  return {
    isCold: (): boolean => coldRequests > 0,
    turn: async (label: string, seconds: number): Promise<number> => {
      const turn = { seconds, ...(await locateLoad()) }
      const report = await within(`a turn at ${title}`, sender.run(turn), STALL_MS + seconds * 1_000)
      expected += report.inserted
      coldRequests -= report.requests
      progress(`  ${title}, ${label}: ${describeTurn(report)}`)
      return report.perSecond
    },
    checkInserts: async (): Promise<void> => {
      const rows = await countRows()
      if (rows !== expected) throw new Error(`${title}: ${expected} acknowledged inserts, but ${rows} rows`)
    },
  }
}

const touch = async (address: Address): Promise<void> => {
  const protocol = await protocolOf(address)
  const [question, line] = [WORKLOADS.key.ask(1), protocol.connect()]
  const answer = await within('a first read', line.ask(protocol.prepare(question))).finally(() => line.close())
  if (!question.isRight(protocol.outcome(answer))) throw new Error(`a wrong answer to a first read: ${answer}`)
}

/** A turn in one line. */
export const describeTurn = ({ perSecond, p50Ms, p99Ms, cpuMs, requests }: TurnReport): string => {
  const used = Object.entries(cpuMs).flatMap(([name, ms]) =>
    ms > 0 ? `${name} ${((1_000 * ms) / requests).toFixed(0)}` : [],
  )
  return `${perSecond.toFixed(0)}/s, p50 ${p50Ms.toFixed(1)} ms, p99 ${p99Ms.toFixed(1)} ms; processor µs each: ${used.join(', ')}`
}
