import { existsSync, lstatSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { createHttpHelper, eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { profilerOption, whileProfiled } from '../mixed/profiling.js'
import { exitedChildrenMs, processorTimeMs, processTree, runsProgram, treeUsage } from '../processor-time.js'
import { Samples } from '../samples.js'
import { programsOf, startOurs } from '../throughput/clusters.js'
import type { ProcessorTime, Turn } from './turn.js'

/** After the last replica has stopped, the nodes still exchange records and hashes. */
const SETTLE_MS = 500

const SETS = [
  // With less, a replica may report that it is idle before the write has reached it. The next try follows after 5 s.
  'database.hibernation_timeout=250ms',
  'database.max_databases=60000',
  'database.max_awake=20',
  'limits.databases_per_app=0',
]

/** What the directory of one replica takes. */
export interface DiskUsage {
  /** Of the allocated blocks, also those of directories. */
  readonly bytes: number
  readonly files: number
}

interface NetworkInit {
  readonly nodes: number
  readonly sets: readonly string[]
  /** Directory for CPU profiles. */
  readonly profile?: string | undefined
  /** The built checkout whose nodes run. @default this one */
  readonly checkout?: string | undefined
}

/** Nodes whose databases sleep between the operations. */
export class Network implements AsyncDisposable {
  readonly cluster: TestCluster
  readonly #isProfiled: boolean
  #requests = 0

  private constructor(cluster: TestCluster, isProfiled: boolean) {
    this.cluster = cluster
    this.#isProfiled = isProfiled
  }

  static async start({ nodes, sets, profile, checkout }: NetworkInit): Promise<Network> {
    const launcher = (): readonly string[] => ['sh', '-c', `exec "$0" ${profilerOption(profile)} "$@"`]
    const init = { nodes, gateway: false, launcher, programs: programsOf(checkout), sets: [...SETS, ...sets] }
    const cluster = await startOurs(init, undefined)
    return new Network(cluster, profile !== undefined)
  }

  /** Sends a request over HTTP. The nodes take turns. @throws Error unless it succeeds */
  async post(endpoint: string, json: object): Promise<unknown> {
    const url = this.#running[this.#requests++ % this.#running.length]?.url ?? ''
    const { status, text, body } = await createHttpHelper(() => url, this.cluster.key).post(endpoint, json)
    if (status >= 300) throw new Error(`${endpoint}: ${status} ${text}`)
    return body
  }

  /** Waits until no rqlited runs. */
  async asleep(): Promise<void> {
    const spawners = this.#spawners
    const areAlone = (): boolean => spawners.every((pid) => processTree(pid).length === 1)
    await eventually('all replicas have stopped', areAlone, { everyMs: 20 })
  }

  /** Also waits until the nodes are at rest. */
  async settle(): Promise<void> {
    await this.asleep()
    await pause(SETTLE_MS)
  }

  /** Measures work that consists of `count` operations. The network must be settled. */
  measure(count: number, work: (answers: Samples) => Promise<unknown>): Promise<Turn> {
    return whileProfiled(this.#isProfiled ? this.#running.map(({ pid }) => pid) : [], async () => {
      const [before, answers] = [await this.#used(), new Samples()]
      await work(answers)
      await this.settle()
      const after = await this.#used()
      const each = (kind: keyof ProcessorTime): number => (after[kind] - before[kind]) / count
      return { used: { nodes: each('nodes'), children: each('children'), rqlited: each('rqlited') }, answers }
    })
  }

  /** The largest replica of a database. */
  diskUsage(database: string): DiskUsage {
    const usages = this.#directories(database).map((directory) => {
      const paths = ['.', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })]
      const entries = paths.map((path) => lstatSync(join(directory, path)))
      // Hard links share their blocks.
      const blocks = [...new Map(entries.map(({ ino, blocks }) => [ino, blocks])).values()]
      return { bytes: 512 * sum(blocks), files: entries.filter((entry) => entry.isFile()).length }
    })
    return usages.reduce((largest, usage) => (usage.bytes > largest.bytes ? usage : largest))
  }

  /** How many replicas of a sleeping database lack their stop record. */
  unrecorded(database: string): number {
    return this.#directories(database).filter((directory) => !existsSync(join(directory, 'stopped.json'))).length
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster.stop()
  }

  get #running(): readonly TestNode[] {
    return this.cluster.nodes.filter(({ running }) => running)
  }

  get #spawners(): readonly number[] {
    return this.#running.flatMap(({ pid }) => processTree(pid)).filter((pid) => runsProgram(pid, 'spawner.js'))
  }

  #directories(database: string): readonly string[] {
    return this.#running.map(({ dataDir }) => join(dataDir, `${this.cluster.app}_${database}`))
  }

  /** All rqlited have exited, so Linux has added their time to that of the spawners. */
  #used(): Promise<ProcessorTime> {
    return eventually('no process exits during the count', () => {
      const pids = this.#running.map(({ pid }) => pid)
      const [nodes, rqlited] = [sum(pids.map(processorTimeMs)), sum(this.#spawners.map(exitedChildrenMs))]
      return { nodes, rqlited, children: sum(pids.map((pid) => treeUsage(pid).processorMs)) - nodes - rqlited }
    })
  }
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0)
