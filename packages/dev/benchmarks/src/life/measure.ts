import { eventually } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import { Samples } from '../samples.js'
import type { BareCycle } from './bare-cycle.js'
import { type DiskUsage, Network } from './network.js'
import { CHEAP_FACTOR, checkRows, createCustomers, type Operation } from './operations.js'
import type { LifeConfig } from './options.js'
import { type Turn, totalMs } from './turn.js'

/** Far more than the repair of one database should take. */
const REPAIR_LIMIT_MS = 1_000

/** A turn of the nodes, and the turn of bare rqlited next to it. */
export type Round = Readonly<Record<'ours' | 'bare', Turn>>

/** The result of one row. */
export interface Measurement {
  readonly rounds: readonly Round[]
  /** Of a replica afterwards. */
  readonly disk: DiskUsage
  /** Replicas that slept without a stop record after a turn. */
  readonly unrecorded: number
}

/** Starts three nodes of each checkout, warms them up with one turn, and lets them take turns with bare rqlited. */
export const measureOperation = async (
  operation: Operation,
  bare: BareCycle,
  { atOnce, profile, against, ...config }: LifeConfig,
): Promise<readonly Measurement[]> => {
  const count = config.count * (operation.factor ?? 1)
  // The default. Test clusters check more often, which costs idle time.
  const init = { nodes: 3, sets: ['discovery.health_check_interval=10s'] }
  await using own = await Network.start({ ...init, profile })
  await using other = against === undefined ? undefined : await Network.start({ ...init, checkout: against })
  const sides = (other ? [own, other] : [own]).map((network) => ({ network, rounds: [] as Round[], unrecorded: 0 }))
  const namesOf = (turn: number): string[] => Array.from({ length: count }, (_, at) => operation.nameOf(turn, at))
  const runTurn = async (network: Network, turn: number, answers: Samples): Promise<void> => {
    for (const names = namesOf(turn); names.length > 0; await network.asleep())
      await Promise.all(names.splice(0, atOnce).map((database) => operation.run(network, database, answers)))
  }
  for (const { network } of sides) {
    await operation.prepare?.(network, namesOf(0))
    await runTurn(network, 0, new Samples())
    await network.settle()
  }
  for (let turn = 1; turn <= config.rounds; turn += 1) {
    const bareTurn = await bare.turn()
    for (const side of turn % 2 === 1 ? sides : sides.toReversed()) {
      const ours = await side.network.measure(count, (answers) => runTurn(side.network, turn, answers))
      const whose = side.network === own ? '' : ' against'
      progress(`  round ${turn}${whose}: ${totalMs(ours).toFixed(0)} ms, bare ${totalMs(bareTurn).toFixed(0)} ms`)
      side.rounds.push({ bare: bareTurn, ours })
      for (const database of namesOf(turn)) side.unrecorded += side.network.unrecorded(database)
    }
  }
  const last = operation.nameOf(config.rounds, 0)
  const results = sides.map(({ network, ...side }) => ({ ...side, disk: network.diskUsage(last) }))
  for (const { network } of sides) await checkRows(network, namesOf(config.rounds), operation.rowsAfter(config.rounds))
  return results
}

/** Measures the repair for one checkout after the other. */
export const measureRepairs = async (bare: BareCycle, config: LifeConfig): Promise<readonly Measurement[]> => [
  await measureRepair(bare, config),
  ...(config.against === undefined
    ? []
    : [await measureRepair(bare, { ...config, profile: undefined }, config.against)]),
]

/** Three nodes hold sleeping databases, and one node is lost. A fourth takes its replicas, all in one turn. */
const measureRepair = async (
  bare: BareCycle,
  { count, rounds, profile }: LifeConfig,
  checkout?: string,
): Promise<Measurement> => {
  await using network = await Network.start({ nodes: 4, sets: ['database.balance=false'], profile, checkout })
  const { cluster } = network
  const [, , lost, spare] = cluster.nodes
  if (lost === undefined || spare === undefined) throw new Error('the cluster lacks nodes')
  const names = Array.from({ length: count * rounds * CHEAP_FACTOR }, (_, at) => `sleeper-${at}`)
  await spare.kill('SIGKILL')
  await createCustomers(network, names)
  await spare.start()
  await cluster.settled()
  await network.settle()
  const isRepaired = async (): Promise<boolean> => {
    const { nodes, repairs } = await cluster.ask(0, { op: 'networkStatus' })
    const open = repairs === undefined ? 0 : repairs.waiting + repairs.running + repairs.stuck
    return open === 0 && nodes.find(({ peer_id }) => peer_id === spare.peerId)?.databases === names.length
  }
  const before = await bare.turn()
  await lost.kill('SIGKILL')
  const wait = { limitMs: 60_000 + names.length * REPAIR_LIMIT_MS, everyMs: 1_000 }
  const ours = await network.measure(names.length, () => eventually('all databases are whole', isRepaired, wait))
  const turns = [before, await bare.turn()]
  const disk = network.diskUsage('sleeper-0')
  const unrecorded = names.reduce((sum, database) => sum + network.unrecorded(database), 0)
  await checkRows(network, names, 1)
  return { rounds: turns.map((turn) => ({ ours, bare: turn })), disk, unrecorded }
}
