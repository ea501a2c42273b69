import { Deadline } from '@dbcluster/base'
import type { DatabaseFile } from '@dbcluster/reader'
import { outcomeOf, type RqliteStatement } from '@dbcluster/rqlite'
import type { Entry } from '@dbcluster/shared-log'
import type { DatabaseComponents } from '../components.js'
import { raiseVersion } from '../entries/data-version.js'
import { notLeader } from '../failures.js'
import type { RunningReplica } from '../leases/running-replica.js'
import { nodeOf } from '../placement.js'
import { decodeEntry, encodeEntry } from './codec.js'

/** The time limit of each request to the log's replica. */
const LIMIT_MS = 5_000
/** A read may end with one entry of the largest size. */
const READ_LIMITS = { rowsMax: 1_000, bytesMax: 32 * 1024 * 1024 } as const

/** `at` counts the characters of all earlier entries, so the size of any range takes two lookups. */
const CREATE =
  'CREATE TABLE IF NOT EXISTS entries (number INTEGER PRIMARY KEY, at INTEGER NOT NULL, body TEXT NOT NULL)'
/** A wrong number makes the body NULL, which fails the transaction (S1). The newest entry is never deleted. */
export const INSERT = `INSERT INTO entries VALUES (?1,
  ifnull((SELECT at + length(body) FROM entries ORDER BY number DESC LIMIT 1), 0),
  iif(?1 = 1 + ifnull((SELECT max(number) FROM entries), 0), ?2, NULL))`
const TRIM = 'DELETE FROM entries WHERE number <= ?'
const LAST = 'SELECT number, at FROM entries ORDER BY number DESC LIMIT 1'
const FIRST = 'SELECT at FROM entries ORDER BY number LIMIT 1'
const NEXT = `SELECT number, at FROM entries WHERE number > ? ORDER BY number LIMIT ${READ_LIMITS.rowsMax}`
const BODIES = 'SELECT body FROM entries WHERE number > ? AND number <= ? ORDER BY number'

/** What a log needs of its own replica on this node. */
export interface LogReplica {
  readonly running: RunningReplica | undefined
  lease(consistency: 'none' | 'strong', deadline: Deadline): Promise<{ readonly file: DatabaseFile } | undefined>
}

/** What a {@link LogDatabase} works with. */
export interface LogDatabaseComponents extends Pick<DatabaseComponents, 'coordinator' | 'gates' | 'reader'> {
  replicaOf(name: string): LogReplica
}

/** The rqlite database that holds one shared log. Only its writes and its reads through Raft keep it awake. */
export class LogDatabase {
  readonly name: string
  readonly #components: LogDatabaseComponents
  #waking: Promise<unknown> | undefined

  constructor(components: LogDatabaseComponents, name: string) {
    this.#components = components
    this.name = name
  }

  /** Whether its replica on this node takes requests. */
  get isAwake(): boolean {
    return !this.#components.gates.isClosed(this.name) && this.#replica.running !== undefined
  }

  /** The node of its leader. Undefined while it sleeps, or has none. */
  async writer(): Promise<string | undefined> {
    const [record, { running }] = [this.#components.coordinator.database(this.name), this.#replica]
    if (record === undefined || running === undefined || !this.isAwake) return undefined
    const leader = nodeOf(record, await withDeadline((deadline) => running.leaderId(deadline)))
    return leader === running.hosted.leadership?.lostLeader ? undefined : leader
  }

  /** The newest entry in the local file, and about how many bytes the file keeps. @throws DbClusterError, ReadFailure */
  async end(consistency: 'none' | 'strong' = 'none'): Promise<{ readonly number: number; readonly bytes: number }> {
    const { reader } = this.#components
    const file = await this.#file(consistency)
    const [number = 0, to = 0] = reader.hiddenRows(file, LAST)[0] ?? []
    return { number, bytes: to - (reader.hiddenRows(file, FIRST)[0]?.[0] ?? 0) }
  }

  /** The number of the newest entry, through Raft. @throws DbClusterError `NOT_LEADER`, or why the read has failed */
  async provenEnd(): Promise<number> {
    const leave = this.#components.gates.enter(this.name)
    if (leave === undefined) throw notLeader(this.name)
    return (await this.end('strong').finally(leave)).number
  }

  /** The next entries of the local file, or of `from`. @throws DbClusterError, ReadFailure; Error if the first entry is damaged */
  async read(after: number, maxBytes: number, from?: DatabaseFile): Promise<readonly Entry[]> {
    const file = from ?? (await this.#file('none'))
    const rowsOf = async <Row>(sql: string, params: readonly number[]): Promise<readonly Row[]> => {
      const job = { file, statement: { sql, params }, limits: READ_LIMITS }
      return JSON.parse((await withDeadline((deadline) => this.#components.reader.read(job, deadline))).rows) as Row[]
    }
    const next = await rowsOf<[number: number, at: number]>(NEXT, [after])
    const last = next.findLast(([, at]) => at - (next[0]?.[1] ?? 0) <= maxBytes)?.[0]
    const entries: Entry[] = []
    for (const [body] of last === undefined ? [] : await rowsOf<[string]>(BODIES, [after, last])) {
      const entry = decodeEntry(body)
      if (entry === undefined && entries.length === 0) throw new Error(`the entry after ${after} is damaged`)
      if (entry === undefined) break
      entries.push(entry)
    }
    return entries
  }

  /** Commits an entry, and deletes those up to `entry.trimmed`. Never rejects. */
  async send(entry: Entry): Promise<'committed' | 'refused' | 'unsent' | 'unknown'> {
    const { running } = this.#replica
    const leave = running && this.#components.gates.enter(this.name)
    if (running === undefined || leave === undefined) return 'unsent'
    // A follower logs a close by itself if the writer's node is dead, and its rqlited still leads.
    const way = running.follows ? { forward: true } : { proof: {} }
    try {
      const results = await running.client.execute(statementsOf(entry), {
        transaction: true,
        timeoutMs: LIMIT_MS,
        ...way,
      })
      const code = results.at(-1)?.error?.code
      if (code === undefined) return 'committed'
      return code.startsWith('SQLITE_CONSTRAINT') ? 'refused' : 'unknown'
    } catch (error) {
      running.forget()
      return outcomeOf(error) === 'unknown' ? 'unknown' : 'unsent'
    } finally {
      leave()
    }
  }

  /** Wakes it if it sleeps. Never rejects. */
  wake(): Promise<unknown> {
    this.#waking ??= withDeadline((deadline) => this.#components.gates.pass(this.name, deadline.signal))
      .catch(() => undefined)
      .finally(() => {
        this.#waking = undefined
      })
    return this.#waking
  }

  get #replica(): LogReplica {
    return this.#components.replicaOf(this.name)
  }

  /** A replica that has missed an entry might take the next one that the others refuse. Such a replica gets no lease. */
  async #file(consistency: 'none' | 'strong'): Promise<DatabaseFile> {
    const lease = await withDeadline((deadline) => this.#replica.lease(consistency, deadline))
    if (lease === undefined) throw notLeader(this.name)
    return lease.file
  }
}

const statementsOf = (entry: Entry): readonly RqliteStatement[] => [
  { sql: CREATE },
  { sql: INSERT, params: [entry.number, encodeEntry(entry)] },
  { sql: TRIM, params: [entry.trimmed] },
  raiseVersion(),
]

const withDeadline = async <T>(work: (deadline: Deadline) => Promise<T>): Promise<T> => {
  const deadline = new Deadline(LIMIT_MS)
  try {
    return await work(deadline)
  } finally {
    deadline.end()
  }
}
