import { execFile } from 'node:child_process'
import { createWriteStream, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { createClient } from '@dbcluster/client'
import { eventually, signalProcess, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { type Client, type Config, createClient as createRemote } from '@libsql/client/http'
import { leadingNode } from '../leading-node.js'
import { noteCount, notesScript } from '../notes.js'

/** The bundle cannot hold the native library. */
const requireNative = createRequire(import.meta.url)
const FIRST_SYNC = `
const { createClient } = require(process.argv[1])
const sinceMs = performance.now()
const db = createClient(JSON.parse(process.argv[2]))
db.sync().then(async () => {
  const ms = performance.now() - sinceMs
  const { rows } = await db.execute('SELECT count(*) FROM notes')
  console.log(JSON.stringify([ms, rows[0][0]]))
})`

/** A database with an embedded replica. */
export class Subject {
  readonly name: string
  readonly megabytes: number
  /** It gets all requests. It leads after the import, so the first sync makes it the source. */
  node: TestNode
  readonly #cluster: TestCluster
  #local: Client | undefined
  #remote: Client | undefined

  constructor(cluster: TestCluster, name: string, megabytes: number) {
    this.#cluster = cluster
    this.name = name
    this.megabytes = megabytes
    this.node = cluster.nodes[0] as TestNode
  }

  /** The client with the embedded replica. */
  get local(): Client {
    this.#local ??= requireNative('@libsql/client').createClient(this.#config) as Client
    return this.#local
  }

  /** A client without one. */
  get remote(): Client {
    this.#remote ??= createRemote({ url: this.#config.syncUrl, authToken: this.#cluster.key })
    return this.#remote
  }

  async import(): Promise<void> {
    await using client = createClient({ url: this.node.url, apiKey: this.#cluster.key })
    await client.databases.import(this.name, notesScript(this.megabytes, []))
    this.node = await leadingNode(this.#cluster, this.name)
  }

  /** @returns the milliseconds until an export is in a local file */
  async export(): Promise<number> {
    await using client = createClient({ url: this.node.url, apiKey: this.#cluster.key })
    const db = await client.database(this.name, { open: false })
    const file = join(this.#cluster.directory, 'export.db')
    rmSync(file, { force: true })
    const sinceMs = performance.now()
    await pipeline(await db.export(), createWriteStream(file))
    return performance.now() - sinceMs
  }

  /** Runs in another process, because the client blocks the thread that samples the memory. @returns milliseconds */
  async firstSync(): Promise<number> {
    const args = ['-e', FIRST_SYNC, requireNative.resolve('@libsql/client'), JSON.stringify(this.#config)]
    const [ms, count] = JSON.parse((await promisify(execFile)(process.execPath, args)).stdout) as [number, number]
    if (count !== noteCount(this.megabytes)) throw new Error(`the first sync of ${this.name} has brought ${count} rows`)
    return ms
  }

  /** Stops the leader's rqlited until another node leads. */
  async depose(): Promise<void> {
    while ((await leadingNode(this.#cluster, this.name)) === this.node) {
      const rqlited = await eventually('rqlited runs', () => this.#rqlited())
      signalProcess(rqlited, 'SIGTERM')
      // The node may have paused it.
      signalProcess(rqlited, 'SIGCONT')
      await eventually('rqlited has restarted', () => (this.#rqlited() ?? rqlited).pid !== rqlited.pid)
    }
  }

  /** @throws Error unless the node is the source, and has this role */
  async expectSource(role: 'leader' | 'follower'): Promise<void> {
    const { replicas } = await this.#cluster.ask(0, { op: 'status', database: this.name })
    const own = replicas.find(({ peer_id }) => peer_id === this.node.peerId)
    if (own?.page_log === undefined || (own.leader ? 'leader' : 'follower') !== role)
      throw new Error(`node-${this.node.index} is not both the source and a ${role} of ${this.name}`)
  }

  #rqlited() {
    return this.node.rqliteds().find(({ database }) => database.endsWith(this.name))
  }

  get #config(): Config & { readonly syncUrl: string } {
    const { directory, key } = this.#cluster
    return {
      url: `file:${join(directory, this.name)}.db`,
      syncUrl: `${this.node.url}/db/${this.name}/`,
      authToken: key,
    }
  }
}
