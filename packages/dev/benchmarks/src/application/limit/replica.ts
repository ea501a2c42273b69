import { randomInt } from 'node:crypto'
import { recordEntry } from '@dbcluster/rqlite/proof-table'
import { setClock } from '@dbcluster/sql'
import { postForJson } from '../../post.js'
import { AS_NODE } from './rqlite-user.js'
import { Connection, LiveFile, type Value } from './sqlite.js'

const PAUSE_AFTER_MS = 150
/** Followers get leases when the writes have paused for so long. */
const LEND_AFTER_MS = 2_000

/** One replica of a database of the limit. */
export interface ReplicaInit {
  readonly name: string
  readonly path: string
  readonly leader: { readonly node: number; readonly pid: number; readonly url: string }
}

export type Statement = readonly [sql: string, ...args: Value[]]

/** What rqlited returns for one statement. */
export interface Result {
  readonly columns?: readonly string[]
  readonly values?: readonly (readonly Value[])[]
  readonly error?: string
}

/** Statements for one entry. `done` gets their results. */
export interface Write {
  readonly statements: readonly Statement[]
  readonly done: (results: readonly Result[]) => void
}

/** A transaction's request for the database. It gets a function that commits. */
type Turn = (commit: (write: Write) => void) => void

/** One queue for a database. Writes that wait share an entry. A transaction gets its turn when the writes before it are in the file. */
export class Replica {
  readonly init: ReplicaInit
  /** Whether this follower may read its file. */
  hasLease = false
  readonly #tellFollowers: (version: number | undefined) => Promise<unknown>
  readonly #queue: (Write | Turn)[] = []
  readonly #connections: { reader?: Connection; writer?: Connection } = {}
  #file: LiveFile | undefined
  #timers: readonly NodeJS.Timeout[] | undefined
  #entries = 0
  #isBusy = false
  #isPaused = false
  #isLent = false

  constructor(init: ReplicaInit, tellFollowers: (version: number | undefined) => Promise<unknown>) {
    this.init = init
    this.#tellFollowers = tellFollowers
  }

  get file(): LiveFile {
    this.#file ??= new LiveFile(this.init.path)
    return this.#file
  }

  connection(role: 'reader' | 'writer'): Connection {
    this.#connections[role] ??= new Connection(this.file)
    return this.#connections[role]
  }

  write(statements: readonly Statement[]): Promise<readonly Result[]> {
    return new Promise((done) => this.#enqueue({ statements, done }))
  }

  begin(): Promise<(write: Write) => void> {
    return new Promise((resolve) => this.#enqueue(resolve))
  }

  #enqueue(item: Write | Turn): void {
    this.#queue.push(item)
    // A failure ends the node, and so the benchmark.
    if (!this.#isBusy) void this.#drain()
  }

  async #drain(): Promise<void> {
    this.#isBusy = true
    if (this.#isLent) await this.#tellFollowers(undefined)
    this.#isLent = false
    for (let first = this.#queue.shift(); first !== undefined; first = this.#queue.shift()) {
      const group = [typeof first === 'function' ? await new Promise<Write>(first) : first]
      while (typeof this.#queue[0] === 'object') group.push(this.#queue.shift() as Write)
      await this.#commit(group)
    }
    this.#isBusy = false
    this.#timers ??= [setTimeout(() => this.#pause(), PAUSE_AFTER_MS), setTimeout(() => this.#lend(), LEND_AFTER_MS)]
    for (const timer of this.#timers) timer.refresh()
  }

  #pause(): void {
    if (!this.#isBusy) this.#isPaused = process.kill(this.init.leader.pid, 'SIGSTOP')
  }

  #lend(): void {
    if (this.#isBusy) return
    this.#isLent = true
    void this.#tellFollowers(this.file.version)
  }

  /** The entry has the same statements around the writes as one of dbcluster: the clock, the version and the proof. */
  async #commit(group: readonly Write[]): Promise<void> {
    const { pid, url } = this.init.leader
    if (this.#isPaused) process.kill(pid, 'SIGCONT')
    this.#isPaused = false
    const number = ++this.#entries
    const before = [
      ['CREATE TEMP TABLE IF NOT EXISTS _dbcluster_insert(id INTEGER PRIMARY KEY)'],
      [setClock(Date.now())],
    ]
    const proof = recordEntry({ origin: 1, number, open: number, sum: 0 }).sql
    const after = [[`PRAGMA application_id=${randomInt(2 ** 24, 2 ** 31)}`], [proof]]
    const entry = [...before, ...group.flatMap(({ statements }) => statements), ...after]
    const { results } = await postForJson<{ results: Result[] }>(`${url}/db/request?transaction`, entry, AS_NODE)
    this.#file?.refresh()
    results.splice(0, before.length)
    for (const { statements, done } of group) done(results.splice(0, statements.length))
  }
}
