import { eventually, type TestCluster, type TestClusterInit, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { DATABASE, inGroups, type Servers, STARTS_AT_ONCE, startOurs } from '../throughput/clusters.js'
import { FILL, TABLES } from '../throughput/workloads.js'
import { progress } from './progress.js'
import { STALL_MS, within } from './within.js'

/** Each node has a replica of each database. */
export const NODES = 3
/** The most that a node accepts. */
const DATABASES_MAX = 60_000
const PROGRESS_EVERY = 20

interface FleetInit {
  /** The most databases that will be awake at once. */
  readonly awakeMax: number
  readonly cluster: TestClusterInit
  /** Directory for CPU profiles of the nodes' whole lives. */
  readonly profile?: string | undefined
}

/** A cluster and its databases. Both are made on first use. */
export class Fleet implements AsyncDisposable {
  readonly #init: FleetInit
  readonly #created = new Set<string>()
  readonly #awake = new Set<string>()
  #cluster: Promise<TestCluster> | undefined

  constructor(init: FleetInit) {
    this.#init = init
  }

  /** The names of the first databases. */
  names(count: number): readonly string[] {
    return Array.from({ length: count }, (_, at) => `${DATABASE}${at || ''}`)
  }

  /** Afterwards the first `count` databases are awake, and all others sleep. */
  async awake(count: number): Promise<Servers> {
    const databases = this.names(count)
    await inGroups(
      [...this.#awake].filter((name) => !databases.includes(name)),
      (name) => this.sleep(name),
    )
    await inGroups(
      databases.filter((name) => !this.#awake.has(name)),
      async (name) => void (await this.wake(name)),
    )
    return this.#settled(databases)
  }

  /** Afterwards the first `count` databases exist, and all databases sleep. */
  async asleep(count: number): Promise<Servers> {
    const databases = this.names(count)
    await inGroups([...this.#awake], (name) => this.sleep(name))
    await inGroups(
      databases.filter((name) => !this.#created.has(name)),
      async (name) => {
        await this.wake(name)
        await this.sleep(name)
      },
    )
    return this.#settled(databases)
  }

  /** Wakes or creates a database. @returns the node that leads it */
  async wake(database: string): Promise<TestNode> {
    const ours = await this.#started()
    if (this.#created.has(database)) await eventually(`wake ${database}`, () => ours.ask(0, { op: 'wake', database }))
    else {
      const statements = [...TABLES, FILL].map((sql) => ({ sql }))
      await ours.ask(0, { op: 'transaction', database, statements }, { timeoutMs: STALL_MS })
      const { size } = this.#created.add(database)
      if (size % PROGRESS_EVERY === 0) progress(`  ${size} databases exist`)
    }
    this.#awake.add(database)
    return leadingNode(ours, database)
  }

  async sleep(database: string): Promise<void> {
    const ours = await this.#started()
    await eventually(`hibernate ${database}`, () => ours.ask(0, { op: 'hibernate', database }))
    this.#awake.delete(database)
  }

  /** Records that a part's own requests may have woken these databases. The part must call {@link asleep} next. */
  noteWoken(databases: readonly string[]): void {
    for (const database of databases) this.#awake.add(database)
  }

  /** @throws Error unless each awake database has a process on each node, and no other process runs */
  async checkProcesses(): Promise<void> {
    const ours = await this.#started()
    const [running, expected] = [ours.rqliteds().length, this.#awake.size * ours.nodes.length]
    if (running !== expected) throw new Error(`${running} rqlited run, but ${expected} should`)
  }

  /** Starts the nodes that a fault has ended, and waits for their replicas. */
  async restartNodes(): Promise<void> {
    const ours = await this.#started()
    for (const node of ours.nodes.filter(({ running }) => !running)) {
      progress(`  node-${node.index} starts again`)
      await node.start()
      progress('  the nodes connect')
      await ours.settled()
      progress('  the replicas return')
      await inGroups([...this.#awake], async (name) => void (await this.wake(name)))
    }
  }

  /** After a failure, keeps the cluster if all nodes run and all databases go to sleep: creating them again takes minutes. */
  async recover(): Promise<void> {
    const ours = await this.#cluster?.catch(() => undefined)
    if (ours?.nodes.every(({ running }) => running)) await this.asleep(0).catch(() => this.discard())
    else await this.discard()
  }

  /** Stops the cluster. The next use starts a new one. */
  async discard(): Promise<void> {
    const ours = await this.#cluster?.catch(() => undefined)
    this.#cluster = undefined
    this.#created.clear()
    this.#awake.clear()
    if (ours !== undefined && this.#init.profile !== undefined) {
      // A process writes its profile when it ends by itself.
      const ended = Promise.all(ours.nodes.map((node) => node.kill('SIGTERM')))
      await within('the nodes write their profiles', ended).then(
        () => progress(`the profiles are in ${this.#init.profile}`),
        (error: Error) => progress(error.message),
      )
    }
    await ours?.stop()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.discard()
  }

  async #settled(databases: readonly string[]): Promise<Servers> {
    const ours = await this.#started()
    await eventually('the replicas have started or stopped', () => this.checkProcesses().then(() => true))
    return { ours, databases, bare: [], plain: [] }
  }

  #started(): Promise<TestCluster> {
    this.#cluster ??= startNodes(this.#init)
    return this.#cluster
  }
}

const startNodes = ({ awakeMax, cluster, profile }: FleetInit): Promise<TestCluster> => {
  progress('  the nodes start')
  // A node keeps one place for repairs.
  const places = awakeMax + STARTS_AT_ONCE + 1
  const sets = [
    `database.max_databases=${DATABASES_MAX}`,
    `database.max_awake=${places}`,
    'database.creation_timeout=60s',
    'limits.databases_per_app=0',
    // The default. Test clusters check more often, which costs idle time and finds a lost node sooner.
    'discovery.health_check_interval=10s',
    ...(cluster.sets ?? []),
  ]
  return startOurs({ gateway: false, ...cluster, databasesMax: places, sets }, profile)
}
