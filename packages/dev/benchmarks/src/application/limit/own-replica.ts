import { randomInt } from 'node:crypto'
import { DATABASE_HEADER } from '@dbcluster/base'
import { FilePages } from '@dbcluster/reader'
import { recordEntry } from '@dbcluster/rqlite/proof-table'
import { setClock } from '@dbcluster/sql'
import { postForJson } from '../../post.js'
import type { Replica, Replicas, Send, Statement, Transaction } from './replica.js'
import { AS_NODE } from './rqlite-user.js'
import { Connection, headOf, NO_COUNTS, tailOf, type Value, writeValue } from './sqlite.js'

const PAUSE_AFTER_MS = 150
/** Followers get leases when the writes have paused for so long. */
const LEND_AFTER_MS = 2_000
const COUNTS: Statement = ['SELECT changes(), last_insert_rowid()']
/** Fails the entry if the condition that follows is true. */
const FAIL_IF = "INSERT INTO temp._dbcluster_insert SELECT 'failed' WHERE"

/** The limit in which each database has its own rqlite cluster. */
export interface OwnInit {
  /** Whether it checks the log before a read at the leader, checks a commit, and reports true counts. */
  readonly hasChecks: boolean
  readonly replicas: readonly ReplicaInit[]
}

/** One replica of an rqlite cluster. */
export interface ReplicaInit {
  readonly name: string
  readonly path: string
  readonly leader: { readonly node: number; readonly pid: number; readonly url: string }
}

/** What rqlited returns for one statement. */
interface Result {
  readonly columns?: readonly string[]
  readonly values?: readonly (readonly Value[])[]
  readonly error?: string
}

/** Statements for one entry. `done` gets their results. */
interface Write {
  readonly statements: readonly Statement[]
  readonly done: (results: readonly Result[]) => void
}

/** A transaction's request for the database. It gets a function that commits. */
type Turn = (commit: (write: Write) => void) => void

/** @param others the numbers of the other nodes */
export const ownReplicas = ({ hasChecks, replicas }: OwnInit, others: readonly number[], send: Send): Replicas => {
  const all = new Map(
    replicas.map((init) => {
      const lend = (version?: number) => Promise.all(others.map((to) => send(to, [init.name, 'lease', `${version}`])))
      return [init.name, new OwnReplica(init, hasChecks, lend)]
    }),
  )
  const get = (name: string): OwnReplica => all.get(name) as OwnReplica
  return { get, onMessage: ([name, , version]) => get(name).onLease(Number(version)) }
}

/** One queue for a database. Writes that wait share an entry. A transaction gets its turn when the writes before it are in the file. */
class OwnReplica implements Replica {
  readonly leader: number
  readonly #init: ReplicaInit
  readonly #hasChecks: boolean
  readonly #tellFollowers: (version: number | undefined) => Promise<unknown>
  readonly #queue: (Write | Turn)[] = []
  readonly #connections: { reader?: Connection; writer?: Connection } = {}
  #pages: FilePages | undefined
  #timers: readonly NodeJS.Timeout[] | undefined
  #entries = 0
  #hasLease = false
  #isBusy = false
  #isPaused = false
  #isLent = false

  constructor(init: ReplicaInit, hasChecks: boolean, tellFollowers: (version?: number) => Promise<unknown>) {
    this.leader = init.leader.node
    this.#init = init
    this.#hasChecks = hasChecks
    this.#tellFollowers = tellFollowers
  }

  mayRead(): boolean {
    return this.#hasLease
  }

  /** The leader lends this version. Any other number ends the lease. */
  onLease(version: number): string {
    this.#file.refresh()
    this.#hasLease = version === this.#version
    return ''
  }

  read(sql: string, args: readonly Value[]): string {
    // A follower's lease ends before any write.
    if (this.#hasChecks && !this.#hasLease) this.#file.refresh()
    return this.#connection('reader').run(sql, args) + NO_COUNTS
  }

  async write(sql: string, args: readonly Value[]): Promise<string> {
    const statements: Statement[] = [[withRows(sql), ...args], ...(this.#hasChecks ? [COUNTS] : [])]
    const [result, counts] = await new Promise<readonly Result[]>((done) => this.#enqueue({ statements, done }))
    const [changes = 0, rowid] = counts?.values?.[0] ?? []
    const rows = result?.values?.map((row) => `[${row.map(writeValue)}]`) ?? []
    return headOf(result?.columns ?? []) + rows + tailOf(Number(changes), rowid)
  }

  /** The statements run on a private view first, and in rqlited at the commit. */
  async begin(): Promise<Transaction> {
    const send = await new Promise<(write: Write) => void>((resolve) => this.#enqueue(resolve))
    const [view, statements] = [this.#connection('writer'), [] as Statement[]]
    if (this.#hasChecks) statements.push([`${FAIL_IF} (SELECT * FROM pragma_application_id) <> ${this.#version}`])
    view.run('BEGIN')
    return {
      run: (sql, args, isRead) => {
        const rows = view.run(sql, args)
        if (!isRead) statements.push([withRows(sql), ...args])
        if (isRead || !this.#hasChecks) return rows + NO_COUNTS
        statements.push([`${FAIL_IF} changes() <> ${view.changes}`])
        return rows + tailOf(view.changes)
      },
      commit: async () => {
        view.run('ROLLBACK')
        view.written.clear()
        await new Promise((done) => send({ statements, done }))
      },
    }
  }

  /** Its rqlited never takes a snapshot, so the pages need no check. */
  get #file(): FilePages {
    if (this.#pages !== undefined) return this.#pages
    this.#pages = new FilePages(this.#init.path)
    this.#pages.refresh()
    return this.#pages
  }

  /** The random number that each write stores. */
  get #version(): number {
    return this.#file.header.readUInt32BE(DATABASE_HEADER.applicationIdAt)
  }

  #connection(role: 'reader' | 'writer'): Connection {
    this.#connections[role] ??= new Connection(this.#file)
    return this.#connections[role]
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
    if (!this.#isBusy) this.#isPaused = process.kill(this.#init.leader.pid, 'SIGSTOP')
  }

  #lend(): void {
    if (this.#isBusy) return
    this.#isLent = true
    void this.#tellFollowers(this.#version)
  }

  /** The entry has the same statements around the writes as one of dbcluster: the clock, the version and the proof. */
  async #commit(group: readonly Write[]): Promise<void> {
    const { pid, url } = this.#init.leader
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
    this.#pages?.refresh()
    results.splice(0, before.length)
    for (const { statements, done } of group) done(results.splice(0, statements.length))
  }
}

/** The first word makes each version of rqlite return the rows of a write. */
const withRows = (sql: string): string => (sql.includes('RETURNING') ? `SELECT 1;${sql}` : sql)
