// The entry `dbcluster/testing`. Its types may import only the SDK, because the package has no others.
import { randomBytes } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { type Client, createClient, type Database, DbClusterError, isDbClusterError } from '@dbcluster/client'
import { readMigrationFolder } from '../commands/migrate/files.js'
import { devClusterOf, variablesOf } from '../dev/variables.js'
import { checkInit } from './check-init.js'
import { type ReachedCluster, startDev } from './start-dev.js'

/** Settings of {@link startTestCluster}. */
export interface TestClusterInit {
  /** A folder of migrations, as `dbcluster migrate` reads it. They are applied once, to the template. */
  readonly migrations?: string | URL | undefined
  /** Fills the template after the migrations, for example with rows or with the migrator of an ORM. */
  readonly prepare?: ((template: TestDatabase) => unknown) | undefined
  /** The number of nodes, from 1 to 15. With this option, the cluster is never a shared one. @default 1 */
  readonly nodes?: number | undefined
  /** Keys of the nodes' configuration, such as `{ 'database.max_size': '1MiB' }`. With this option, the cluster is never a shared one. */
  readonly set?: Readonly<Record<string, string | number | boolean>> | undefined
}

/** The context of a test in `node:test` or Vitest. */
export type TestContext =
  | { after(hook: () => Promise<void>): unknown }
  | { onTestFinished(hook: () => Promise<void>): unknown }

/** A database of the SDK that belongs to one test. `await using` deletes it at the end of the block. */
export interface TestDatabase extends Database, AsyncDisposable {
  /** What a libSQL client or an ORM needs to reach it. */
  readonly libsql: { readonly url: string; readonly authToken: string }
  /** Deletes it, unless it is gone already. */
  drop(): Promise<void>
}

/** A running cluster, and a template for the databases of tests. */
export interface TestCluster extends AsyncDisposable {
  /** The address of the HTTP API. */
  readonly url: string
  /** A key with the scope `admin`, for the app `demo`. */
  readonly apiKey: string
  readonly client: Client
  /** The variables with which other processes share this cluster and its template. They include `DBCLUSTER_URL` and `DBCLUSTER_API_KEY`. */
  readonly env: Readonly<Record<string, string>>
  /**
   * Makes a copy of the template under a new name. Without a template, the database is empty.
   * @param context the test at whose end the database is deleted
   */
  database(context?: TestContext): Promise<TestDatabase>
  /** Stops the cluster and deletes its data. Of a shared cluster, it deletes only the databases that this object has made. Idempotent. */
  stop(): Promise<void>
}

/**
 * Starts a cluster with `dbcluster dev`, which ends with this process at the latest. It starts none if the environment names one to
 * share: that of `dbcluster dev -- COMMAND`, or the {@link TestCluster.env} of a global setup.
 * @throws DbClusterError `CONFIG_INVALID`, `NODE_UNREACHABLE`; or the error of a migration or of `prepare`
 */
export const startTestCluster = async (init: TestClusterInit = {}): Promise<TestCluster> => {
  checkInit(init)
  const { migrations, prepare, nodes, set } = init
  const path = migrations instanceof URL ? fileURLToPath(migrations) : migrations
  const folder = path === undefined ? undefined : await readMigrationFolder(process.cwd(), path)
  const shared = nodes === undefined && set === undefined ? devClusterOf(process.env) : undefined
  const args = [`--nodes=${nodes ?? 1}`, ...Object.entries(set ?? {}).map(([key, value]) => `--set=${key}=${value}`)]
  const reached = shared ?? (await startDev(fileURLToPath(new URL('./dbcluster.js', import.meta.url)), args))
  const cluster = new RunningCluster(reached, (shared && process.env.DBCLUSTER_TEST_TEMPLATE) || undefined)
  if (folder === undefined && prepare === undefined) return cluster
  try {
    await cluster.makeTemplate(async (template) => {
      await folder?.migrations.apply(template)
      await prepare?.(template)
    })
    return cluster
  } catch (error) {
    await cluster.stop().catch(() => undefined)
    throw error
  }
}

/** Node.js 20 has the symbol, but the contexts of some test runners lack it. */
const DISPOSE: typeof Symbol.asyncDispose = Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')

class RunningCluster implements TestCluster {
  readonly url: string
  readonly apiKey: string
  readonly client: Client
  readonly #dataDir: string
  /** The name of the database that new ones are copies of. */
  #template: string | undefined
  /** The database of the next test. Its rqlited starts while the present test runs. */
  #next: Promise<TestDatabase> | undefined
  #served = 0
  readonly #stopNodes: ReachedCluster['stop']
  /** The databases that are not deleted yet. */
  readonly #names = new Set<string>()
  #stopped: Promise<void> | undefined
  declare [Symbol.asyncDispose]: () => Promise<void>

  constructor({ url, apiKey, dataDir, stop }: ReachedCluster, template: string | undefined) {
    this.url = url
    this.apiKey = apiKey
    this.client = createClient({ url, apiKey })
    this.#dataDir = dataDir
    this.#template = template
    this.#stopNodes = stop
    this[DISPOSE] = this.stop
  }

  get env(): TestCluster['env'] {
    return variablesOf({ url: this.url, apiKey: this.apiKey, dataDir: this.#dataDir }, this.#template)
  }

  // Both methods are bound, so that they serve as hooks: `after(cluster.stop)`.
  readonly database = async (context?: TestContext): Promise<TestDatabase> => {
    if (this.#stopped !== undefined)
      throw new DbClusterError('SHUTTING_DOWN', 'the cluster for the tests has been stopped', {
        hint: 'call stop() after the last test, or not at all',
      })
    const atEnd = context === undefined ? undefined : hookOf(context)
    const making = this.#next ?? this.#make(this.#template)
    // A file with one test would waste half of its databases.
    this.#served += 1
    this.#next = this.#served > 1 ? this.#make(this.#template) : undefined
    // The test that takes it gets its error.
    this.#next?.catch(() => undefined)
    // Before the wait, because the test may time out meanwhile.
    atEnd?.(() =>
      making.then(
        ({ drop }) => drop(),
        () => undefined,
      ),
    )
    return making
  }

  readonly stop = (): Promise<void> => {
    this.#stopped ??= this.#stop()
    return this.#stopped
  }

  /** Makes a new template. It begins as a copy of the shared one, if there is one. */
  async makeTemplate(fill: (template: TestDatabase) => Promise<void>): Promise<void> {
    const template = await this.#make(this.#template)
    await fill(template)
    // The copy of a sleeping database is cheaper. One that stays awake serves as well.
    await template.hibernate().catch(() => undefined)
    this.#template = template.name
  }

  async #make(from: string | undefined): Promise<TestDatabase> {
    const name = `test-${randomBytes(8).toString('hex')}`
    const drop = (): Promise<void> => this.#drop(name)
    this.#names.add(name)
    const { database } = await this.client.databases.create(name, { from })
    const libsql = { url: `${this.url}/db/${name}/`, authToken: this.apiKey }
    return Object.assign(database, { libsql, drop, [DISPOSE]: drop })
  }

  async #stop(): Promise<void> {
    try {
      await this.#next?.catch(() => undefined)
      if (this.#stopNodes === undefined) for (const name of this.#names) await this.#drop(name)
    } finally {
      this.#names.clear()
      await this.client.close()
      await this.#stopNodes?.()
    }
  }

  async #drop(name: string): Promise<void> {
    if (!this.#names.has(name)) return
    await this.client.databases.delete(name).catch((error: unknown) => {
      // The test may have deleted or protected its database.
      if (!isDbClusterError(error) || !['DATABASE_NOT_FOUND', 'DATABASE_PROTECTED'].includes(error.code)) throw error
    })
    this.#names.delete(name)
  }
}

/** The function that adds a hook to the end of a test. */
const hookOf = (context: TestContext): ((hook: () => Promise<void>) => unknown) => {
  const given = Object(context)
  if (typeof given.onTestFinished === 'function') return (hook) => given.onTestFinished(hook)
  if (typeof given.after === 'function') return (hook) => given.after(hook)
  throw new DbClusterError('CONFIG_INVALID', 'the argument of database() has neither after() nor onTestFinished()', {
    hint: 'pass the context of a test of node:test or Vitest. With another runner, pass nothing, and call drop()',
  })
}
