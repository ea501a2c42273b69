import { join } from 'node:path'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { type Chance, pick } from '../chance.js'
import { EmbeddedClient } from '../embedded-client.js'
import { retried } from '../rows.js'
import { Judge, SCHEMA } from './judge.js'
import { type Interruption, SyncProxy } from './proxy.js'

export const DATABASE = 'synced'
/** The statuses after which an application should try again. */
const PASSING = /status\W+50[234]/
/** The end of the log of pages also cuts the downloads in progress. */
export const PASSING_OR_CUT = /status\W+50[234]|IncompleteBody/

/** An application with an embedded replica. */
export interface Device {
  readonly client: EmbeddedClient
  readonly proxy: SyncProxy
}

/** A database, its embedded replicas, and the actions from which the steps of the model are made. */
export class Scene {
  readonly cluster: TestCluster
  readonly chance: Chance
  readonly judge = new Judge()
  readonly devices: Device[] = []
  readonly log: string[] = []
  #stamp = 0

  constructor(cluster: TestCluster, chance: Chance) {
    this.cluster = cluster
    this.chance = chance
  }

  async start(): Promise<void> {
    const db = await eventually('the database is made', () => this.cluster.httpClient().database(DATABASE))
    await this.judge.change(SCHEMA, () => db.transaction(SCHEMA))
    await this.write('large')
    for (let count = 0; count < 3; count += 1) await this.sync(await this.addDevice())
  }

  /** A number that no earlier call has given. */
  stamp(): number {
    this.#stamp += 1
    return this.#stamp
  }

  /** Its file does not exist before its first sync. */
  async addDevice(): Promise<Device> {
    const proxy = new SyncProxy()
    const client = new EmbeddedClient({
      url: `file:${join(this.cluster.directory, `local-${this.stamp()}.db`)}`,
      syncUrl: `${await proxy.listen()}/db/${DATABASE}/`,
      authToken: this.cluster.key,
    })
    this.devices.push({ client, proxy })
    return { client, proxy }
  }

  async removeOldestDevice(): Promise<void> {
    const device = this.devices.shift()
    await device?.client.kill()
    device?.proxy.close()
  }

  /** The index of a node that runs. */
  anyNode(): number {
    const running = this.cluster.nodes.filter((node) => node.running)
    return pick(this.chance, running).index
  }

  /** Sends a statement that may be repeated to any node. */
  execute(sql: string): Promise<void> {
    const [node, operation] = [this.anyNode(), { op: 'execute', database: DATABASE, statement: { sql } }] as const
    return this.judge.change([sql], () => retried(sql, () => this.cluster.ask(node, operation)))
  }

  /** A large write changes more than 1 MiB, so that its download has several parts. */
  write(size: 'small' | 'large' = 'small'): Promise<void> {
    return this.execute(this.nextWrite(size))
  }

  nextWrite(size: 'small' | 'large' = 'small'): string {
    const { integer } = this.chance
    const low = integer(1, 190)
    const small = [low, low + integer(0, 20), pick(this.chance, [0, 1, 10, 100])]
    return `INSERT OR IGNORE INTO writes VALUES (${this.stamp()}, ${size === 'large' ? [1, 200, integer(55, 60)] : small})`
  }

  /** A client reads its own write without a call of `sync`. */
  async writeAt(device: Device): Promise<void> {
    const sql = this.nextWrite()
    this.#connect(device)
    await this.judge.change([sql], () => this.#patiently(() => device.client.execute(sql)))
    await this.judge.check(device.client, this.judge.acknowledged)
  }

  /** Syncs at any node or at the gateway, and judges the file each time. */
  async sync(device: Device, goesOn = (): boolean => false, passing = PASSING): Promise<void> {
    this.#connect(device)
    do {
      const { acknowledged } = this.judge
      await this.#patiently(() => device.client.sync(), passing)
      await this.judge.check(device.client, acknowledged)
    } while (goesOn())
  }

  /** A client syncs again and again during the work. */
  async whileSyncing(work: () => Promise<unknown>, passing = PASSING): Promise<void> {
    let isWorking = true
    const syncing = this.sync(pick(this.chance, this.devices), () => isWorking, passing)
    const working = work().finally(() => {
      isWorking = false
    })
    await Promise.all([working, syncing])
  }

  /** Disturbs a download. That sync may fail, but must leave a state that the database had. The next one must succeed. */
  async interrupt(device: Device, interruption: Interruption): Promise<void> {
    const { client, proxy } = device
    this.#connect(device)
    proxy.interruption = interruption
    let oldest = this.judge.acknowledged
    await this.#patiently(() =>
      client.sync().catch((error: unknown) => {
        if (proxy.interruption !== undefined) throw error
        this.log.push(`  interrupted: ${error}`)
        oldest = 0
      }),
    )
    expect(proxy.interruption).toBeUndefined()
    await proxy.work
    this.#connect(device)
    await this.judge.check(client, oldest)
    await this.sync(device)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    while (this.devices.length > 0) await this.removeOldestDevice()
  }

  #connect({ proxy }: Device): void {
    const { nodes, gateway } = this.cluster
    proxy.target = pick(this.chance, [gateway, ...nodes.filter(({ running }) => running)]).url
  }

  #patiently(call: () => Promise<unknown>, passing = PASSING): Promise<unknown> {
    const mayRetry = (error: unknown): boolean => {
      this.log.push(`  failed: ${error}`)
      return passing.test(String(error))
    }
    return eventually('the client succeeds', () => call().then(() => true), { mayRetry })
  }
}
