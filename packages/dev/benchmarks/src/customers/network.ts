import { execFile } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Client, createClient } from '@dbcluster/client'
import {
  appProgram,
  createApiKey,
  eventually,
  findPortRanges,
  nodeConfigText,
  type PortRange,
  TestNode,
} from '@dbcluster/testkit'
import { QUIET } from '../quiet.js'
import { OWN_SESSION } from '../throughput/clusters.js'

/** Three nodes found the network, and a fourth can join. */
const [FIRST_NODES, NODES] = [3, 4]
const MAX_AWAKE = 20
const PORTS_PER_RANGE = { few: 6 * MAX_AWAKE, default: 999 }
const START_LIMIT_MS = 600_000
const OUTPUT_MAX_BYTES = 2 ** 28

const SETS = [
  ...QUIET.sets,
  'database.max_databases=1000000',
  // The default. Test clusters check more often.
  'discovery.health_check_interval=10s',
  'limits.databases_per_app=0',
  'limits.requests_per_second=0',
]

/** How the nodes of a network differ from the usual ones. */
export interface NetworkInit {
  /** `default` gives each node the default `max_awake` and as many ports as the default ranges have. @default few */
  readonly places?: 'few' | 'default'
}

/** What stays the same over all starts of a network. */
interface Plan {
  readonly apiKey: ReturnType<typeof createApiKey>
  /** The key of a second app. */
  readonly otherKey?: ReturnType<typeof createApiKey>
  /** The ports of libp2p, HTTP and the metrics; then two ranges for the replicas of each node. */
  readonly ranges: readonly PortRange[]
}

/** Nodes that keep their data in a directory, so that a later command can start them again. */
export class Network implements AsyncDisposable {
  readonly #directory: string
  readonly #plan: Plan
  readonly #nodes: readonly TestNode[]
  readonly #clients = new Map<TestNode, Client>()

  /** Starts no node. @param sets further settings of each node */
  static async open(directory: string, sets: readonly string[] = [], init: NetworkInit = {}): Promise<Network> {
    const { places = 'few' } = init
    const file = join(directory, 'plan.json')
    if (!existsSync(file)) {
      const ranges = await findPortRanges(1 + 2 * NODES, PORTS_PER_RANGE[places])
      const keyOf = (app: string): Plan['apiKey'] => createApiKey({ app, scope: 'admin' })
      const plan: Plan = { apiKey: keyOf('demo'), otherKey: keyOf('other'), ranges }
      mkdirSync(directory, { recursive: true })
      writeFileSync(file, JSON.stringify(plan), { mode: 0o600 })
    }
    const all = places === 'few' ? [`database.max_awake=${MAX_AWAKE}`, ...sets] : sets
    return new Network(directory, JSON.parse(readFileSync(file, 'utf8')) as Plan, all)
  }

  private constructor(directory: string, plan: Plan, sets: readonly string[]) {
    this.#directory = directory
    this.#plan = plan
    this.#nodes = Array.from({ length: NODES }, (_, index) => {
      const listens = (['http', 'metrics'] as const).map(
        (kind) => `${kind}.listen=127.0.0.1:${this.#port(kind, index)}`,
      )
      const files = { directory, dataDir: join(directory, `node-${index}`), configFile: this.#configFile(index) }
      const start = { launcher: OWN_SESSION, startLimitMs: START_LIMIT_MS }
      return new TestNode({ index, ...files, ...start, sets: [...SETS, ...listens, ...sets] })
    })
  }

  get key(): string {
    return this.#plan.apiKey.key
  }

  get otherKey(): string {
    return this.#plan.otherKey?.key ?? ''
  }

  get running(): readonly TestNode[] {
    return this.#nodes.filter((node) => node.running)
  }

  node(index: number): TestNode {
    const node = this.#nodes[index]
    if (node === undefined) throw new RangeError(`there is no node ${index}`)
    return node
  }

  /** Starts all nodes, or founds the network. Resolves when they are members and connected. */
  async start(): Promise<void> {
    const known = this.#nodes.filter(({ index }) => existsSync(this.#configFile(index)))
    await Promise.all(known.filter(({ running }) => !running).map((node) => node.start()))
    if (known.length === 0) for (let index = 0; index < FIRST_NODES; index += 1) await this.add(index)
    const { running } = this
    for (const node of running) {
      const isConnected = async (): Promise<boolean> =>
        (await this.gauge(node, 'connected_nodes')) >= running.length - 1
      await eventually(
        `node ${node.index} is connected to the others`,
        async () => !running.every((one) => one.running) || isConnected(),
      )
    }
    if (this.running.length < Math.max(known.length, running.length))
      throw new Error(`a node has ended: see the logs in ${this.#directory}`)
  }

  /** Starts a node for the first time, and does not wait for its admission. */
  async add(index: number): Promise<void> {
    const [founder, node] = [this.node(0), this.node(index)]
    const text = nodeConfigText({
      dataDir: node.dataDir,
      listenPort: this.#port('libp2p', index),
      http: this.#range(1 + 2 * index),
      raft: this.#range(2 + 2 * index),
      bootstrapPeers: node === founder ? [] : founder.multiaddrs,
      apiKeys: [this.#plan.apiKey, this.#plan.otherKey].flatMap((key) => key?.record ?? []),
      jwtSecret: undefined,
      jwt: [],
      rqlitedPath: process.env.DBCLUSTER_RQLITED,
    })
    mkdirSync(join(node.dataDir, 'keys'), { recursive: true, mode: 0o700 })
    for (const file of node === founder ? [] : ['network.key', 'cluster.key'])
      copyFileSync(join(founder.dataDir, 'keys', file), join(node.dataDir, 'keys', file))
    writeFileSync(this.#configFile(index), text)
    await node.start()
  }

  /** Leaves a node out of later starts. */
  retire({ index }: TestNode): void {
    rmSync(this.#configFile(index), { force: true })
  }

  /** A client that begins at this node. */
  client(node: TestNode): Client {
    const client = this.#clients.get(node) ?? createClient({ url: node.url, apiKey: this.key })
    this.#clients.set(node, client)
    return client
  }

  async scrape({ index }: TestNode): Promise<string> {
    return (await fetch(`http://127.0.0.1:${this.#port('metrics', index)}/metrics`)).text()
  }

  /** The value of the metric `dbcluster_node_NAME`. */
  async gauge(node: TestNode, name: string): Promise<number> {
    return Number(new RegExp(`^dbcluster_node_${name} (.*)`, 'm').exec(await this.scrape(node))?.[1])
  }

  /** Runs `dbcluster` as the operator of the first node. @returns its output @throws Error unless it exits with 0 */
  async command(words: string, signal?: AbortSignal): Promise<string> {
    const args = [appProgram('cli'), ...words.split(' '), '--data-dir', this.node(0).dataDir]
    const options = { cwd: this.#directory, env: { NO_COLOR: '1' }, maxBuffer: OUTPUT_MAX_BYTES, signal }
    return (await promisify(execFile)(process.execPath, args, options)).stdout
  }

  /** Stops all nodes in order. Their data stays. */
  async stop(): Promise<void> {
    await Promise.all([...this.#clients.values()].map((client) => client.close()))
    this.#clients.clear()
    await Promise.all(this.running.map((node) => node.kill('SIGTERM')))
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  #configFile(index: number): string {
    return join(this.#directory, `node-${index}.yaml`)
  }

  #port(kind: 'libp2p' | 'http' | 'metrics', index: number): number {
    return this.#range(0).start + NODES * ['libp2p', 'http', 'metrics'].indexOf(kind) + index
  }

  #range(at: number): PortRange {
    return this.#plan.ranges[at] as PortRange
  }
}
