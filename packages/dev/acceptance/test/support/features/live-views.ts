import { isDeepStrictEqual } from 'node:util'
import type { Client } from '@dbcluster/client'
import { errorTraits } from '@dbcluster/protocol'
import { eventually } from '@dbcluster/testkit'
import type { Read } from '../dump.js'
import { Watching } from '../watching.js'
import { describe, expectedLines, type State } from './state.js'

/**
 * Live queries on all that the model compares. They stay open across steps and faults, so a change that one of them misses shows as
 * a stale line.
 */
export class LiveViews {
  readonly #client: Client
  /** By the name of the database, and the statement. */
  readonly #loops = new Map<string, Map<string, Watching>>()

  constructor(client: Client) {
    this.#client = client
  }

  /** Waits until the live queries on a database show its state. Those on an absent one have to end. @throws Error if they do not */
  async match(name: string, state: State | undefined): Promise<void> {
    const loops = this.#loops.get(name) ?? new Map<string, Watching>()
    this.#loops.set(name, loops)
    const used = new Set<string>()
    const database = await this.#client.database(name, { open: false })
    const read: Read = async (sql) => {
      used.add(sql)
      const known = loops.get(sql)
      const loop =
        known && !mayBeginAgain(known) ? known : new Watching((signal) => database.watch(sql, [], { signal }))
      loops.set(sql, loop)
      const last = loop.results.at(-1)
      if (last === undefined || loop.end !== undefined) throw new Error(`${sql}: ${loop.end ?? 'no result yet'}`)
      return last.values
    }
    const expected = await expectedLines(state)
    await eventually(`the live queries on ${name} follow it`, async () => {
      if (state === undefined) return [...loops.values()].every(({ end }) => end !== undefined)
      const lines = await describe(read, state.settings)
      if (isDeepStrictEqual(lines, expected)) return true
      throw new Error(`they show:\n${lines.join('\n')}\nand not:\n${expected.join('\n')}`)
    })
    for (const [sql, loop] of loops) if (!used.has(sql) && loops.delete(sql)) await loop.stop()
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#loops.values()].flatMap((loops) => [...loops.values()].map((loop) => loop.stop())))
  }
}

/** A loop may end with its database or its tables, or fail at its start. Any other end fails the test. */
const mayBeginAgain = ({ end, results }: Watching): boolean =>
  end !== undefined && (/^(DATABASE_NOT_FOUND|SQL)/.test(end) || (results.length === 0 && errorTraits(end).retryable))
