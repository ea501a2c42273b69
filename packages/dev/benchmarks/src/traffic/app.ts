import { setTimeout as pause } from 'node:timers/promises'
import { createClient } from '@dbcluster/client'
import { eventually } from '@dbcluster/testkit'
import { nameOf, signUp, TEMPLATE } from '../customers/databases.js'
import { progress } from '../many/progress.js'

const ROWS = 100
const LIST_ROWS = 20
const LANES = 24
/** One a second. After a restart of all nodes, the last database may wait minutes for its turn. */
const READ_TRIES = 300
const PROGRESS_EVERY = 1_000
/** Longer than any limit of the nodes, so that each request ends with their answer. */
const REQUEST_LIMIT_MS = 90_000

/** The table of each customer, in SQL that PostgreSQL takes too. */
export const SCHEMA = [
  'CREATE TABLE items (id INTEGER PRIMARY KEY, title TEXT NOT NULL, edits INTEGER NOT NULL DEFAULT 0)',
  `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${ROWS})
   INSERT INTO items (id, title) SELECT i, 'item number ' || i FROM n`,
]
const LIST = `SELECT id, title, edits FROM items WHERE id > ? ORDER BY id LIMIT ${LIST_ROWS}`
const UPDATE = 'UPDATE items SET edits = edits + 1 WHERE id = ?'
/** After these, a write may have been applied. `NO_ANSWER` is a connection that ended. */
const UNKNOWN: ReadonlySet<string> = new Set(['OUTCOME_UNKNOWN', 'NO_ANSWER'])

/** How one request ended. */
export interface Outcome {
  /** Undefined after a success. */
  readonly code: string | undefined
  readonly ms: number
  /** Whether the request waited for a wake. */
  readonly woke: boolean
}

interface Answer {
  readonly items?: readonly Readonly<Record<string, unknown>>[]
  readonly woke?: boolean
  readonly error?: { readonly code: string }
}

/** The customers of one app. Its requests are plain HTTP, so nothing repeats a failed one. */
export class App {
  readonly customers: number
  readonly #url: string
  readonly #key: string
  /** For each customer, how many writes were acknowledged, and how many more may have been applied. */
  readonly #writes: { sure: number; unknown: number }[]

  constructor(url: string, key: string, customers: number) {
    this.#url = url
    this.#key = key
    this.customers = customers
    this.#writes = Array.from({ length: customers }, () => ({ sure: 0, unknown: 0 }))
  }

  /** Signs the missing customers up, puts all to sleep, and notes the writes of earlier runs. */
  async prepare(): Promise<void> {
    await using client = createClient({ url: this.#url, apiKey: this.#key })
    const known = new Set(await client.databases.list())
    if (!known.has(TEMPLATE)) await (await client.database(TEMPLATE, { open: false })).transaction(SCHEMA)
    await eventually('all databases sleep', async () => {
      const awake = await client.databases.list({ status: 'active' })
      for (const name of awake) await (await client.database(name, { open: false })).hibernate()
      return awake.length === 0
    })
    await this.#forEach(async (customer) => {
      if (known.has(nameOf(customer))) this.#writes[customer] = { sure: await this.#edits(customer), unknown: 0 }
      else await signUp(client, nameOf(customer))
    })
  }

  async read(customer: number, random: number): Promise<Outcome> {
    const { items, ...outcome } = await this.#send('query', customer, LIST, [Math.floor(random * (ROWS - LIST_ROWS))])
    return outcome.code === undefined && items?.length !== LIST_ROWS ? { ...outcome, code: 'WRONG_ROWS' } : outcome
  }

  async write(customer: number, random: number): Promise<Outcome> {
    const outcome = await this.#send('exec', customer, UPDATE, [1 + Math.floor(random * ROWS)])
    const writes = this.#writes[customer] ?? { sure: 0, unknown: 0 }
    if (outcome.code === undefined) writes.sure += 1
    else if (UNKNOWN.has(outcome.code)) writes.unknown += 1
    return outcome
  }

  /** Writes once to each customer. @throws Error if that fails */
  wakeAll(): Promise<void> {
    return this.#forEach(async (customer) => {
      const { code } = await this.write(customer, 0)
      if (code !== undefined) throw new Error(`a write to ${nameOf(customer)} failed with ${code}`)
    })
  }

  /** @returns a line for each database that lacks an acknowledged write, or has a refused one */
  async check(): Promise<readonly string[]> {
    const faults: string[] = []
    await this.#forEach(async (customer) => {
      const { sure, unknown } = this.#writes[customer] ?? { sure: 0, unknown: 0 }
      const found = await this.#edits(customer)
      if (found < sure || found > sure + unknown)
        faults.push(`${nameOf(customer)} has ${found} edits: ${sure} were acknowledged, and ${unknown} are unknown`)
    })
    return faults
  }

  async #edits(customer: number): Promise<number> {
    for (let attempt = 1; ; attempt += 1) {
      const { code, items } = await this.#send('query', customer, 'SELECT sum(edits) AS edits FROM items', [])
      if (code === undefined) return Number(items?.[0]?.edits)
      if (attempt === READ_TRIES) throw new Error(`${nameOf(customer)} cannot be read: ${code}`)
      await pause(1_000)
    }
  }

  async #forEach(work: (customer: number) => Promise<void>): Promise<void> {
    const customers = this.#writes.keys()
    const lane = async (): Promise<void> => {
      for (const customer of customers) {
        await work(customer)
        if (customer % PROGRESS_EVERY === PROGRESS_EVERY - 1) progress(`  ${customer + 1} of ${this.customers}`)
      }
    }
    await Promise.all(Array.from({ length: LANES }, lane))
  }

  async #send(route: string, customer: number, sql: string, args: number[]): Promise<Outcome & Pick<Answer, 'items'>> {
    const sinceMs = performance.now()
    const answer: Answer = await fetch(`${this.#url}/v1/database/${route}`, {
      method: 'POST',
      headers: { 'x-api-key': this.#key, 'content-type': 'application/json' },
      body: JSON.stringify({ database: nameOf(customer), sql, args }),
      signal: AbortSignal.timeout(REQUEST_LIMIT_MS),
    })
      .then(async (response) => ({
        ...((await response.json()) as Answer),
        woke: /\bwake;/.test(response.headers.get('server-timing') ?? ''),
      }))
      .catch(({ cause }: { readonly cause?: NodeJS.ErrnoException }) => ({
        error: { code: cause?.code === 'ECONNREFUSED' ? 'NO_CONNECTION' : 'NO_ANSWER' },
      }))
    const { items = [], woke = false, error } = answer
    return { items, code: error?.code, ms: performance.now() - sinceMs, woke }
  }
}
