import { randomInt, randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { STALL_MS, within } from '../many/within.js'
import { post } from '../post.js'
import { WORKLOADS } from '../throughput/workloads.js'

/** With much shorter pauses, thirty writers fill two cores, and the figure is the length of that queue. */
const PAUSE_MS = 1_500
const RETRY_MS = 25
const { sql: INSERT } = WORKLOADS.insert.ask(1)
/** A retry after an unknown outcome may add its row twice. */
const COUNT = 'SELECT count(DISTINCT age) FROM events WHERE name = ?'

/** One writer for each database. It retries a write until a node acknowledges it. */
export class Writers implements Disposable {
  readonly #ours: TestCluster
  readonly #nodes: readonly TestNode[]
  /** Marks the rows of these writers. */
  readonly #name = randomUUID()
  #written: Promise<readonly (readonly [database: string, rows: number])[]> = Promise.resolve([])
  #phase: 'writing' | 'finishing' | 'abandoned' = 'writing'
  #longestMs = 0

  /** @param nodes each attempt goes to a random one of these */
  constructor(ours: TestCluster, nodes: readonly TestNode[]) {
    this.#ours = ours
    this.#nodes = nodes
  }

  /** The writers begin at even distances, so that some write follows closely on any moment. */
  start(databases: readonly string[]): void {
    this.#written = Promise.all(
      databases.map(async (database, at) => {
        await pause((at * PAUSE_MS) / databases.length)
        return [database, await this.#keepWriting(database)] as const
      }),
    )
    // `finish` reports the error.
    this.#written.catch(() => undefined)
  }

  /** The longest time from a write's first attempt to its acknowledgement, since the last call. */
  takeLongestMs(): number {
    const longestMs = this.#longestMs
    this.#longestMs = 0
    return longestMs
  }

  /** Lets each writer begin one more write. @throws Error if a write is never acknowledged, or an acknowledged one is missing */
  async finish(): Promise<void> {
    this.#phase = 'finishing'
    const statement = { sql: COUNT, args: [this.#name] }
    const count = { op: 'query', statement, consistency: 'strong' } as const
    for (const [database, written] of await this.#written) {
      const { rows } = await this.#ours.ask(this.#nodes[0]?.index ?? 0, { ...count, database })
      if (Number(rows[0]?.[0]) !== written)
        throw new Error(`${database}: ${written} acknowledged writes, but ${rows[0]} rows`)
    }
  }

  [Symbol.dispose](): void {
    this.#phase = 'abandoned'
  }

  async #keepWriting(database: string): Promise<number> {
    for (let number = 1; ; number += 1) {
      const [sinceMs, isLast] = [performance.now(), this.#phase !== 'writing']
      await eventually(`a write to ${database}`, () => this.#write(database, number), {
        everyMs: RETRY_MS,
        limitMs: STALL_MS,
      })
      this.#longestMs = Math.max(this.#longestMs, performance.now() - sinceMs)
      if (isLast) return number
      await pause(PAUSE_MS)
    }
  }

  async #write(database: string, number: number): Promise<true> {
    if (this.#phase === 'abandoned') return true
    const url = `${this.#nodes[randomInt(this.#nodes.length)]?.url}/v1/database/exec`
    const body = { database, sql: INSERT, args: [this.#name, number] }
    await within('a response', post(url, body, { 'x-api-key': this.#ours.key }))
    return true
  }
}
