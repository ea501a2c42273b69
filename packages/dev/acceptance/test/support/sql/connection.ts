import { Agent, request } from 'node:http'
import type { Outcome, Statement, Value } from './statement.js'

/** A statement that the product has run or refused. BEGIN, COMMIT and ROLLBACK appear as statements too. */
export interface Exchange {
  readonly statement: Statement
  /** Undefined if the API does not show it. */
  readonly outcome?: Outcome | undefined
}

/**
 * One API of one node. Each method goes on after a statement that fails. It returns what happened in the order in which one
 * connection to SQLite would have to do it.
 */
export interface Connection {
  /** Whether `changes()` and `last_insert_rowid()` last from one request to the next. */
  readonly keepsState: boolean
  /** The value that SQLite gets for an argument, and that the client gets for a result. */
  carried(value: Value): Value
  alone(statement: Statement): Promise<readonly Exchange[]>
  /** One request, in which each statement commits by itself. */
  batch(statements: readonly Statement[]): Promise<readonly Exchange[]>
  /** One request that is applied completely or not at all. It ends at the first failure. */
  transaction(statements: readonly Statement[]): Promise<readonly Exchange[]>
  /** A transaction that stays open, with one request for each part. */
  open(parts: readonly (readonly Statement[])[], end: 'COMMIT' | 'ROLLBACK'): Promise<readonly Exchange[]>
}

/** Where a connection leads. */
export interface Address {
  readonly url: string
  readonly key: string
  readonly database: string
}

/** BEGIN, COMMIT or ROLLBACK. */
export const control = (sql: string, outcome?: Outcome): Exchange => ({ statement: { sql }, outcome })

/** Ends idle connections before a node does, so that no request is sent on a closing connection. */
const agent = new Agent({ keepAlive: true, timeout: 2_000 })

/** Posts JSON and parses the answer, whatever its status. `fetch` would take a third of the test's processor time. */
export const postJson = <T>(url: string, headers: Readonly<Record<string, string>>, body: unknown): Promise<T> =>
  new Promise<string>((resolve, reject) => {
    const options = { method: 'POST', agent, headers: { 'content-type': 'application/json', ...headers } }
    const sent = request(url, options, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', reject)
      response.on('end', () => resolve(Buffer.concat(chunks).toString()))
    })
    sent.on('error', reject).end(JSON.stringify(body))
  }).then((text) => JSON.parse(text) as T)
