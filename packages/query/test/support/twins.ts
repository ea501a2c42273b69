import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { Deadline, type FileChanges, pageBytesOf, patchPage, withCommonHeader } from '@dbcluster/base'
import type { DataOperation, DbClusterError, LogEntry } from '@dbcluster/protocol'
import { createEvaluator, FilePages } from '@dbcluster/reader'
import {
  checkStatements,
  type Executed,
  Executor,
  executorTarget,
  LocalDatabases,
  Operations,
  type WriteCall,
  type WriteTarget,
  type WrittenSleeper,
} from '@dbcluster/replica'
import {
  decodeCommand,
  describeRqlited,
  findRqlited,
  type HostedReplica,
  type RqliteResult,
  type RqliteStatement,
  sqliteOptionsOf,
} from '@dbcluster/rqlite'
import { createHostBench, NAME, type TestHost } from '@dbcluster/rqlite/test-hosts'
import { Dialect, type Engine, quoteIdentifier, refusingSqliteFaults, VIEW_ENGINE } from '@dbcluster/sql'
import { DatabaseSync } from '@photostructure/sqlite'
import { createWorld, recordOf, testReader } from './world.js'

const binary = await describeRqlited(await findRqlited({ configuredPath: process.env.DBCLUSTER_RQLITED }))
const ENGINE: Engine = { version: binary.sqliteVersion, options: await sqliteOptionsOf(binary.path) }
/** Whether rqlited has the SQLite of the executor. */
export const HAS_SAME_SQLITE = ENGINE.version === VIEW_ENGINE.version

const SEED = '5eed'.repeat(8)
/** One command of so many runs twice, and the first outcome is dropped. */
const DROPPED_EVERY = 3
/** The node's own query. After a statement that sets neither, rqlited's answer depends on earlier entries. */
const COUNTS = /^SELECT (?:CASE )?changes\(\).*, last_insert_rowid\(\)$/
/** A read in a batch keeps its own random values and times. */
const VOLATILE = /^WITH _dbc.*(?:random(?:blob)?\(|'now'|current_(?:date|time)|(?:date|time|julianday|unixepoch)\(\))/is

type Answer = readonly RqliteResult[] | DbClusterError

/** Settings of {@link Twins}. */
export interface TwinsInit {
  /** SQL that makes the first file. @default an empty database */
  readonly first?: string
  readonly maxSizeBytes?: number
}

/**
 * The write path of a node, in which each command runs twice: in the executor on a sleeper's file, and in a real rqlited. The sleeper
 * gets the executor's changes, and rqlited's file only after a decline or a difference.
 */
export class Twins {
  /** Each way in which the two have differed. */
  readonly differences: string[] = []
  /** How the commands have ended: `same bytes`, `same rows`, or the reason of a decline. */
  readonly verdicts: string[] = []
  readonly #host: TestHost
  readonly #client: HostedReplica['client']
  readonly #target: WriteTarget
  readonly #operations: Operations
  readonly #components: Parameters<typeof checkStatements>[0]
  readonly #dispose: () => Promise<void>
  readonly #record = recordOf(NAME)
  /** For each entry of rqlited: the executor's command, unless it has declined. */
  readonly #commands: (Uint8Array | undefined)[] = []
  #last: Promise<unknown> = Promise.resolve()
  #run = 0
  /** For the command that runs. */
  #visible: (answer: Answer) => readonly string[] = () => []

  static async start(init: TwinsInit = {}): Promise<Twins> {
    const bench = await createHostBench(binary, {}, {}, 'local', true)
    const [host] = (await bench.hosts(1)) as [TestHost]
    mkdirSync(join(host.dataDir, 'seeds'), { recursive: true })
    const first = new DatabaseSync(join(host.dataDir, 'first'))
    first.exec(`${init.first ?? ''}; PRAGMA journal_mode=WAL`)
    first.close()
    for (const to of ['sleeper', `seeds/${SEED}.sqlite`])
      copyFileSync(join(host.dataDir, 'first'), join(host.dataDir, to))
    await host.bringFrom(SEED)
    return new Twins(host, init, bench.dispose)
  }

  private constructor(host: TestHost, { maxSizeBytes = 0 }: TwinsInit, dispose: () => Promise<void>) {
    const { client, file, raftId, clusterId, incarnation } = host.host.get(NAME) as HostedReplica
    const execute: HostedReplica['client']['execute'] = (statements, call = {}) => {
      const answer = this.#last.then(() => this.#runBoth(statements, call))
      this.#last = answer.catch(() => undefined)
      return answer
    }
    // A sleeper has no proof.
    const replica = { client: { ...client, execute }, file, raftId, clusterId, incarnation }
    const { node } = createWorld({ replicas: { [NAME]: replica }, records: [this.#record] })
    const components = { ...node, maxSizeBytes, planner: refusingSqliteFaults(node.planner, () => ENGINE.version) }
    const dialect = new Dialect({ engine: () => ENGINE, evaluate: createEvaluator() })
    const executor = new Executor({ views: testReader().views, dialect, spillDirectory: host.dataDir })
    this.#host = host
    this.#client = client
    this.#dispose = dispose
    this.#components = components
    this.#operations = new Operations(components, new LocalDatabases(components), dialect)
    this.#target = executorTarget(executor, { clusterId, commit: (run) => this.#commit(run) })
  }

  /** @returns the result of rqlited's side, or its error */
  async run(operation: DataOperation): Promise<unknown> {
    const [principal, deadline] = [{ app: 'app', scope: 'admin', subject: 'test' } as const, new Deadline(60_000)]
    const request = { record: this.#record, operation, principal, deadline, context: { from: 'client', hops: 0 } }
    try {
      return await this.#operations.run({ ...request, ...checkStatements(this.#components, operation) })
    } catch (error) {
      return error
    } finally {
      deadline.end()
    }
  }

  /** Compares the executor's commands with rqlited's log, and replays them on the first file in another rqlited. @returns how its file compares */
  async checkHistory(): Promise<string> {
    const { logs } = this.#host.host
    const logged = (await logs.read(NAME, { afterIndex: 0, maxBytes: 2 ** 30 }))?.entries ?? []
    if (logged.length !== this.#commands.length)
      this.differences.push(`the log has ${logged.length} entries for ${this.#commands.length} commands`)
    const entries = logged.map((entry, at): LogEntry => {
      const command = this.#commands[at] ?? entry.command
      // The last field of a compressed command says so.
      const isCompressed =
        Buffer.from(entry.command.subarray(-2)).equals(Buffer.of(0x18, 1)) && entry.command.length < command.length
      const isSame = isCompressed
        ? isDeepStrictEqual(decodeCommand(command), decodeCommand(entry.command))
        : Buffer.compare(command, entry.command) === 0
      if (!isSame)
        this.differences.push(
          `another command: ${show(decodeCommand(command))}\nlogged: ${show(decodeCommand(entry.command))}`,
        )
      return { ...entry, command }
    })
    const file = this.#path('replayed')
    copyFileSync(this.#path('first'), file)
    await logs.replay({ file, foreignKeys: true, entries })
    const verdict = this.#compare(readFileSync(file), readFileSync(this.#path('sleeper')))
    if (verdict === 'other rows') this.differences.push('the replay gives other rows')
    return verdict
  }

  async stop(): Promise<void> {
    this.#operations.close()
    await Promise.all([this.#path('sleeper'), this.#host.host.file(NAME)].map((path) => testReader().release(path)))
    await this.#dispose()
  }

  async #commit(run: Parameters<WrittenSleeper['commit']>[0]): Promise<Executed> {
    const path = this.#path('sleeper')
    const before = readFileSync(path)
    const database = { file: { path, run: String(this.#run) }, foreignKeys: true }
    const dropped = this.#commands.length % DROPPED_EVERY === 0 ? await run(database) : undefined
    const executed = await run(database)
    const after = patched(before, executed.changes)
    // The first run has had the connection of the command before, and the second one a new connection.
    const linesOf = (one: Executed): string => this.#visible('error' in one ? one.error : one.results).join()
    const isSame = (other: Executed): boolean =>
      linesOf(other) === linesOf(executed) && this.#compare(patched(before, other.changes), after) !== 'other rows'
    if (dropped !== undefined && !isSame(dropped))
      this.differences.push(`a second run differs: ${show(decodeCommand(executed.command))}`)
    writeFileSync(path, after)
    this.#commands[this.#commands.length - 1] = executed.command
    return executed
  }

  async #runBoth(statements: readonly RqliteStatement[], call: WriteCall): Promise<readonly RqliteResult[]> {
    this.#commands.push(undefined)
    this.#visible = (answer) => visible(answer, statements, call)
    const own: Answer = await this.#target.execute(statements, call).catch((error) => error)
    const real: Answer = await this.#client.execute(statements, call).catch((error) => error)
    const [sleeper, awake] = [readFileSync(this.#path('sleeper')), presentBytes(this.#host.host.file(NAME))]
    const differ = (what: string): number => this.differences.push(`${what}\nin ${show(statements)}`)
    let verdict = 'code' in own ? (own.details?.declined as string | undefined) : undefined
    if (verdict === undefined) {
      const [got, expected] = [own, real].map(this.#visible)
      const at = expected?.findIndex((line, index) => line !== got?.[index]) ?? -1
      if (at >= 0 || got?.length !== expected?.length)
        differ(`another answer: ${got?.at(at)}\nrqlited: ${expected?.at(at)}`)
      verdict = this.#compare(sleeper, awake)
      if (verdict === 'other rows') differ(verdict)
    }
    this.verdicts.push(verdict)
    if (verdict !== 'same bytes') {
      writeFileSync(this.#path('sleeper'), awake)
      this.#run += 1
    }
    if ('code' in real) throw real
    return real
  }

  #compare(a: Buffer, b: Buffer): 'same bytes' | 'same rows' | 'other rows' {
    if (withCommonHeader(Buffer.from(a)).equals(withCommonHeader(Buffer.from(b)))) return 'same bytes'
    return this.#rowsOf(a) === this.#rowsOf(b) ? 'same rows' : 'other rows'
  }

  /** The schema, the rows and the faults of a file, as a third SQLite reads them. */
  #rowsOf(bytes: Buffer): string {
    const path = this.#path('read')
    writeFileSync(path, bytes)
    const database = new DatabaseSync(path, { returnArrays: true, readBigInts: true })
    const all = (sql: string): unknown[][] => database.prepare(sql).all() as unknown as unknown[][]
    try {
      const tables = all(
        "SELECT name, wr FROM pragma_table_list WHERE schema = 'main' AND type IN ('table', 'shadow') ORDER BY 1",
      )
      const rows = tables.map(([name, hasNoRowid]) =>
        all(`SELECT ${hasNoRowid ? '' : '_rowid_, '}* FROM ${quoteIdentifier(String(name))} NOT INDEXED`),
      )
      return show([rows, all('PRAGMA integrity_check'), all('PRAGMA user_version'), all('PRAGMA application_id')])
    } finally {
      database.close()
      rmSync(path)
    }
  }

  #path(name: string): string {
    return join(this.#host.dataDir, name)
  }
}

/** All that the write path can see of an answer, line by line. */
const visible = (answer: Answer, statements: readonly RqliteStatement[], { writes }: WriteCall): readonly string[] => {
  if ('code' in answer) return [show(answer)]
  const results = answer.map(({ columns, types, rows, error }, at) =>
    [COUNTS, VOLATILE].some((pattern) => pattern.test(statements[at]?.sql ?? ''))
      ? { columns, error }
      : { columns, types, rows: rows.map((row) => row.map(exact)), error },
  )
  return [...results, ...(writes?.outcomes(answer) ?? [])].map(show)
}

/** JSON does not show whether a large number is a REAL. The node knows that, because it requests each INTEGER as a text. */
const exact = (value: unknown): unknown => (typeof value === 'bigint' ? Number(value) : value)

const show = (value: unknown): string =>
  JSON.stringify(value, function (this: Record<string, unknown>, key, shown: unknown) {
    const one = this[key] as { code?: string; statementIndex?: number; details?: object } & Error
    if (key === 'timeMs') return undefined
    if (Object.is(one, -0)) return '-0'
    if (ArrayBuffer.isView(one)) return `x'${Buffer.from(one as unknown as Uint8Array).toString('hex')}'`
    if (one?.code !== undefined) return [one.code, one.message, one.statementIndex, one.details]
    return typeof shown === 'bigint' ? `${shown}n` : shown
  })

const patched = (before: Buffer, { pages, changed }: FileChanges): Buffer => {
  const pageBytes = pageBytesOf(before)
  const after = Buffer.alloc(pages * pageBytes)
  before.copy(after)
  for (const change of changed) {
    const content = after.subarray((change.page - 1) * pageBytes, change.page * pageBytes)
    if (!patchPage(content, change)) throw new Error(`page ${change.page} lacks its checksum`)
  }
  return after
}

/** The last commit of a running rqlited. A snapshot may overwrite it meanwhile. */
const presentBytes = (path: string): Buffer => {
  const pages = new FilePages(path)
  try {
    const isOpen = pages.refresh()
    const bytes = Buffer.alloc(pages.bytes)
    for (let at = 0; at < bytes.length; at += pages.pageBytes)
      pages.readPage(1 + at / pages.pageBytes, bytes.subarray(at, at + pages.pageBytes))
    return isOpen && pages.isIntact() ? bytes : presentBytes(path)
  } finally {
    pages.close()
  }
}
