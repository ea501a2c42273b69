import { Agent, type IncomingMessage, request } from 'node:http'
import { DatabaseSync, type DatabaseSyncInstance, type StatementSyncInstance } from '@photostructure/sqlite'

/** The rqlited that leads a database. */
export interface Leader {
  readonly database: string
  /** The index of its node. */
  readonly node: number
  readonly pid: number
  readonly httpPort: number
  readonly file: string
}

export interface Statement {
  readonly sql: string
  readonly args: readonly (string | number)[]
}

/** The rows of a read, or rqlited's result of a write. */
export interface Outcome {
  readonly items?: readonly object[]
  readonly error?: string
}

/** A paused leader sends no heartbeats, so all replicas of an idle database cost nothing. */
const PAUSE_AFTER_MS = 150
const AGENT = new Agent({ keepAlive: true })

/** Reads from the leader's file, and commits all waiting writes as one Raft entry. */
export class LedDatabase {
  readonly #leader: Leader
  readonly #file: DatabaseSyncInstance
  readonly #prepared = new Map<string, StatementSyncInstance>()
  readonly #queue: { readonly statement: Statement; readonly resolve: (outcome: Outcome) => void }[] = []
  #version = 0
  #isCommitting = false
  #pauseTimer: NodeJS.Timeout | undefined

  constructor(leader: Leader) {
    this.#leader = leader
    this.#file = new DatabaseSync(leader.file, { readOnly: true })
  }

  read({ sql, args }: Statement): Outcome {
    const prepared = this.#prepared.get(sql) ?? this.#file.prepare(sql)
    this.#prepared.set(sql, prepared)
    return { items: prepared.all(...args) }
  }

  write(statement: Statement): Promise<Outcome> {
    return new Promise((resolve) => {
      this.#queue.push({ statement, resolve })
      if (!this.#isCommitting) void this.#commitAll()
    })
  }

  async #commitAll(): Promise<void> {
    const { pid, httpPort } = this.#leader
    this.#isCommitting = true
    clearTimeout(this.#pauseTimer)
    process.kill(pid, 'SIGCONT')
    while (this.#queue.length > 0) {
      const group = this.#queue.splice(0)
      const statements = group.map(({ statement: { sql, args } }) => [sql, ...args])
      // Any design that reads at followers needs a version in the file.
      this.#version += 1
      const results = await execute(httpPort, [...statements, `PRAGMA application_id=${this.#version}`])
      for (const [at, { resolve }] of group.entries()) resolve(results[at] ?? { error: 'the transaction failed' })
    }
    this.#isCommitting = false
    this.#pauseTimer = setTimeout(() => process.kill(pid, 'SIGSTOP'), PAUSE_AFTER_MS)
  }
}

const execute = async (port: number, statements: readonly unknown[]): Promise<readonly Outcome[]> => {
  const headers = { 'content-type': 'application/json' }
  const options = { agent: AGENT, host: '127.0.0.1', port, method: 'POST', path: '/db/execute?transaction', headers }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(options, resolve).on('error', reject).end(JSON.stringify(statements))
  })
  return JSON.parse(await textOf(response)).results
}

/** The body of a message. Events cost less than the iterator of `node:stream/consumers`. */
export const textOf = (message: IncomingMessage): Promise<string> =>
  new Promise((resolve) => {
    let text = ''
    message.on('data', (chunk: Buffer) => {
      text += chunk
    })
    message.on('end', () => resolve(text))
  })
