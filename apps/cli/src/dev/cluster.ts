import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { createFileExclusive, type DataDirectoryLock, lockDataDirectory, writeFileAtomic } from '@dbcluster/runtime'
import { USUAL_PORT } from './api-port.js'
import { childEnvironment } from './child-environment.js'
import { endDataDirectory } from './leftovers.js'
import { givenKey, makePlan, type PlanInit } from './make-plan.js'
import { clusterFiles, GITIGNORE, type Plan, type PlannedNode, readPlan, writePlan } from './plan.js'
import type { PortGuards } from './port-blocks.js'
import { type Child, endProcess, lastLines, startChild } from './processes.js'
import { areHealthy, type NodeAnnouncement, readAnnouncement, SHOWN_LINES, waitUntil } from './wait.js'
import { checkSets, writeConfigs } from './write-configs.js'

/** From the start of a node's process until it listens; more than twice what a busy two-core machine needs. */
const NODE_READY_MS = 60_000

/** From the start of the last node until the first one sees all others. */
const NETWORK_READY_MS = 60_000

/** How long a node may take to finish its requests and to stop its databases. */
const NODE_GRACE_MS = 30_000

/** Settings of a development cluster. */
export interface DevClusterInit extends Pick<PlanInit, 'nodes' | 'defaultNodes' | 'port'> {
  /** Absolute. */
  readonly directory: string
  /** @default that of the earlier run, else a random one */
  readonly apiKey?: string | undefined
  readonly sets: readonly string[]
  readonly env: NodeJS.ProcessEnv
  /** The built script of a node, absolute. */
  readonly nodeProgram: string
}

/** What a development cluster needs to report its progress. */
export interface DevClusterComponents {
  readonly logger: Logger
  /** One line of progress. */
  readonly say: (text: string) => void
  /** One line about something that is wrong. */
  readonly warn: (text: string) => void
  /** Called for each process that the cluster starts. */
  readonly onSpawned: (child: Child) => void
}

/** `cluster.json`, for tools and tests. */
export interface ClusterFile {
  /** The HTTP API, at the first node. */
  readonly url: string
  /** The same address, and the process of the node that serves it. */
  readonly gateway: { readonly url: string; readonly pid: number }
  readonly app: string
  readonly api_key: string
  readonly nodes: readonly RunningNode[]
}

interface RunningNode extends NodeAnnouncement {
  readonly data_dir: string
  readonly config_file: string
}

/** A development cluster in a directory, whose nodes are processes of this machine. It continues the cluster of an earlier run there. */
export class DevCluster {
  readonly #init: DevClusterInit
  readonly #components: DevClusterComponents
  readonly #files: ReturnType<typeof clusterFiles>
  readonly #abort = new AbortController()
  readonly #children: Child[] = []
  readonly #spawning: Promise<Child>[] = []
  #lock: DataDirectoryLock | undefined
  #guards: PortGuards | undefined
  #starting: Promise<ClusterFile> | undefined
  #stopped: Promise<void> | undefined

  constructor(init: DevClusterInit, components: DevClusterComponents) {
    this.#init = init
    this.#components = components
    this.#files = clusterFiles(init.directory)
  }

  /** Starts all processes and waits until the cluster can create a database. @throws DbClusterError */
  start(): Promise<ClusterFile> {
    this.#starting ??= this.#start()
    return this.#starting
  }

  /** Ends all nodes, also those that a user restarted by hand in its directories. Idempotent. @param graceMs then they are killed */
  stop(graceMs = NODE_GRACE_MS): Promise<void> {
    this.#stopped ??= this.#end(graceMs)
    return this.#stopped
  }

  /** Kills all processes at once. */
  kill(): Promise<void> {
    return this.#end(0)
  }

  async #start(): Promise<ClusterFile> {
    const { directory, sets, nodes: count, defaultNodes, port, apiKey } = this.#init
    const { say, warn, logger } = this.#components
    const maxAwake = checkSets(sets)
    const key = apiKey === undefined ? undefined : givenKey(apiKey)
    this.#lock = await lockDataDirectory(directory)
    for (const folder of [this.#files.logs, this.#files.backups]) await mkdir(folder, { recursive: true, mode: 0o700 })
    await createFileExclusive(join(directory, '.gitignore'), GITIGNORE)
    await rm(this.#files.cluster, { force: true })
    const earlier = await readPlan(directory)
    if (earlier !== undefined) await this.#clean(earlier)
    const { plan, guards } = await makePlan({ directory, nodes: count, defaultNodes, port, key, maxAwake, logger })
    this.#guards = guards
    await writeConfigs(directory, plan, sets)
    if (guards.taken.length > 0)
      warn(`note: another program listens on ${guards.taken.join(', ')}, within the ports of this cluster`)
    if (port === undefined && plan.apiPort !== USUAL_PORT)
      say(`port ${USUAL_PORT} is taken: the HTTP API will be on port ${plan.apiPort}`)

    say(`starting ${plan.nodes.length === 1 ? '1 node' : `${plan.nodes.length} nodes`}`)
    const nodes = await this.#startNodes(plan)
    const gateway = { url: nodes[0]?.http_url ?? '', pid: nodes[0]?.pid ?? 0 }
    const cluster = { url: gateway.url, gateway, app: plan.app, api_key: plan.apiKey, nodes }
    await this.#waitForNetwork(cluster)
    // From the next start on, every node knows all others and does not need the first one to find them.
    const founded = { ...plan, founded: true }
    await writePlan(directory, founded)
    await writeConfigs(directory, founded, sets)
    await writeFileAtomic(this.#files.cluster, `${JSON.stringify(cluster, undefined, 2)}\n`)
    for (const child of this.#children) this.#watch(child)
    return cluster
  }

  /** Ends the processes of an earlier run that was killed: they occupy ports and directories. */
  async #clean({ nodes }: Plan): Promise<void> {
    const left = await Promise.all(nodes.map(({ name }) => endDataDirectory(this.#files.dataDir(name), NODE_GRACE_MS)))
    const count = left.reduce((sum, each) => sum + each, 0)
    if (count > 0) this.#components.say(`ended ${count} processes that an earlier run had left`)
  }

  /** Starts the first node of a new network alone, and then all others together. */
  async #startNodes(plan: Plan): Promise<readonly RunningNode[]> {
    const founders = plan.founded ? [] : plan.nodes.slice(0, 1)
    const others = plan.nodes.slice(founders.length)
    const start = (nodes: readonly PlannedNode[]) => Promise.all(nodes.map((node) => this.#startNode(node)))
    return [...(await start(founders)), ...(await start(others))]
  }

  async #startNode({ name }: PlannedNode): Promise<RunningNode> {
    const [data_dir, config_file] = [this.#files.dataDir(name), this.#files.nodeConfig(name)]
    const child = await this.#spawn(name, config_file)
    const file = join(data_dir, 'node.json')
    const wait = { what: `${name} is ready`, needs: [child], timeoutMs: NODE_READY_MS, signal: this.#abort.signal }
    const announcement = await waitUntil(wait, () => readAnnouncement(file, child.pid))
    this.#components.say(`  ${name} is ready`)
    return { ...announcement, data_dir, config_file }
  }

  /** With fewer nodes than replicas, the first creation of a database would fail. */
  async #waitForNetwork({ url, api_key, nodes }: ClusterFile): Promise<void> {
    const what = `${url} reports ${nodes.length} healthy nodes`
    const wait = { what, needs: this.#children, timeoutMs: NETWORK_READY_MS, signal: this.#abort.signal }
    await waitUntil(wait, () => areHealthy(url, api_key, nodes.length))
  }

  async #spawn(name: string, config: string): Promise<Child> {
    this.#abort.signal.throwIfAborted()
    const { directory, env, nodeProgram } = this.#init
    const args = [nodeProgram, '--config', config]
    const spawning = startChild({
      name,
      args,
      directory,
      env: childEnvironment(env),
      logFile: this.#files.log(name),
    })
    this.#spawning.push(spawning)
    const child = await spawning
    this.#children.push(child)
    this.#components.onSpawned(child)
    return child
  }

  /** Reports a process that ends before the cluster stops. */
  #watch(child: Child): void {
    const report = async (how: string): Promise<void> => {
      if (this.#abort.signal.aborted) return
      const { warn } = this.#components
      warn(`${child.name} ended unexpectedly (${how}); the last lines of ${child.logFile}:`)
      for (const line of await lastLines(child.logFile, SHOWN_LINES)) warn(`  ${line}`)
    }
    void child.ended.then(report)
  }

  async #end(graceMs: number): Promise<void> {
    this.#abort.abort(new DbClusterError('SHUTTING_DOWN', 'the cluster was stopped while it started'))
    // A start in progress notices the abort and starts no further process.
    await this.#starting?.catch(() => undefined)
    // The start fails with its first node, while others are still being started.
    await Promise.allSettled(this.#spawning)
    // Without the lock, these directories belong to another process.
    if (this.#lock === undefined) return
    await Promise.all(this.#children.map((child) => endProcess(child, graceMs)))
    // A user may have restarted a node by hand, and a node that was killed has left its rqliteds.
    const plan = await readPlan(this.#init.directory).catch(() => undefined)
    const dataDirs = (plan?.nodes ?? []).map(({ name }) => this.#files.dataDir(name))
    await Promise.all(dataDirs.map((dataDir) => endDataDirectory(dataDir, graceMs)))
    await rm(this.#files.cluster, { force: true })
    await this.#guards?.release()
    await this.#lock.release()
    this.#lock = undefined
  }
}
