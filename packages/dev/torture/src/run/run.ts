import { copyFileSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { isStopped, rqlitedsIn } from '@dbcluster/testkit'
import { judge } from '../check/judge.js'
import type { Verdict } from '../check/verdict.js'
import type { Machine } from '../cluster/machine.js'
import { startTortureCluster, type TortureCluster } from '../cluster/torture-cluster.js'
import { createHistoryWriter } from '../history/history-writer.js'
import type { Fault } from '../nemesis/fault.js'
import { Field } from '../nemesis/field.js'
import { torment } from '../nemesis/nemesis.js'
import { Random } from '../random.js'
import { startProgress } from '../report/progress.js'
import { Births } from '../workload/births.js'
import { Choices } from '../workload/choices.js'
import { Crowd } from '../workload/crowd.js'
import type { LibsqlEndpoint } from '../workload/libsql.js'
import { openHandles, startLoad } from '../workload/load.js'
import { prepareDatabases } from '../workload/prepare.js'
import { activityOf } from './activity.js'
import { Backups } from './backups.js'
import { finale } from './finale.js'

const NODES = 5
const GATEWAYS = 2
const LIBP2P_CLIENTS = 3
const WORKERS = 10
const DATABASES = ['alpha', 'beta', 'gamma']
const CROWD = Array.from({ length: 12 }, (_, at) => `crowd${at}`)
/** A node has about nine replicas. */
const PORTS = 7
/** The three busy databases, two of the crowd, and a repair. */
const MAX_AWAKE = 6
const ACCOUNTS = 5
const BALANCE = 100
const BANKS_PER_MINUTE = 0.5
/** Short times make the nodes act on each fault. With many awake databases, those repairs would fill two cores, and few requests would end. */
const PACES = {
  few: { timing: 'local', healthCheckMs: 1_000, balanceMs: 300 },
  many: { timing: 'lan', healthCheckMs: 5_000, balanceMs: 10_000 },
} as const
const paceOf = ({ idle }: RunInit): (typeof PACES)[keyof typeof PACES] => PACES[idle > 0 ? 'many' : 'few']
const hasMachineFaults = ({ faults }: RunInit): boolean => faults.some(({ isOfMachine }) => isOfMachine)
/** Databases that are left alone for some seconds sleep. */
const SETS = [
  'database.hibernation_timeout=3s',
  'database.replacement_grace=1h',
  'database.max_databases=60',
  'database.follow_load_after=6s',
  // What an hour of replacements sets aside would fill the small disk.
  'database.quarantine_retention=1m',
]

/** Settings of a run. */
export interface RunInit {
  readonly machine: Machine
  readonly seed: number
  readonly minutes: number
  /** Further databases that stay awake, and are seldom written to. Each adds a place and ports on every node. */
  readonly idle: number
  readonly faults: readonly Fault[]
  /** Where `history.jsonl` goes, and the logs of processes when something is wrong. */
  readonly out: string
  readonly print: (line: string) => void
  /** Ends the run early; what was begun is judged. */
  readonly signal: AbortSignal
}

/** What came out. */
export interface RunResult {
  readonly verdicts: readonly Verdict[]
  readonly historyFile: string
}

/** Starts a cluster, loads it, torments it, lets it heal, and judges the history. */
export const run = async (init: RunInit): Promise<RunResult> => {
  mkdirSync(init.out, { recursive: true })
  init.print(`starting ${NODES} nodes and ${GATEWAYS} gateways (${init.machine.kind})`)
  const { timing, healthCheckMs, balanceMs } = paceOf(init)
  const cluster = await startTortureCluster({
    machine: init.machine,
    nodes: NODES,
    gateways: GATEWAYS,
    ports: PORTS + init.idle,
    sets: [
      ...SETS,
      `rqlite.timing=${timing}`,
      `discovery.health_check_interval=${healthCheckMs}ms`,
      `database.balance_interval=${balanceMs}ms`,
      `database.max_awake=${MAX_AWAKE + init.idle}`,
    ],
    minutes: init.minutes,
    wantsOwnDisks: hasMachineFaults(init),
  })
  try {
    const result = await onCluster(init, cluster)
    if (result.verdicts.some(({ findings }) => findings.length > 0)) keepLogs(cluster.directory, init.out)
    return result
  } catch (error) {
    keepLogs(cluster.directory, init.out)
    throw error
  } finally {
    await cluster.stop()
  }
}

const onCluster = async (init: RunInit, cluster: TortureCluster): Promise<RunResult> => {
  const { seed, minutes, print } = init
  const historyFile = join(init.out, 'history.jsonl')
  const clients = cluster.clients(LIBP2P_CLIENTS)
  // One node gets no replicas at first, so that the balancer has work from the start.
  await drainFirstNode(cluster, true)
  const handles = await openHandles(clients, DATABASES)
  const banks = Math.ceil(minutes * BANKS_PER_MINUTE) + 1
  const sweeps = hasMachineFaults(init)
  await prepareDatabases(handles, { banks, accounts: ACCOUNTS, balance: BALANCE, sweeps })

  const history = createHistoryWriter(historyFile)
  const header = {
    seed,
    minutes,
    accounts: ACCOUNTS,
    balance: BALANCE,
    databases: DATABASES,
    hosts: cluster.machine.kind,
    faults: init.faults.map(({ name }) => name),
  }
  history.add({ type: 'run', run: header })
  const startedMs = performance.now()
  const share = (): number => (performance.now() - startedMs) / (minutes * 60_000)
  const choices = new Choices({ databases: DATABASES, accounts: ACCOUNTS, banks, share })
  const progress = startProgress(history.events, print)
  const common = { seed, databases: DATABASES, clients, choices, history }
  const ending = new AbortController()
  const timeIsUp = pause(minutes * 60_000, undefined, { signal: init.signal }).catch(() => undefined)
  const awake = Array.from({ length: init.idle }, (_, at) => `idle${at}`)
  const others = [...CROWD, ...awake]
  const crowd = new Crowd({ ...common, databases: others, awake })
  const births = new Births({ ...common, share })
  await crowd.create()
  await births.prepare()
  await drainFirstNode(cluster, false)
  const load = startLoad({ ...common, workers: WORKERS, sweeps, endpoints: libsqlEndpoints(cluster) }, handles)
  const backups = new Backups({ ...common, minutes })
  const random = new Random(seed)
  const { onFault } = progress
  const { healthCheckMs } = paceOf(init)
  const field = new Field({
    cluster,
    history,
    random,
    load,
    databases: DATABASES,
    crowd: () => [...others, ...births.kept],
    storm: (signal) => crowd.storm(signal),
    healthCheckMs,
    onFault,
  })

  const nemesis = torment(field, init.faults, ending.signal)
  const backingUp = Promise.all([backups.takeUntil(ending.signal), backups.noteMomentsUntil(ending.signal)])
  const crowding = Promise.all([crowd.writeUntil(ending.signal), crowd.readUntil(ending.signal)])
  const bearing = births.makeUntil(ending.signal)
  await timeIsUp
  ending.abort()
  await nemesis
  await field.start(field.members)
  // Writes that come after the last fault show that everybody is served again.
  await Promise.all([pause(2_000), crowding.then(() => crowd.writeAll())])
  await Promise.all([load.stop(), backingUp, bearing])
  const [survivor] = handles.values()
  await finale({ field, history, choices, handles: survivor ?? new Map() })
  await crowd.readAll()
  await births.check()
  await backups.restoreSome()
  await backups.restoreMoments()
  history.add({ type: 'activity', counts: { ...activityOf(cluster.members), 'databases born asleep': births.count } })
  await Promise.all(cluster.members.map(({ node }) => node.kill('SIGTERM')))
  for (const { pid, data } of rqlitedsIn(cluster.directory).filter(isStopped))
    field.problem(`the rqlited ${pid} of ${data} is still paused after all nodes have stopped`)
  progress.stop()
  await history.close()
  return { verdicts: judge(history.events), historyFile }
}

const drainFirstNode = async (cluster: TortureCluster, on: boolean): Promise<void> => {
  const { line, members, operatorToken } = cluster
  for (const { peerId } of members.slice(0, 1))
    await line.ask(peerId, { op: 'drainNode', peerId, on }, { credential: operatorToken() })
}

const libsqlEndpoints = ({ members, gateways, key }: TortureCluster): readonly LibsqlEndpoint[] =>
  [...members, ...gateways.map(({ url }, at) => ({ name: `gateway-${at}`, url }))].flatMap(({ name, url }) =>
    ['http', 'ws'].map((scheme) => ({
      via: `libsql-${scheme}-${name}`,
      url: url.replace(/^http/, scheme),
      authToken: key,
    })),
  )

const keepLogs = (directory: string, out: string): void => {
  for (const file of readdirSync(directory).filter((name) => name.endsWith('.log'))) {
    copyFileSync(join(directory, file), join(out, file))
  }
}
